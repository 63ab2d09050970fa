/** Generates modules and a role whose initialisation creates, shares and changes objects in many ways. */
import type { Random } from "../generate/random.ts";

const TYPES = {
  n: "number",
  l: "number[]",
  r: "Row",
  a: "Row[]",
  m: "Map<string, number>",
  f: "() => number",
  i: "Iterator<number> & Iterable<number>",
  b: "Uint8Array",
  d: "Date",
  o: "Box",
} as const;

type Kind = keyof typeof TYPES;

/**
 * `#x` is any code of a kind, `@x` prefers a variable, and `#s`, `#c` and `#u` are a statement, a condition and a value that differs
 * between processes. The first production of each kind has no holes.
 */
const GRAMMAR: { readonly [kind in Kind | "s" | "c" | "u" | "v"]: string } = {
  n: `#k ¦ #k ¦ #u ¦ (#n + #n) ¦ (#c ? #n : #n) ¦ @l.length ¦ (@l[0] ?? 0) ¦ @r.n ¦ @r.list.length ¦ @m.size ¦ (@m.get("a") ?? 0) ¦ @f() ¦ #f()
    ¦ @l.push(#n) ¦ (@l.pop() ?? 0) ¦ (@r.n += 1) ¦ Number(@i.next().value ?? 0) ¦ (@b[0] ?? 0) ¦ @d.getTime() ¦ @o.next() ¦ @o.size
    ¦ @l.reduce((x, y) => x * 2 + y, 0) ¦ JSON.stringify(@r).length ¦ Object.keys(@r).length ¦ Math.max(0, ...@l) ¦ @l.indexOf(#n)
    ¦ @a.findIndex((x) => x.n > #n) ¦ depth(#n) ¦ (() => { if (#c) return #n; #s return #n; })() ¦ @a.indexOf(@r)`,
  l: `[#k, #k] ¦ [#n, #n] ¦ @r.list ¦ [...@l] ¦ [...@i] ¦ @l.map((x) => x + #n) ¦ @l.filter((x) => x > #n) ¦ @l.slice(#n) ¦ (#c ? #l : #l)
    ¦ @l.sort((x, y) => y - x) ¦ @l.toSorted() ¦ @l.reverse() ¦ [...@m.values()] ¦ Array.from(@b) ¦ same(@l) ¦ @o.items ¦ structuredClone(@l)
    ¦ [...new Set(#l)] ¦ @a.flatMap((x) => x.list) ¦ @l.splice(0, 1) ¦ [...twice(@l)]`,
  r: `({ n: #k, list: [#k] } as Row) ¦ ({ n: #n, list: #l } as Row) ¦ ({ ...@r } as Row) ¦ (@a[0] ?? #r) ¦ (#c ? #r : #r) ¦ same(@r)
    ¦ (@a.find((x) => x.n > #n) ?? #r) ¦ Object.assign(@r, { n: #n }) ¦ (JSON.parse(JSON.stringify(@r)) as Row) ¦ nested(#n, @r)
    ¦ ({ get n() { return #n; }, set n(_) { #s }, list: #l } as Row) ¦ (Object.freeze(@r) as Row) ¦ @a.reduce((x, y) => (#c ? x : y), #r)`,
  a: `[{ n: #k, list: [] } as Row] ¦ [#r, #r] ¦ @a.slice() ¦ @a.filter((x) => x.n > #n) ¦ @l.map((n): Row => ({ n, list: #l }))
    ¦ @a.toSorted((x, y) => x.n - y.n) ¦ new Array<Row>(2).fill(#r) ¦ @a.concat(#a) ¦ Object.values({ x: #r })`,
  m: `new Map([["a", #k]]) ¦ new Map([["a", #n], [String(#n), #n]]) ¦ new Map(@m) ¦ @m.set("b", #n) ¦ new Map(@l.map((x) => [String(x), x]))`,
  f: `((): number => #k) ¦ ((): number => #n) ¦ ((): number => { #s return #n; }) ¦ ((x: number) => (): number => x)(#n) ¦ (#c ? #f : #f)
    ¦ ((x: number[]) => (): number => x.length)(@l) ¦ ((x: number) => (): number => ++x)(#n) ¦ @o.next.bind(@o) ¦ @o.read`,
  i: `[#k, #k].values() ¦ @l.values() ¦ @m.values() ¦ @l.keys() ¦ twice(@l)`,
  b: `new Uint8Array(2) ¦ Uint8Array.from(#l) ¦ @b.subarray(0, 1) ¦ @b.slice() ¦ new TextEncoder().encode(String(#n))`,
  d: `new Date(#k) ¦ new Date(#n) ¦ new Date(@d) ¦ same(@d)`,
  o: `new Box([#k]) ¦ new Box(#l) ¦ (#c ? #o : new Crate(#l)) ¦ new Crate(@l)`,
  s: `void 0; ¦ @l.push(#n); ¦ @l[0] = #n; ¦ @l.length = Math.min(1, Math.abs(#n)); ¦ @r.n = #n; ¦ @r.extra = #n; ¦ delete @r.extra; ¦ @r.list = #l; ¦ @a.push(#r);
    ¦ @m.set(String(#n), #n); ¦ @m.delete("a"); ¦ @m.clear(); ¦ @f(); ¦ @i.next(); ¦ @b[0] = #n; ¦ @b.fill(#n); ¦ @b.set(@l.slice(0, 1)); ¦ @b.set([#n]); ¦ Object.freeze(@l); ¦ @d.setTime(#n); ¦ @o.next(); ¦ $n = #n; ¦ $l = #l;
    ¦ if (#c) { #s } ¦ if (#c) { #s } else { #s } ¦ for (const x of @a) { x.n += #n; } ¦ for (const x of #l.slice()) { if (x > #n) break; #s }
    ¦ for (let j = 0; j < Math.min(3, #n); j++) { #s } ¦ @l.forEach((x, j, all) => { all[j] = x + #n; }); ¦ for (const _ of @i) { #s break; }
    ¦ try { check(#n); #s } catch { #s } ¦ try { BigInt(#n / 2); #s } catch { void 0; } ¦ switch (#n % 2) { case 0: #s break; default: #s }
    ¦ out: { if (#c) break out; #s } ¦ void (#c && @l.push(1)); ¦ Object.assign(@r, #r); ¦ Reflect.set(@r, "n", #n); ¦ @l.sort(); ¦ @l.fill(#n); ¦ [@r.n = 0] = #l;
    ¦ @r.extra ??= #n; ¦ grow(@l, #n); ¦ @l.some((x) => { #s return x > #n; });`,
  c: `(#k > Number("2")) ¦ (#n > #n) ¦ (#u > 1) ¦ (#u > 1) ¦ (@r === @r) ¦ @l.includes(#n) ¦ ("extra" in @r) ¦ (@o instanceof Crate) ¦ (@l === @r.list)`,
  u: `Math.floor(Math.random() * 4) ¦ (Date.now() % 4) ¦ Math.floor(Math.random() * 4)`,
  v: `0 ¦ @n ¦ @n ¦ @l.join() ¦ @l[1] ¦ @l[2] ¦ JSON.stringify(@r) ¦ @r.n ¦ @r.extra ¦ ("extra" in @r) ¦ JSON.stringify(@a) ¦ @a[1]?.n ¦ [...@m].join() ¦ @m.get("a")
    ¦ @m.has("b") ¦ @f() ¦ @b.join() ¦ @d.getTime() ¦ @o.size ¦ (@o instanceof Crate) ¦ (@r === @r) ¦ (@l === @r.list) ¦ @a.includes(@r) ¦ Object.isFrozen(@r)
    ¦ new Set(@a).has(@r) ¦ new Set([@r, @r]).size ¦ Object.is(@l, @l) ¦ (@f === @f) ¦ new Map([[@l, 1]]).get(@l)`,
};

