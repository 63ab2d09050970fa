/**
 * Checks, without the verifier, that the replies to clients do not depend on the number of partitions. Operations run
 * one at a time, so for most protocols the workload alone determines the replies.
 */
import { printInOrder } from "../../runtime/index.ts";
import type { Deployment } from "../../runtime/system/deployment.ts";
import { deploy } from "../../runtime/system/deploy.ts";
import {
  randomScheduler,
  simulate,
  withHostTraps,
  type Alternative,
  type Scheduler,
} from "../../tools/simulator/index.ts";
import type { RewrittenSystem, SystemDefinition } from "../../runtime/system/system.ts";

export type ReplyComparison =
  /** The original itself replies differently in different runs. */
  | { readonly kind: "nondeterministic" }
  | { readonly kind: "equal"; readonly replies: number }
  | { readonly kind: "different"; readonly partitions: number; readonly expected: string; readonly actual: string };

const PARTITIONS = [1, 2, 3];
/** Seeds for the order in which the messages of one operation arrive. */
const ORDERS = [1, 2];
/** Two orders can miss a race in the original, so these orders confirm a difference before it is reported. */
const MORE_ORDERS = Array.from({ length: 40 }, (_, i) => ORDERS.length + 1 + i);
/** A partition discards the draws that belong to others, so the ids depend on the number of partitions. */
const RANDOM_ID = /[\da-f]{8}[\da-f-]{24,}/g;
const CLIENTS = 2;
const OPERATIONS = 3;

export function compareReplies(system: SystemDefinition, rewritten: RewrittenSystem): ReplyComparison {
  return withHostTraps(() => {
    const original = deploy(system, { clients: CLIENTS });
    const [expected = "", ...others] = ORDERS.map((order) => repliesOf(original, order));
    if (others.some((replies) => replies !== expected)) return { kind: "nondeterministic" };
    let instances = 0;
    for (const partitions of PARTITIONS) {
      const deployment = deploy(system, { rewritten, clients: CLIENTS, partitions });
      if (deployment.instances.length === instances) break; // Nothing is partitioned.
      instances = deployment.instances.length;
      const actual = ORDERS.map((order) => repliesOf(deployment, order)).find((replies) => replies !== expected);
      if (actual === undefined) continue;
      const isDeterministic = MORE_ORDERS.every((order) => repliesOf(original, order) === expected);
      return isDeterministic ? { kind: "different", partitions, expected, actual } : { kind: "nondeterministic" };
    }
    return { kind: "equal", replies: expected === "" ? 0 : expected.split("\n").length };
  });
}

/** Returns the replies in sorted order, because the replies to one operation may overtake each other. */
function repliesOf(deployment: Deployment, order: number): string {
  const { external, isQuiescent } = simulate({
    deployment,
    operations: OPERATIONS,
    scheduler: sequentialScheduler(order),
  });
  if (!isQuiescent) throw new Error("The run did not become quiescent.");
  return external
    .flatMap(({ event: { kind, node, other, message, payload } }) =>
      kind === "received"
        ? [`${node.id} ${message} ${printInOrder(payload).replace(RANDOM_ID, "an id")} from ${other.id}`]
        : [],
    )
    .sort()
    .join("\n");
}

/** Starts an operation only when no message is in flight, client by client, and fires timers after the last operation. */
function sequentialScheduler(order: number): Scheduler {
  const random = randomScheduler(order);
  return {
    choose(n, concern, alternatives) {
      if (alternatives === undefined) return concern === "workload" ? 0 : random.choose(n, concern);
      const urgency = Math.max(...alternatives.map(urgencyOf));
      const next = alternatives.flatMap((event, index) => (urgencyOf(event) === urgency ? [index] : []));
      return next[urgency === URGENT ? random.choose(next.length, "schedule") : 0] ?? 0;
    },
  };
}

const URGENT = 2;

function urgencyOf({ kind }: Alternative): number {
  return kind === "timer" || kind === "oneShot" ? 0 : kind === "operation" ? 1 : URGENT;
}
