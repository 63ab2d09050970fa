import { rankByCardinality } from "../../../../plugin/analysis/keys/keyRanking.ts";
import { printKey, routableKeys } from "../../../../plugin/analysis/keys/keyTerms.ts";
import { handlerOf, readSource, roleOf } from "../../../support/protocolInMemory.ts";

/** The keys of a message `{ a, b }`, the best first, when its handler does this. */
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
    ["what state is written by", 'this.views.set("all", m.a); this.log.set(m.b, m.a);'],
    ["what state is read by", 'const old = this.log.get(m.b); this.views.set("all", old ?? "");'],
    ["what state is written by, whatever else has to be so", 'if (this.view !== "") return; this.log.set(m.b, m.a);'],
    ["what need not be one thing", 'if (m.a !== this.view) return; this.views.set("all", m.b);'],
    ["what need not be one entry", 'if (this.views.get("now") === m.a) this.views.set("all", m.b);'],
  ])("prefers %s", (_, body) => {
    expect(ranked(body)).toBe("b a from.id");
  });

  it.each([
    ["is compared with another column", 'if (m.a === m.b) this.views.set("all", m.b);'],
    [
      "is compared with what another column decides",
      'if (m.a === this.views.get(m.a + m.b)) this.views.set("all", m.b);',
    ],
    ["has to be more than something", 'if (m.a > this.view) this.views.set("all", m.b);'],
    ["has nothing to do with state", ""],
  ])("does not mind what %s", (_, body) => {
    expect(ranked(body)).toBe("a b from.id");
  });
});
