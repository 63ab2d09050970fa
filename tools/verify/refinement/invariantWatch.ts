/**
 * Checks snapshot invariants, which range over all nodes, after every step of a replay.
 *
 * **Which run is checked.** An invariant describes the original protocol. A state of the rewritten system is not a
 * state of the original: activations are partly executed, and each node consists of several components. The replay,
 * however, is a run of the original with the same history. Invariants are therefore checked in the replay, initially
 * and after each step that changed a node or the history. When the original is verified against itself, the replay has
 * the order of the simulated run.
 *
 * **What a violation means.** The original can reach the violating state, so the bug is in the protocol. If a rewrite
 * reaches a state that the original cannot, the replay fails, and that failure is reported instead. If the run needs a
 * different order (findWitness.ts), invariants are checked in the witness.
 *
 * **Crashes.** In the replay, a node restarts immediately with its durable state and is never down. A node that is down
 * is indistinguishable from a slow one, so an invariant that holds throughout the replay also holds for the surviving
 * state during the outage. Before a crash, an invariant sees durable writes that are not yet stable, although no
 * message has revealed them.
 *
 * **The history** contains the external events so far. The strict replay has no network between external nodes and the
 * system: an input is sent when it is consumed, and an output is received when it is sent.
 */
import {
  type DeployedInstance,
  type Deployment,
  type ExternalEvent,
  printPayload,
  type SnapshotInvariant,
} from "../../../runtime/index.ts";
import { ClusterSnapshot, type SimulatedRun } from "../../simulator/index.ts";
import { evaluateInvariant } from "./historyInvariants.ts";
import { describeActivation } from "../describe.ts";
import type { ReplayAction, NodeWatch } from "./replayOriginal.ts";
import { stateOf } from "../stateOf.ts";
import type { Problem } from "../verdict.ts";

/** The number of preceding steps that a violation lists. */
const STEPS_SHOWN = 12;

export class InvariantWatch implements NodeWatch {
  /** The first violated invariant. */
  violated: Problem | undefined;
  readonly #run: SimulatedRun;
  readonly #original: Deployment;
  readonly #invariants: readonly SnapshotInvariant[];
  readonly #history: readonly ExternalEvent[];
  readonly #steps: ReplayAction[] = [];
  #snapshot: ClusterSnapshot | undefined;
  #inspect: ((instance: DeployedInstance) => object) | undefined;
  #seen = 0;

  /** @param history The external events so far. The caller appends to this array during the replay. */
  constructor(
    run: SimulatedRun,
    original: Deployment,
    invariants: readonly SnapshotInvariant[],
    history: readonly ExternalEvent[],
  ) {
    this.#run = run;
    this.#original = original;
    this.#invariants = invariants;
    this.#history = history;
  }

  begin(inspect: (instance: DeployedInstance) => object): void {
    if (this.#invariants.length === 0) return;
    this.#inspect = inspect;
    this.#snapshot = new ClusterSnapshot(this.#original, inspect, this.#history);
    this.#check(this.#snapshot);
  }

  after(action: ReplayAction, changed: DeployedInstance | undefined): void {
    if (this.#snapshot === undefined || this.violated !== undefined) return;
    this.#steps.push(action);
    const events = this.#history.length;
    if (changed === undefined && events === this.#seen) return;
    if (changed !== undefined) this.#snapshot.invalidate(changed);
    this.#seen = events;
    this.#check(this.#snapshot);
  }

  #check(snapshot: ClusterSnapshot): void {
    const last = this.#steps.at(-1);
    const when = (): string => (last ? `after ${this.#lastSteps().at(-1) ?? ""}` : "in the initial state");
    for (const { name, always } of this.#invariants) {
      const failure = evaluateInvariant(
        () => always(snapshot),
        () => `The invariant ${JSON.stringify(name)} does not hold ${when()}.`,
      );
      if (failure === undefined) continue;
      this.violated = {
        ...failure,
        ...(last?.kind === "activation" && { after: last.activation.id }),
        trace: [...this.#lastSteps(), ...this.#original.instances.flatMap((instance) => this.#printNode(instance))],
      };
      return;
    }
  }

  #lastSteps(): readonly string[] {
    return this.#steps.slice(-STEPS_SHOWN).flatMap((action) => {
      switch (action.kind) {
        case "activation":
        case "parked":
          return [describeActivation(this.#run, action.activation)];
        case "external": {
          const { kind, node, message } = action.step.event;
          return [`${node.id} ${kind} ${message}`];
        }
        case "restart":
          return [`${action.restart.node.id} crashed and restarted`];
      }
    });
  }

  #printNode(instance: DeployedInstance): readonly string[] {
    if (this.#original.roles.get(instance.role)?.external === true) return [];
    const fields = stateOf(this.#inspect?.(instance) ?? {}).map(([name, value]) => `${name} = ${printPayload(value)}`);
    return [`then ${instance.id} holds ${fields.length === 0 ? "nothing" : fields.join(", ")}`];
  }
}
