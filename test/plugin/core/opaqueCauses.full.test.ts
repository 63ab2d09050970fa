/** A refusal of opaque code marks the cause, and its help works. */
import { checkFixture } from "../../support/fixtures.ts";
import { codesOf, refusalsOf, serverFixture } from "../../support/serverFixture.ts";

const BY_ID = '{ main: { by: "id", into: 3 } }';

it("recommends branches for a computed method of a set, and accepts them", () => {
  const members = (change: string): string => `private readonly online = new Set<string>();
    @Ask() mark(m: { id: string; on: boolean }): void { ${change}; }`;
  const { errors } = checkFixture(
    serverFixture(members('this.online[(m.on ? "add" : "delete").trim() as "add"](m.id)'), BY_ID),
  );
  expect(errors.map(({ help }) => help)).toEqual([expect.stringContaining("call each method by its name")]);
  expect(codesOf(members("if (m.on) this.online.add(m.id); else this.online.delete(m.id)"), BY_ID)).toEqual([]);
});

it.each([
  "for (const one of parsed.entries) n += one;",
  "n = parsed.keys.length;",
  "n = JSON.stringify([parsed.reverse]).length;",
])("says that `%s` may find a built-in method, and accepts the copy that it recommends", (statement) => {
  const members = (parsed: string): string => `private readonly sums = new Map<string, number>();
      @Ask() add(m: { id: string; text: string }): void { const parsed = ${parsed}; let n = 0; ${statement} this.sums.set(m.id, n); }`;
  const { errors } = checkFixture(serverFixture(members("JSON.parse(m.text)"), BY_ID));
  expect(errors.map(({ help }) => help)).toEqual([expect.stringContaining("{ ...JSON.parse(text) }")]);
  expect(codesOf(members("{ ...JSON.parse(m.text) }"), BY_ID)).toEqual([]);
});

describe("a stored value of the type `any`", () => {
  const scores = (type: string): string => `private readonly boards = new Map<string, { scores: ${type} }>();
    @Ask() add(m: { id: string; name: string }): boolean {
      const scores: Map<string, number> = this.boards.get(m.id)?.scores ?? new Map();
      const isNew = scores.get(m.name) === undefined;
      scores.set(m.name, 1);
      this.boards.set(m.id, { scores });
      return isNew;
    }`;

  it("is blamed at the call that Riven cannot analyse, and not at an earlier use", () => {
    const checked = checkFixture(serverFixture(scores("any"), BY_ID));
    expect(checked.errors.map(({ help }) => help)).toEqual([expect.stringContaining("declare the type")]);
    expect(refusalsOf(scores("any"), BY_ID)).toEqual(['RVN315 at "scores.set(m.name, 1)"']);
    expect(codesOf(scores("Map<string, number>"), BY_ID)).toEqual([]);
  });

  it("is traced to the handler that stores a clone of it", () => {
    const members = (seed: string): string => `private readonly tables: Record<string, Record<string, number>> = {};
      @Ask() ${seed}: void { this.tables[m.id] = structuredClone(m.rows) as Record<string, number>; }
      @Ask() put(m: { id: string; key: string }): void { (this.tables[m.id] ??= {})[m.key] = 1; }`;
    const { errors } = checkFixture(serverFixture(members("seed<T>(m: { id: string; rows: T })"), BY_ID));
    expect(errors).toMatchObject([{ code: "RVN315", label: expect.stringContaining("a type parameter") as string }]);
    expect(errors[0]?.related[0]?.span.line).toBe((errors[0]?.span.line ?? 0) + 1);
    expect(codesOf(members("seed(m: { id: string; rows: Record<string, number> })"), BY_ID)).toEqual([]);
  });

  it("is blamed at the write that a restart may drop", () => {
    const members = `@Durable() private readonly rows = new Map<string, any>();
      @Ask() put(m: { id: string; row: any }): void { this.rows.set(m.id, structuredClone(m.row)); }
      @Ask() mark(m: { id: string; name: string }): void { const row = this.rows.get(m.id); if (Array.isArray(row)) (row as any)[m.name] = 1; }`;
    const [error] = checkFixture(serverFixture(members, BY_ID)).errors;
    expect(error?.message).toContain("`Server` contains code");
    expect(refusalsOf(members, BY_ID)).toEqual(['RVN315 at "(row as any)[m.name] = 1"']);
  });
});

