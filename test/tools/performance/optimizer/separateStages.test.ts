import type { HandlerProfile, RoleProfile } from "../../../../tools/performance/measure/measurements.ts";
import { separateStages } from "../../../../tools/performance/optimizer/separateStages.ts";
import { readSource, roleOf } from "../../../support/protocolInMemory.ts";

const SOURCE = `import { Stage } from "riven";
type Op = { kind: "put"; key: string } | { kind: "delete"; key: string };
@Role({ external: true }) export abstract class Client { abstract done(m: { key: string }): void; }
@Role() export class Server {
  private readonly clients = peers(() => Client);
  private readonly keys = new Set<string>();
  private count = 0;
  @On() update(m: Op, from: Ref<Client>): void { this.count++; this.apply(m, from.id); }
  @Stage() private apply(op: Op, client: string): void {
    if (op.kind === "put") this.keys.add(op.key);
    else this.keys.delete(op.key);
    this.clients.at(client).done({ key: op.key });
  }
}`;

function variant(activations: number): HandlerProfile {
  return {
    activations,
    microseconds: 10 * activations,
    bytes: 0,
    senders: { Client: 1 },
    sends: { "Client.done": { messages: activations, bytes: 0, nodes: 1, copies: [] } },
    operations: { count: activations, keys: activations },
    timers: 0,
    records: 0,
    paths: [],
    columns: {},
    stages: { apply: { calls: activations, microseconds: 8 * activations, bytes: 0, columns: {} } },
  };
}

it("gives a stage its time, sends and state, also if its caller had variants before the stage moved", () => {
  const { protocol } = readSource(SOURCE, 'plan(Server, { executor: { moves: ["apply"] } })');
  const handlers = { "update:put": variant(0.75), "update:delete": variant(0.25) };
  const profile: RoleProfile = { node: "a", nodes: 1, handlers, sizes: {}, ran: Object.keys(handlers), range: [1, 1] };
  const { update, apply } = separateStages(roleOf(protocol, "Server"), profile).handlers;
  expect([update?.microseconds, update?.sends, update?.operations]).toEqual([2, {}, { count: 1 }]);
  expect(apply).toMatchObject({ microseconds: 8, sends: { "Client.done": { messages: 1 } }, operations: { keys: 1 } });
});
