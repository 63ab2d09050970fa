/**
 * The order that a run of the rewritten system imposes on its activations. If this graph is acyclic, the original
 * produces the same history by running the activations in any topological order.
 */
import type {
  Access,
  Activation,
  Restart,
  ExternalStep,
  LogicalMessage,
  SimulatedRun,
} from "../../../simulator/index.ts";

export interface ActivationAccess {
  readonly activation: Activation;
  readonly access: Access;
}

/** The reason for an edge from a first vertex to a second. */
export type Reason =
  /**
   * Conflict order. If `seen` is false, the first did not observe the second's write, which went to another instance.
   */
  | {
      readonly kind: "conflict";
      readonly first: ActivationAccess;
      readonly second: ActivationAccess;
      readonly seen: boolean;
    }
  /** Causal order: the second consumed a message that the first sent. */
  | { readonly kind: "cause"; readonly message: LogicalMessage }
  /** External order: an external node received a message that the first sent. */
  | { readonly kind: "output"; readonly message: LogicalMessage }
  /** External order: consecutive external steps in real time. */
  | { readonly kind: "time" }
  /** External order: the second consumed a message that an external node sent. */
  | { readonly kind: "input"; readonly message: LogicalMessage }
  /** Channel order: `@Fifo` handlers consume one sender's messages in this order. */
  | { readonly kind: "channel"; readonly first: LogicalMessage; readonly second: LogicalMessage }
  /** Start and recovery handlers precede all other activations of their incarnation. */
  | { readonly kind: "start" }
  /** The second is a timer that fired at quiescence. */
  | { readonly kind: "quiescence" }
  /** A restart follows the activations of one incarnation and precedes those of the next. */
  | { readonly kind: "restart" }
  /** The first's log record survived a crash that lost the second's. */
  | { readonly kind: "survived" };

export type Vertex =
  | { readonly kind: "activation"; readonly activation: Activation }
  | { readonly kind: "external"; readonly step: ExternalStep }
  /** A node loses its volatile state and begins a new incarnation from stable storage. */
  | { readonly kind: "restart"; readonly restart: Restart };

export class ActivationGraph {
  /** The activations in the order in which they began, then the external steps, then the restarts. */
  readonly vertices: readonly Vertex[];
  /** For each vertex, its successors and the reason for each edge. */
  readonly successors: readonly Map<number, Reason>[];
  readonly #numbers = new Map<Activation, number>();
  readonly #firstExternal: number;
  readonly #firstRestart: number;

  constructor({ activations, external, restarts }: SimulatedRun) {
    this.vertices = [
      ...activations.map((activation): Vertex => ({ kind: "activation", activation })),
      ...external.map((step): Vertex => ({ kind: "external", step })),
      ...restarts.map((restart): Vertex => ({ kind: "restart", restart })),
    ];
    activations.forEach((activation, number) => this.#numbers.set(activation, number));
    this.#firstExternal = activations.length;
    this.#firstRestart = activations.length + external.length;
    this.successors = this.vertices.map(() => new Map<number, Reason>());
  }

  numberOf(activation: Activation): number {
    const number = this.#numbers.get(activation);
    if (number === undefined) throw new Error("The activation belongs to another run.");
    return number;
  }

  numberOfExternal(n: number): number {
    return this.#firstExternal + n;
  }

  numberOfRestart(n: number): number {
    return this.#firstRestart + n;
  }

  /** Adds an edge between distinct activations. An existing edge keeps its first reason. */
  order(first: Activation, second: Activation, reason: Reason): void {
    if (first !== second) this.add(this.numberOf(first), this.numberOf(second), reason);
  }

  add(from: number, to: number, reason: Reason): void {
    const known = this.successors[from];
    if (known !== undefined && !known.has(to)) known.set(to, reason);
  }
}
