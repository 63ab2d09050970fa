import { checkFixture } from "../../../support/fixtures.ts";
import { codesOf, expectCaught, expectVerified, serverFixture } from "../../../support/serverFixture.ts";

const PLAN = `{ main: { by: "id", into: 3 } }`;

const server = (columns: string, body: string): string => `
  private readonly counts = new Map<string, number>();
  private readonly seen = new Set<string>();
  private readonly servers = peers(() => Server);
  private up(id: string): void { this.counts.set(id, (this.counts.get(id) ?? 0) + 1); }
  private down(id: string): void { this.counts.delete(id); }
  private on_up(id: string): void { this.up(id); }
  private on_down(id: string): void { this.down(id); }
  private all(_: string): void { this.up("a"); this.up("b"); }
  @On() echo(m: { id: string }): void { this.up(m.id); }
  @On() ready(m: { id: string }): void { this.down(m.id); }
  @Ask() run(m: { id: string; ${columns} }): unknown { ${body}; return [this.counts.get(m.id), this.seen.has(m.id)]; }`;

const OP = `op: "up" | "down"`;

it.each([
  [OP, "const { op, id } = m; this[`on_${op}`](id)"],
  [OP, "const method = this[m.op]; method.call(this, m.id)"],
  [`steps: { ${OP} }[]`, "for (const { op } of m.steps) this[op](m.id)"],
  ["isOn: boolean", `this.seen[m.isOn ? "add" : "delete"](m.id)`],
  [`topic: "echo" | "ready"`, "for (const node of this.servers) node[m.topic]({ id: m.id })"],
])("follows the members that `%s` selects in `%s`", (columns, body) => expectVerified(server(columns, body), PLAN));

it("examines every listed member", () => expectCaught(server(`${OP} | "all"`, "this[m.op](m.id)"), PLAN));

it.each([
  ["op: string", `this[m.op as "up"](m.id)`],
  [`${OP}; raw: string`, `m.op = m.raw as "up"; this[m.op](m.id)`],
  [`step: { ${OP} } | { op: string; raw: true }`, `this[m.step.op as "up"](m.id)`],
])("believes no cast of `%s` in `%s`", (columns, body) => {
  expect(codesOf(server(columns, body), PLAN)).toContain("RVN315");
});

it("validates the name in a message from another server", () => {
  const relay = server("raw: string", `for (const node of this.servers) node.apply({ id: m.id, op: m.raw as "up" })`);
  const members = `${relay} @On() apply(m: { id: string; ${OP} }): void { this[m.op](m.id); }`;
  expect(checkFixture(serverFixture(members, PLAN)).schema?.roles["Server"]?.handlers["apply"]?.unproven).toEqual([
    "Server",
  ]);
});

it("moves the listed fields with their handler, and no further", async () => {
  const members = (
    read: string,
  ): string => `@Durable() private a = 0; @Durable() private b = 0; @Durable() private c = 0;
    @Ask() count(m: { which: "a" | "b" }): number { return ++this[m.which]; }
    @Ask() other(): number { return ++this.${read}; }`;
  const plan = `{ counter: { moves: ["count"] } }`;
  await expectVerified(members("c"), plan);
  await expectCaught(members("b"), plan);
});
