import { helpOf, isError } from "../../../plugin/diagnostics/diagnostic.ts";
import { compileProject } from "../../../plugin/pipeline.ts";
import { openInMemory } from "../../support/openInMemory.ts";

const PLAN = `import { plan } from "riven"; import { Node } from "./protocol.ts";
  export const network = "unordered"; export default plan(Node, { executor: { moves: ["store"] } });`;

function refusalOf(reply: string) {
  const text = `import { On, Role, type Ref } from "riven";
@Role({ external: true }) export abstract class Client { abstract reply(m: { old: number; n: number }): void; }
@Role() export class Node {
  private readonly store = new Map<string, number>();
  private readonly names = new Map<string, string>();
  private tries = 0;
  @On() name(m: { key: string; name: string }, from: Ref<Client>): void { this.names.set(m.key, m.name); from.reply({ old: 0, n: ++this.tries }); }
  @On() put(m: { key: string; value: number }, from: Ref<Client>): void {
    this.tries++;
    const isNamed = this.names.has(m.key);
    const old = this.execute(m.key, m.value);
    ${reply}
  }
  private execute(key: string, value: number): number { const old = this.store.get(key) ?? 0; this.store.set(key, value); return old; }
}`;
  const { diagnostics } = compileProject(openInMemory({ "protocol.ts": text, "riven.plan.ts": PLAN }), { fixes: true });
  const [error] = diagnostics.filter(isError);
  if (error === undefined) throw new Error("The plan was accepted.");
  const inserted = error.fixes.flatMap(({ edits }) => edits.map(({ newText }) => newText));
  return { marked: text.slice(error.span.start, error.span.end), help: helpOf(error), inserted };
}

it("takes no expression out of the branch that keeps it from throwing", () => {
  const { help, inserted } = refusalOf("if (isNamed) from.reply({ old, n: this.names.get(m.key)!.length });");
  expect(help).toContain("with any condition that guards it");
  expect(inserted.join()).not.toContain("length");
});

it("blames a write that must stay, and not the local that is declared directly before it", () => {
  expect(refusalOf("if (isNamed) from.reply({ old, n: ++this.tries });").marked).toBe("++this.tries");
});

it("says where a write can go that the statement of a moved value encloses", () => {
  const { help } = refusalOf("if (isNamed) { this.tries++; from.reply({ old, n: 0 }); }");
  expect(help).toContain("does not depend on `old`, put it before that declaration");
});
