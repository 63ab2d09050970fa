/** Routing keys that the handler computes only after a test, which does not protect the sender. */
import { methodName } from "../../../plugin/model/operator.ts";
import { IDEMPOTENT } from "../../../plugin/core/domain/terms.ts";
import { codesOf, headlinesOf, expectVerified } from "../../support/serverFixture.ts";

const PLAN = "{ main: { into: 3 } }";
const counter = (
  type: string,
  isInvalid: string,
  key: string,
): string => `private counts = new Map<string | number, number>();
  @Ask() hit(m: { user: ${type} }): number {
    if (${isInvalid}) return 0;
    const key = ${key}, count = (this.counts.get(key) ?? 0) + 1;
    this.counts.set(key, count);
    return count;
  }`;
const DOMAIN = 'export const domain = (user: string) => (user.includes("@") ? user.slice(1) : undefined);';

it.each([
  ["domain(m.user)!.toLowerCase()", '"a" | "b@c"', '!m.user.includes("@")', DOMAIN],
  [
    "lower(m.user)",
    "string | number",
    'typeof m.user !== "string"',
    "export const lower = pure((s: string) => s.toLowerCase());",
  ],
  [
    "tag(Kind.A, m.user)",
    "string",
    "false",
    'export enum Kind { A = "a" } export const tag = (k: Kind, s: string) => (k + s).trim();',
  ],
])("answers every message that is routed by `%s`", (key, type, isInvalid, top) =>
  expectVerified(counter(type, isInvalid, key), PLAN, top),
);

it.each([
  'for (const one of list) if (one === "") list.push(one);',
  'const view: readonly string[] = list; for (let i = 0; i < view.length; i++) if (view[i] === "") list.push("");',
])("refuses a key whose function runs `%s`", (loop) => {
  const top = `export function depth(user: string) { const list = [user]; ${loop} return list.length; }`;
  expect(codesOf(counter("string", 'm.user === ""', "depth(m.user)"), PLAN, top)).toEqual(["RVN304"]);
});

it("keeps the entries of the messages without a key on one partition", () =>
  expectVerified(
    `private users = new Set<string>(); ${counter('"a" | "b@c"', '(this.users.add(m.user), !m.user.includes("@"))', "domain(m.user)!.toLowerCase()")}
    @Ask() has(m: { user: "a" | "b@c" }) { return this.users.has(m.user); }`,
    PLAN,
    DOMAIN,
  ));

it("refuses a key function that returns an object", () => {
  const top = "export function bytes(user: string): any { return Buffer.from(user); }";
  expect(
    headlinesOf(
      counter("string", "false", "m.user"),
      "{ main: { by: (m: { user: string }) => bytes(m.user), into: 3 } }",
      top,
    ),
  ).toEqual(["senders cannot evaluate this key"]);
});

it.each([
  ["isShared()", "function isShared() { return false; } (isShared as any) = () => true;"],
  [
    "Flags.isShared()",
    "namespace Flags { export function isShared() { return false; } } (Flags as any).isShared = () => true;",
  ],
])("does not trust `%s` after its function has been replaced", (test, top) =>
  expect(codesOf(counter("string", "false", `${test} ? "" : m.user`), PLAN, top)).toEqual(["RVN315"]),
);

it("ignores the parameters of public methods that are no handlers in the message of a key function", () => {
  const members = `${counter("string", "false", "m.user.toUpperCase()")} total(list: number[]): number { return list.length; }`;
  expect(codesOf(members, "{ main: { by: (m) => m.user.toUpperCase(), into: 3 } }")).toEqual([]);
});

describe("a key that is computed from an optional column", () => {
  const top = `export function spell(text: string | undefined): string { let all = ""; for (const one of text ?? "") all += one; return all; }
    export function measure(text: string | undefined): string { let all = ""; for (const one of text!) all += one; return all; }`;
  const role = (parameter: string, key: string): string => `private readonly counts = new Map<string, number>();
    @Ask() hit(${parameter}: { id: string; tenant?: string; options?: { tenant?: string } }): number {
      const key = ${key}; const count = (this.counts.get(key) ?? 0) + 1; this.counts.set(key, count); return count; }`;

  it.each([
    ["m", "spell(m.tenant)", "spell(m.tenant)"],
    ["m", "spell(m.options?.tenant)", "spell(m.options?.tenant)"],
    ["{ options = {} }", 'options.tenant ?? ""', 'm.options?.tenant ?? ""'],
  ])("routes `%s` by `%s`", (parameter, key, by) =>
    expectVerified(role(parameter, key), `{ main: { by: (m) => ${by}, into: 3 } }`, top),
  );

  it("is refused if the function throws without the column", () =>
    expect(
      headlinesOf(role("m", "measure(m.tenant)"), "{ main: { by: (m) => measure(m.tenant), into: 3 } }", top),
    ).toEqual(["senders cannot evaluate this key"]));
});

