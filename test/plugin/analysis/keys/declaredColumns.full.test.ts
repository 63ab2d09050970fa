/** The values of a message that may route it, although its type declares no property of a primitive type for them. */
import { checkFixture, removeScratchFolder } from "../../../support/fixtures.ts";
import { codesOf, expectVerified, serverFixture } from "../../../support/serverFixture.ts";

afterAll(removeScratchFolder);

const ANY_KEY = "{ main: { into: 3 } }";
const counting = (type: string, key: string, keyType = "string"): string => `
  private readonly hits = new Map<${keyType}, number>();
  @Ask() hit(m: ${type}): number {
    const key = ${key};
    this.hits.set(key, (this.hits.get(key) ?? 0) + 1);
    return this.hits.get(key) ?? 0;
  }`;

describe("an entry of a dictionary", () => {
  const HEADERS = "{ headers: Record<string, string | undefined>; address: string }";

  it("routes a message if it has a default", () =>
    expectVerified(counting(HEADERS, 'm.headers["x-real-ip"] ?? m.address'), ANY_KEY));

  it.each([
    ["may be missing", HEADERS, 'm.headers["x-real-ip"]!'],
    ["may be inherited", HEADERS, 'm.headers["constructor"] ?? m.address'],
    ["may be a list", "{ headers: Record<string, string | string[]> }", '(m.headers["host"] ?? "") as string'],
    [
      "is not validated",
      "{ headers: Record<number, string> }",
      '((m.headers as Record<string, string>)["host"] ?? "")',
    ],
  ])("is no key if it %s", (_, type, key) =>
    expect(codesOf(counting(type, key), ANY_KEY)).toEqual([expect.stringMatching(/^RVN3/)]),
  );
});

it.each([
  ["K extends string", []],
  ["K extends string | number", []],
  ["K extends string | undefined", ["RVN310"]],
  ["K extends object", ["RVN310"]],
  ["K", ["RVN310"]],
])("decides by its constraint whether a column of the type `%s` is a key", (parameter, codes) => {
  const { files } = serverFixture(counting("{ k: K }", "m.k", "K"), '{ main: { by: "k", into: 3 } }');
  const protocol = files["protocol.ts"]?.replace("class Server", `class Server<${parameter}>`) ?? "";
  const { errors } = checkFixture({ files: { ...files, "protocol.ts": protocol } });
  expect(errors.map(({ code }) => code).filter((code) => code.startsWith("RVN3"))).toEqual(codes);
});

describe("an inherited handler has the columns of the type that the runtime validates", () => {
  const codesFor = (parameters: string, key: string, heritage: string, top = ""): readonly string[] => {
    const base = `abstract class Base${parameters} {
      private readonly hits: Record<string, number> = {};
      @On() hit(m: { k: ${key} }): void { const k = m.k as string; this.hits[k] = (this.hits[k] ?? 0) + 1; }
    }`;
    const { files } = serverFixture("", '{ main: { by: "k", into: 3 } }', base + top);
    const protocol = files["protocol.ts"]?.replace("class Server", `class Server extends ${heritage}`) ?? "";
    return checkFixture({ files: { ...files, "protocol.ts": protocol } }).errors.map(({ code }) => code);
  };

  it.each([
    ["<K extends string>", "Base<any>", ["RVN310"]],
    ["<K extends string>", "Base<string>", []],
    ["<K>", "Base<string>", []],
  ])("with the parameter %s and the base %s", (parameters, heritage, codes) =>
    expect(codesFor(parameters, "K", heritage)).toEqual(codes),
  );

  it("if an interface widens its payload", () => {
    const merged = "export interface Server { hit(m: { k: string | number }): void }";
    expect(codesFor("", "string", "Base", merged)).toEqual(["RVN321"]);
  });
});

describe("a column claims only what the runtime validates", () => {
  const counted = (key: string): string =>
    `const k = ${key} as string; this.hits[k] = (this.hits[k] ?? 0) + 1; from.got({ text: String(this.hits[k]) });`;
  const partitioned = (type: string, body: string, by = "k"): readonly string[] =>
    codesOf(
      `private readonly hits: Record<string, number> = {}; @On() hit(m: ${type}, from: Ref<Client>): void { ${body} }`,
      `{ main: { by: "${by}", into: 3 } }`,
    );

  it.each([
    ["{ k: string } | { k: string; n: number }", []],
    ["{ k: string | void }", ["RVN310"]],
    ["{ k: string } | Record<string, string>", ["RVN310"]],
    ["{ k: string } | Record<string, never>", ["RVN310"]],
  ])("as a key of %s", (type, codes) => expect(partitioned(type, counted("m.k"))).toEqual(codes));

  it("below a column that may be void", () =>
    expect(partitioned("{ o: { k: string } | void }", counted("(m.o as { k: string } | undefined)?.k"), "o.k")).toEqual(
      ["RVN310"],
    ));

  it("in a variant that has a member with a branded tag", () => {
    const type = '{ t: "a"; k: string } | { t: "a" & { brand?: 1 }; k: number } | { t: "b"; k: string }';
    const body = `switch (m.t) { case "a": { ${counted("m.k")} break; } case "b": from.got({ text: "b" }); }`;
    expect(partitioned(type, body)).toEqual(["RVN321"]);
  });
});

describe("a sorted column is a number only if its enclosing objects are present", () => {
  it.each([
    ["v: { n: number }", "m.v.n + 1", []],
    ["v?: { n: number }", "(m.v?.n ?? 0) + 1", []],
    ["v?: { n: number }", "m.v?.n! + 1", ["RVN335"]],
    ["v: { n: number } | null", "m.v?.n! + 1", ["RVN335"]],
    ["v: { n: number }[]", "m.v[0]?.n! + 1", ["RVN335"]],
    ["v?: [number, number]", "m.v?.[0]! + 1", ["RVN335"]],
  ])("%s: %s", (column, value, codes) => {
    const members = `private readonly rows = new Map<string, { k: string; n: number }>();
      @Ask() put(m: { k: string; ${column} }): void { this.rows.set(m.k, { k: m.k, n: ${value} }); }
      @Ask() list(): { k: string; n: number }[] { return [...this.rows.values()].sort((a, b) => a.n - b.n || (a.k < b.k ? -1 : 1)); }`;
    expect(codesOf(members, '{ main: { by: "k", into: 3 } }')).toEqual(codes);
  });
});

describe("the text of a list", () => {
  it.each([
    ["readonly [string, ...string[]]", "JSON.stringify(m.path)"],
    ["[string, number]", '"/" + m.path.join("/")'],
  ])("routes a message with a `%s` by `%s`", (type, key) =>
    expectVerified(counting(`{ path: ${type} }`, key), ANY_KEY),
  );

  it.each([
    ["may be missing", "{ path?: string[] }", "JSON.stringify(m.path)"],
    ["may throw", "{ path: bigint[] }", "JSON.stringify(m.path)"],
    ["depends on the time zone", "{ path: Date[] }", "m.path.join()"],
    ["depends on the order of properties", "{ path: Record<string, string> }", "JSON.stringify(m.path)"],
  ])("is no key if it %s", (_, type, key) => {
    expect(codesOf(counting(type, key), ANY_KEY)).not.toEqual([]);
  });
});

it("accepts an interface that renames an array, in a payload and in durable state", () =>
  expectVerified(
    `@Durable() private readonly values = new Map<string, Json>();
    @Ask() put(m: { key: string; value: JsonArray }): void { this.values.set(m.key, m.value); }`,
    ANY_KEY,
    "type Json = string | JsonArray; interface JsonArray extends Array<Json> {}",
  ));
