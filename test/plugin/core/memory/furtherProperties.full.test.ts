/** The properties that a type does not name are frozen in a message, but not in its clone or in an argument of the constructor. */
import { REST } from "../../../../plugin/core/domain/heap.ts";
import { removeScratchFolder } from "../../../support/fixtures.ts";
import { codesOf, expectVerified } from "../../../support/serverFixture.ts";

afterAll(removeScratchFolder);

const TYPES = "export interface Item { id: string; [name: string]: unknown } export interface Closed { id: string }";
const ANY_KEY = "{ main: { into: 3 } }";
const COPIES = `private readonly copies = new Map<string, Closed>();
  @Ask() put(m: { id: string }): void { if (this.base) this.copies.set(m.id, { ...this.base }); }
  @Ask() push(m: { id: string }): number {
    const list = (this.copies.get(m.id) as Item | undefined)?.list;
    return Array.isArray(list) ? list.push(1) : 0;
  }`;

describe.each(["Item", "Closed"])("a further property of the type %s", (type) => {
  it.each([
    ["an argument", `constructor(private readonly base: ${type}) {}`],
    [
      "a clone of a server's message",
      `private base: ${type} | undefined; private readonly servers = peers(() => Server);
      @On() init(m: { item: ${type} }, from: Ref<Server>): void { this.base = structuredClone(m.item); }
      @On() share(m: { item: Item }): void { for (const server of this.servers) server.init(m); }`,
    ],
  ])("is shared by the spreads of %s", (_, base) => {
    expect(codesOf(`${base} ${COPIES}`, ANY_KEY, TYPES).join()).toMatch(/^RVN3/);
  });

  it("is shared by two fields", () => {
    const members = `private readonly a: unknown; private readonly b: unknown;
      constructor(given: ${type}) { this.a = (given as Item).list; this.b = (given as Item).list; }
      @Ask() push(): void { if (Array.isArray(this.a)) this.a.push(1); }
      @Ask() size(): number { return Array.isArray(this.b) ? this.b.length : 0; }`;
    expect(codesOf(members, '{ reader: { moves: ["size"] } }', TYPES).join()).toMatch(/^RVN2/);
  });

  it.each([
    ["replaces a property of an earlier source", "{ list: number }", "{ ...other, ...given }"],
    ["survives an optional property of a later source", "{ list?: number }", "{ ...given, ...other }"],
    ["survives the further properties of a later source", "Item", "{ ...given, ...other }"],
    ["has the name of another alternative's property", "{ list: number }", "{ ...(other.list ? other : given) }"],
    ["survives a property with the reserved name", "number", `{ ...given, "${REST}": other }`],
  ])("%s in a constructor's copy", (_, other, copy) => {
    const members = `private readonly a: object; private readonly b: object;
      constructor(given: ${type}, other: ${other}) { this.a = ${copy}; this.b = given; }
      @Ask() push(): void { const { list } = this.a as Item; if (Array.isArray(list)) list.push(1); }
      @Ask() size(): number { const { list } = this.b as Item; return Array.isArray(list) ? list.length : 0; }`;
    expect(codesOf(members, '{ reader: { moves: ["size"] } }', TYPES).join()).toMatch(/^RVN2/);
  });
});

it("lets a handler change a further property of its own clone", () =>
  expectVerified(
    `private readonly items = new Map<string, Item>();
    @Ask() put(m: { item: Item }): Item {
      const copy = structuredClone(m.item);
      if (Array.isArray(copy.list)) copy.list.push(1);
      this.items.set(copy.id, m.item);
      return copy;
    }`,
    '{ main: { by: "item.id", into: 3 } }',
    TYPES,
  ));