describe("a key whose function a sender may call with an undeclared type", () => {
  const top = `export const bits = pure((n: number) => { let all = 0; for (let x = n; x !== 0; x = Math.trunc(x / 2)) all++; return all; });
    export const digits = pure((n?: number) => { let all = 0; for (let x = (n ?? 0) | 0; x !== 0; x >>>= 1) all++; return all; });
    export function shard(n: number): number { return bits(n) % 4; }
    export const nested = pure((n: number) => bits(n) % 4);
    export const late = pure((n: number) => (typeof n === "number" ? n % 4 : bits(n)));
    const stride = (step: number): number => { let all = 0; for (let x = 0; x < 8; x += step) all++; return all; };
    enum Step { One = 1, Two }
    type Positive = number & { readonly brand: "positive" };
    const isPositive = (n: number): n is Positive => n > 0;
    export const byLiteral = pure((step: 1 | 2) => stride(step));
    export const byEnum = pure((step: Step) => stride(step));
    export const byBrand = pure((step: Positive) => stride(step));
    export const byRecord = pure((o: { n: number }) => stride(o.n));
    export const byPair = pure((pair: readonly [number, string]) => stride(pair[0]));
    export const byNarrowPair = pure((pair: readonly [1 | 2, string]) => stride(pair[0]));
    export const byRest = pure((...steps: number[]) => stride(steps[0] ?? 0));
    const fibonacci = (n: number): number => (n < 2 ? 1 : fibonacci(n - 1) + fibonacci(n - 2));
    export const recursive = pure((n: 1 | 2) => fibonacci(n));
    export const growing = pure((n: 1 | 2) => { const all = [0]; for (const x of all) if (x < 8) all.push(x + n); return all.length; });
    export function inRecord(n: number): number { return byRecord({ n }) % 4; }
    export function spread(n: number): number { return byRest(...[n].filter((x) => x !== 7)) % 4; }
    export function cast(n: number): number { return byLiteral(n as 1 | 2) % 4; }
    export function constant(n: number): number { return n === 0 ? byLiteral(0 as 1) : n % 4; }
    export function tested(n?: number): number { return n === undefined ? 0 : digits(n) + byRecord({ n: 1 + (n & 1) }) + byLiteral(2); }`;

  it.each([
    ["bits(m.user)", "number | undefined", "m.user === undefined"],
    ["bits(m.user)", "number | string", 'typeof m.user === "string"'],
    ["bits(m.user.id)", "{ id: number } | null", "m.user === null"],
    ["shard(m.user)", "number | undefined", "m.user === undefined"],
    ["shard(m.user.id)", "{ id: number } | undefined", "!m.user"],
    ["nested(m.user)", "number | undefined", "m.user === undefined"],
    ["late(m.user)", "number | undefined", "m.user === undefined"],
    ["byLiteral(m.user)", "0 | 1 | 2", "m.user === 0"],
    ["byEnum(m.user)", "number", "m.user !== 1 && m.user !== 2"],
    ["byBrand(m.user)", "number", "!isPositive(m.user)"],
    ["inRecord(m.user)", "number | undefined", "m.user === undefined"],
    ['byPair([m.user, ""])', "number | string", 'typeof m.user === "string"'],
    ['byNarrowPair([m.user, ""])', "0 | 1 | 2", "m.user === 0"],
    ["spread(m.user)", "number | undefined", "m.user === undefined"],
    ["recursive(m.user)", "number", "m.user !== 1 && m.user !== 2"],
    ["growing(m.user)", "0 | 1 | 2", "m.user === 0"],
    ["cast(m.user)", "number", "m.user !== 1 && m.user !== 2"],
    ["cast(m.user)", "number", "BigInt(2 / m.user) && false"],
    ["constant(m.user)", "number", "m.user === 0"],
  ])("is refused for `%s` of a `%s`", (key, type, isInvalid) =>
    expect(codesOf(counter(type, isInvalid, key), PLAN, top)).toEqual(["RVN304"]),
  );

  it("is accepted for a narrow type if no test precedes the call", () =>
    expectVerified(counter("1 | 2", "false", "byLiteral(m.user)"), PLAN, top));

  it.each([
    ["inRecord(m.user)", "number", "m.user < 0"],
    ['byPair([m.user, ""])', "number", "m.user < 0"],
    ["tested(m.user)", "number | undefined", "m.user === 0"],
    ["cast(m.user)", "1 | 2", "false"],
  ])("is accepted for `%s` of a `%s`", (key, type, isInvalid) =>
    expect(codesOf(counter(type, isInvalid, key), PLAN, top)).toEqual([]),
  );

  it.each([
    ['"city" | "state"', true],
    ["string", false],
  ])("routes a handler that does not call it only if its parameter is wide: `%s`", (type, isRefused) => {
    const members = `private seen = new Set<string>(); private counts = new Map<number, number>();
      @On() add(m: { place: "city" | "state" }): void { this.seen.add(m.place); this.counts.set(depth(m.place), 1); }
      @Ask() has(m: { place: string }): boolean { return this.seen.has(m.place); }`;
    const depth = `export const depth = pure((place: ${type}) => { let i = 0; while (place[i] !== "t") i++; return i; });`;
    expect(codesOf(members, PLAN, depth).length > 0).toBe(isRefused);
  });

  it.each([
    ["Positive", []],
    ["number", ["RVN320", "RVN320"]],
  ])("is checked for each handler if the plan requests it for all: `%s`", (type, codes) => {
    const members = `private seen = new Set<string>();
      @On() add(m: { step: Positive }): void { this.seen.add(String(cast(m.step))); }
      @Ask() echo(m: { step: ${type} }): number { return m.step; }`;
    expect(codesOf(members, "{ main: { by: (m) => cast(m.step), into: 3 } }", top)).toEqual(codes);
  });

  it("is accepted if the function declares that type", () =>
    expectVerified(counter("number | undefined", "false", "digits(m.user)"), PLAN, top));
});

