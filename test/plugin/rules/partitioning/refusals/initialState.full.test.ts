/** Refusals whose cause lies in a constructor or an initialiser. */
import { checkFixture } from "../../../../support/fixtures.ts";
import { codesOf, refusalsOf, serverFixture } from "../../../../support/serverFixture.ts";

const BY_ID = '{ main: { by: "id", into: 3 } }';

it("marks the input of a constructor that stores an object twice", () => {
  const members = `private readonly all = new Map<string, { id: string; born: number }>();
    private readonly own = { id: "own", born: Date.now() };
    constructor() { this.all.set(this.own.id, this.own); }
    @Ask() has(m: { id: string }): boolean { return this.all.has(m.id); }`;
  expect(refusalsOf(members, BY_ID)[0]).toBe('RVN315 at "Date.now()"');
});

it("recommends a fixed value for an initial entry that holds the time, and accepts that", () => {
  const members = (born: string): string => `private readonly all = new Map<string, number>();
    constructor() { this.all.set("own", ${born}); }
    @Ask() has(m: { id: string }): boolean { return this.all.has(m.id); }`;
  expect(checkFixture(serverFixture(members("Date.now()"), BY_ID)).errors).toMatchObject([
    { label: expect.stringContaining("in a collection") as string, help: expect.stringContaining("fixed") as string },
  ]);
  expect(codesOf(members("0"), BY_ID)).toEqual([]);
});

it("blames the constructor's clock reading for a field that handlers only read", () => {
  const members = `private readonly seen = new Set<string>(); private readonly started = Date.now();
    @Ask() hit(m: { id: string }): number { this.seen.add(m.id); return this.started; }`;
  expect(checkFixture(serverFixture(members, BY_ID)).errors).toMatchObject([
    { code: "RVN301", message: expect.stringContaining("an input of the constructor") as string },
  ]);
});

it("blames the loop of a constructor that groups its argument into a record", () => {
  const members = `private readonly groups: Record<string, string[]> = {};
    constructor(ids: string[] = []) {
      for (const id of ids) { const group = this.groups[id]; if (group) group.push(id); else this.groups[id] = [id]; }
    }
    @Ask() add(m: { id: string }): void { (this.groups[m.id] ??= []).push(m.id); }`;
  const { errors } = checkFixture(serverFixture(members, BY_ID));
  expect(errors.map(({ help }) => help)).toEqual([expect.stringContaining("outside any loop")]);
});

it("reports nothing about the keys of a setting that comes from the environment", () => {
  const members = `private limit = Number(process.env["LIMIT"]); private readonly spent = new Map<string, number>();
    @Ask() left(m: { id: string }): number[] { return [this.limit, this.spent.get(m.id) ?? 0]; }
    @Ask() reset(m: { id: string }): void { this.spent.delete(m.id); }`;
  expect(codesOf(members, BY_ID).filter((code) => code.startsWith("RVN3"))).toEqual(["RVN315"]);
});

it("asks for the initial value of a collection that a handler creates, and accepts that", () => {
  const members = (field: string): string => `private ${field};
    @Ask() connect(): void { this.polls = new Map(); }
    @Ask() put(m: { id: string }): void { this.polls.set(m.id, 1); }`;
  const { errors } = checkFixture(serverFixture(members("polls!: Map<string, number>"), BY_ID));
  expect(errors.map(({ help }) => help)).toEqual([expect.stringContaining("as its initial value")]);
  expect(codesOf(members("polls = new Map<string, number>()"), BY_ID)).toEqual([]);
});

it("marks the function that a constructor stores in a loop", () => {
  const members = `private readonly hooks: Record<string, () => string> = {};
    constructor() { for (const id of ["a", "b"]) this.hooks[id] = () => id + String(this.clients.size); }
    @Ask() hit(m: { id: string }): string | undefined { return this.hooks[m.id]?.(); }`;
  expect(refusalsOf(members, BY_ID)[0]).toBe('RVN315 at "() => id + String(this.clients.size)"');
});
