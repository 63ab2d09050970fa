import { printKeySegment } from "../../../../plugin/model/printKeySegment.ts";
import type { Component } from "../../../../plugin/model/component.ts";
import { applySource, componentOf, printDiagnostic, textAt } from "../../../support/protocolInMemory.ts";

const PREAMBLE = `
@Role({ external: true }) export abstract class Client {
  abstract ok(m: { id: string }): void;
}
export const hash = (text: string): number => text.length * 7;
const secret = (text: string): string => text.slice(1);
`;

function source(body: string, others: string): string {
  return `${PREAMBLE}
@Role() export class Node {
  private readonly values = new Map<string | number, string>();
  private readonly counts = new Map<string | number, number>();
  private readonly clients = peers(() => Client);
  ${body}
}
${others}`;
}

function partition(body: string, by: string | undefined, others = ""): Component["partitioning"] | readonly string[] {
  const applied = applySource(
    source(body, others),
    `plan(Node, { node: { ${by === undefined ? "" : `by: ${by}, `}into: 3 } })`,
  );
  if (applied.diagnostics.length > 0)
    return applied.diagnostics.map((diagnostic) => printDiagnostic(applied.protocol, diagnostic));
  return componentOf(applied, "Node", "node").partitioning;
}

function routes(body: string, by?: string, others = ""): { readonly [handler: string]: string } | readonly string[] {
  const applied = applySource(
    source(body, others),
    `plan(Node, { node: { ${by === undefined ? "" : `by: ${by}, `}into: 3 } })`,
  );
  if (applied.diagnostics.length > 0)
    return applied.diagnostics.map((diagnostic) => printDiagnostic(applied.protocol, diagnostic));
  const keys = Object.entries(componentOf(applied, "Node", "node").partitioning?.keys ?? {});
  return Object.fromEntries(
    keys.map(([name, key]) => [name, key.map((segment) => printKeySegment(segment)).join(", ")]),
  );
}

function codes(body: string, by?: string, others = ""): readonly string[] {
  const found = partition(body, by, others);
  return Array.isArray(found) ? found.map((text: string) => /RVN\d+/.exec(text)?.[0] ?? text) : ["accepted"];
}