describe("the constants of a key", () => {
  it.each([
    "`${m.user}\\n${m.user}`.slice(0, 3)",
    '`${m.user}\\ud800"\\\\n\\0`.indexOf("\\ufffd")',
    "Math.max(m.user.length / -0, m.user.length)",
  ])("are printed exactly in %s", (key) => expectVerified(counter("string", "false", key), PLAN));
});

describe("a function that two handlers would be routed by", () => {
  const BITS = `export const bits = pure((n: number) => { let all = 0; for (let x = n; x !== 0; x = Math.trunc(x / 2)) all++; return all; });`;
  const peeking = (type: string): string => `private seen = new Set<number | ${type}>();
    ${counter("number", "(this.seen.add(m.user + 1), false)", "bits(m.user + 1)")}
    @Ask() peek(m: { user: ${type} }): boolean { return this.seen.has(m.user); }`;

  it.each(["string", "number | string", "number | undefined"])(
    "does not route a handler by a `%s` that it was not analysed for",
    (type) => expect(codesOf(peeking(type), PLAN, BITS)).not.toEqual([]),
  );

  it("routes both if each calls it with an optional column", () => {
    const top = 'export function tenant(name?: string): string { return name === undefined ? "" : name.trim(); }';
    const peek = "@Ask() peek(m: { user?: string }): boolean { return this.counts.has(tenant(m.user)); }";
    return expectVerified(counter("string | undefined", "false", "tenant(m.user)") + peek, PLAN, top);
  });
});

it("refuses a key function whose counted loop measures a record", () => {
  const top = `export function upTo(s: string | number): number {
    const text = (typeof s === "string" ? s : { length: s }) as string;
    let sum = 0;
    for (let i = 0; i < text.length; i++) sum += i;
    return sum;
  }`;
  expect(codesOf(counter("string | number", 'typeof m.user === "number"', "upTo(m.user)"), PLAN, top)).toEqual([
    "RVN304",
  ]);
});

