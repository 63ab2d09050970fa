/** The choice of a routing key when the plan names none. */
import { openInMemory } from "../../../support/openInMemory.ts";
import { printKeySegment } from "../../../../plugin/model/printKeySegment.ts";
import { compileInAnyOrder } from "../../../support/compileInAnyOrder.ts";
import { applySource, componentOf } from "../../../support/protocolInMemory.ts";

const node = (body: string, decorators: string): string => `
@Role({ external: true }) export abstract class Client { abstract seen(m: { id: string }): void; }
@Role() export class Node {
  private readonly seen = new Set<string>();
  ${decorators} see(m: { kind: "in" | "out"; urgent: boolean; at: { row: number }; id: string }, from: Ref<Client>): void { ${body} }
}`;

it.each([
  ["the column with many values", "`${m.urgent}:${m.id}`", "@On()", ["id"]],
  ["a column of the message rather than one deeper inside", "`${m.at.row}:${m.id}`", "@On()", ["id"]],
  ["a column deep inside rather than the sender", "`${m.at.row}:${from.id}`", "@On()", ["at.row"]],
  ["the sender rather than a column with few values", "`${m.urgent}:${from.id}`", "@On()", ["from.id"]],
  ["the sender for a `@Fifo` handler", "`${m.at.row}:${from.id}`", "@Fifo() @On()", ["from.id"]],
])("chooses %s", (_what, key, decorators, chosen) => {
  expect(keyOf(`this.seen.add(${key});`, decorators)).toEqual(chosen);
});

it("chooses a tuple if each column has few values", () => {
  expect(keyOf("this.seen.add(`${m.urgent}:${m.kind}`);", "@On()")).toEqual(expect.arrayContaining(["urgent", "kind"]));
});

it.each([
  ["the column with many values", "@On()", ["id"]],
  ["the sender for a `@Fifo` handler", "@Fifo() @On()", ["from.id"]],
])("chooses %s for a stateless handler", (_what, decorators, chosen) => {
  expect(keyOf("from.seen({ id: m.id });", decorators)).toEqual(chosen);
});

function keyOf(body: string, decorators: string): readonly string[] | undefined {
  const applied = applySource(node(body, decorators), "plan(Node, { main: { into: 2 } })");
  expect(applied.diagnostics.map(({ code, message }) => `${code} ${message}`)).toEqual([]);
  return componentOf(applied, "Node", "main").partitioning?.keys["see"]?.map((segment) => printKeySegment(segment));
}

it("routes all handlers by the sender if one is `@Fifo`", () => {
  const more =
    "@Fifo() @On() log(m: { row: number }, from: Ref<Client>): void { this.seen.add(`${m.row}:${from.id}`); }";
  const source = node("this.seen.add(`${m.at.row}:${from.id}`);", `${more} @On()`);
  const applied = applySource(source, "plan(Node, { main: { into: 2 } })");
  expect(applied.diagnostics).toEqual([]);
  const keys = componentOf(applied, "Node", "main").partitioning?.keys ?? {};
  expect(Object.values(keys).map((key) => key.map((segment) => printKeySegment(segment)))).toEqual([
    ["from.id"],
    ["from.id"],
  ]);
});

it("refuses a non-primitive key even for a stateless handler", () => {
  const applied = applySource(node("from.seen({ id: m.id });", "@On()"), 'plan(Node, { main: { by: "at", into: 2 } })');
  expect(applied.diagnostics.map(({ code }) => code)).toEqual(["RVN310"]);
});

it.each([
  ["replicates a field that recovery reads if another function of the same name keys it", "./south.ts", ["shipped"]],
  ["partitions both fields that recovery reads if one function keys them", "./north.ts", undefined],
])("%s", (_title, secondModule, replicated) => {
  const region = (length: number): string =>
    `import { pure } from "riven"; export const region = pure((order: string) => order.slice(0, ${String(length)}));`;
  const imports = `import { region } from "./north.ts"; import { region as other } from "${secondModule}";`;
  const project = openInMemory({
    "north.ts": region(1),
    "south.ts": region(2),
    "protocol.ts": `import { Durable, On, OnRecover, peers, Role } from "riven";
      @Role({ external: true }) export abstract class Client { abstract late(m: { order: string }): void; }
      @Role() export class Warehouse {
        private readonly clients = peers(() => Client);
        @Durable() private readonly orders = new Map<string, string>();
        @Durable() private readonly shipped = new Set<string>();
        @On() order(m: { order: string; client: string }): void { this.orders.set(m.order, m.client); }
        @On() ship(m: { order: string }): void { this.shipped.add(m.order); }
        @OnRecover() remind(): void {
          for (const [order, client] of this.orders) if (!this.shipped.has(order)) this.clients.at(client).late({ order });
        }
      }`,
    "riven.plan.ts": `import { plan } from "riven"; import { Warehouse } from "./protocol.ts"; ${imports}
      export default plan(Warehouse, { main: { by: { order: (m) => region(m.order), ship: (m) => other(m.order) }, into: 2 } });`,
  });
  const { diagnostics, rewrite } = compileInAnyOrder(project, { emit: false });
  expect(diagnostics.filter(({ severity }) => severity === "error")).toEqual([]);
  expect(rewrite.roles[0]?.components[0]?.partitioning?.replication?.fields).toEqual(replicated);
});
