import { proveAll } from "./proveAll.ts";

const serviceWith = (top: string, members: string, options = ""): string => `
  import { Ask, Service } from "riven";
  ${top}
  @Service(${options}) export class Store {
    private readonly items = new Map<string, readonly string[]>();
    @Ask() put(id: string): void { this.items.set(id, [id]); }
    ${members}
  }`;
const EMPTY = "const EMPTY: readonly string[] = [];";
const GET = "@Ask() get(id: string): readonly string[] { return this.items.get(id) ?? EMPTY; }";
const FAIL = "@Ask() fail(): void { throw new Late(); }";
const lateWith = (members: string): string => `export class Late extends Error { ${members} }`;
const returning = (value: string): string => `@Ask() get() { return ${value}; }`;
const catching = (name: string): string =>
  `@Ask() async save(store: () => Promise<void>) { try { await store(); } catch (error) { return error instanceof ${name}; } }`;
const reading = (value: string): string => serviceWith("", `@Ask() read(bytes: Uint8Array) { return ${value}; }`);
const ITEM =
  "export class Item { count = 0; get twice() { return 2 * this.count; } add(n: number) { this.count += n; return this; } }";

/** The exports that the runtime gets, with `=` before a constant, or else the code and the text of each refusal. */
const CASES: { readonly [name: string]: readonly [expected: string, source: string] } = {
  "a private constant": ["", serviceWith(EMPTY, GET)],
  "an exported constant": ["=EMPTY", serviceWith(`export ${EMPTY}`, GET)],
  "an exported constant that is not sent": ["", serviceWith("export const SIZES = [1];", returning("SIZES.length"))],
  "a part of an export": ["=LISTS", serviceWith(`${EMPTY} export const LISTS = { EMPTY };`, GET)],
  "a static field": [
    "=Lists",
    serviceWith("export class Lists { static readonly NONE = []; }", returning("Lists.NONE")),
  ],
  "a constant of a hosted service": ["=EMPTY", serviceWith(`export ${EMPTY}`, GET, "{ hosted: true }")],
  "a private constant that an export compares": [
    "RVN179 EMPTY",
    serviceWith(`${EMPTY} export const isEmpty = (list: unknown) => list === EMPTY;`, GET),
  ],
  "a private constant that an export returns": [
    "RVN179 EMPTY",
    serviceWith(`${EMPTY} export function empty() { return EMPTY; }`, GET),
  ],
  "a private constant that an export only reads": [
    "",
    serviceWith(`${EMPTY} export const size = () => EMPTY.length;`, GET),
  ],
  "a class with mutable fields": [
    "Denied",
    serviceWith("export class Denied { why = ''; }", returning("[new Denied()]")),
  ],
  "such a class as an expression": [
    "Denied",
    serviceWith("export const Denied = class { why = ''; };", returning("new Denied()")),
  ],
  "such a class that is not exported": ["", serviceWith("class Denied { why = ''; }", returning("new Denied()"))],
  "an error class from a function": [
    "Late",
    serviceWith("const define = () => class extends Error {}; export const Late = define();", FAIL),
  ],
  "an error with a private field behind a getter": [
    "Late",
    serviceWith(lateWith("#days = 1; get days() { return this.#days; }"), FAIL),
  ],
  "an error with a private field behind a method": [
    "RVN121 #days",
    serviceWith(lateWith("#days = 1; count() { return this.#days; }"), FAIL),
  ],
  "an error with an arrow function": ["RVN121 explain", serviceWith(lateWith("explain = () => this.message;"), FAIL)],
  "a private error that an export tests": [
    "RVN179 Late",
    serviceWith("class Late extends Error {} export const isLate = (error: unknown) => error instanceof Late;", FAIL),
  ],
  "a private error that a handle may throw": [
    "RVN179 Late",
    serviceWith("class Late extends Error {} export const late = () => new Late();", catching("Late")),
  ],
  "a private error that stays on its thread": ["", serviceWith("class Late extends Error {}", FAIL + catching("Late"))],
  "a class with a getter and mutable fields": [
    "Item",
    serviceWith(ITEM, "@Ask() more(item: Item) { return new Item().add(item.twice); }"),
  ],
  "a method that changes such an argument": [
    "RVN198 this.count, Item",
    serviceWith(ITEM, "@Ask() more(item: Item): void { item.add(1); }"),
  ],
  "the buffer of an argument": ["RVN121 bytes.buffer", reading("new DataView(bytes.buffer).getUint8(0)")],
  "its offset": ["RVN121 bytes.byteOffset", reading("bytes.byteOffset")],
  "its buffer to the end": [
    "RVN121 bytes.buffer, RVN121 bytes.byteOffset",
    reading("new Int8Array(bytes.buffer, bytes.byteOffset).length"),
  ],
  "its buffer with its bounds": ["", reading("Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).length")],
  "a slice with its bounds": [
    "",
    reading("bytes.buffer.slice(bytes.byteOffset, bytes.byteOffset + bytes.length).byteLength"),
  ],
  "the buffer of another array": ["", reading("new Uint8Array(bytes.length).buffer.byteLength")],
  "a getter in a result": [
    "RVN121 unknown",
    serviceWith("", "@Ask() get(): unknown { return { get size() { return 1; } }; }"),
  ],
  "a symbol as a key": ["RVN121 get", serviceWith("const TAG = Symbol();", returning("{ [TAG]: 1 }"))],
  "an array with a declared property": ["namesArrays", serviceWith("", returning("Object.assign([1], { total: 1 })"))],
  "the class of an argument": [
    "Paid, readsClasses",
    serviceWith(
      "export class Paid { cents = 0; }",
      "@Ask() kindOf(event: Paid): string { return event.constructor.name; }",
    ),
  ],
  "the prototype of an argument": [
    "readsClasses",
    serviceWith(
      "",
      "@Ask() isRecord(event: object): boolean { return Object.getPrototypeOf(event) === Object.prototype; }",
    ),
  ],
  "the class of a received error": [
    "",
    serviceWith("", "@Ask() kindOf(error: Error): string { return error.constructor.name; }"),
  ],
  "a draw": ["readsRandom", serviceWith("", "@Ask() roll(): number { return Math.random(); }")],
  "built-in values": [
    "",
    serviceWith("", "@Ask() echo(at: Temporal.Instant, url: URL, pattern: RegExp) { return [at, url, pattern]; }"),
  ],
};

