import { On, peers, Role, type Ref } from "../../../decorators/index.ts";
import { checkClusterFile } from "../../../runtime/tcp/cluster/clusterFile.ts";
import { declaredMembership, deployMembership } from "../../../runtime/system/membership.ts";
import { deploy } from "../../../runtime/system/deploy.ts";
import { instances, system } from "../../../runtime/system/declareSystem.ts";
import { planCluster } from "../../../tools/cluster/deploy/planCluster.ts";
import { randomScheduler, simulate } from "../../../tools/simulator/index.ts";

@Role({ external: true })
abstract class Visitor {
  abstract greeted(m: { words: readonly string[] }): void;
}

@Role()
class Greeter {
  constructor(private readonly words: string[]) {}

  @On() greet(m: { word: string }, from: Ref<Visitor>): void {
    this.words.push(m.word);
    from.greeted({ words: this.words });
  }
}

class Tourist extends Visitor {
  private readonly greeters = peers(() => Greeter);

  request(): string {
    for (const greeter of this.greeters) greeter.greet({ word: greeter.id });
    return "greeting";
  }

  greeted(): string {
    return "greeting";
  }
}

const shared = ["hello"];
const roles = [instances(Greeter, { east: [shared], north: [shared], west: [["hi"]] })];
const greeting = system({ name: "greeting", roles, clients: { driver: Tourist } });

describe("constructor arguments for each node", () => {
  it("reach their node alone, as a copy", () => {
    const { external } = simulate({ deployment: deploy(greeting), operations: 1, scheduler: randomScheduler(1) });
    const replies = external.flatMap(({ event }) =>
      event.kind === "received" ? [[event.other.id, event.payload]] : [],
    );
    expect(Object.fromEntries(replies)).toEqual({
      east: { words: ["hello", "east"] },
      north: { words: ["hello", "north"] },
      west: { words: ["hi", "west"] },
    });
    expect(shared).toEqual(["hello"]);
  });

  it("are validated for each node", () => {
    const parameters = [{ name: "words", schema: { kind: "array", element: { kind: "string" } } }] as const;
    const schema = { roles: { Greeter: { external: false, parameters, durable: {}, handlers: {} } }, definitions: {} };
    const wrong = [instances(Greeter, { east: [[]], west: [7 as never] })];
    expect(() => deploy({ ...greeting, roles: wrong }, { schema })).toThrow(/^Greeter west cannot be constructed/);
    expect(() => system({ ...greeting, roles: [instances(Greeter, { east: {} as never })] })).toThrow(
      /must be an array/,
    );
  });

  it("come from the cluster file's entry for the node, then from that for the role, then from the system", () => {
    const argumentsWith = (listed: object): unknown => {
      const membership = {
        ...declaredMembership({ system: greeting }),
        roles: { Greeter: { nodes: ["east", "west"], ...listed } },
      };
      return [
        ...(deployMembership({ system: greeting }, membership).roles.get("Greeter")?.configurations.values() ?? []),
      ];
    };
    const configurations = { west: [["own"]] };
    expect(argumentsWith({ configurations })).toEqual([[["hello"]], [["own"]]]);
    expect(argumentsWith({ configurations, configuration: [["role"]] })).toEqual([[["role"]], [["own"]]]);
  });

  it("stay out of a new cluster file, which must name only the role's nodes", () => {
    const file = planCluster({ system: greeting }, {});
    expect(checkClusterFile(file, "file").roles["Greeter"]).toEqual({ nodes: roles[0]?.ids });
    const misspelt = { ...file, roles: { Greeter: { nodes: ["east"], configurations: { eats: [] } } } };
    expect(() => checkClusterFile(misspelt, "file")).toThrow("name eats, which is not among its nodes");
  });
});
