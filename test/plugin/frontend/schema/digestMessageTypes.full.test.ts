import { digestMessageTypes } from "../../../../plugin/frontend/schema/digestMessageTypes.ts";
import { deriveSchema } from "../../../../plugin/frontend/schema/deriveSchema.ts";
import { openInMemory } from "../../../support/openInMemory.ts";
import { readProtocol } from "../../../../plugin/frontend/read/readProtocol.ts";

const HUB = `
  import { On, Role } from "riven";
  TYPES
  @Role() export class Hub {
    @On() put(m: Item): void {}
  }`;

function digest(types: string): string {
  const open = openInMemory({ "protocol.ts": HUB.replace("TYPES", types) });
  return digestMessageTypes(deriveSchema(open, readProtocol(open)));
}

const ITEM = digest("interface Item { readonly id: string; readonly parts: readonly { count: number }[] }");

describe("digestMessageTypes", () => {
  it.each([
    ["names", "interface Part { count: number } interface Item { id: string; parts: Part[] }"],
    ["the order of properties", "type Item = { parts: readonly { count: number }[]; /** Its name. */ id: string };"],
    ["inheritance", "interface Named { id: string } interface Item extends Named { parts: { count: number }[] }"],
  ])("does not depend on %s", (_, types) => {
    expect(digest(types)).toBe(ITEM);
  });

  it.each([
    ["a property of an element", "interface Item { id: string; parts: { count: bigint }[] }"],
    ["what may be missing", "interface Item { id?: string; parts: { count: number }[] }"],
    ["a name", "interface Item { key: string; parts: { count: number }[] }"],
    ["a literal", "interface Item { id: 'a' | 'b'; parts: { count: number }[] }"],
    ["a collection", "interface Item { id: string; parts: Set<{ count: number }> }"],
  ])("depends on %s", (_, types) => {
    expect(digest(types)).not.toBe(ITEM);
  });

  it("depends on the values of enum members", () => {
    const item = (members: string): string => digest(`enum Level { ${members} } interface Item { is: Level }`);
    expect(item("Low, High")).not.toBe(item("High, Low"));
    expect(item("Low, High")).toBe(item("High = 1, Low = 0"));
  });

  it("terminates on recursive types", () => {
    const tree = "interface Item { id: string; parts: Item[] }";
    const growing = "interface Pair<T> { one?: T; more?: Pair<T[]> } type Item = Pair<string>;";
    expect(digest(tree)).toBe(digest("interface Tree { parts: readonly Tree[]; id: string } type Item = Tree;"));
    expect(digest(growing)).not.toBe(ITEM);
  });

  it("does not depend on file paths", () => {
    const open = (): string => digest("enum Color { Red, Green } interface Item { is: Color; one: Color.Red }");
    expect(open()).toBe(open());
  });

  it("sorts the members of a union canonically", () => {
    const item = (union: string): string => digest(`interface Item { is: ${union} }`);
    expect(item("'b' | 'a' | 1 | undefined | { x: 1 }")).toBe(item("{ x: 1 } | 1 | undefined | 'a' | 'b'"));
  });
});
