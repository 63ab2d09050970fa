import { codesOf, expectCaught, expectVerified } from "../../../support/serverFixture.ts";

const PLAN = `{ main: { by: "id", into: 3 } }`;

const server = (body: string, members = ""): string => `
  private readonly lists = new Map<string, number[]>();
  private readonly counts = new Map<string, number>();
  private bump(id: string): number { this.counts.set(id, (this.counts.get(id) ?? 0) + 1); return this.counts.get(id)!; }
  ${members}
  @Ask() add(m: { id: string; other: string; n: number }): unknown {
    const list = this.lists.get(m.id) ?? [];
    this.lists.set(m.id, list);
    list.push(m.n);
    this.bump(m.id);
    ${body}
  }`;

it.each<[string, string, string?, string?]>([
  [
    "a method that reads the state",
    "return Array.from(this.each(m.id));",
    "private *each(id: string) { yield* this.lists.get(id) ?? []; }",
  ],
  [
    "a method that writes",
    "const [a, b] = this.each(m.id); return [a, b];",
    "private *each(id: string) { for (;;) yield this.bump(id); }",
  ],
  [
    "a pipeline with an early exit",
    "for (const n of even(even(list))) if (n > 2) return n; return new Set(even(list)).size;",
    "",
    "function* even(all: Iterable<number>) { for (const n of all) if (n % 2 === 0) yield n; }",
  ],
])("partitions %s", (...[, body, members, top]) => expectVerified(server(body, members), PLAN, top));

it.each<[string, string, string?]>([
  ["another key", "return [...this.each(m.other)];", "private *each(id: string) { yield this.bump(id); }"],
  [
    "an argument that changes before the first step",
    "const box = { id: m.id }; const steps = this.each(box); box.id = m.other; return [...steps];",
    "private *each(box: { id: string }) { yield this.bump(box.id); }",
  ],
  [
    "a yielded object that the loop changes",
    "const out: number[] = []; for (const box of this.each(m.id, out)) box.id = m.other; return out;",
    "private *each(id: string, out: number[]) { const box = { id }; yield box; out.push(this.bump(box.id)); }",
  ],
  [
    "an assignment that never runs",
    "let id = m.other; function* each() { yield 1; id = m.id; } for (const _ of each()) break; return this.bump(id);",
  ],
  ["the code after an endless generator", "function* each() { for (;;) yield 1; } each(); return this.bump(m.other);"],
  [
    "a `finally` that an early exit runs",
    "for (const _ of this.each(m.other)) break; return this.bump(m.id);",
    "private *each(id: string) { try { for (;;) yield 1; } finally { this.bump(id); } }",
  ],
  [
    "the state that a later step throws",
    "const steps = this.each(); try { return [...steps]; } catch (all) { return (all as Map<string, number>).size; }",
    "private *each() { yield 1; throw this.counts; }",
  ],
])("refuses %s, which the verifier catches", (...[, body, members]) => expectCaught(server(body, members), PLAN));

it.each(["return this.each().next(m.other).value;", "this.kept.set(m.id, this.each()); return 1;"])(
  "leaves `%s` opaque",
  (body) => {
    const members =
      "private readonly kept = new Map<string, unknown>(); private *each(): Generator<number> { yield 1; }";
    expect(codesOf(server(body, members), PLAN)).toContain("RVN315");
  },
);
