import { compileProject } from "../../../plugin/pipeline.ts";
import { deriveSchema } from "../../../plugin/frontend/schema/deriveSchema.ts";
import { openInMemory } from "../../support/openInMemory.ts";

function compile(members: string) {
  const project = openInMemory({
    "protocol.ts": `import { Durable, GrowSet, On, Role } from "riven";
      type Row = { readonly id: string; readonly tags: readonly string[] };
      type Loose = { id: string; tags: string[] };
      type Tree = { readonly value: number; readonly children: readonly Tree[] };
      type Deep<T> = { readonly [K in keyof T]: Deep<T[K]> };
      type Writable<T> = { -readonly [K in keyof T]: T[K] };
      class Point { readonly x = 0; }
      enum Colour { Red }
      @Role() export class Server { ${members} }`,
  });
  const { diagnostics, protocol } = compileProject(project, { emit: false });
  const errors = diagnostics.filter(({ severity }) => severity === "error");
  return { errors, schema: deriveSchema(project, protocol).roles["Server"] };
}

const OPAQUE = "@On() put(m: { id: string }): void { escape(m.id); }";

function declare(fields: readonly string[]): string {
  return fields.map((field, n) => `@Durable() private ${field.replace("$", `f${String(n)}`)};`).join("\n");
}

it("lists the fields that hold frozen data", () => {
  const fields = [
    "$ = 0",
    "$: Colour | `a${string}` | (string & { brand: 1 }) | undefined",
    "readonly $ = new Set<string>()",
    "readonly $ = new Map<string, Row | undefined>()",
    "readonly $: ReadonlyMap<number, readonly [string, Row]> = new Map()",
    "$: readonly Tree[] = []",
    "$: Readonly<Record<string, Row>> = {}",
    "$: Deep<Loose> | null = null",
    "$?: Pick<Row, 'id'> & { readonly n?: number }",
    "$ = { limits: [1, 2] } as const",
  ];
  const { errors, schema } = compile(declare(fields) + OPAQUE);
  expect(errors).toEqual([]);
  expect(schema?.durableFrozen).toHaveLength(fields.length);
});

it("names the part of each other type that could change", () => {
  const cases = [
    ["readonly $ = new Map<string, Loose>()", "the property `id` is not `readonly`"],
    ["$?: Readonly<Loose>", "the array `string[]` is not `readonly`"],
    ["$?: Writable<Row>", "the property `id` is not `readonly`"],
    ["$?: Row & { n: number }", "the property `n` is not `readonly`"],
    ["$: Row | [number] = [0]", "the array `[number]` is not `readonly`"],
    ["readonly $: Record<string, number> = {}", "the index signature of `Record<string, number>` is not `readonly`"],
    ["$ = new Map<string, number>()", "the field holds a collection, and is not `readonly`"],
    [
      "readonly $ = new Map<string, ReadonlySet<string>>()",
      "the collection `ReadonlySet<string>` lies inside its data",
    ],
    ["readonly $ = new GrowSet<string>()", "`GrowSet<string>` is neither"],
    ["readonly $ = new Point()", "`Point` is neither"],
    ["$?: { readonly at: Date }", "`Date` is neither"],
    ["$?: Uint8Array", "is neither"],
    ["$: unknown", "`unknown` is neither"],
    ["$: any", "`any` is neither"],
  ] as const;
  const { errors, schema } = compile(declare(cases.map(([field]) => field)) + OPAQUE);
  const expected = cases.map(([, label]) => ["RVN195", expect.stringContaining(label) as string]);
  expect(errors.map(({ code, label }) => [code, label])).toEqual(expected);
  expect(errors.filter(({ help }) => help?.includes("combined key"))).toHaveLength(1);
  expect(schema?.durableFrozen).toEqual([]);
});

const ROWS = "@Durable() private readonly rows = new Map<string, Loose>();";
const withRow = (code: string): string =>
  `${ROWS} @On() put(m: Loose): void { const row = { ...m }; this.rows.set(m.id, row); ${code} }`;

it("leaves a role without opaque code alone", () => {
  const { errors, schema } = compile(withRow(""));
  expect([errors, schema?.durableFrozen, schema?.needsDefaults]).toEqual([[], undefined, undefined]);
});

it.each([
  ["a required callback", `constructor(private readonly keep: (row: Loose) => void) {} ${withRow("this.keep(row);")}`],
  [
    "a cache in a closure of the constructor",
    `private readonly keep = (() => { const all: Loose[] = []; return (row: Loose) => (all.push(row), all[0]); })();
      ${withRow("const first = this.keep(row); if (first) first.id = '';")}`,
  ],
  ["a hidden property", withRow("Object.defineProperty(row, 'n', { value: 1 });")],
  ["a changed prototype", withRow("Object.setPrototypeOf(row, { n: 1 });")],
  ["a property of a Map", withRow("(this.rows as any)[m.id] = row;")],
  [
    "a stored iterator",
    `private cursor?: Iterator<Loose>; ${withRow("this.cursor = this.rows.values(); this.cursor.next().value.id = '';")}`,
  ],
  ["a lattice inside an entry", withRow("Object.assign(row, { seen: new GrowSet<string>() });")],
])("refuses %s, through which the log could miss a write", (_, members) => {
  expect(compile(members).errors).not.toEqual([]);
});

it.each([
  ["(row: Loose) => void = () => undefined", "this.call(row);", true],
  ["() => Loose = () => ({ id: '', tags: [] })", "this.rows.set('', this.call());", true],
  ["() => number = Date.now", "row.id = String(this.call());", undefined],
])("decides whether an optional argument %s could keep a durable object", (parameter, code, needsDefaults) => {
  const { errors, schema } = compile(`constructor(private readonly call: ${parameter}) {} ${withRow(code)}`);
  expect([errors, schema?.omitted, schema?.needsDefaults]).toEqual([[], "code", needsDefaults]);
});
