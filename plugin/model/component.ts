/**
 * The result of applying a plan: which code runs in which component, by which rule, and how messages are routed. If a
 * plan moves the send of
 *
 *     @On() put(m: { id: string }) {
 *       this.seen.add(m.id);
 *       for (const client of this.clients) client.got({ text: m.id });
 *     }
 *
 * then the role has two components. `main` lists `put` among its `handlers`, and the other has a `Forward` for the loop.
 * If the plan partitions `main` by `id`, its `Partitioning` has that column as the routing key of `put`.
 */
import type { Operator } from "./operator.ts";
import type { Predictor } from "./predictor.ts";
import type { Access, ReplyExpression, LocalUse, Operand } from "./effect.ts";
import type { Span } from "./span.ts";
import type { Term } from "./term.ts";
import type { UnorderedMessages } from "./unorderedMessages.ts";

/** The rule that makes a step safe, and the facts that it checked, as sentences about the protocol. */
export interface Proof {
  readonly rule: string;
  readonly statement: string;
  readonly facts: readonly string[];
}

/** A function of a message that determines its partition. Several segments form a tuple. */
export type RoutingKey = readonly KeySegment[];
export type KeySegment =
  | { readonly kind: "column"; readonly path: readonly string[] }
  | { readonly kind: "sender" }
  /** Occurs only as an argument of a function. */
  | { readonly kind: "literal"; readonly value: string | number | boolean | undefined }
  /** A pure function that senders evaluate. See pureForm.ts. */
  | { readonly kind: "applied"; readonly op: Operator; readonly args: readonly KeySegment[] };

/**
 * The delivery guarantee of a forward between two component instances. A rule chooses the guarantee that its proof
 * needs, and the runtime and the simulator provide it.
 */
export type Channel =
  /** At most once, in any order. A loss is an omission failure, whereas a duplicate would be a new message. */
  | "once"
  /** Exactly once while both ends are up, in any order. The runtime provides it with an `ordered` channel. */
  | "reliable"
  /** Exactly once, in the order in which the sending instance sent. A receiver that misses a forward stalls. */
  | "ordered"
  /** Like `ordered`, and the sender holds each output until the receiver has applied all earlier forwards. */
  | "acknowledged";

/**
 * A fragment of a handler that runs in another component, with the values that it captures. The handler's message
 * enters at `from`, which sends one forward each time execution reaches the moved statements.
 */
export interface Forward {
  /** The name of the internal handler at the receiving component. The callers of a shared helper have one in common. */
  readonly name: string;
  readonly handler: string;
  /** The upstream component. */
  readonly from: string;
  /** One statement, or several consecutive ones. */
  readonly region: Span;
  readonly effects: readonly number[];
  /** The captured local names, narrowed to the columns that are used. Every forward carries the sender anyway. */
  readonly live: readonly LocalUse[];
  /** Expressions that the upstream component evaluates, and the names under which it forwards their values. */
  readonly hoisted: readonly { readonly operand: Operand; readonly name: string }[];
  /** Captured local names that are bound to nodes. @defaultValue none */
  readonly references?: readonly NodeVariable[];
  /** The reads of upstream state that the fragment makes in its copy of an object. @defaultValue none */
  readonly copied?: readonly CopiedRead[];
  /**
   * The copied object, in the variable `carrier`, may be missing. The sender also forwards `carrier.property` as `name`,
   * and so throws where the original would.
   */
  readonly probe?: { readonly name: string; readonly carrier: string; readonly property: string };
  readonly yields?: Yield;
  /** @defaultValue "once" */
  readonly channel?: Channel;
  /** The sender stores the forward in its log, and repeats it after a crash. See rules/composition/loggedForwards.ts. */
  readonly isLogged?: true;
  /** The forward leads to a state machine that has not moved yet. See planner/sketchSteps.ts. */
  readonly isSketchedExecutor?: true;
  /** Marks a reliable forward whose receiver behaves the same in every order of its inputs. */
  readonly commutes?: true;
  /**
   * On an acknowledged channel, a captured or hoisted value that makes the forward a no-op unless it exceeds the value
   * of every earlier forward. If absent, every forward may have an effect.
   */
  readonly above?: { readonly name: string; readonly path: readonly string[] };
  /** The entries that this forward writes and that parked messages may await. @defaultValue none */
  readonly wakes?: readonly AwaitedEntry[];
  /** Present if the code moves with its continuations. All reads of state then stay upstream. */
  readonly handOff?: HandOff;
  /** Present if `handler` is a stage: the handlers of `from` that may call it, each any number of times. */
  readonly callers?: readonly string[];
}

