/** Generates small services. Most of their choices are safe, so that a fair share is accepted and the rest is nearly so. */
import * as fc from "fast-check";

const mostly = (safe: readonly string[], unsafe: readonly string[]): fc.Arbitrary<string> =>
  fc.oneof({ arbitrary: fc.constantFrom(...safe), weight: 12 }, { arbitrary: fc.constantFrom(...unsafe), weight: 1 });

/** Replaces each `$name` of a template by a value of its own. */
function fill(
  templates: fc.Arbitrary<string>,
  holes: { readonly [name: string]: fc.Arbitrary<string> },
): fc.Arbitrary<string> {
  return templates.chain((template) => {
    const parts = template
      .split(/\$([a-z]+)/)
      .map((part, index) => (index % 2 === 0 ? fc.constant(part) : (holes[part] ?? fc.constant(part))));
    return fc.tuple(...parts).map((filled) => filled.join(""));
  });
}

const key = mostly(
  ["a", "same(a)", "({ id: a }).id", "new Room(a, []).id", "(n > 1 ? a : a)"],
  ["b", "m.id", '"x"', "(n > 1 ? a : b)", "({ id: a, ...m }).id", "(this.rooms.get(a)?.peer ?? a)"],
);
const list = mostly(
  [
    "[b]",
    "[...WORDS]",
    "this.rules.words.slice()",
    "WORDS.map(same)",
    "copy(this.rules).words",
    "(this.lists.get(a) ?? [])",
  ],
  ["WORDS", "this.rules.words", "({ ...this.rules }).words", "Object.values(this.rules)[0]!", "same([WORDS])[0]!"],
);
const number = mostly(
  [
    "n",
    "WORDS.length",
    "this.rules.words.length",
    "(this.counts.get(a) ?? 0) + 1",
    "(this.rooms.get(a)?.words.length ?? 0)",
  ],
  ["++this.total", "++issued", "this.counts.size", "(this.counts.get(b) ?? 0)", "next()"],
);

const step = fill(
  fc.constantFrom(
    "this.counts.set($key, $number);",
    "this.counts.delete($key);",
    "this.lists.set($key, $list);",
    "this.lists.get($key)?.push(b);",
    "this.rooms.set(a, new Room($key, $list));",
    "this.rooms.get($key)?.meet(b);",
    "{ const room = this.rooms.get($key); if (room) this.counts.set(room.id, $number); }",
    "{ let k = $key; if (n > 1) k = $key; this.bump(k); }",
    "ensure(this.lists, $key, () => $list).push(b);",
    "{ const words = $list; words.reverse(); out.push(words.join()); }",
    "out.push(String($number));",
    "out.push(String(this.lists.get($key)));",
  ),
  { key, list, number },
);
const statement = fill(
  fc.constantFrom(
    "$step",
    "$step",
    "if (n > 0) { $step }",
    "setTimeout(() => { $step });",
    "[1, 2].forEach(() => { $step });",
  ),
  { step },
);
const keyed = fc
  .array(statement, { minLength: 1, maxLength: 3 })
  .map((all) => `const out: string[] = []; ${all.join(" ")} return [...out];`);

const round = mostly(
  [
    "this.counts.set(id, n);",
    "if (count > n) this.counts.delete(id);",
    "this.lists.get(id)?.push(b);",
    "this.rooms.delete(id);",
  ],
  [
    "this.counts.set(id, ++seen);",
    "this.lists.set(id, [b]);",
    "this.counts.delete(id); break;",
    "this.counts.delete(a);",
    "all.push(id); this.counts.set(id, all.length);",
  ],
);
const spanning = fill(
  fc.constantFrom(
    "return [...this.counts].sort((x, y) => y[1] - x[1]).slice(0, 2);",
    "return [...this.rooms.values()].filter((room) => room.words.length > n).map((room) => room.id + room.words.join());",
    "return [...this.lists.keys()].map((id, index) => id + String(index));",
    "const out: string[] = []; for (const [id, words] of this.lists) out.push(id, ...words); return out;",
    "return this.counts.size + (this.lists.get(b)?.length ?? 0);",
    "let seen = 0; const all: string[] = []; for (const [id, count] of this.counts) { $round }",
    "this.lists.clear();",
  ),
  { round },
);

export const METHODS = ["first", "second", "third"];

export const service: fc.Arbitrary<string> = fc.tuple(keyed, keyed, fc.oneof(keyed, spanning)).map(
  (bodies) => `import { Ask, Service } from "riven";
const WORDS = ["p", "q"];
let issued = 0;
const next = ((count = 0) => () => ++count)();
const same = <T>(value: T): T => value;
const copy = (rules: { words: string[] }) => ({ words: [...rules.words] });
function ensure<V>(map: Map<string, V>, key: string, make: () => V): V {
  const value = map.get(key) ?? make();
  map.set(key, value);
  return value;
}
class Room {
  peer: string | undefined;
  constructor(readonly id: string, readonly words: string[]) {}
  meet(peer: string): void { this.peer = peer; this.words.push(peer); }
}
@Service()
export class Subject {
  private readonly counts = new Map<string, number>();
  private readonly lists = new Map<string, string[]>();
  private readonly rooms = new Map<string, Room>();
  private readonly rules = { words: ["r", "s"] };
  private total = 0;
  private bump(id: string): void { this.counts.set(id, (this.counts.get(id) ?? 0) + 1); }
  ${bodies.map((body, index) => `@Ask() ${METHODS[index] ?? ""}(a: string, b: string, n: number, m: { id: string }) { ${body} }`).join("\n  ")}
}`,
);