const HELPERS = `export interface Row { n: number; list: number[]; extra?: number }
export class Box {
  count = 0;
  constructor(readonly items: number[]) {}
  readonly read = (): number => this.count;
  next(): number { return ++this.count; }
  get size(): number { return this.items.length + this.count; }
}
export class Crate extends Box { override next(): number { return this.items.push(1); } }
export const same = <T,>(value: T): T => value;
export function check(n: number): void { if (n > 1) throw new Error("large"); }
export function depth(n: number): number { return n > 0 && n < 9 ? 1 + depth(n - 1) : 0; }
export function nested(n: number, row: Row): Row { return n > 0 && n < 9 ? nested(n - 1, { n, list: row.list }) : row; }
export function grow(list: number[], n: number): void { if (n > 0 && n < 9) { list.push(n); grow(list, n - 1); } }
export function* twice(list: number[]): Generator<number> { for (const x of list.slice()) yield list.push(x); }
`;

const IMPORT = `import { Box, check, Crate, depth, grow, nested, same, twice, type Row } from "./helpers.ts";
import * as shared from "./shared.ts";`;

export interface Modules {
  /** Returns the files, in which the handler also runs a statement. */
  readonly files: (statement: string) => { readonly [path: string]: string };
  /** The expression that the handler replies with. */
  readonly value: string;
}

