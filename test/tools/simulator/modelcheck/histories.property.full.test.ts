/** Every history of a simulated run must be a path in the model checker's state space. */
import { deploy, type Deployment } from "../../../../runtime/kernel/system/deployment.ts";
import {
  StateSpace,
  randomScheduler,
  simulate,
  withoutHostCalls,
  type StateNumber,
  type StateSpaceOptions,
} from "../../../../tools/simulator/index.ts";
import { printEvent } from "../../../../tools/simulator/modelcheck/automaton.ts";
import type { RewrittenSystem, SystemDefinition } from "../../../../runtime/kernel/system/system.ts";
import { ballots, heldBackAbove } from "../../../fixtures/verify/ballots.ts";
import { bank, askedDirectlyAndHeld } from "../../../fixtures/verify/bank.ts";
import { batcher, flushedInOnePartition } from "../../../fixtures/verify/batcher.ts";
import { queryDecoupled, heartbeat } from "../../../fixtures/verify/heartbeat.ts";
import { keeper, slotsInMemory } from "../../../fixtures/verify/keeper.ts";
import { leases, leasesByLock } from "../../../fixtures/verify/lease.ts";
import { replica, throughProxies } from "../../../fixtures/verify/replica.ts";
import { boxesByBox, vault } from "../../../fixtures/verify/vault.ts";
import { rewrittenVoting, voting } from "../../../fixtures/verify/voting.ts";

interface Case {
  readonly system: SystemDefinition;
  readonly rewritten: RewrittenSystem;
  readonly operations?: number;
  readonly clients?: number;
  readonly seeds?: number;
}

/** These limits cover the simulator's largest window and number of firings. */
const OPTIONS: StateSpaceOptions = { window: 2, firings: 7 };
const CASES: readonly (readonly [string, Case])[] = [
  ["voting", { system: voting, rewritten: rewrittenVoting }],
  ["a replica behind unordered proxies", { system: replica, rewritten: throughProxies }],
  ["a bank that acknowledges", { system: bank, rewritten: askedDirectlyAndHeld }],
  ["ballots that are held back", { system: ballots, rewritten: heldBackAbove, clients: 1, seeds: 1 }],
  ["batches, with timers", { system: batcher, rewritten: flushedInOnePartition, clients: 1 }],
  ["heartbeats, with timers", { system: heartbeat, rewritten: queryDecoupled, clients: 1 }],
  ["leases, with one-shot timers", { system: leases, rewritten: leasesByLock, clients: 1, operations: 2 }],
  ["a keeper in partitions", { system: keeper, rewritten: slotsInMemory, clients: 1, seeds: 1 }],
  ["a vault with a disk", { system: vault, rewritten: boxesByBox }],
];

describe.each(CASES)("%s", (_, { system, rewritten, operations = 1, clients = 2, seeds = 4 }) => {
  it.each([
    ["original", deploy(system, { clients })],
    ["rewritten", deploy(system, { rewritten, clients })],
  ])("contains every simulated history of the %s system", (_variant, deployment) => {
    const space = new StateSpace(deployment, { ...OPTIONS, operations });
    for (let seed = 1; seed <= seeds; seed++) expectInStateSpace(space, deployment, operations, seed);
  });
});

function expectInStateSpace(space: StateSpace, deployment: Deployment, operations: number, seed: number): void {
  const run = simulate({ deployment, operations, scheduler: randomScheduler(seed) });
  const events = run.external.map(({ event }) => printEvent(event));
  const possible = withoutHostCalls(() => follow(space, events));
  if (possible < events.length)
    throw new Error(
      `Seed ${String(seed)}: the state space has no transition ${String(events[possible])} after ${events.slice(0, possible).join("; ")}`,
    );
}

/** The maximum number of external events in one transition. */
const AT_ONCE = 4;

/** Returns the length of the longest prefix of `events` that is a path in the state space. */
function follow(space: StateSpace, events: readonly string[]): number {
  const reached = events.map(() => new Set<StateNumber>());
  reached[0]?.add(space.initial);
  let furthest = 0;
  for (const [index, states] of reached.entries()) {
    const waiting = [...states];
    for (let state = waiting.pop(); state !== undefined; state = waiting.pop()) {
      for (const { to, event } of space.successors(state)) {
        if (event === undefined) {
          if (!states.has(to)) waiting.push(to);
          states.add(to);
          continue;
        }
        for (let end = index + 1; end <= Math.min(index + AT_ONCE, events.length); end++) {
          if (events.slice(index, end).join("; ") !== event) continue;
          furthest = Math.max(furthest, end);
          reached[end]?.add(to);
        }
      }
    }
  }
  return furthest;
}
