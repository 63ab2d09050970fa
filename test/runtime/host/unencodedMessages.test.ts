import { On, Role, type Ref, peer } from "../../../decorators/index.ts";
import { deploy, instances, system } from "../../../runtime/index.ts";
import { randomScheduler, simulate } from "../../../tools/simulator/index.ts";

@Role({ external: true })
abstract class Buyer {
  abstract placed(m: { order: unknown }): void;
}

@Role()
class Shop {
  @On() place(m: { catches: boolean }, from: Ref<Buyer>): void {
    try {
      from.placed({ order: () => 1 });
    } catch (error) {
      if (!m.catches) throw error;
    }
  }
}

it.each([
  [true, [expect.stringContaining("could not send Buyer.placed")]],
  [false, []],
])("reports a message that cannot be encoded as rejected only if the error is caught: %s", (catches, rejections) => {
  class Driver extends Buyer {
    private readonly shop = peer(() => Shop);

    request(): string {
      this.shop.place({ catches });
      return "order";
    }

    placed(): string {
      return "order";
    }
  }
  const shops = system({ name: "shops", roles: [instances(Shop, 1)], clients: { driver: Driver } });
  const run = simulate({ deployment: deploy(shops, { clients: 1 }), scheduler: randomScheduler(1), operations: 1 });
  expect(run.rejections).toEqual(rejections);
});