export function generateModules(random: Random): Modules {
  const kinds = [random.pick(["l", "r"]), ...random.some(Object.keys(TYPES), 2)] as readonly Kind[];
  const draws = random.chance(0.5);
  let variables: { readonly kind: string; readonly name: string; readonly isLet?: boolean }[] = [];
  let count = 0;

  const expand = (text: string, depth: number): string =>
    text.replaceAll(/([#@$])([a-z])\b/g, (_, sign: string, kind: string) => {
      if (kind === "k" || (kind === "u" && !draws)) return `(${String(random.below(4))} as number)`;
      const known = variables.filter((one) => one.kind === kind && (sign !== "$" || one.isLet === true));
      if (known.length > 0 && (sign !== "#" || random.chance(0.3))) return random.pick(known).name;
      if (sign === "$") return `[${expand(`#${kind}`, 0)}][0]`;
      const all = GRAMMAR[kind as Kind].split("¦").map((one) => one.trim());
      const usable = all.filter((one) => [...one.matchAll(/@(\w)/g)].every(([, used]) => has(used)));
      return expand(depth > 0 ? random.pick(usable) : (all[0] ?? ""), depth - 1);
    });
  const has = (kind: string | undefined): boolean => variables.some((one) => one.kind === kind);
  /** Prefers code that uses a variable. */
  const related = (text: string, depth: number): string =>
    Array.from({ length: 8 }, () => expand(text, depth)).find((one) => /v\d/.test(one)) ?? expand(text, depth);
  const statement = (): string => related("#s", 3);
  const declare = (print: (name: string, rest: string) => string, prefix = "", isLet = false): string => {
    const [kind, name] = [random.pick(kinds), `v${String(count++)}`];
    const text = print(
      name,
      `: ${TYPES[kind]} = ${(random.chance(0.6) ? related : expand)(`#${kind}`, random.between(0, 2))};`,
    );
    variables.push({ kind, name: prefix + name, isLet });
    return text;
  };
  const topLevel = (exported: number): string => {
    const keyword = random.chance(exported) ? "export " : "";
    const isLet = keyword === "" && random.chance(0.2);
    return random.weighted<() => string>([
      [5, () => declare((name, rest) => `${keyword}${isLet ? "let" : "const"} ${name}${rest}`, "", isLet)],
      [1, () => declare((name, rest) => `${keyword}class C${name} { static ${name}${rest} }`, `Cv${String(count)}.`)],
      [variables.length > 0 ? 4 : 0, statement],
      [1, () => `export function act${String(count++)}(): void { ${statement()} }`],
    ])();
  };
  const some = (most: number, make: () => string): string =>
    Array.from({ length: random.between(0, most) }, make).join("\n");

  const shared = some(3, () => topLevel(1));
  variables = variables.map((one) => ({ ...one, name: `shared.${one.name}` }));
  const [first, second, script] = [0, 1, 2].map(() => (random.chance(0.25) ? statement() : ""));
  const before = `${topLevel(0.3)}\n${some(4, () => topLevel(0.3))}`;
  const statics = some(random.below(3), () =>
    random.chance(0.7)
      ? declare((name, rest) => `static ${name}${rest}`, "Server.")
      : `static { ${statement().replaceAll("Server.", "this.")} }`,
  );
  const after = some(3, () => topLevel(0.3));
  const fields = some(random.below(4), () => declare((name, rest) => `${name}${rest}`, "this.", true));
  const body = fields === "" ? "" : some(2, statement);
  // The latest variables have the longest histories.
  variables = variables.filter(
    (one, i) => (one.name.startsWith("this.") || !one.isLet) && i >= random.below(variables.length),
  );
  const value = related("#v", 1);
  const importsBoth = random.chance(0.3);
  return {
    value,
    files: (probe) => ({
      "helpers.ts": HELPERS,
      "shared.ts": `${IMPORT.split("\n")[0] ?? ""}\nexport {};\n${shared}`,
      "first.ts": `${IMPORT}\n${first ?? ""}`,
      "second.ts": `${IMPORT}\n${second ?? ""}`,
      "script.ts": `${IMPORT}\n${script ?? ""}`,
      "protocol.ts": `import { On, Role, type Ref } from "riven";
${IMPORT}
${importsBoth ? 'import "./first.ts";\nimport "./second.ts";' : ""}
@Role({ external: true }) export abstract class Client { abstract reply(m: { v: string }): void }
${before}
@Role() export class Server {
${statics}
private readonly counts = new Map<string, number>();
${fields}
constructor() { ${body} }
@On() hit(m: { user: string; other: string }, from: Ref<Client>): void {
  this.counts.set(m.user, (this.counts.get(m.user) ?? 0) + 1);
  ${probe}
  from.reply({ v: String(${value}) });
}
}
${after}`,
      "riven.plan.ts": `import { plan } from "riven";
import { Server } from "./protocol.ts";
export default plan(Server, { main: { by: "user", into: 2 } });`,
    }),
  };
}
