/** Compares what the analysis keeps known beside a package's callback with what that callback does in V8. */
import { runInNewContext } from "node:vm";
import { ts } from "ts-morph";
import { codesOf } from "../../../../support/serverFixture.ts";

const MEMBERS = `private readonly rooms = new Map<string, number>();
  @Ask() put(m: { id: string }): void { this.rooms.set(m.id, 1); }
  @Ask() get(m: { id: string }): number { return this.rooms.get(flags.isOn ? "all" : m.id) ?? 0; }`;

// In `«a¦b»`, `a` sets the flag and `b` does not.
it.each([
  "wrap(() => flags.isOn «=¦===» true)();",
  'wrap(() => { if (flags.names.includes("a") && "isOn" in flags) «flags.isOn = true¦flags.names.push("b")»; })();',
  "const all = { flags, other: { isOn: false } }; wrap(() => { all.«flags¦other».isOn = true; })();",
  "const all = Object.freeze([flags]); wrap((i: number) => all[i]!.isOn «=¦===» true)(0);",
  "const all = { flags, n: 1 }; wrap(() => { «const { n, ...rest } = all; rest.flags.isOn = true¦const { n } = all»; })();",
  "const all = { flags, n: 1, get on() { return «this.flags.isOn =¦» true; } }; wrap(() => all.«on¦n»)();",
  "const all = { flags, n: 1 }; wrap(() => () => all.«flags¦n»)()()«.isOn = true¦»;",
  "const all: any = { in: { it: 1 } }; const set = wrap(() => { all.in.it.isOn = true; }); «all.in.it = flags; set(); all.in.it = 1;¦»",
  "const all: any[] = []; const set = wrap(() => { for (const one of all) one.isOn = true; }); «all.push(flags); set(); all.pop();¦»",
  "const all = new Map(); const set = wrap(() => { all.get(1).isOn = true; }); «all.set(1, flags); set(); all.clear();¦»",
  'const all: any = []; all["a".indexOf("b")] = flags; wrap(() => all["-1"].isOn «=¦===» true)();',
  "wrap(() => { const own = flags; return () => own.isOn «=¦===» true; })()();",
  "const all: any = { flags }; wrap((key: string) => (all?.[key] ?? {}).isOn «=¦===» true)('flags');",
  "let last: any; wrap(() => { «¦let» last = flags; })(); «last.isOn = true;¦»",
  "const all = [flags]; wrap(() => { for (const one of all) one.isOn «=¦===» true; })();",
  "const all = [1]; wrap(() => all.some((n, i«, list¦») => «list.push(n)¦n + i»))(); flags.isOn = all[1] === 1;",
  "const find = pure((): { isOn: boolean } => wrap(flags)); find().isOn «=¦===» true;",
  "const find = pure((): { n?: number } => wrap({ flags })); const all: any = find(); «all.flags.isOn = true;¦»",
  "const find = pure((): { isOn: boolean } => wrap(flags)); const own = find(); «wrap(() => { own.isOn = true; })();¦»",
  "const hold = pure((it: { isOn: boolean }[]): { n?: number } => wrap({ it })); const all: any = { ...hold([flags]) }; «all.it[0].isOn = true;¦»",
])("keeps a constant known only if unanalysed code leaves it alone: %s", (text) => {
  const outcomes = ["$1", "$2"].map((side) => {
    const top = `declare function wrap(f: unknown): any; export const flags = { isOn: false, names: ["a"] }; ${text.replaceAll(/«([^¦]*)¦([^»]*)»/g, side)}`;
    const code = ts.transpile(`${top.replace("export", "")}; flags.isOn`, { target: ts.ScriptTarget.ES2022 });
    const isOn: unknown = runInNewContext(code, { wrap: (f: unknown) => f, pure: (f: unknown) => f });
    return [isOn, codesOf(MEMBERS, '{ main: { by: "id", into: 3 } }', top).join()];
  });
  expect(outcomes).toEqual([
    [true, expect.stringContaining("RVN315")],
    [false, ""],
  ]);
});
