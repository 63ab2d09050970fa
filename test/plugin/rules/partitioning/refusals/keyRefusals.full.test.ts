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
  if (diagnostic === undefined) throw new Error("The plan was accepted.");
  return diagnostic;
}

const PUT = "@On() put(m: { id: string }): void { this.store.set(m.id, 1); }";
const drop = (key: string): string => `${PUT} @On() drop(m: { b: string }): void { this.store.delete(${key}); }`;

it.each([
  ["computes the key with an unexported function", drop("secret(m.b)"), "`secret` is not exported"],
  ["does so twice", drop("secret(secret(m.b))"), "`secret` is not exported"],
  ["does so by two functions", drop("hidden(secret(m.b))"), "`hidden` and `secret` are not exported"],
  [
    "computes the key with a function that may throw",
    `@On() put(m: { id: number }): void { this.store.set(m.id, 1); }
     @On() drop(m: { b: string }): void { this.store.delete(strict(m.b)); }`,
    "`strict(b)` may throw",
  ],
  [
    "runs for a timer without a key",
    `@On() put(m: { id: string }): void { this.timers.late.set(9, m.id); }
     @After("late") late(): void { this.total += 1; }
     @On() stop(m: { id: string }): void { this.timers.late.clear(); }`,
    "takes no key from `late`",
  ],
])("explains a handler that %s", (_what, body, text) => {
  expect(refuse(body, '{ put: "id" }').label).toContain(text);
});

it("explains a message without any routable column", () => {
  const body = `${PUT} @On() drop(m: { ids: readonly string[] }): void { this.store.delete("x"); }`;
  expect(refuse(body, '"id"')).toMatchObject({ code: "RVN305", label: "this message has no column to route by" });
});

it.each([
  [
    "two strings",
    "@On() put(m: { a: string; b: string }): void { this.store.set(`${m.a}${m.b}`, 1); }",
    "either may contain any separator",
    "`JSON.stringify([a, b])`",
  ],
  [
    "two numbers with nothing between them",
    "@On() put(m: { a: number; b: number }): void { this.store.set(`${m.a}${m.b}`, 1); }",
    "1 and 23",
    "separate the segments",
  ],
  [
    "numbers in JSON",
    "@On() put(m: { a: number; b: number }): void { this.store.set(JSON.stringify([m.a, m.b]), 1); }",
    "-Infinity",
    "template literal",
  ],
  [
    "a string or a number",
    "@On() put(m: { a: string | number }): void { this.store.set(`${m.a}`, 1); }",
    '1 and "1"',
    "single primitive type",
  ],
])("explains why a segment cannot be recovered from %s", (_what, body, collision, fix) => {
  const { code, scenario, help } = refuse(body, '"a"');
  expect(code).toBe("RVN321");
  expect(scenario[0]).toContain(collision);
  expect(help).toContain(fix);
});

it("describes no collision for an injective function", () => {
  const put = (key: string): string => `@On() put(m: { a: string; b: string }): void { this.store.set(${key}, 1); }`;
  expect(refuse(put("tag(m.a)"), '"b"')).toMatchObject({ code: "RVN304", scenario: [] });
  expect(refuse(put("m.a.trim()"), '"b"').scenario[0]).toContain("compute the same key");
});

it("names the handler that reads the key from state before it forwards", () => {
  const source = `
@Role() export class Foreman {
  private reports = 0;
  private readonly jobs = new Map<string, string>();
  private readonly steps = new Map<string, number>();
  @On() begin(m: { worker: string; job: string }): void { this.jobs.set(m.worker, m.job); this.steps.set(m.job, 0); }
  @On() report(m: { worker: string }): void {
    this.reports += 1;
    this.steps.set(this.jobs.get(m.worker) ?? "sweeping", 1);
  }
}`;
  const { diagnostics } = applySource(source, `plan(Foreman, { ledger: { moves: ["steps"], into: 2 } })`);
  const forwarded = diagnostics.find(({ code }) => code === "RVN305");
  expect(forwarded?.message).toBe("cannot partition `ledger`: `report` reads the key from state");
});

it("shortens a headline that long identifiers would make too long", () => {
  const name = "a".repeat(80);
  const body = `private ${name} = 0; @On() put(m: { id: string }): void { this.store.set(m.id, this.${name}++); }`;
  expect(refuse(body, '"id"')).toMatchObject({ code: "RVN301", message: "cannot partition `node`" });
});

