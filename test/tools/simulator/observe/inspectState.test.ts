import { Counter, GrowSet, On, peers, Role, timers, type Ref } from "../../../../decorators/index.ts";
import { messageTo } from "../../../support/messages.ts";
import { deploy } from "../../../../runtime/system/deploy.ts";
import type { ComponentHost } from "../../../../runtime/host/componentHost.ts";
import { createHost } from "../../../support/observedHost.ts";
import type { StateObserver } from "../../../../tools/simulator/observe/stateObserver.ts";
import { instances, system } from "../../../../runtime/system/declareSystem.ts";
import { inspectHost } from "../../../../tools/simulator/observe/inspectState.ts";

@Role({ external: true })
abstract class Client {
  abstract done(m: { n: number }): void;
}

@Role()
class Keeper {
  readonly clients = peers(() => Client);
  readonly timers = timers<"never">();
  readonly byName = new Map<string, { n: number; tags: string[] }>();
  readonly names = new Set<string>();
  readonly seen = new GrowSet<string>();
  readonly many = new Counter();
  readonly bytes = new Uint8Array([1, 2]);
  record: { nested: { n: number } } = { nested: { n: 1 } };
  total = 0;
  late?: string;
  readonly doubled = (): number => this.total * 2;

  @On() keep(m: { name: string; n: number }, from: Ref<Client>): void {
    this.byName.set(m.name, { n: m.n, tags: ["new"] });
    this.names.add(m.name);
    this.seen.add(m.name);
    this.bytes[0] = m.n;
    this.late = m.name;
    this.raise(m.n);
    from.done({ n: this.sum });
  }

  get sum(): number {
    return this.total;
  }

  raise(by: number): void {
    this.total += by;
  }
}

class Quiet extends Client {
  request(n: number): string {
    return String(n);
  }
  done(m: { n: number }): string {
    return String(m.n);
  }
}

function createKeeper(): { readonly host: ComponentHost; readonly inspect: () => Keeper; readonly accesses: string[] } {
  const deployment = deploy(
    system({ name: "keeper", roles: [instances(Keeper, ["keeper"])], clients: { driver: Quiet } }),
    { clients: 1 },
  );
  const [instance] = deployment.instances;
  if (instance === undefined) throw new Error("There is no keeper.");
  const accesses: string[] = [];
  const observer: StateObserver = {
    onRead: ({ field }) => accesses.push(`read ${field}`),
    onWrite: ({ field }) => accesses.push(`wrote ${field}`),
  };
  const nothing = (): void => undefined;
  const host = createHost({
    deployment,
    instance,
    observer,
    emit: nothing,
    onFailure: nothing,
    onDeadLetter: nothing,
  });
  return { host, inspect: () => inspectHost(deployment, host) as Keeper, accesses };
}

function keep(host: ComponentHost, name: string, n: number): void {
  host.deliver(messageTo(host.instance, "keep", { role: "Client", id: "client-1" }, { name, n }));
}

test("exposes a node's state, class, methods and id without notifying the observer", () => {
  const { host, inspect, accesses } = createKeeper();
  const before = inspect();
  expect([before.total, before.late, before.byName.size]).toEqual([0, undefined, 0]);
  keep(host, "a", 3);
  accesses.length = 0;
  const node = inspect();
  expect(node).toBeInstanceOf(Keeper);
  expect((node as Keeper & { readonly id: string }).id).toBe("keeper");
  expect([...node.byName]).toEqual([["a", { n: 3, tags: ["new"] }]]);
  expect([node.names.has("a"), node.seen.has("a"), node.many.value, node.sum, node.late]).toEqual([
    true,
    true,
    0,
    3,
    "a",
  ]);
  expect([...node.bytes]).toEqual([3, 2]);
  expect(node.clients.ids).toEqual(["client-1"]);
  expect(accesses).toEqual([]);
});

const attempts: readonly (readonly [string, (node: Keeper) => unknown, RegExp])[] = [
  ["assigns a field", (node) => (node.total = 1), /Keeper\.total was assigned by an invariant/],
  ["calls a method that assigns a field", (node) => node.raise(1), /Keeper\.total was assigned by an invariant/],
  ["adds to a map", (node) => node.byName.set("b", { n: 1, tags: [] }), /must not be changed/],
  ["deletes from a map", (node) => node.byName.delete("a"), /must not be changed/],
  ["changes an entry", (node) => Object.assign(node.byName.get("a") ?? {}, { n: 2 }), /read only property/],
  ["changes a list in an entry", (node) => node.byName.get("a")?.tags.push("x"), /not extensible|read only/],
  ["adds to a set", (node) => node.names.add("b"), /must not be changed/],
  ["adds to a lattice", (node) => node.seen.add("b"), /must not be changed/],
  ["raises a counter", (node) => node.many.add("keeper", 1), /read only|must not be changed|not extensible/],
  ["changes a record", (node) => (node.record.nested.n = 2), /read only property/],
  ["adds a field", (node) => Object.assign(node, { more: 1 }), /not extensible/],
  ["assigns the id", (node) => Object.assign(node, { id: "other" }), /id of a node was assigned/],
  ["replaces a value from the topology", (node) => Object.assign(node, { clients: 1 }), /clients was assigned/],
  ["sends", (node) => node.clients.at("client-1").done({ n: 1 }), /outside a handler/],
  ["sets a timer", (node) => node.timers.never.set(1), /outside a handler|no method is marked/],
  ["calls a function that has captured the node", (node) => node.doubled(), /function in a field/],
];

test.each(attempts)("throws when an invariant %s", (_what, attempt, message) => {
  const { host, inspect } = createKeeper();
  keep(host, "a", 1);
  const shown = (): unknown => [
    [...inspect().byName],
    inspect().total,
    [...inspect().names],
    inspect().record,
    inspect().many.value,
  ];
  const before = JSON.stringify(shown());
  expect(() => attempt(inspect())).toThrow(message);
  expect(JSON.stringify(shown())).toBe(before);
});

test("copies byte arrays", () => {
  const { inspect } = createKeeper();
  inspect().bytes[0] = 9;
  expect([...inspect().bytes]).toEqual([1, 2]);
});
