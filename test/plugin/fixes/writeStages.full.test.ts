import { applyFixes } from "../../../plugin/applyFixes.ts";
import { isError } from "../../../plugin/diagnostics/diagnostic.ts";
import { textsOf, withEdits } from "../../../plugin/frontend/project/withEdits.ts";
import { compileProject } from "../../../plugin/pipeline.ts";
import { openInMemory } from "../../support/openInMemory.ts";

const EXECUTOR = 'executor: { moves: ["store"], by: "key", into: 2 }';

/** `commit` reaches `advance` on two paths, which slicing refuses. */
function replica(advance: string, members = "", components = EXECUTOR): { readonly [path: string]: string } {
  return {
    "protocol.ts": `import { On, peers, Role, type Ref } from "riven";

interface Entry { client: string; key: string; value: string; isDone?: boolean }

@Role({ external: true })
export abstract class Client {
  abstract done(m: { old: string | null }): void;
}

@Role()
export class Replica {
  private readonly clients = peers(() => Client);
  private readonly log: Entry[] = [];
  private readonly store = new Map<string, string>();
  private term = 0;

  @On() put(m: { key: string; value: string }, from: Ref<Client>): void {
    this.log.push({ client: from.id, key: m.key, value: m.value });
  }

  @On() commit(m: { isLeader: boolean }): void {
    if (m.isLeader) this.lead();
    else this.advance();
  }

  private lead(): void {
    this.term++;
    this.advance();
  }

  private advance(): void {
    for (const entry of this.log.splice(0)) {
      ${advance}
    }
  }
  ${members}
}
`,
    "riven.plan.ts": `import { plan } from "riven";
import { Replica } from "./protocol.ts";
export default plan(Replica, { ${components} });
export const network = "unordered";
`,
  };
}

/** Returns the protocol and the plan after the first fix, which must leave no error. */
function fix(files: ReturnType<typeof replica>): string {
  const open = openInMemory(files);
  const edited = withEdits(open, compileProject(open, { fixes: true }).diagnostics[0]?.fixes[0]?.edits ?? []);
  expect(compileProject(edited).diagnostics.filter(isError)).toEqual([]);
  return [...textsOf(edited).values()].join("");
}

function titlesOf(files: ReturnType<typeof replica>): readonly string[] {
  const errors = compileProject(openInMemory(files), { fixes: true }).diagnostics.filter(isError);
  expect(errors).not.toEqual([]);
  return errors.flatMap(({ fixes }) => fixes.map(({ title }) => title));
}

it("extracts the statements that depend on the state, with their jumps and the fields that they read", () => {
  const fixed = fix(
    replica(`const old = this.store.get(entry.key) ?? null;
      if (old === entry.value) continue;
      this.store.set(entry.key, entry.value + String(this.term));
      this.clients.at(entry.client).done({ old });`),
  );
  expect(fixed).toContain(`      this.advanceInExecutor(entry, this.term);
    }
  }

  @Stage() private advanceInExecutor(entry: Entry, term: number): void {
    const old = this.store.get(entry.key) ?? null;
    if (old === entry.value) return;
    this.store.set(entry.key, entry.value + String(term));
    this.clients.at(entry.client).done({ old });
  }`);
  expect(fixed).toContain('executor: { moves: ["advanceInExecutor"], by: "entry.key", into: 2 }');
});

it("only decorates a method that is a stage already, and leaves the helpers that it calls", () => {
  const members = `private apply(entry: Entry): void { this.clients.at(entry.client).done({ old: this.swap(entry) }); }
    private swap({ key, value }: Entry): string | null { const old = this.store.get(key); this.write(key, value); return old ?? null; }
    private write(key: string, value: string): void { this.store.set(key, value); }`;
  const fixed = fix(replica("this.apply(entry);", members));
  expect(fixed.match(/@Stage\(\) private \w+/g)).toEqual(["@Stage() private apply"]);
});

it("says in the help that a stage would do", () => {
  const files = replica("this.store.set(entry.key, entry.value);");
  const [refusal] = compileProject(openInMemory(files), { fixes: true }).diagnostics;
  expect(refusal).toMatchObject({ code: "RVN209", help: expect.stringContaining("@Stage()") as unknown });
});

it("leaves the fix to the author, because a caller may rely on an exception or on a shared argument", () => {
  expect(applyFixes(openInMemory(replica("this.store.set(entry.key, entry.value);"))).applied).toEqual([]);
});

it("is offered although the plan's key is then refused", () => {
  const files = replica("this.store.set(entry.key, entry.value);", "", EXECUTOR.replace('"key"', '"client"'));
  expect(titlesOf(files)).toContain("Write the stage `advanceInExecutor` for `executor`");
});

it.each([
  [
    "changes an object of its caller",
    "entry.isDone = this.store.has(entry.key); this.store.set(entry.key, entry.value);",
  ],
  ["ends the loop", "if (this.store.has(entry.key)) break; this.store.set(entry.key, entry.value);"],
  ["decides a write that stays", "if (this.store.has(entry.key)) this.term++; this.store.set(entry.key, entry.value);"],
  ["throws", "if (this.store.has(entry.key)) throw new Error(); this.store.set(entry.key, entry.value);"],
  ["is inside a `try`", "try { this.store.set(entry.key, entry.value); } catch { this.term++; }"],
])("writes no stage from code that %s", (_, code) => {
  expect(titlesOf(replica(code)).filter((title) => title.includes("stage"))).toEqual([]);
});
