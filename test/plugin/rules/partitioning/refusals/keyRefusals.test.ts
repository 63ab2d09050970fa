/** Why a component cannot be spread by a key, in words: what is wrong, what would happen, and what would help. */
import type { Diagnostic } from "../../../../../plugin/diagnostics/diagnostic.ts";
import { applySource } from "../../../../support/protocolInMemory.ts";

const node = (body: string): string => `import { injective } from "riven";
const secret = (text: string): string => text.slice(1);
const hidden = (text: string): string => text.slice(2);
export const strict = (text: string): number => {
  if (text === "") throw new Error("no");
  return text.length;
};
export const tag = injective((text: string): string => "x" + text);

@Role() export class Node {
  private total = 0;
  private readonly store = new Map<string | number, number>();
  private readonly timers = timers<"late">();
  ${body}
}`;

function refuse(body: string, by: string): Diagnostic {
  const [diagnostic] = applySource(node(body), `plan(Node, { node: { by: ${by}, into: 3 } })`).diagnostics;
  if (diagnostic === undefined) throw new Error("It is accepted.");
  return diagnostic;
}

const PUT = "@On() put(m: { id: string }): void { this.store.set(m.id, 1); }";
const drop = (key: string): string => `${PUT} @On() drop(m: { b: string }): void { this.store.delete(${key}); }`;

it.each([
  ["computes the key by what is not exported", drop("secret(m.b)"), "and `secret` is not exported."],
  ["does so twice", drop("secret(secret(m.b))"), "and `secret` is not exported."],
  ["does so by two functions", drop("hidden(secret(m.b))"), "and `hidden` and `secret` are not exported."],
  [
    "computes the key by what may fail",
    `@On() put(m: { id: number }): void { this.store.set(m.id, 1); }
     @On() drop(m: { b: string }): void { this.store.delete(strict(m.b)); }`,
    "would have to compute `strict(b)`, which may throw, or not come to an end.",
  ],
  [
    "runs for a timer without a key",
    `@On() put(m: { id: string }): void { this.timers.late.set(9, m.id); }
     @After("late") late(): void { this.total += 1; }
     @On() stop(m: { id: string }): void { this.timers.late.clear(); }`,
    "`late` runs for the timer `late`, which is armed without a key",
  ],
])("tells of a handler that %s", (_what, body, text) => {
  expect(refuse(body, '{ put: "id" }').message).toContain(text);
});

it("tells of a handler without any column", () => {
  const body = `${PUT} @On() drop(m: { ids: readonly string[] }): void { this.store.delete("x"); }`;
  expect(refuse(body, '"id"').message).toContain("messages to `drop` have no column to route by, not `id`.");
});

it.each([
  [
    "two texts",
    "@On() put(m: { a: string; b: string }): void { this.store.set(`${m.a}${m.b}`, 1); }",
    "more than one of its parts may be any text",
    '"a" and "bc" joined are "ab" and "c" joined',
    "`JSON.stringify([a, b])` keeps texts apart.",
  ],
  [
    "two numbers with nothing between them",
    "@On() put(m: { a: number; b: number }): void { this.store.set(`${m.a}${m.b}`, 1); }",
    "what stands between its parts could belong to one of them",
    "1 and 23 joined are 12 and 3 joined",
    "A separator that no number has, such as `/`, keeps numbers apart.",
  ],
  [
    "numbers in JSON",
    "@On() put(m: { a: number; b: number }): void { this.store.set(JSON.stringify([m.a, m.b]), 1); }",
    "JSON writes Infinity and -Infinity both as null",
    "Infinity and -Infinity are the same text",
    "A template with a separator keeps numbers apart.",
  ],
  [
    "a text or a number",
    "@On() put(m: { a: string | number }): void { this.store.set(`${m.a}`, 1); }",
    "the text does not say whether it was a number, a text or something else",
    '1 and "1" are the same text',
    "if every access allows that.",
  ],
])("tells why a part cannot be told from %s", (_what, body, why, example, mend) => {
  const { code, message, scenario, help } = refuse(body, '"a"');
  expect(code).toBe("RVN321");
  expect(message).toContain(why);
  expect(scenario[0]).toContain(example);
  expect(help?.endsWith(mend)).toBe(true);
});

it("does not make up two messages with one key where a function keeps them apart", () => {
  const put = (key: string): string => `@On() put(m: { a: string; b: string }): void { this.store.set(${key}, 1); }`;
  expect(refuse(put("tag(m.a)"), '"b"')).toMatchObject({ code: "RVN306", scenario: [] });
  expect(refuse(put("m.a.trim()"), '"b"').scenario[0]).toContain("what is computed from them is one key");
});

it("names the handler that finds the key before it forwards", () => {
  const source = `
@Role() export class Foreman {
  private reports = 0;
  private readonly jobs = new Map<string, string>();
  private readonly steps = new Map<string, number>();
  @On() begin(m: { worker: string; job: string }): void { this.jobs.set(m.worker, m.job); this.steps.set(m.job, 0); }
  @On() report(m: { worker: string }): void {
    this.reports += 1;
    const job = this.jobs.get(m.worker) ?? "sweeping";
    this.steps.set(job, 1);
  }
}`;
  const { diagnostics } = applySource(source, `plan(Foreman, { ledger: { moves: ["steps"], into: 2 } })`);
  const forwarded = diagnostics.find(({ code }) => code === "RVN307");
  expect(forwarded?.message).toMatch(
    /^`ledger` cannot be partitioned: `this.steps.set\(job, 1\)` is keyed by what `report` reads from state/,
  );
});
