import { On, Role } from "riven";
import { instances, system } from "riven/runtime";
import { startingValuesOf } from "../../../../runtime/tcp/cluster/startingValues.ts";
import { findDifference, type StartingValue } from "../../../../runtime/state/constants/digests.ts";
import type { ModuleConstant } from "../../../../runtime/state/constants/moduleConstant.ts";
import { deploy } from "../../../../runtime/system/deploy.ts";
import type { DeployedNode } from "../../../../runtime/wire/address.ts";
import { ModulesInMemory } from "../../../fuzz/inMemory.ts";

@Role()
class Server {
  constructor(public options: unknown) {}

  @On() configure(m: { options: string }): void {
    this.options = m.options;
  }
}

function valuesOf(argument: unknown, constants: readonly ModuleConstant[] = []): readonly StartingValue[] {
  const deployment = deploy(system({ name: "test", roles: [instances(Server, ["a"], argument)] }));
  return startingValuesOf({ ...deployment, constants }, deployment.nodes[0] as DeployedNode);
}

it.each<[string, (n: number) => unknown]>([
  ["1", (n) => String(n)],
  ["1", (n) => Buffer.of(n)],
  ["1", (n) => (n === 1 ? "1" : 1)],
  ["1", (n) => new Set(n === 1 ? ["a", "b"] : ["b", "a"])],
  ["1.since", (n) => ({ limit: 1, since: new Date(n) })],
  ["1.keys", (n) => ({ keys: new Map([["a", [{ n }]]]) })],
  ["1", (n) => ({ [n]: true })],
])("names the argument %s if it differs (%#)", (path, create) => {
  expect(findDifference(valuesOf(create(1)), valuesOf(create(1)))).toBeUndefined();
  expect(findDifference(valuesOf(create(1)), valuesOf(create(2)))).toBe(`the argument ${path} of Server/a`);
});

it("lets each process have a collaborator of its own", () => {
  class Logger {
    readonly log = (): number => this.pid;
    constructor(readonly pid: number) {}
  }
  expect(findDifference(valuesOf({ log: new Logger(1) }), valuesOf({ log: new Logger(2) }))).toBeUndefined();
});

it("compares the parts of a constant on which the rewrite relies", () => {
  const load = (text: string): readonly StartingValue[] => {
    const value = new ModulesInMemory([["a.ts", `export default ${text};`]]).loadDefault("a.ts");
    return valuesOf(0, [{ name: "CONFIG", file: "a.ts", value, except: [["pid"]] }]);
  };
  expect(findDifference(load("{ salt: 1, pid: 1 }"), load("{ salt: 1, pid: 2 }"))).toBeUndefined();
  expect(findDifference(load("{ salt: 1, pid: 1 }"), load("{ salt: 2, pid: 1 }"))).toBe("CONFIG.salt of a.ts");
});
