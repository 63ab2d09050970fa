/** Keys as application code computes them. */
import { checkFixture } from "../../../support/fixtures.ts";
import { codesOf, expectCaught, expectVerified, serverFixture } from "../../../support/serverFixture.ts";

const MESSAGE = "{ k: string; n: number; zone?: string; region?: string; label?: string | null }";
const PLAN = "{ main: { into: 3 } }";
const TODAY = "new Date().toISOString()";

/** `hit` counts under the first key and copies the count to the second, which `get` reads. */
function counter(first: string, second = first, decorator = ""): string {
  return `${decorator} private readonly counts = new Map<string, number>();
    @Ask() hit(m: ${MESSAGE}): number {
      const count = (this.counts.get(${first}) ?? 0) + 1;
      this.counts.set(${first}, count);
      if (count > 1) this.counts.set(${second}, count);
      return count;
    }
    @Ask() get(m: ${MESSAGE}): number | undefined { return this.counts.get(${second}); }`;
}

it.each([
  'm.k.trim().replace(/[\\s/"]+/g, "-")',
  'm.k.split(/\\s+/).join("-")',
  "m.n.toFixed(1)",
  "m.label == null ? m.k : m.label.trim()",
  'm.zone || "eu"',
  'm.zone ?? m.region ?? "eu"',
  "m.zone?.toLowerCase() ?? m.k",
  "m.zone ? `${m.zone}:${m.k}` : m.k",
  'm.zone !== undefined ? m.zone + ":" + m.k : m.k',
  '[m.zone ?? "", m.k].join(":")',
  "m.k.length > 1 ? m.k.slice(0, 1) : m.k",
])("routes by %s", async (key) => {
  await expectVerified(counter(key), PLAN);
});

it("treats `toString()` and `String` as one function", async () => {
  await expectVerified(counter("m.n.toString()", "String(m.n)"), '{ main: { by: "n", into: 3 } }');
});

it.each([
  ["m.n.toString()", "m.n.toString(16)"],
  ['m.k.replace(/a/, "")', 'm.k.replace(/a/g, "")'],
  ['m.zone || "eu"', 'm.zone ?? "eu"'],
  ["`a:${m.k}`", "`a:b:${m.k}`"],
  ["`a:${m.k}`", "`${m.k}:b`"],
  ["`a${m.k}`", "`ab${m.k}`"],
])("refuses %s beside %s", (first, second) => {
  expect(codesOf(counter(first, second), PLAN)).not.toEqual([]);
});

it.each([
  ['m.k.replace(/[a-z\\d]/gi, "")', "k"],
  ["(m.n / 1000).toFixed(0)", "n"],
  ["(m.n % 1).toString()", "n"],
  ['[m.zone ?? "", m.k.length > 99].join(":")', "k"],
  ['m.zone || "eu"', "k"],
  ["`hits:${m.k.slice(0, 0)}`", "k"],
  [`\`\${m.n}:\${${TODAY}.slice(0, 10)}\``, "k"],
])("refuses the key %s under routing by %s, and the verifier catches it", async (key, column) => {
  await expectCaught(counter(key), `{ main: { by: "${column}", into: 3 } }`);
});

it("routes by a long key whose text resembles an arrow function", async () => {
  await expectVerified(counter(`\`\${m.k.trim()}) => ${"long ".repeat(24)}\${m.n % 2}\`.toLowerCase()`), PLAN);
});

it("refuses a key that may be undefined", () => {
  expect(codesOf(counter("m.zone?.trim()!"), "{ main: { by: (m) => m.zone?.trim()!, into: 3 } }")).not.toEqual([]);
});

it("refuses a method of a column that may still be null", () => {
  const key = "m.label === undefined ? m.k : m.label!.trim()";
  expect(codesOf(counter(key), PLAN)).toContain("RVN304");
});

it("routes by an exported function that splits at a pattern and returns a template", async () => {
  const top = "export function slug(k: string): string { return `page:${k.split(/\\s+/).join('-')}`; }";
  await expectVerified(counter("slug(m.k)"), "{ main: { by: (m) => slug(m.k), into: 3 } }", top);
});

describe.each(["", "@Durable()"])("a segment of the key of a field with the decorator `%s`", (decorator) => {
  const BY_K = '{ main: { by: "k", into: 3 } }';

  it.each([
    ["`hits:${m.k}`", '"lock_out:" + m.k'],
    ["`rl:a:${m.k}:${m.n}:x`", "`rl:bb:${m.k}:${m.n}:yy`"],
    [`\`\${m.k}:\${${TODAY}.slice(0, 10)}\``, `\`\${m.k}:\${${TODAY}.split("T")[0]}\``],
  ])("is recovered from %s and %s", async (first, second) => {
    await expectVerified(counter(first, second, decorator), BY_K);
  });

  it.each([`\`\${m.k}:\${${TODAY}.slice(0, 16)}\``, `\`\${m.k}-\${${TODAY}.slice(0, 10)}\``])(
    "is not recovered from %s, whose date may contain the separator",
    (key) => {
      expect(codesOf(counter(key, key, decorator), BY_K)).toContain("RVN321");
    },
  );
});