export interface HandOff {
  /** The `@Ask` method whose request the tail answers. */
  readonly replies?: string;
}

export interface CopiedRead {
  readonly access: Access;
  /** The path of the value in the forward, such as `entry.key`. It is absent if a step is computed. */
  readonly path?: readonly string[];
}

/** The way in which a fragment computes a reply. Upstream, a placeholder stands for the value. */
export type Yield =
  /** The statements end the handler, so their result or exception is the reply. */
  | { readonly kind: "outcome" }
  /** The fragment is the argument of a resolver. */
  | { readonly kind: "argument" }
  /** The fragment also evaluates a later answer, which the variable `name` replaces. */
  | { readonly kind: "later"; readonly answer: ReplyExpression; readonly name: string };

/**
 * The entry `field[key]` of a map or set that a parked message awaits. The key is a function of the message's columns.
 */
export interface AwaitedEntry {
  readonly field: string;
  readonly key: RoutingKey;
}

/**
 * A local name bound to a node, such as the variable of a loop over peers. Nodes are not serializable, so the forward
 * carries the id.
 */
export interface NodeVariable {
  readonly name: string;
  /** A `peers` field of the role. The receiver recovers the node with `this.field.at(id)`. */
  readonly field: string;
}

/** The distribution of a component's state and messages over its partitions. */
export interface Partitioning {
  readonly partitions: number;
  /**
   * The routing key of each message. The key of a forward refers to the columns of its handler's message; the emitter
   * finds them in the forward or adds them. An empty key selects the first partition.
   */
  readonly keys: { readonly [handlerOrForward: string]: RoutingKey };
  /**
   * The position of the routing key among the keys of each field: 0 for `field[key]`, 1 for `field[x][key]`. A tuple
   * has one position per segment.
   */
  readonly positions: { readonly [field: string]: readonly number[] };
  /**
   * The function that maps the keys of an entry to its routing key. Column `["0"]` denotes the key in `field[key]`,
   * and `["1"]` the key in `field[x][key]`.
   *
   * @defaultValue the keys at `positions`, unchanged
   */
  readonly owners?: { readonly [field: string]: RoutingKey };
  /** The fields for which no such function can be printed, as with a declared dependency. @defaultValue none */
  readonly unknownOwners?: readonly string[];
  /** The handlers that create entries under random ids. @defaultValue none */
  readonly draws?: { readonly [handler: string]: Draw };
  /** The forwards that take one position in the sequence of every partition. @defaultValue none */
  readonly broadcasts?: { readonly [forward: string]: Broadcast };
  /** Absent if all state is partitioned. */
  readonly replication?: Replication;
}

/** A handler draws each id again until its routing key belongs to the handler's own partition. */
export interface Draw {
  /** The id is `randomBytes(n).toString(encoding)`. Without an encoding, it is `randomUUID()`. */
  readonly encoding?: "hex" | "base64" | "base64url";
  /** The routing key of an id, which is the only column. */
  readonly key: KeySegment;
  /** The handler has no routing key, and senders take the partitions in turn. */
  readonly rotates: boolean;
}

/**
 * The state that every partition replicates, and the handlers that every partition runs. Their messages go to a
 * coordinator, which orders them, pauses all partitions, and has each partition handle them.
 */
export interface Replication {
  /** The name of the coordinator among the components of the role. */
  readonly coordinator: string;
  /** The replicated fields. All others are partitioned. */
  readonly fields: readonly string[];
  /** The injected collections that the proof takes to be empty at the start, which the runtime checks. */
  readonly startsEmpty?: readonly string[];
  /** The message handlers, periodic timers and start handlers that every partition runs. */
  readonly handlers: { readonly [handler: string]: ReplicatedHandler };
  /** The numbers of which each partition has a share. @defaultValue none */
  readonly merges?: Merges;
  /** Absent if no handler runs on the coordinator. */
  readonly borrowing?: Borrowing;
  /** The plan gives up the order of the entries of the partitioned Maps and Sets. These expressions observe it. */
  readonly anyOrder?: readonly Span[];
}

