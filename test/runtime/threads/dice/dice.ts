import { Ask, Service } from "riven";

export class Bet {
  cents = 0;
}

@Service()
export class Dice {
  @Ask() roll(): number {
    return Math.random();
  }

  @Ask() kindOf(bet: Bet): string {
    return bet.constructor.name;
  }
}
