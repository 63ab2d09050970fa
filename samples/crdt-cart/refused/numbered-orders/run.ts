/** One till, and shoppers that use a new cart for each operation. */
import { peer, self } from "riven";
import { instances, system } from "riven/runtime";
import { Shopper, Till } from "./protocol.ts";

/** An operation checks out a cart. */
class Family extends Shopper {
  private readonly self = self();
  private readonly till = peer(() => Till);

  request(n: number): string {
    const cart = `${this.self.id}:${String(n)}`;
    this.till.checkout({ cart });
    return cart;
  }

  ordered(m: { cart: string }): string {
    return m.cart;
  }
}

export default system({ name: "numbered-orders", roles: [instances(Till, ["till"])], clients: { driver: Family } });