describe("dependencies", () => {
  it("routes by the function that keys the state, and by a column that holds its value", () => {
    const body = `@On() put(m: { value: string }): void { this.values.set(hash(m.value), m.value); }
  @On() drop(m: { hash: number }): void { this.values.delete(m.hash); }`;
    expect(routes(body)).toEqual({ put: "hash(value)", drop: "hash" });
  });

  it("routes by a segment of a compound key", () => {
    const body =
      "@On() put(m: { slot: number; name: string }): void { this.values.set(`${m.slot}/${m.name}`, m.name); this.counts.set(m.slot, 1); }";
    expect(routes(body, '"slot"')).toEqual({ put: "slot" });
  });

  it.each<[string, string, string, { readonly [field: string]: string }]>([
    [
      "a segment of its key",
      '"slot"',
      `@On() hit(m: { slot: number }): void { this.counts.set(m.slot, 1); }
  @On() put(m: { slot: number; name: string }): void { this.values.set(\`\${m.slot}/\${m.name}\`, m.name); }`,
      { values: 'Number(0.slice(0, 0.indexOf("/")))' },
    ],
    [
      "another segment in another field",
      '"slot"',
      "@On() put(m: { slot: number; name: string }): void { this.values.set(`${m.name}/${m.slot}`, m.name); this.counts.set(`${m.slot}/${m.name}`, 1); }",
      { values: 'Number(0.slice(0.lastIndexOf("/") + 1))', counts: 'Number(0.slice(0, 0.indexOf("/")))' },
    ],
    [
      "a segment, when a timer has only the whole key",
      '"slot"',
      `private readonly timers = timers<"late">();
  @After("late") late(key: string): void { this.values.delete(key); }
  @On() put(m: { slot: number; name: string }): void { const key = \`\${m.slot}/\${m.name}\`; this.values.set(key, "x"); this.timers.late.set(9, key); }`,
      { values: 'Number(0.slice(0, 0.indexOf("/")))', "timers.late": 'Number(0.slice(0, 0.indexOf("/")))' },
    ],
    [
      "its key, and a function of it",
      '["text", "mark"]',
      "@On() keep(m: { text: string; mark: number }, _from: Ref<Frontend>): void { this.values.set(m.text, m.text); }",
      { values: "0, hash(0)" },
    ],
  ])("finds the partition of an entry by %s", (_what, by, body, owners) => {
    const frontend = `@Role() export class Frontend { private readonly node = peer(() => Node);
  @On() enter(m: { text: string }): void { this.node.keep({ text: m.text, mark: hash(m.text) }); } }`;
    const more = body.includes("Frontend") ? frontend : "";
    const applied = applySource(source(body, more), `plan(Node, { node: { by: ${by}, into: 3 } })`);
    const found = Object.entries(componentOf(applied, "Node", "node").partitioning?.owners ?? {});
    const printed = found.map(
      ([field, key]) => [field, key.map((segment) => printKeySegment(segment)).join(", ")] as const,
    );
    expect(Object.fromEntries(printed)).toEqual(owners);
  });

  it("states a fact about several fields once, and names the segment in a timer key", () => {
    const body = `private readonly timers = timers<"late">();
  @After("late") late(key: string): void { this.values.delete(key); }
  @On() put(m: { slot: number; name: string }): void { const key = \`\${m.slot}/\${m.name}\`; this.values.set(key, "x"); this.timers.late.set(9, key); }`;
    const applied = applySource(source(body, ""), 'plan(Node, { node: { by: "slot", into: 3 } })');
    expect(componentOf(applied, "Node", "node").proofs.flatMap(({ facts }) => facts)).toEqual([
      "Keys of `values` and `timers.late` have the form `${slot}/${name}`, so each key determines `slot`.",
      "`late` is routed by the `slot` in its timer key.",
    ]);
  });

  it("refuses a durable field whose keys do not reveal their partition", () => {
    const body = `@Durable() private readonly stored = new Map<string, string>();
  @On() put(m: { a: string; b: string }): void { this.values.set(m.a, "x"); this.stored.set(JSON.stringify([m.a, m.b]), "x"); }`;
    const applied = applySource(source(body, ""), `plan(Node, { node: { by: "a", into: 3 } })`);
    expect(applied.diagnostics.map(({ code, span }) => [code, textAt(applied.protocol, span)])).toEqual([
      ["RVN321", 'this.stored.set(JSON.stringify([m.a, m.b]), "x")'],
    ]);
    expect(applied.diagnostics[0]?.label).toContain("cannot extract `a`");
  });

  it("routes by a function of the key", () => {
    const body = `@On() put(m: { value: string }): void { this.values.set(m.value, "x"); this.counts.set(hash(m.value), 1); }`;
    expect(routes(body)).toEqual({ put: "hash(value)" });
    expect(codes(body, '"value"')).toEqual(["RVN304"]);
  });

  it("treats a column as a function of another if all senders compute it", () => {
    const body = `@On() keep(m: { text: string; mark: number }, _from: Ref<Frontend>): void { this.values.set(hash(m.text), m.text); this.counts.set(m.mark, 1); }`;
    const frontend = `@Role() export class Frontend { private readonly node = peer(() => Node);
      @On() enter(m: { text: string }): void { this.node.keep({ text: m.text, mark: hash(m.text) }); } }`;
    expect(routes(body, '"mark"', frontend)).toEqual({ keep: "mark" });
    const careless = frontend.replace("hash(m.text) }", "m.text.length }");
    expect(codes(body, '"mark"', careless)).toEqual(["RVN304"]);
    const lazy = frontend.replace("hash(m.text) }", 'hash("" + m.text.slice(1)) }');
    expect(codes(body, '"mark"', lazy)).toEqual(["RVN304"]);
  });

  it("infers no equation from external senders or from state", () => {
    const body = `@On() keep(m: { text: string; mark: number }, _from: Ref<Client | Frontend>): void { this.values.set(hash(m.text), m.text); this.counts.set(m.mark, 1); }`;
    const frontend = `@Role() export class Frontend { private readonly node = peer(() => Node); private readonly marks = new Map<string, number>();
      @On() enter(m: { text: string }): void { this.node.keep({ text: m.text, mark: hash(m.text) }); } }`;
    expect(codes(body, '"mark"', frontend)).toEqual(["RVN323"]);
    const reader = frontend.replace("mark: hash(m.text)", "mark: this.marks.get(m.text) ?? 0");
    expect(codes(body.replace("Client | Frontend", "Frontend"), '"mark"', reader)).not.toEqual(["accepted"]);
  });

  it.each([
    [
      "two strings",
      "@On() put(m: { a: string; b: string }): void { this.values.set(`${m.a}/${m.b}`, m.b); }",
      '"a"',
      "RVN321",
    ],
    [
      "numbers in JSON",
      '@On() put(m: { a: number; b: number }): void { this.values.set(JSON.stringify([m.a, m.b]), ""); }',
      '"a"',
      "RVN321",
    ],
    [
      "a segment that is a number in one handler and a string in another",
      '@On() put(m: { a: number }): void { this.values.set(`k${m.a}`, ""); this.counts.set(m.a, 1); } @On() drop(m: { a: string }): void { this.values.delete(`k${m.a}`); this.counts.delete(m.a); }',
      '"a"',
      "RVN304",
    ],
  ])("refuses %s", (_, body, by, code) => {
    expect(codes(body, by)).toEqual([code]);
  });

  it("routes by a conditional expression, and by a fallback for a missing column", () => {
    const vip = `@On() put(m: { vip: boolean; region: string }): void { this.values.set(m.vip ? "vip" : m.region, "x"); }`;
    expect(routes(vip)).toEqual({ put: 'vip ? "vip" : region' });
    const region = `@On() put(m: { region?: string }): void { this.values.set(m.region ?? "eu", "x"); }`;
    expect(routes(region, '(m) => m.region ?? "eu"')).toEqual({ put: 'region ?? "eu"' });
    expect(codes(region, '"region"')).toEqual(["RVN310"]);
  });

  it("does not treat an uncertain choice as a conditional expression", () => {
    const body = `@On() put(m: { vip: boolean; region: string }): void {
    let key = m.region;
    for (let i = 0; i < 3; i += 1) key = m.vip ? key : "none";
    this.values.set(key, "x");
  }`;
    expect(codes(body)).not.toContain("accepted");
  });

  it("refuses to route by a shard that the plan extracts from an id", () => {
    const body = `@On() make(m: { shard: string }): void {
    const n = Number(this.counts.get(m.shard) ?? 0) + 1;
    this.counts.set(m.shard, n);
    this.values.set(\`\${m.shard}:\${n}\`, "x");
  }
  @On() drop(m: { id: string }): void { this.values.delete(m.id); }`;
    const by = (read: string): string => `{ make: "shard", drop: (m) => ${read} }`;
    expect(codes(body, by('m.id.slice(0, m.id.lastIndexOf(":"))'))).toEqual(["RVN304"]);
    expect(codes(body, by('m.id.slice(0, m.id.indexOf(":"))'))).not.toEqual(["accepted"]);
    expect(codes(body, by('m.id.split(":")[0]'))).not.toEqual(["accepted"]);
  });

  it("refuses a constant routing key", () => {
    expect(codes(`@On() put(m: { a: string }): void { this.values.set(String(1), m.a); }`)).toEqual(["RVN301"]);
  });

  it("refuses a function that distinguishes 0 from -0", () => {
    const body = `@On() put(m: { n: number }): void { this.values.set(m.n, "x"); }`;
    expect(codes(body, "(m) => 1 / m.n")).toEqual(["RVN304"]);
    expect(codes(body, "(m) => Math.abs(m.n)")).toEqual(["accepted"]);
  });

  it("refuses a function that senders cannot evaluate, or that differs from the state's key", () => {
    const body = `@On() put(m: { text: string }): void { this.values.set(m.text.split(":").length, "x"); }`;
    expect(codes(body, '(m) => m.text.split(":").length')).toEqual(["RVN320"]);
    const other = `@On() put(m: { value: string }): void { this.values.set(hash(m.value), "x"); }`;
    expect(codes(other, "(m) => m.value.length")).toEqual(["RVN304"]);
  });

  it("refuses an unexported function", () => {
    expect(codes(`@On() put(m: { a: string }): void { this.values.set(secret(m.a), ""); }`)).not.toContain("accepted");
  });
});
