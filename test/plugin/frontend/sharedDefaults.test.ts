import { compileForThreads } from "../../../plugin/compileForThreads.ts";
import { isError, type Diagnostic } from "../../../plugin/diagnostics/diagnostic.ts";
import { openInMemory } from "../../support/openInMemory.ts";

const PICK = "const slot = this.players.get(id)?.slots[0]; if (slot) slot.n++";

function game(decorator: string, created: string, change = PICK): string {
  return `import { Ask, Durable, Service } from "riven";
    interface Player { level: number; slots: { n: number }[]; tags: string[] }
    const DEFAULT: Player = { level: 1, slots: [{ n: 0 }], tags: [] };
    function copy(player: Player): Player { return { ...player }; }
    @Service() export class Game {
      ${decorator} private readonly players = new Map<string, Player>();
      @Ask() preview(id: string): number { return [...DEFAULT.slots, id].length; }
      @Ask() join(id: string): void { const { slots } = DEFAULT; this.players.set(id, ${created}); }
      @Ask() pick(id: string): void { ${change}; }
    }
    export type Unused = typeof Durable;`;
}

function errorsOf(text: string): readonly Diagnostic[] {
  const open = openInMemory({ "protocol.ts": text });
  return compileForThreads(open, { fixes: true, emit: false }).diagnostics.filter(isError);
}

function marksIn(text: string, errors: readonly Diagnostic[]): readonly string[] {
  return errors.map(({ code, span }) => `${code} ${text.slice(span.start, span.end)}`).sort();
}

describe.each(["", "@Durable()"])("a shared default in a field with the decorator '%s'", (decorator) => {
  it.each([
    ["{ ...DEFAULT, level: 2 }", ["...DEFAULT"], PICK],
    ["{ ...DEFAULT, slots: [...DEFAULT.slots] }", ["...DEFAULT.slots"], PICK],
    ["{ ...DEFAULT, slots: DEFAULT.slots.slice() }", ["DEFAULT.slots"], PICK],
    ["{ ...DEFAULT, slots }", ["slots"], PICK],
    ["copy(DEFAULT)", ["...player"], PICK],
    ["DEFAULT", ["DEFAULT"], PICK],
    ["{ ...DEFAULT, slots: [...slots] }", ["...DEFAULT", "...slots"], `${PICK}; this.players.get(id)?.tags.push(id)`],
  ])("is refused where %s shares it, and accepted after the fixes", (created, marked, change) => {
    const text = game(decorator, created, change);
    const errors = errorsOf(text);
    expect(marksIn(text, errors)).toEqual(marked.map((source) => `RVN108 ${source}`));
    const fixed = errors
      .flatMap(({ fixes }) => fixes.flatMap(({ edits }) => edits))
      .sort((a, b) => b.span.start - a.span.start)
      .reduce((all, { span, newText }) => all.slice(0, span.start) + newText + all.slice(span.end), text);
    expect(errorsOf(fixed)).toEqual([]);
  });
});

it.each(["", "@Durable()"])("offers a deep copy of a default that a field holds (%#)", (decorator) => {
  const text = game(decorator, "{ ...this.defaults }").replace(
    "@Ask() preview",
    "private readonly defaults: Player = { level: 1, slots: [{ n: 0 }], tags: [] }; $&",
  );
  const edits = errorsOf(text).flatMap(({ fixes }) => fixes.flatMap((fix) => fix.edits.map(({ newText }) => newText)));
  expect(edits.filter((edit) => edit.includes("defaults"))).toEqual(["structuredClone(this.defaults)"]);
});

it.each([
  ["DEFAULT.tags.push(id)", "DEFAULT.tags.push(id)"],
  ["const tags = DEFAULT.tags; tags.push(id)", "tags.push(id)"],
])("does not blame a spread for a change of the default itself: %s", (change, marked) => {
  const text = game("", "{ ...DEFAULT }", change);
  expect(marksIn(text, errorsOf(text))).toEqual([`RVN108 ${marked}`]);
});