const sources = Object.values(CASES).map(([, source], index) => [`case${String(index)}.ts`, source] as const);
let verdicts: ReturnType<typeof proveAll>;

const TESTING = serviceWith('import { z } from "zod";', catching("z.core.$ZodError"), '{ isolated: ["items"] }');

beforeAll(() => void (verdicts = proveAll({ ...Object.fromEntries(sources), "testing.ts": TESTING })));

it("lists a class within a package that `instanceof` names", () => {
  expect(verdicts.get("testing.ts")).toHaveProperty(
    "service.classes",
    expect.arrayContaining([{ name: "z.core.$ZodError", package: "zod" }]),
  );
});

it.each(Object.entries(CASES).map(([name, [expected]], index) => [name, expected, index] as const))(
  "%s: %j",
  (_, expected, index) => {
    const [file, source] = sources[index] ?? [];
    const verdict = verdicts.get(file ?? "");
    const refusals = [...(verdict?.errors ?? []), ...(verdict?.kind === "refused" ? verdict.diagnostics : [])];
    const plain = verdict?.kind === "proved" ? verdict.service : undefined;
    const listed = (verdict?.kind === "hosted" ? verdict.sent : plain?.classes) ?? [];
    const found = [
      ...refusals.map(({ code, span }) => `${code} ${String(source?.slice(span.start, span.end))}`),
      ...listed.map(({ name, isConstant }) => (isConstant ? `=${name}` : name)),
      ...(["namesArrays", "readsClasses", "readsRandom"] as const).filter((fact) => plain?.[fact]),
    ];
    expect(found.join(", ")).toBe(expected);
  },
);
