/** Checks which ports the compiler accepts, and what it derives from their types. */
import { checkFixture, type CheckedFixture } from "../../../support/fixtures.ts";

const STORE = `export declare class Store {
  private pool: WeakMap<object, string>;
  size: number;
  get(key: string, fresh?: boolean): Promise<number>;
  each(visit: (key: string) => void): Promise<void>;
  cursor(): Promise<WeakMap<object, string>>;
  peek(): number;
  drop(...keys: string[]): Promise<void>;
  find(key: string): Promise<string>;
  find(key: number): Promise<number>;
}`;

function check(members: string, steps = `{ main: { by: "key", into: 2 } }`): CheckedFixture {
  const protocol = `
    import { Ask, On, port, Role, type Port } from "riven";
    import type { Store } from "./store.js";
    export class Reader {
      constructor(private readonly store: Port<Store>) {}
      read(key: string): Promise<number> { return this.store.get(key); }
    }
    @Role({ external: true }) export abstract class Client {}
    @Role() export class Server { ${members} }`;
  const plan = `import { plan } from "riven"; import { Server } from "./protocol.ts"; export default plan(Server, ${steps});`;
  return checkFixture({ files: { "store.d.ts": STORE, "protocol.ts": protocol, "riven.plan.ts": plan } });
}

const FIELD = `private readonly store = port<Store>("store");`;
const handler = (body: string): string => `@Ask() async run(m: { key: string }): Promise<void> { ${body} }`;
const messagesOf = ({ errors }: CheckedFixture): readonly string[] =>
  errors.map(({ code, message }) => `${code} ${message}`);

it("derives a role from the methods that can be requests, and lets it send nothing", () => {
  const checked = check(FIELD + handler("await this.store.get(m.key);"));
  expect(messagesOf(checked)).toEqual([]);
  expect(checked.schema?.roles["Server"]?.handlers["run"]?.senders).toEqual(["Client"]);
  const properties = [
    { name: "key", schema: { kind: "string" } },
    expect.objectContaining({ name: "fresh", optional: true }) as unknown,
  ];
  expect(checked.schema?.roles["store"]?.handlers).toEqual({
    get: { payload: { kind: "object", properties }, reply: { kind: "number" }, senders: ["Server"] },
  });
});

it.each([
  ["an annotated field", `private readonly store: Store = port<Store>("store");`, "this.store.get(m.key)"],
  ["a helper object", `private readonly reader = new Reader(port<Store>("store"));`, "this.reader.read(m.key)"],
  ["a parameter's default", `constructor(private readonly store = port<Store>("store")) {}`, "this.store.get(m.key)"],
])("partitions a role with a port in %s", (_, field, call) => {
  expect(messagesOf(check(field + handler(`await ${call};`)))).toEqual([]);
});

it("names each member that cannot be a request", () => {
  const uses = ["each(() => undefined)", "cursor()", "peek()", "size", "drop(m.key)", "find(m.key)"];
  expect(messagesOf(check(FIELD + handler(uses.map((use) => `await this.store.${use};`).join("\n"))))).toEqual([
    "RVN194 the port's `each` takes a function",
    "RVN194 the port's `cursor` returns a WeakMap",
    "RVN194 the port's `peek` does not return a `Promise`",
    "RVN194 the port's `size` is not a required method",
    "RVN194 the port's `drop` has a rest parameter",
    "RVN194 the port's `find` has overloads",
  ]);
});

it("refuses a computed name, the name of a role, and a second type", () => {
  const fields = `a = port<Store>(String(1)); b = port<Store>("Client"); c = port<{ get(): Promise<string> }>("store");`;
  expect(messagesOf(check(FIELD + fields + handler("")))).toEqual([
    expect.stringContaining("no usable name"),
    expect.stringContaining("no usable name"),
    "RVN194 the port `store` is declared with two types",
  ]);
});

it("does not take a port's result for a key of the partition", () => {
  const members = `${FIELD} private readonly seen = new Set<number>();
    @Ask() async run(m: { key: string }): Promise<boolean> {
      const value = await this.store.get(m.key);
      const isNew = !this.seen.has(value);
      this.seen.add(value);
      return isNew;
    }`;
  expect(messagesOf(check(members))).toEqual([expect.stringMatching(/^RVN3/)]);
});
