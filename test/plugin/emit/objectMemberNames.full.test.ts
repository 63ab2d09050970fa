/** Handlers, fields and columns may have the names of the members of `Object.prototype`. */
import { checkFixture, removeScratchFolder } from "../../support/fixtures.ts";
import { verifyGenerated } from "../../support/generatedClients.ts";

const PROTOCOL = `import { Durable, On, Role, type Ref } from "riven";
@Role({ external: true }) export abstract class Client { abstract toLocaleString(m: { n: number }): void }
@Role() export class Shop {
  @Durable() private readonly isPrototypeOf = new Map<string, { propertyIsEnumerable: number }>();
  private hasOwnProperty = 0;
  @On() __defineGetter__(m: { toString: string }, from: Ref<Client>): void {
    const n = (this.isPrototypeOf.get(m.toString)?.propertyIsEnumerable ?? 0) + 1;
    this.isPrototypeOf.set(m.toString, { propertyIsEnumerable: n });
    from.toLocaleString({ n });
  }
  @On() __lookupGetter__(m: { toString: string }, from: Ref<Client>): void {
    this.hasOwnProperty += m.toString.length;
    from.toLocaleString({ n: this.hasOwnProperty });
  }
}
`;

afterAll(removeScratchFolder);

it.each([
  '{ stock: { moves: ["__defineGetter__"], into: 2 } }',
  '{ stock: { moves: ["__defineGetter__"], by: "toString", into: 2 } }',
  '{ constructor: { moves: ["__lookupGetter__ -> Client.toLocaleString"] } }',
])("builds and verifies %s", async (components) => {
  const plan = `import { plan } from "riven";\nimport { Shop } from "./protocol.ts";\nexport default plan(Shop, ${components});`;
  const files = { "protocol.ts": PROTOCOL, "riven.plan.ts": plan };
  const checked = checkFixture({ files });
  expect(checked.errors).toEqual([]);
  const name = `names-${String(components.length)}`;
  const { counterexample, brokenOutput, runs } = await verifyGenerated({ name, files }, checked, 200);
  expect({ counterexample: counterexample?.problem, brokenOutput }).toEqual({});
  expect(runs).toBeGreaterThan(0);
});

it.each(["valueOf", "toString"])("refuses a handler named `%s`, which references reserve, without crashing", (name) => {
  const plan = `import { plan } from "riven";\nimport { Shop } from "./protocol.ts";\nexport default plan(Shop, { main: { into: 2 } });`;
  const files = { "protocol.ts": PROTOCOL.replace("__defineGetter__", name), "riven.plan.ts": plan };
  expect(checkFixture({ files }).errors.map(({ label }) => label)).toContain("invalid handler name");
});
