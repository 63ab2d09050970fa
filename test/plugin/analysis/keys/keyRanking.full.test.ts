import { rankByCardinality } from "../../../../plugin/analysis/keys/keyRanking.ts";
import { printKey, routableKeys } from "../../../../plugin/analysis/keys/keyTerms.ts";
import { handlerOf, readSource, roleOf } from "../../../support/protocolInMemory.ts";

/** Ranks the keys of the message `{ a, b }` for a handler body, best first. */
function ranked(body: string): string {
  const { protocol } = readSource(`
@Role() export class Node {
  private view = "";
  private readonly views = new Map<string, string>();
  private readonly log = new Map<string, string>();
  @On() turn(m: { view: string }): void { this.view = m.view; this.views.set(m.view, m.view); this.log.set(m.view, ""); }
  @On() put(m: { a: string; b: string }): void { ${body} }
}`);
  const put = handlerOf(roleOf(protocol, "Node"), "put");
  return rankByCardinality(put, routableKeys(put)).map(printKey).join(" ");
}

describe("rankByCardinality", () => {
  it.each([
    ["a column that keys a write", 'this.views.set("all", m.a); this.log.set(m.b, m.a);'],
    ["a column that keys a read", 'const old = this.log.get(m.b); this.views.set("all", old ?? "");'],
    ["a column that keys a write, despite an unrelated guard", 'if (this.view !== "") return; this.log.set(m.b, m.a);'],
  ])("prefers %s", (_, body) => {
    expect(ranked(body)).toBe("b a from.id");
  });

  it.each([
    ["it must equal a field", 'if (m.a !== this.view) return; this.views.set("all", m.b);'],
    ["it must equal an entry", 'if (this.views.get("now") === m.a) this.views.set("all", m.b);'],
  ])("prefers even the sender to a column with one value: %s", (_, body) => {
    expect(ranked(body)).toBe("b from.id a");
  });

  it.each([
    ["is compared with another column", 'if (m.a === m.b) this.views.set("all", m.b);'],
    [
      "is compared with a value that another column selects",
      'if (m.a === this.views.get(m.a + m.b)) this.views.set("all", m.b);',
    ],
    ["is compared by inequality", 'if (m.a > this.view) this.views.set("all", m.b);'],
    ["is unrelated to state", ""],
  ])("ignores what %s", (_, body) => {
    expect(ranked(body)).toBe("a b from.id");
  });
});
