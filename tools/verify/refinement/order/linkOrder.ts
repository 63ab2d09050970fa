/** The order in which the links of the original must deliver the messages of a run. */
import { coordinationKind, decodePayload, resumptionOf } from "../../../../runtime/index.ts";
import { entry } from "../../../collections.ts";
import type { Activation, LogicalMessage, SimulatedRun } from "../../../simulator/index.ts";
import { printMessage } from "../inFlight.ts";
import type { Replayed } from "../replayOriginal.ts";
import type { ActivationGraph } from "./activationGraph.ts";
import { reachedFrom } from "./findCycle.ts";

export class LinkOrder {
  readonly #run: SimulatedRun;
  readonly #graph: ActivationGraph;
  readonly #replay: Replayed;
  /** The activations that have run on a coordinator. */
  readonly #rounds: ReadonlySet<Activation>;
  /** The messages that have begun those. */
  readonly #coordinated: ReadonlySet<LogicalMessage | undefined>;
  readonly #reached = new Map<Activation, ReadonlySet<number>>();

  constructor(run: SimulatedRun, graph: ActivationGraph, replay: Replayed) {
    this.#run = run;
    this.#graph = graph;
    this.#replay = replay;
    const rounds = run.activations.filter(({ fragments }) =>
      fragments.some(({ handler }) => coordinationKind(handler) !== undefined),
    );
    this.#rounds = new Set(rounds);
    this.#coordinated = new Set(rounds.map(consumedBy));
  }

  /** Tests whether the original must deliver `first` before `second`. At least one must be one-way, and neither a reply. */
  keeps(first: LogicalMessage, second: LogicalMessage): boolean {
    if (first.from.number !== second.from.number || first.to.number !== second.to.number) return false;
    if (first.ask !== undefined && second.ask !== undefined) return false;
    if ([first, second].some(({ handler }) => resumptionOf(handler) !== undefined)) return false;
    // A real sender places a fence between these two, and a simulated one does not.
    if (first.origin === second.origin && (this.#coordinated.has(first) || this.#coordinated.has(second))) return false;
    return !this.#isDeclared(first, second) && this.#isSentBefore(first, second);
  }

  #isDeclared(a: LogicalMessage, b: LogicalMessage): boolean {
    const [one, other] = [`${a.to.role}.${a.handler}`, `${b.to.role}.${b.handler}`];
    return (this.#run.deployment.table.unordered ?? []).some(({ first, second, unlessSame }) => {
      const isNamed =
        (first.includes(one) && second.includes(other)) || (first.includes(other) && second.includes(one));
      return isNamed && (unlessSame?.some((column) => !Object.is(valueOf(a, column), valueOf(b, column))) ?? true);
    });
  }

  #isSentBefore(first: LogicalMessage, second: LogicalMessage): boolean {
    const [a, b] = [first.sender, second.sender];
    if (a === undefined || b === undefined) return first.id < second.id;
    if (a === b) {
      const isAsInOriginal = first.origin === second.origin && !this.#rounds.has(a);
      return isAsInOriginal ? first.id < second.id : this.#sendsInOrder(a, first, second);
    }
    const reached = entry(this.#reached, a, () => reachedFrom(this.#graph.numberOf(a), this.#graph.successors));
    if (reached.has(this.#graph.numberOf(b))) return true;
    // Activations that share no state still follow the order of their own messages.
    const [cause, other] = [consumedBy(a), consumedBy(b)];
    return cause !== undefined && other !== undefined && this.keeps(cause, other);
  }

  /** Only the original knows the order of messages that several instances have sent, or a loop over borrowed entries. */
  #sendsInOrder(sender: Activation, first: LogicalMessage, second: LogicalMessage): boolean {
    const sent = (this.#replay.steps.get(sender)?.sent ?? []).map(({ from, destination: to, handler, payload }) =>
      printMessage({ from, to, handler, payload }),
    );
    const earlier = sent.lastIndexOf(printMessage(first));
    return earlier >= 0 && earlier < sent.indexOf(printMessage(second));
  }
}

export function consumedBy({ cause }: Activation): LogicalMessage | undefined {
  return cause.kind === "message" ? cause.message : undefined;
}

function valueOf({ payload }: LogicalMessage, column: string): unknown {
  return column
    .split(".")
    .reduce<unknown>((value, name) => (value as Record<string, unknown> | undefined)?.[name], decodePayload(payload));
}
