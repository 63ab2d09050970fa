/** Entries that a handler stores a second time, as a repository's `save` does. */
import { applySource } from "../../../support/protocolInMemory.ts";
import { textAt } from "../../../support/textAt.ts";

function refusals(statements: string): readonly (readonly string[])[] {
  const source = `
@Role({ external: true }) export abstract class Client { abstract counted(m: { n: number }): void; }
interface Cart { user: string; next: string; item: { n: number }; last: { n: number } }
@Role() export class Shop {
  private readonly carts = new Map<string, Cart>();
  @On() count(m: { user: string }, from: Ref<Client>): void { from.counted({ n: this.carts.get(m.user)?.item.n ?? 0 }); }
  @On() open(m: { user: string; next: string }): void {
    this.carts.set(m.user, { user: m.user, next: m.next, item: { n: 0 }, last: { n: 0 } });
  }
  @On() add(m: { user: string }): void {
    const cart = this.carts.get(m.user);
    if (cart === undefined) return;
    cart.item.n += 1;
    ${statements}
  }
}`;
  const { protocol, diagnostics } = applySource(source, 'plan(Shop, { main: { by: "user", into: 2 } })');
  return diagnostics
    .filter(({ severity }) => severity === "error")
    .map((one) => [one.code, textAt(protocol, one.span)]);
}

it("blames a store under a key from the state, and not the uses of the stored object", () => {
  expect(refusals("this.carts.set(cart.next, cart); cart.item.n += 1;")).toEqual([
    ["RVN305", "this.carts.set(cart.next, cart)"],
  ]);
});
