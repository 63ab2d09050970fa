/**
 * What clients are told must not depend on the number of partitions. Where one operation ends before the next one begins, the workload
 * alone determines most answers; then they are compared, word by word, and the verifier is not asked.
 */
import { printInOrder } from "../../runtime/index.ts";
import { deploy, type Deployment } from "../../runtime/system/deployment.ts";
import {
  randomScheduler,
  simulate,
  withHostTraps,
  type Alternative,
  type Scheduler,
} from "../../tools/simulator/index.ts";
import type { RewrittenSystem, SystemDefinition } from "../../runtime/system/system.ts";

export type AnswersByPartitions =
  /** The original itself gives several answers to one workload. */
  | { readonly kind: "not determined" }
  | { readonly kind: "equal"; readonly answers: number }
  | { readonly kind: "different"; readonly partitions: number; readonly expected: string; readonly got: string };

const PARTITIONS = [1, 2, 3];
/** Runs that differ in the order in which messages arrive within one operation. */
const ORDERS = [1, 2];
/** Tried of the original before a difference is believed: races that two orders do not show are rare, and not impossible. */
const MORE_ORDERS = Array.from({ length: 40 }, (_, i) => ORDERS.length + 1 + i);
const CLIENTS = 2;
const OPERATIONS = 3;

export function answersByPartitions(system: SystemDefinition, rewritten: RewrittenSystem): AnswersByPartitions {
  return withHostTraps(() => {
    const original = deploy(system, { clients: CLIENTS });
    const [expected = "", ...others] = ORDERS.map((order) => answersOf(original, order));
    if (others.some((answers) => answers !== expected)) return { kind: "not determined" };
    let instances = 0;
    for (const partitions of PARTITIONS) {
      const deployment = deploy(system, { rewritten, clients: CLIENTS, partitions });
      if (deployment.instances.length === instances) break; // nothing is partitioned
      instances = deployment.instances.length;
      const got = ORDERS.map((order) => answersOf(deployment, order)).find((answers) => answers !== expected);
      if (got === undefined) continue;
      const isDetermined = MORE_ORDERS.every((order) => answersOf(original, order) === expected);
      return isDetermined ? { kind: "different", partitions, expected, got } : { kind: "not determined" };
    }
    return { kind: "equal", answers: expected === "" ? 0 : expected.split("\n").length };
  });
}

/** What each client was told, in no order: answers to one operation may overtake each other. */
function answersOf(deployment: Deployment, order: number): string {
  const { external, isQuiescent } = simulate({ deployment, operations: OPERATIONS, scheduler: oneAfterAnother(order) });
  if (!isQuiescent) throw new Error("The run has not come to rest.");
  return external
    .flatMap(({ event: { kind, node, other, message, payload } }) =>
      kind === "received" ? [`${node.id} ${message} ${printInOrder(payload)} from ${other.id}`] : [],
    )
    .sort()
    .join("\n");
}

/** Operations begin when nothing else can happen, those of one client before those of the next; timers fire when there are none left. */
function oneAfterAnother(order: number): Scheduler {
  const random = randomScheduler(order);
  return {
    choose(n, concern, among) {
      if (among === undefined) return concern === "workload" ? 0 : random.choose(n, concern);
      const urgency = Math.max(...among.map(urgencyOf));
      const next = among.flatMap((event, index) => (urgencyOf(event) === urgency ? [index] : []));
      return next[urgency === URGENT ? random.choose(next.length, "schedule") : 0] ?? 0;
    },
  };
}

const URGENT = 2;

function urgencyOf({ kind }: Alternative): number {
  return kind === "timer" || kind === "oneShot" ? 0 : kind === "operation" ? 1 : URGENT;
}
