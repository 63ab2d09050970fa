import { compileForThreads } from "../../../plugin/compileForThreads.ts";
import { isError } from "../../../plugin/diagnostics/diagnostic.ts";
import { openInMemory } from "../../support/openInMemory.ts";

function refusalsOf(decorator: string, created: string, change = "this.players.get(id)?.bag.items.push(item)") {
  const text = `import { Ask, Durable, Service } from "riven";
    interface Player { level: number; bag: { items: string[] }; seen: Map<string, number> }
    const DEFAULT: Player = { level: 1, bag: { items: [] }, seen: new Map() };
    @Service() export class Game {
      ${decorator} private readonly players = new Map<string, Player>();
      @Ask() join(id: string): void { this.players.set(id, ${created}); }
      @Ask() pick(id: string, item: string): void { ${change}; }
    }
    export type Unused = typeof Durable;`;
  const { diagnostics } = compileForThreads(openInMemory({ "protocol.ts": text }), { fixes: true, emit: false });
  return diagnostics.filter(isError).map(({ code, span, fixes }) => ({
    code,
    marked: text.slice(span.start, span.end),
    edits: fixes.flatMap(({ edits }) => edits.map(({ newText }) => newText)),
  }));
}

it.each(["", "@Durable()"])("refuses a shared default at its spread, with a fix that compiles (%#)", (decorator) => {
  const copies = "bag: { ...DEFAULT.bag, items: [...DEFAULT.bag.items] }, seen: new Map(DEFAULT.seen)";
  expect(refusalsOf(decorator, "{ ...DEFAULT, level: 2 }")).toEqual([
    { code: "RVN108", marked: "...DEFAULT", edits: [`...DEFAULT, ${copies}`] },
  ]);
});

it("does not blame the spread for a change of the default itself", () => {
  const change = "DEFAULT.bag.items.push(id + item)";
  expect(refusalsOf("", "{ ...DEFAULT }", change)).toMatchObject([{ code: "RVN108", marked: change }]);
});