it("asks to convert the index of a write that may be missing, and accepts that", () => {
  const members = (index: string): string => `private readonly votes = new Map<string, number[]>();
    @Ask() count(m: { id: string; order: number[] }): void { const all = [0, 0]; all[${index}] = 1; this.votes.set(m.id, all); }`;
  const { errors } = checkFixture(serverFixture(members("m.order[0]!"), BY_ID));
  expect(errors.map(({ label }) => label)).toEqual([expect.stringContaining("may be `undefined`")]);
  expect(codesOf(members("Number(m.order[0])"), BY_ID)).toEqual([]);
});

it("marks the unanalysed code in a base class", () => {
  const { files } = serverFixture(
    "@Ask() has(m: { id: string }): boolean { return this.keys > 0; }",
    BY_ID,
    "class Base { protected readonly keys = Reflect.ownKeys(this).length; }",
  );
  const source = (files["protocol.ts"] ?? "").replace("class Server", "class Server extends Base");
  const { errors } = checkFixture({ files: { ...files, "protocol.ts": source } });
  expect(errors.map(({ span }) => source.slice(span.start, span.end))).toContainEqual(
    expect.stringContaining("Reflect.ownKeys"),
  );
});

it.each([
  [
    "@Ask() add(): void { this.rooms.set(`${Date.now()}-${randomUUID()}`, 1); }",
    'import { randomUUID } from "node:crypto";',
    "use the random id alone",
  ],
  [
    "@Ask() put(m: { id: string }): Promise<string> { return hex(m.id); }",
    "declare const encode: (text: string) => string; export const hex = pure(async (text: string) => encode(text));",
    "not `async`",
  ],
  ["@Ask() has = (m: { id: string }) => this.rooms.has(m.id);", "", "a handler must be a method"],
  [
    "@Ask() put(m: { id: string }): void { this.rooms.set(m.id, first([1]) > 0 ? 1 : 0); }",
    "declare const head: <T>(all: T[]) => T; export const first = pure(head);",
    "declare that result with concrete types",
  ],
])("says what to change in `%s`", (member, top, help) => {
  const members = `private readonly rooms = new Map<string, number>(); ${member}
    @Ask() get(m: { id: string }): number { return this.rooms.get(m.id) ?? 0; }`;
  const { errors } = checkFixture(serverFixture(members, "{ main: { into: 3 } }", top));
  expect(errors[0]?.help).toContain(help);
});

it("blames the code through which an error class has escaped, and not that class", () => {
  const members = `@Ask() async get(m: { id: string }): Promise<void> { throw new Missing(m.id); }
    @Ask() put(m: { id: string }): void { Object.assign(this.get(m), m); }`;
  const top = "class Missing extends Error {}";
  const { errors } = checkFixture(serverFixture(members, "{ main: { into: 3 } }", top));
  expect(errors.map(({ label }) => label)).toEqual([expect.stringContaining("not a record")]);
});

it("places the cause of a repeated `bind` in the author's code", () => {
  const members = `private readonly routes = new Map<string, (id: string) => string>();
    constructor(names: string[]) { for (const name of names) this.routes.set(name, this.echo.bind(this)); }
    private echo(id: string): string { return id; }
    @Ask() run(m: { id: string }): string | undefined { return this.routes.get(m.id)?.(m.id); }`;
  const { errors } = checkFixture(serverFixture(members, BY_ID));
  expect(errors).not.toEqual([]);
  expect(JSON.stringify(errors)).not.toContain("<library>");
});
