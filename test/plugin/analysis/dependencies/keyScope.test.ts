import { declaredDependencies } from "../../../../plugin/analysis/dependencies/declaredDependencies.ts";
import { keyScopeOf } from "../../../../plugin/analysis/dependencies/keyScope.ts";
import { column, sender } from "../../../support/model.ts";
import { handlerOf, readSource, roleOf } from "../../../support/protocolInMemory.ts";

const { protocol } = readSource(`
import { Determines } from "riven";
@Role() export class Frontend {
  private readonly node = peer(() => Node);
  @On() enter(m: { text: string }): void { this.node.keep({ text: m.text, size: m.text.length }); }
}
@Role() export class Node {
  @On() keep(m: { text: string; size: number }, _from: Ref<Frontend>): void {}
  @On() @Determines("from.id", "text") @Determines("text", "size") trust(m: { text: string; size: number }): void {}
}`);
const role = roleOf(protocol, "Node");

it("gives a forward the equations of its handler's message", () => {
  const fragments = [{ name: "keep#1", handler: "keep" }];
  const { equations, unreliable } = keyScopeOf({
    protocol,
    role,
    original: role,
    handlers: ["keep#1", "trust"],
    fragments,
  });
  expect(equations.get("keep#1")).toMatchObject([{ of: column("size"), is: { op: ".length" } }]);
  expect(equations.get("trust")).toHaveLength(2);
  expect([...unreliable.values()].flat()).toEqual([]);
});

it("represents a declared dependency as an unknown function", () => {
  expect(declaredDependencies(handlerOf(role, "trust"))).toMatchObject([
    { of: column("text"), is: { args: [sender], injective: false } },
    { of: column("size"), is: { args: [column("text")], injective: false } },
  ]);
});