it("does not trust an injective function with an argument outside its type", () => {
  const members = counter("string | number", "false", "tag(m.user as string)");
  const top = "export const tag = injective((text: string) => `t${text}`);";
  expect(codesOf(members, '{ main: { by: "user", into: 3 } }', top)).not.toEqual([]);
  expect(codesOf(counter("string", "false", "tag(m.user)"), '{ main: { by: "user", into: 3 } }', top)).toEqual([]);
});

describe.each([...IDEMPOTENT].map((op) => methodName(op) as "trim"))("a key that `%s` normalises twice", (method) => {
  it("is the same key in V8, for every code point beside a letter", () => {
    const changes = (text: string): boolean => text[method]()[method]() !== text[method]();
    const all = Array.from({ length: 0x110000 }, (_, code) => String.fromCodePoint(code));
    expect(all.filter((one) => changes(one) || changes(`A${one}`))).toEqual([]);
  });

  it("is routed like a key that is normalised once", () => {
    const peek = `@Ask() peek(m: { user: string }): boolean { return this.counts.has(m.user.${method}().${method}()); }`;
    return expectVerified(counter("string", "false", `m.user.${method}()`) + peek, PLAN);
  });
});

describe("a key function that behaves otherwise for the empty string", () => {
  const TOP = `export function spin(s: string): number { if (!s) for (;;) {} return s.length; }
    export function draw(s: string): number { return s ? s.length : Math.random(); }
    export const pureDraw = pure((s: "a" | "bb") => (s ? s.length : Math.random()));
    export function size(s: string): number | undefined { return s ? s.length % 3 : undefined; }
    export const pureSize = pure((s: string) => (s ? s.length % 3 : undefined));
    export const bits = pure((n: number) => { let all = 0; for (let x = n; x !== 0; x = Math.trunc(x / 2)) all++; return all; });
    export const padded = pure((s: "a" | "bb") => { let t: string = s; while (t.length < 4) t += t; return t.length; });
    export function owner(id: string): number { return padded(id.slice(0, id.lastIndexOf(":")) as "a"); }
    export function total(s: string): number { return s ? s.length % 3 : 0; }`;
  const twoHandlers = (type: string, key: string, peeked = "m.user"): string => `private seen = new Set<string>();
    ${counter(type, "(this.seen.add(m.user), false)", key)}
    @Ask() peek(m: { user: string; n: number }): boolean { return this.seen.has(${peeked}); }`;
  const NAMES = '"a" | "bb"';
  const refusal = [expect.stringMatching(/^RVN3/)];

  it.each(["spin(m.user)", "draw(m.user)", "pureDraw(m.user)", "bits(size(m.user)!)", "bits(pureSize(m.user)!)"])(
    "does not route a handler with a wider type by `%s`",
    (key) => expect(codesOf(twoHandlers(NAMES, key), PLAN, TOP)).toEqual(refusal),
  );

  it.each(['pureDraw(m.user as "a")', "bits(size(m.user)!)", "bits(pureSize(m.user)!)"])(
    "does not route by `%s` behind a guard",
    (key) => expect(codesOf(counter("string", "!m.user", key), PLAN, TOP)).toEqual(refusal),
  );

  it("does not route another handler by a partial function inside a definition", () =>
    expect(codesOf(twoHandlers("string", "owner(m.user)", "`${m.user}:${m.n}`"), PLAN, TOP)).toEqual(refusal));

  it("routes the handler whose type excludes that string", () =>
    expect(codesOf(counter(NAMES, "false", "spin(m.user)"), PLAN, TOP)).toEqual([]));

  it("routes both handlers if the function is total", () =>
    expectVerified(twoHandlers(NAMES, "total(m.user)"), PLAN, TOP));
});

describe("an element of a list as a key", () => {
  const counting = (type: string, position: number): string => `private counts = new Map<string, number>();
    @Ask() add(m: { pair: ${type} }): number {
      const key = m.pair[${String(position)}] as string;
      this.counts.set(key, (this.counts.get(key) ?? 0) + 1);
      return this.counts.get(key) ?? 0;
    }`;

  it.each([
    ["[string, unknown]", 0],
    ["[unknown, string, ...number[]]", 1],
  ])("is found in `%s`", (type, position) => expectVerified(counting(type, position), "{ main: { into: 3 } }"));

  it.each([
    ["string[]", "RVN310"],
    ["[string, number] | [string[], number]", "RVN304"],
  ])("is refused in `%s`", (type, code) => expect(codesOf(counting(type, 0), "{ main: { into: 3 } }")).toEqual([code]));
});
