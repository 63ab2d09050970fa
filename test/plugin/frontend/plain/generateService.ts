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
/** Code that replaces `a` by a computed key, before the other statements of a method. */
const rekeying = mostly(
  [
    "",
    "",
    "a = a.toLowerCase();",
    "a = [a, b].sort().join();",
    "a = shard(m.id);",
    "a = this.rules.words[n] + a;",
    "if (n > 1) a = b;",
    'a = a.split(":")[1]?.trim() ?? b;',
    "a = this.keyOf(a, n);",
  ],
  [
    "{ const parts = [a, b]; parts.reverse(); a = parts[0]!; }",
    "const parts = [a, b]; parts.reverse(); a = parts[0]!;",
    "this.counts.delete(a); a = b;",
    "setTimeout(() => this.counts.delete(a)); a = b;",
    "a = a + String(this.counts.get(a));",
    "m.id = b; a = shard(m.id);",
  ],
);
/** The key of a field that may have several entries for each `a`. */
const compound = mostly(
  ["a", "`${a}:${b}`", "`${a}:${String(this.counts.get(a))}`"],
  ["a + b", "`${b}:${a}`", "`x:${a}`"],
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
    "this.notes.set($compound, b);",
    "out.push(String(this.notes.get($compound)));",
    "this.store.save($key, $number);",
    "out.push(String(this.store.find($key)));",
    "out.push(String(this.store.tags.get($key).push(b)));",
    "out.push(String($number));",
    "out.push(String(this.lists.get($key)));",
  ),
  { key, compound, list, number },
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
  .tuple(rekeying, fc.array(statement, { minLength: 1, maxLength: 3 }))
  .map(([start, all]) => `const out: string[] = []; ${start} ${all.join(" ")} return [...out];`);

/** The abstract interpreter can check these methods too. */
const simplyKeyed = keyed.filter((body) => !/\ba = |this\.(?:store|notes)/.test(body));

const round = mostly(
  [
    "this.counts.set(id, n);",
    "if (count > n) this.counts.delete(id);",
    "this.lists.get(id)?.push(b);",
    "this.rooms.delete(id);",
    'if (count > n) this.emit("seen", id);',
    "this.store.remove(id); seen++;",
    "if (this.notes.delete(id)) all.push(id);",
    "try { JSON.parse(id); } catch { this.counts.delete(id); }",
  ],
  [
    'this.counts.delete(id); if (id === "b") JSON.parse(id);',
    "this.counts.delete(id); this.lists.get(id)!.push(b);",
    "this.counts.set(id, ++seen);",
    "this.lists.set(id, [b]);",
    "this.counts.delete(id); break;",
    "this.counts.delete(a);",
    "all.push(id); this.counts.set(id, all.length);",
  ],
);
const insertion = mostly(["this.counts.set(id, n);", "this.store.save(id, n);"], ["this.counts.set(id + b, n);"]);
const ending = mostly(
  [
    "",
    "return seen;",
    "return all;",
    "this.counts.clear();",
    'for (const id of this.lists.keys()) this.emit("kept", id);',
  ],
  ["if (seen > 1) this.lists.clear();", 'this.emit("done", all.length);', "return all[0];"],
);
const spanning = fill(
  fc.constantFrom(
    "return [...this.counts].sort((x, y) => y[1] - x[1]).slice(0, 2);",
    "return [...this.rooms.values()].filter((room) => room.words.length > n).map((room) => room.id + room.words.join());",
    "return [...this.lists.keys()].map((id, index) => id + String(index));",
    "const out: string[] = []; for (const [id, words] of this.lists) out.push(id, ...words); return out;",
    "return this.counts.size + (this.lists.get(b)?.length ?? 0);",
    "let seen = 0; const all: string[] = []; for (const [id, count] of this.counts) { $round } $ending",
    "let seen = 0; const all: string[] = []; for (const [id, count] of [...this.counts]) { $round $round } $ending",
    "let seen = 0; const all: string[] = []; const count = n; for (const id of ids) { $round $insertion } $ending",
    "const old = [...this.counts].filter(([, count]) => count > n).map(([id]) => id); for (const id of old) this.counts.delete(id); return old;",
    "return ids.map((id) => [this.counts.get(id.toLowerCase()), this.store.find(id), this.rooms.get(b)?.peer]);",
    "return [...this.store.tags].map(([id, tags]) => id + tags.join()).reverse();",
    "this.lists.clear();",
  ),
  { round, ending, insertion },
);

/** Gives the methods that span keys something to find. */
const filling = fc.constant(
  "this.counts.set(a, n); if (n > 0) this.lists.set(a, [b]); if (n > 1) { this.notes.set(a, b); this.store.save(a, n); this.store.tags.get(a).push(b); }",
);

export const METHODS = ["first", "second", "third"];

export const service: fc.Arbitrary<string> = fc
  .oneof(fc.tuple(simplyKeyed, simplyKeyed, simplyKeyed), fc.tuple(keyed, keyed, keyed), {
    arbitrary: fc.tuple(filling, keyed, spanning),
    weight: 3,
  })
  .map(
    (bodies) => `import { EventEmitter } from "node:events"; import { Ask, Service } from "riven";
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
function shard(text: string): string {
  let sum = 0;
  for (const letter of text) sum += letter.charCodeAt(0);
  return String(sum % 3);
}
class Tags extends Map<string, string[]> {
  override get(id: string): string[] { if (!this.has(id)) super.set(id, []); return super.get(id)!; }
}
class Store<T> {
  readonly tags = new Tags();
  private readonly rows = new Map<string, T>();
  find(id: string): T | undefined { return this.rows.get(id); }
  save(id: string, row: T): void { this.rows.set(id, row); }
  remove(id: string): void { this.rows.delete(id); }
}
@Service()
export class Subject extends EventEmitter {
  ${bodies.join().includes("this.store") ? "private readonly store = new Store<number>();" : ""}
  private readonly notes = new Map<string, string>();
  private keyOf(id: string, n: number): string { if (n === 0) return id; return id.toUpperCase(); }
  private readonly counts = new Map<string, number>();
  private readonly lists = new Map<string, string[]>();
  private readonly rooms = new Map<string, Room>();
  private readonly rules = { words: ["r", "s"] };
  private total = 0;
  private bump(id: string): void { this.counts.set(id, (this.counts.get(id) ?? 0) + 1); }
  ${bodies.map((body, index) => `@Ask() ${METHODS[index] ?? ""}(a: string, b: string, n: number, m: { id: string }, ids: string[]) { ${body} }`).join("\n  ")}
}`,
  );
