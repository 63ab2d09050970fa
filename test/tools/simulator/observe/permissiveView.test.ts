/** An observer must not change what code does to state that a deployment leaves untracked. */
import { createMembrane } from "../../../support/observedHost.ts";

interface Order {
  items: string[];
  totals: Record<string, number>;
}

const observer = { onRead: () => undefined, onWrite: () => undefined };
const newNode = (): { order: Order } => ({ order: { items: ["a"], totals: { a: 1 } } });

function deepFreeze(value: object): void {
  for (const child of Object.values(Object.freeze(value))) if (typeof child === "object") deepFreeze(child as object);
}

const CHANGES: Record<string, (order: Order) => unknown> = {
  "a negative index": (order) => (order.items[-1] = "b"),
  "a name": (order) => Reflect.set(order.items, "total", 2),
  "a symbol": (order) => Reflect.set(order, Symbol.for("tag"), 2),
  "a frozen array": (order) => Object.freeze(order.items).length,
  "a frozen record": (order) => Object.freeze(order).items.length,
  "a deep freeze": deepFreeze,
  "sealed containers": (order) => [Object.seal(order.items).length, Object.seal(order.totals)["a"]],
  "closed containers": (order) => [order.items, order.totals].map((part) => Reflect.preventExtensions(part)),
  "a fixed property": (order) => Object.defineProperty(order.totals, "b", { value: 2, enumerable: true })["b"],
  "a prototype": (order) => Reflect.setPrototypeOf(order.totals, null),
};

const USES: readonly ((order: Order) => unknown)[] = [
  (order) => [order, order.items, order.totals].map((part) => [Object.isFrozen(part), Object.isSealed(part)]),
  (order) => order.items.push("c"),
  (order) => (order.totals["a"] = 5),
  (order) => (order.totals["b"] = 6),
  (order) => Reflect.deleteProperty(order.totals, "a"),
  (order) => [Object.entries(order.items), Object.entries(order.totals), "toString" in order.totals],
  (order) => JSON.stringify(order),
];

function outcomeOf(step: () => unknown): unknown {
  try {
    return step();
  } catch (error) {
    return (error as Error).name;
  }
}

describe.each(["the same", "a later"])("in %s activation", (when) => {
  it.each(Object.entries(CHANGES))("code behaves as without a membrane after %s", (_, change) => {
    const [plain, node] = [newNode(), newNode()];
    const membrane = createMembrane(node, { observer, primitives: [] });
    membrane.begin();
    for (const step of [change, ...USES]) {
      expect(outcomeOf(() => step(node.order))).toEqual(outcomeOf(() => step(plain.order)));
      if (when === "the same") continue;
      membrane.conclude();
      membrane.commit();
      membrane.begin();
    }
  });
});

it("still refuses to freeze state that a deployment tracks", () => {
  const node = newNode();
  createMembrane(node, { observer, primitives: [], undoesFaults: true }).begin();
  expect(() => Object.freeze(node.order.items)).toThrow("cannot be frozen");
});
