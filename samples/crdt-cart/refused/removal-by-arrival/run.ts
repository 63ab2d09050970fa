/** One node, and shoppers that each add the same item to their carts and then remove it. */
import { peer, self } from "riven";
import { instances, system } from "riven/runtime";
import { Carts, Shopper } from "./protocol.ts";

/** An operation adds an item to the shopper's cart and completes when the item has been removed. */
class Family extends Shopper {
  private readonly self = self();
  private readonly carts = peer(() => Carts);
  private readonly added = new Set<string>();

  request(n: number): string {
    const request = `${this.self.id}:${String(n)}`;
    this.carts.add({ request, cart: this.self.id, item: "pen" });
    return request;
  }

  done(m: { request: string }): string | undefined {
    if (this.added.has(m.request)) return m.request;
    this.added.add(m.request);
    this.carts.remove({ request: m.request, cart: this.self.id, item: "pen" });
    return undefined;
  }

  wanted(): undefined {
    return undefined;
  }
}

export default system({
  name: "removal-by-arrival",
  roles: [instances(Carts, ["carts"])],
  clients: { driver: Family },
  simulation: { clients: 3, operations: 2 },
});