it.each([
  ["RVN303", "(m: { ids: string[] }): void { for (const id of m.ids) this.store.delete(id); }"],
  ["RVN303", "(m: { a: string; b: string }): void { this.store.set(m.a, this.store.get(m.b) ?? 0); }"],
  ["RVN305", "(m: { a: string }): void { this.store.set(m.a, this.store.get(m.a) ?? 0); }"],
])("asks for a missing column only if one column could route the handler (%s)", (code, handler) => {
  expect(refuse(`${PUT} @On() other${handler}`, '"id"').code).toBe(code);
});

it.each(['by: "id", ', ""])("blames the handler that replaces a collection, and not its readers (%s)", (by) => {
  const { diagnostics } = applySource(
    `@Role() export class Node {
      private counts: Record<string, number> = {};
      @On() async add(m: { id: string }): Promise<void> { this.counts[m.id] = ((await this.counts[m.id]) ?? 0) + 1; }
      @On() async copy(m: { id: string }): Promise<void> { this.counts[m.id] = (await this.counts[m.id]) ?? 0; }
      @On() reset(): void { this.counts = { a: 1 }; }
    }`,
    `plan(Node, { node: { ${by}into: 3 } })`,
  );
  expect(diagnostics[0]?.message).toContain("`reset` writes all of `counts`");
  expect(diagnostics[0]?.help).toContain("instead of assigning");
});

describe("a request that uses a whole collection", () => {
  const SWEEP = "for (const [id, n] of this.store) if (n > 1) this.store.delete(id);";
  const apply = (handler: string): readonly Diagnostic[] =>
    applySource(
      `import { Ask } from "riven";
      @Role() export class Node {
        private readonly store = new Map<number, number>();
        @Ask() put(m: { id: number; n: number }): void { this.store.set(m.id, m.n); }
        ${handler}
      }`,
      'plan(Node, { node: { by: "id", into: 3 } })',
    ).diagnostics;

  it.each(["this.store.clear();", SWEEP])("is accepted if it runs %s", (code) => {
    expect(apply(`@Ask() all(): void { ${code} }`)).toEqual([]);
  });

  it("is refused if it aggregates the entries without a loan", () => {
    const [refusal] = apply("@Ask() most(): number { return Math.max(0, ...this.store.values()); }");
    expect(refusal?.code).toBe("RVN302");
  });

  it("is not told to run everywhere if it also uses one key", () => {
    const [refusal] = apply("@Ask() add(m: { id: number }): void { this.store.set(m.id, this.store.size); }");
    expect(refusal?.help).toBe("let `add` use nothing of `store` but the entry for its key.");
  });
});

it.each([
  ["constructor(private readonly counts: Counts) {}", ["counts.byId"]],
  ["private readonly counts = new Counts();", undefined],
])("assumes that a swept helper starts empty only if it may come with entries: %s", (member, assumed) => {
  const { diagnostics, rewrite } = applySource(
    `export class Counts {
      private readonly byId = new Map<string, number>();
      put(id: string, n: number): void { this.byId.set(id, n); }
      sweep(): void { for (const [id, n] of this.byId) if (n > 1) this.byId.delete(id); }
    }
    @Role() export class Node {
      ${member}
      @On() put(m: { id: string; n: number }): void { this.counts.put(m.id, m.n); }
      @Every(9) sweep(): void { this.counts.sweep(); }
    }`,
    'plan(Node, { node: { by: "id", into: 3 } })',
  );
  expect(diagnostics).toEqual([]);
  expect(rewrite.roles[0]?.components[0]?.partitioning?.replication?.startsEmpty).toEqual(assumed);
});

it("does not describe one part of a tuple key as the whole key", () => {
  const put = "@On() put(m: { a: string; b: string }): void { this.store.set(m.a.toLowerCase() + m.b, 1); }";
  const { message, related, scenario } = refuse(put, '["a", "b"]');
  expect(message).not.toContain("by `a`");
  expect(related[0]?.message).toBe("`put` would be routed in part by `a`");
  expect(scenario[0]).toContain("`a` is one part of the routing key");
});