/** The handlers that run on the coordinator, with copies of the state, while all partitions pause. */
export interface Borrowing {
  readonly handlers: { readonly [handler: string]: BorrowingHandler };
  /** The fields without a key that only loans use. */
  readonly lent: readonly string[];
}

/** The way in which the shares of each number combine, by its field or by a path such as `stats.hits`. */
export type Merges = { readonly [path: string]: Merge };

export type Merge = "sum" | "max" | "min";

export interface BorrowingHandler {
  readonly loan: { readonly [field: string]: LoanExtent };
  /** Present if the handler has a routing key, and only the activations that leave their partition borrow. */
  readonly escalates?: "before writing" | "anywhere";
  /** The handler looks like a request for one key, and yet always borrows. No search proposes it unless it is rare. */
  readonly resemblesKeyed?: true;
  /** The first access that no partition can make alone. */
  readonly cause: Span;
  /** Present if the handler escalates. */
  readonly prediction?: EscalationPrediction;
}

/** The facts from which a sender can predict the escalation of its message. See analysis/borrowing/predictEscalation.ts. */
export type EscalationPrediction =
  | {
      readonly kind: "level";
      /** A number that depends only on the payload. */
      readonly level: Term;
      /** The replica that only grows, if the level may be finite. */
      readonly field?: string;
      /** The columns that may become its value. They must not be NaN. */
      readonly compared: readonly ComparedColumn[];
    }
  | { readonly kind: "unpredictable"; readonly why: string; readonly span: Span };

export interface ComparedColumn {
  readonly role: string;
  readonly handler: string;
  readonly path: readonly string[];
}

/** The entries with which a loan begins. The runtime fetches any others that the handler turns out to need. */
export type LoanExtent = "whole" | "on demand" | readonly LoanKey[];

/** A column of the message or, with `list`, a column of each element of that list in the message. */
export interface LoanKey {
  readonly list?: readonly string[];
  readonly path: readonly string[];
}

export interface ReplicatedHandler {
  /**
   * The treatment of each send, by `Role.message`, and of the reply, as `reply`. Sends that are not listed are `once`.
   */
  readonly sends: { readonly [message: string]: ReplicatedSend };
  /** The coordinator must read the time of day for the handler. */
  readonly readsClock?: boolean;
  /** The handler acts only for single entries, so each partition performs all of its own sends. */
  readonly isPerEntry?: boolean;
  /** The volatile collections that a partition empties after it has repeated a round of an earlier incarnation. */
  readonly clears?: readonly string[];
  /** The round stores nothing and uses volatile state, so a partition skips it after a restart. */
  readonly repeats?: false;
}

export interface Broadcast extends Pick<ReplicatedHandler, "sends"> {
  /** The fields that it refills, of which each partition keeps its own entries. */
  readonly replaces: readonly string[];
}

export type ReplicatedSend =
  /** The send depends on no partitioned state, so only the first partition performs it. */
  | { readonly kind: "once" }
  /** The send happens once per entry, so each partition performs it for its own entries. */
  | { readonly kind: "each" }
  /** Each partition sends a fragment of one message, and the receiver merges these columns. */
  | { readonly kind: "sealed"; readonly columns: readonly SealedColumn[] };

/**
 * A column that lists partitioned entries. Merging concatenates lists and takes the union of maps, sets and records. A
 * column of a reply may be a sum of integers instead, and merging then adds the partial sums.
 */
export interface SealedColumn {
  readonly path: readonly string[];
  /** The comparator by which the sender sorted the list, as an expression without free names. */
  readonly order?: string;
  /** The column has the order of one field's entries, which the plan has given up. */
  readonly isConcatenated?: true;
  /** That order is total only without NaN. */
  readonly comparesNumbers?: true;
}

