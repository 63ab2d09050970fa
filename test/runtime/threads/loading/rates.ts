import { Ask, Service } from "riven";

const RATE = Number(process.env["RIVEN_TEST_RATE"] ?? 1);
const { env } = process;

@Service()
export class Rates {
  private readonly initial = process.env["RIVEN_TEST_RATE"];

  @Ask() read(): readonly unknown[] {
    return [RATE, this.initial, env["RIVEN_TEST_RATE"]];
  }

  @Ask() isLate(time: number): boolean {
    return Date.now() > time;
  }
}