it("leads from a key that may throw to a `pure` function", () => {
  const helpFor = (key: string, top = ""): readonly unknown[] =>
    checkFixture(serverFixture(counter(key), PLAN, top)).errors.map(({ help }) => help);
  expect(helpFor("encodeURIComponent(m.k)")).toContainEqual(expect.stringContaining("an exported function"));
  const body = "(k: string): string => encodeURIComponent(k)";
  expect(helpFor("encode(m.k)", `export const encode = ${body};`)).toContainEqual(expect.stringContaining("`pure`"));
  expect(helpFor("encode(m.k)", `export const encode = pure(${body});`)).toEqual([]);
});

it.each([
  "export const encode = (k: string, n: number): string => `a:${k.replace(/:/, String(n))}`;",
  "export const encode = pure((k: string, n: number): string => `${n}:${encodeURIComponent(k)}`);",
])("routes by a function whose result senders could not compute by its parts: %s", (top) => {
  expect(codesOf(counter("encode(m.k, m.n)"), PLAN, top)).toEqual([]);
});

describe("a routing key that is a function of the entry's key", () => {
  const tally = (message: string, key = "m.k"): string =>
    `private readonly counts = new Map<string | number | undefined, number>();
    @Ask() hit(m: ${message}): number {
      const count = (this.counts.get(${key}) ?? 0) + 1;
      this.counts.set(${key}, count);
      return count;
    }`;
  const by = (key: string): string => `{ main: { by: ${key}, into: 3 } }`;
  const scenariosOf = (members: string, key: string): readonly string[] =>
    checkFixture(serverFixture(members, by(key))).errors.map(({ code, scenario }) => `${code} ${String(scenario)}`);

  it.each([
    ["{ k?: string }", "m.k", 'm.k?.toLowerCase() ?? ""'],
    ["{ k?: number }", "m.k", "m.k ?? 1"],
    ["{ words: string[] }", "m.words[0]", 'm.words[0] ?? ""'],
  ])("may give a default to the column of %s", async (message, key, route) => {
    await expectVerified(tally(message, key), by(`(m) => ${route}`));
  });

  it("must not tell 0 from -0", async () => {
    const key = "(m) => String(1 / (m.k ?? 1))";
    expect(scenariosOf(tally("{ k?: number }"), key)).toEqual([expect.stringMatching(/^RVN304 0 and -0 are one key/)]);
    await expectCaught(tally("{ k?: number }"), by(key));
  });

  it.each(['{ hit: "k", get: (m) => m.k.trim() }', '{ get: "k", hit: (m) => m.k.trim() }'])(
    "must be the same in all handlers, unlike in %s",
    (key) => {
      const members = `${tally("{ k: string }")} @Ask() get(m: { k: string }): boolean { return this.counts.has(m.k); }`;
      expect(scenariosOf(members, key)).toEqual([expect.stringMatching(/^RVN304 .* the same function of its key/)]);
    },
  );
});

it("recommends a parameter for a key that is parsed from bytes, and accepts that", () => {
  const members = (handler: string, key: string): string => `private readonly seen = new Set<number>();
    ${handler}: number { this.seen.add(${key}); return frame.length; }`;
  const parsing = members("@Ask() put(frame: Uint8Array)", "Buffer.from(frame).readUInt32BE(1)");
  expect(checkFixture(serverFixture(parsing, PLAN)).errors[0]?.help).toContain("compute the key in the caller");
  const listing = '@Ask({ parameters: ["id", "frame"] }) put(id: number, frame: Uint8Array)';
  expect(codesOf(members(listing, "id"), PLAN)).toEqual([]);
});

it("recommends not listing the one object from which a function computes the key, and accepts that", () => {
  const members = (options: string): string => `private readonly seen = new Set<string>();
    @Ask(${options}) put(entry: { id: string }): void { this.seen.add(entry.id); }`;
  const plan = "{ main: { by: (m) => m.id.toLowerCase() + m.id, into: 3 } }";
  expect(checkFixture(serverFixture(members('{ parameters: ["entry"] }'), plan)).errors).toMatchObject([
    { code: "RVN450", help: expect.stringContaining("remove `parameters` from `put`") as string },
  ]);
  expect(codesOf(members(""), plan)).toEqual([]);
});