/** A portion of a role that runs in its own process, or in one process per partition. */
export interface Component {
  readonly role: string;
  /** The component that remains at the role's address is called `main` unless the plan names it. */
  readonly name: string;
  /** The handlers whose messages enter here. Some of their statements may have moved to other components. */
  readonly handlers: readonly string[];
  /** The fragments that run here, of handlers whose messages enter at another component. */
  readonly forwards: readonly Forward[];
  readonly partitioning: Partitioning | undefined;
  /** Handlers whose messages are parked until another component supplies an entry. @defaultValue none */
  readonly parks?: { readonly [handler: string]: AwaitedEntry };
  /** The messages to `handlers` wait until this other component's forwards so far have been applied. */
  readonly awaits?: string;
  /**
   * Marks a front, which runs no handler and no fragment. The messages of `handlers` pass through it, with or without a
   * predictor. An empty key takes its partitions in turn.
   */
  readonly ahead?: { readonly predictors: readonly Predictor[]; readonly handlers: readonly string[] };
  /** The plan allows a crash to lose the volatile state of only one partition. */
  readonly restartsAlone?: true;
  readonly proofs: readonly Proof[];
  /** The plan declares the whole network unordered. */
  readonly isUnordered?: true;
}

export interface RewrittenRole {
  readonly role: string;
  readonly components: readonly Component[];
}

/** A protocol after its plans are applied. A role without a plan has the single component `main`. */
export interface Rewrite {
  readonly roles: readonly RewrittenRole[];
  /** The exceptions to the order of messages. Absent for a service, and if the whole network is declared unordered. */
  readonly unordered?: readonly UnorderedMessages[];
}

/** Returns the components that run the protocol's own code. */
export function withoutFronts({ roles }: Rewrite): Rewrite {
  return { roles: roles.map((role) => ({ ...role, components: role.components.filter(runsHandlers) })) };
}

function runsHandlers({ ahead }: Component): boolean {
  return ahead === undefined;
}

/** Tests whether generated classes replace that of a role. */
export function isRewritten({ components }: RewrittenRole): boolean {
  const isOriginal = ({ forwards, partitioning, proofs }: Component): boolean =>
    forwards.length === 0 && partitioning === undefined && proofs.length === 0;
  const running = components.filter(runsHandlers);
  return running.length > 1 || !running.every(isOriginal);
}

/** The facts on which the proofs of a rewrite rely, besides the analysis of every role. */
export interface Reliance {
  /** Some proof takes the declared columns of an object for all of it. */
  readonly onColumns: boolean;
  /** The roles in which a proof may reason about any condition or comparison, as it does about a maximum. */
  readonly onComparisonsOf: readonly string[];
  /** The roles in which a proof takes the order of a sorted list of entries to be total. */
  readonly onSortsOf: readonly string[];
  /** The columns that raise a field on whose growth senders rely, to predict escalation. */
  readonly onGrowthBy: readonly ComparedColumn[];
}

/** Returns the paths of the columns that a key segment reads, at any depth. */
export function columnsOf(segment: KeySegment): readonly (readonly string[])[] {
  if (segment.kind === "column") return [segment.path];
  return segment.kind === "applied" ? segment.args.flatMap(columnsOf) : [];
}

export function usesSender(segment: KeySegment): boolean {
  return segment.kind === "sender" || (segment.kind === "applied" && segment.args.some(usesSender));
}

/** Tests whether the senders of a message or a forward take the partitions in turn. */
export function rotates(
  { partitioning, forwards, ahead }: Pick<Component, "partitioning" | "forwards" | "ahead">,
  name: string,
): boolean {
  if (ahead !== undefined) return true;
  const isHandOff = forwards.some((forward) => forward.name === name && forward.handOff !== undefined);
  return isHandOff ? partitioning?.keys[name]?.length === 0 : partitioning?.draws?.[name]?.rotates === true;
}

/** Returns the replicated handlers or the broadcasts of a component, by name. */
export function runEverywhere(partitioning: Partitioning | undefined): Replication["handlers"] {
  return partitioning?.replication?.handlers ?? partitioning?.broadcasts ?? {};
}

/** Finds the component that receives the messages of a handler, or the calls of a stage. */
export function componentOf(components: readonly Component[], name: string): Component | undefined {
  return components.find(
    ({ handlers, forwards }) =>
      handlers.includes(name) || forwards.some(({ handler, callers }) => handler === name && callers !== undefined),
  );
}
