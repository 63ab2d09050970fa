import { serverFixture } from "../../support/serverFixture.ts";
import { withPlanMarks } from "../../../plugin/editor/engine/planMarks.ts";
import { openInMemory } from "../../support/openInMemory.ts";
import type { CompileResult } from "../../../plugin/compileResult.ts";
import { compileProject } from "../../../plugin/pipeline.ts";

function check(members: string, components: string): CompileResult {
  const protocol = `import { journal, On, Role, type Ref } from "riven";
@Role({ external: true }) export abstract class Client { abstract told(m: { value: number }): void; }
@Role() export class Store {
  private readonly totals = new Map<string, number>();
  @On() add(m: { tags: readonly string[]; key: string; user: string }, from: Ref<Client>): void {
    from.told({ value: this.raise(m.key) });
  }
  private raise(key: string): number {
    const value = (this.totals.get(key) ?? 0) + 1;
    this.totals.set(key, value);
    return value;
  }
  ${members}
}`;
  const plan = `import { plan } from "riven";\nimport { Store } from "./protocol.ts";\nexport default plan(Store, ${components});`;
  return compileProject(openInMemory({ "protocol.ts": protocol, "riven.plan.ts": plan }), { emit: false, fixes: true });
}

it("names a legal key, offers it, and marks both the call site and the plan", () => {
  const { diagnostics, plans } = check("", '{ main: { by: "user", into: 2 } }');
  expect(diagnostics).toMatchObject([{ code: "RVN304" }]);
  const [refusal] = diagnostics;
  expect(refusal?.help).toMatch(/^partition with `by: "key"`, which is legal\./);
  expect(refusal?.related[0]).toMatchObject({ message: "the key comes from here", span: { line: 6 } });
  expect(refusal?.fixes.map(({ title }) => title)).toEqual([
    'Partition with `by: "key"`',
    "Leave `main` unpartitioned",
  ]);
  expect(withPlanMarks(diagnostics, plans).map(({ span }) => span.file)).toEqual(["protocol.ts", "riven.plan.ts"]);
});

it("names no key if none is legal, and offers to move the blocker", () => {
  const counter = `private drawn = 0;
  private readonly draws = journal<number>();
  @On() draw(m: { key: string }, from: Ref<Client>): void {
    this.draws.append(++this.drawn);
    from.told({ value: this.drawn });
  }`;
  const { diagnostics } = check(counter, '{ main: { by: "key", into: 2 } }');
  expect(diagnostics).toMatchObject([{ code: "RVN338" }]);
  expect(diagnostics[0]?.help).not.toContain("legal");
  expect(diagnostics[0]?.fixes[0]?.title).toBe("Move `draw` to an unpartitioned component");
  expect(diagnostics[0]?.help).toContain('add `unpartitioned: { moves: ["draw"] }` to the plan');
});

it("refuses each handler that has a fault of its own", () => {
  const members = `@On() addAll(m: { keys: string[] }): void { for (const key of m.keys) this.raise(key); }
  @On() first(_: { key: string }, from: Ref<Client>): void { from.told({ value: [...this.totals.values()][0] ?? 0 }); }`;
  const { diagnostics } = check(members, "{ main: { into: 2 } }");
  expect(diagnostics.filter(({ severity }) => severity === "error").map(({ code }) => code)).toEqual([
    "RVN302",
    "RVN303",
  ]);
});

it("reports a weak random key once, however often the handler uses it", () => {
  const members = `@On() open(): void { const id = String(Math.random()); this.totals.delete(id); this.raise(id); }`;
  expect(check(members, "{ main: { into: 2 } }").diagnostics).toMatchObject([{ code: "RVN190" }]);
});

it("marks the read from which a key comes", () => {
  const members = `private readonly owners = new Map<string, string>();
  @On() own(m: { key: string; user: string }): void { this.owners.set(m.key, m.user); }
  @On() credit(m: { key: string }): void { const owner = this.owners.get(m.key);
    if (owner !== undefined) this.raise(owner); }`;
  const [refusal] = check(members, '{ main: { by: "key", into: 2 } }').diagnostics;
  expect(refusal).toMatchObject({ step: 1, span: { line: 15 } });
});

it("does not blame the reader of a field that only the refused handler writes", () => {
  const members = `private limit = 0;
  @On() reset(_: { key: string }): void { this.limit = Math.random(); }
  @On() cap(m: { key: string }): void { this.totals.set(m.key, this.limit); }`;
  const { diagnostics } = check(members, "{ main: { into: 2 } }");
  expect(diagnostics).not.toEqual([]);
  expect(diagnostics.flatMap(({ scenario }) => scenario).join()).not.toContain("still be refused");
});

describe("two handlers that share a function", () => {
  const reviewed = (create: string): ReturnType<typeof compileProject>["diagnostics"] => {
    const members = `private readonly seen = new Map<string, number>(); private readonly tokens = new Map<string, number>();
      @Ask() see(m: { id: string }): number { ${create} this.seen.set(m.id, 1); return get(this.seen, m.id); }
      @Ask() redeem(m: { token: string }): number {
        const key = JSON.parse(m.token) as string;
        const count = get(this.tokens, key);
        this.tokens.set(key, count + 1);
        return count;
      }`;
    const top = `import { randomUUID } from "node:crypto"; export const draw = randomUUID;
      function get(map: Map<string, number>, id: string) { return map.get(id) ?? 0; }`;
    const { files } = serverFixture(members, '{ main: { by: { see: "id", redeem: "token" }, into: 3 } }', top);
    return compileProject(openInMemory(files)).diagnostics;
  };

  it("points at the call of the handler that is refused", () => {
    const messages = reviewed("this.tokens.set(randomUUID(), 1);").flatMap(({ related }) =>
      related.map((one) => one.message),
    );
    expect(messages.filter((one) => one.includes("reaches"))).toEqual(["`redeem` reaches that code from here"]);
  });

  it("warns if a handler is replicated although the plan gives it a key", () =>
    expect(reviewed("").map(({ code }) => code)).toContain("RVN350"));
});
