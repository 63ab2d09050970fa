/** Simulates a system whose clients send given messages, whatever their types. */
import { currentBinding } from "../../decorators/binding.ts";
import { deploy } from "../../runtime/system/deploy.ts";
import { ISSUE_OPERATION, roleOf, triggersOf } from "../../runtime/wire/routing/roleHandlers.ts";
import type { Move } from "../../tools/simulator/moves.ts";
import type { Scheduler } from "../../tools/simulator/schedulers/scheduler.ts";
import { simulate, type SimulatedRun } from "../../tools/simulator/index.ts";
import type { RewrittenSystem, SystemDefinition } from "../../runtime/system/system.ts";
import { externalClientsOf } from "../../runtime/system/systemNodes.ts";

/** The id of the client, the receiver as `Role.handler` or `Role/id.handler`, and the payload. */
export type ScriptedMessage = readonly [client: string, target: string, payload?: unknown];

type Receiver = { readonly id: string } & Readonly<Record<string, (payload: unknown) => void>>;

/** Replaces the clients by one whose n-th operation sends the n-th message of its script. */
function withScript(system: SystemDefinition, script: readonly ScriptedMessage[]): SystemDefinition {
  const [external] = externalClientsOf(system);
  if (external === undefined) throw new Error("The system has no clients.");
  const Driver: new () => object = external.driver;
  class Scripted extends Driver {
    readonly #id = currentBinding("script").selfId;
    readonly #members = new Map(
      system.roles.map(({ role }) => [
        roleOf(role).name,
        [...(currentBinding("script").peers(role) as Iterable<Receiver>)],
      ]),
    );

    [ISSUE_OPERATION](n: number): string {
      const [client, target = "", payload] = script[n] ?? [];
      const [address = "", handler = ""] = target.split(".");
      const [role = "", id] = address.split("/");
      const receiver = this.#members.get(role)?.find((one) => id === undefined || one.id === id);
      if (client === this.#id) receiver?.[handler]?.(payload);
      return undefined as never; // No operation is in flight, so the client never waits for an answer.
    }
  }
  for (const handler of triggersOf(external.driver).keys())
    Object.defineProperty(Scripted.prototype, handler, { value: () => undefined });
  const nodes = [...new Set(script.map(([client]) => client))];
  return { ...system, invariants: [], clients: { driver: Scripted, nodes } };
}

/** Runs a script in order. Each message is sent when all earlier ones have had their effects, and timers fire last. */
export function runScript(
  system: SystemDefinition,
  rewritten: RewrittenSystem | undefined,
  script: readonly ScriptedMessage[],
): SimulatedRun {
  const deployment = deploy(withScript(system, script), { rewritten });
  const clients = deployment.instances.filter(({ role }) => deployment.roles.get(role)?.external === true);
  let issued = 0;
  const scheduler: Scheduler = {
    choose(_count, _stream, alternatives = []) {
      const moves = alternatives as readonly Move[];
      const busy = moves.findIndex(({ kind }) => !["operation", "timer", "oneShot"].includes(kind));
      if (busy >= 0) return busy;
      const client = clients[issued % clients.length];
      const next = moves.findIndex((move) => move.kind === "operation" && move.client.instance === client);
      if (next >= 0) issued++;
      return Math.max(0, next);
    },
  };
  return simulate({ deployment, operations: script.length, scheduler });
}

/** Lists what a client received, as pairs of the handler and the payload. */
export function receivedBy({ external }: SimulatedRun, client: string): readonly (readonly [string, unknown])[] {
  return external.flatMap(({ event: { kind, node, message, payload } }) =>
    kind === "received" && node.id === client ? [[message, payload] as const] : [],
  );
}
