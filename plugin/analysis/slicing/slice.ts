/**
 * The results of slicing a handler: the statements that move, the values that they capture, and blockers.
 *
 * If a plan moves the send of this handler, the slice's `region` is the last statement, `live` has `m` with its
 * column `id`, and `hoisted` has `this.epoch`:
 *
 *     @On() ask(m: { id: string }, from: Ref<Client>) {
 *       this.epoch++;
 *       from.accepted({ id: m.id, epoch: this.epoch });
 *     }
 */
import type { Forward, NodeVariable } from "../../model/component.ts";
import type {
  Access,
  Effect,
  HandlerBody,
  LocalUse,
  OpaqueConstruct,
  Operand,
  Region,
  ThrowSite,
  WriteEffect,
} from "../../model/effect.ts";
import type { Handler, Protocol, Role } from "../../model/protocol.ts";
import type { Span } from "../../model/span.ts";

/** One or more consecutive statements that can move out of their handler. */
export interface Slice extends Pick<Forward, "copied" | "probe" | "yields" | "handOff"> {
  /** The reads of downstream state by which the runtime encodes the result. @defaultValue none */
  readonly encodingReads?: readonly Access[];
  readonly region: Region;
  /** True when the slice is the entire handler, so that the activation takes effect downstream. */
  readonly whole: boolean;
  readonly effects: readonly number[];
  /** The captured local variables, narrowed to the columns used. The runtime forwards the sender itself. */
  readonly live: readonly LocalUse[];
  readonly references: readonly NodeVariable[];
  /** The expressions that are evaluated upstream, in source order, whenever the original would have evaluated them. */
  readonly hoisted: readonly { readonly operand: Operand; readonly name: string }[];
}

/** The reason why a statement cannot move. */
export type SliceBlocker =
  /** The statement also has an effect that must remain upstream. It may have to move because it uses `boundName`. */
  | { readonly kind: "unmovable"; readonly effect: Effect; readonly region: Region; readonly boundName?: string }
  /** The analysis only summarises a part of the statement. */
  | { readonly kind: "inexact"; readonly construct: OpaqueConstruct }
  /** The statement returns from or breaks out of the enclosing code. */
  | { readonly kind: "exits"; readonly region: Region }
  /** Another variant of the handler runs the statement too. */
  | { readonly kind: "shared"; readonly region: Region }
  /** The statement declares, assigns or mutates a variable that the rest of the handler uses. */
  | { readonly kind: "assigns"; readonly name: string; readonly region: Region }
  /** The operand is not evaluated every time that the statement is. */
  | { readonly kind: "conditional"; readonly operand: Operand; readonly region: Region }
  /** The operand depends on a name that the statement declares, such as a loop variable. */
  | { readonly kind: "inner-name"; readonly name: string; readonly operand: Operand }
  /** The operand is inside a function that the statement calls but does not contain. */
  | { readonly kind: "helper"; readonly helper: string; readonly operand: Operand; readonly region: Region }
  /** The operand is a guard on upstream state. The guard cannot move, although the guarded code may. */
  | { readonly kind: "guard"; readonly operand: Operand }
  /** The operand reads state of both components, and cannot be split into subexpressions that read only one. */
  | { readonly kind: "mixed"; readonly operand: Operand; readonly owned: string; readonly other: string }
  /** The variable is bound to downstream state before the statement. */
  | { readonly kind: "owned-name"; readonly name: string; readonly field: string; readonly region: Region }
  /** The statement would store a captured object. The copy arrives frozen, whereas the original was mutable. */
  | { readonly kind: "stored-copy"; readonly name: string; readonly effect: WriteEffect }
  /** The statement would mutate a forwarded object, which arrives frozen and separate from the original. */
  | { readonly kind: "changed-copy"; readonly span: Span }
  /** Hoisting the operand would apply its effects before another value is read or copied. */
  | { readonly kind: "reordered"; readonly operand: Operand }
  /** Hoisting would change which effects have happened when the site throws. Only a forced plan uses `slice`. */
  | { readonly kind: "late-throw"; readonly site: ThrowSite; readonly slice: Slice }
  /** The value of an operand or variable is not serializable. */
  | { readonly kind: "no-data"; readonly what: Operand | LocalUse; readonly region: Region }
  /** The statement may compare objects by identity, which serialization does not preserve. */
  | { readonly kind: "identity"; readonly span: Span }
  /** The statement reads upstream state outside every operand. */
  | { readonly kind: "reads"; readonly access: Access }
  /** The statement may throw outside every operand, for example in a pattern. */
  | { readonly kind: "throws"; readonly site: ThrowSite };

export type Sliced = { readonly slice: Slice } | { readonly blocker: SliceBlocker };

export interface RefusedEffect {
  /** In a handler that replies, a read must move although no effect depends on it. */
  readonly effect: Effect | { readonly kind: "read"; readonly span: Span };
  /** The blocker of the smallest statement around the effect. */
  readonly blocker: SliceBlocker;
}

export interface Slices {
  readonly slices: readonly Slice[];
  readonly refused: readonly RefusedEffect[];
}

/** The inputs of a search for slices. */
export interface SliceContext {
  /** No slice may include a dead statement that names upstream state. */
  readonly avoidsDeadCode?: true;
  /** A slice may hoist a field that only some of its branches read; see `isEagerField`. */
  readonly readsEagerly?: true;
  /** A slice may compute a reply, and so every read of downstream state must move. */
  readonly movesReplies?: true;
  /** A slice uses either one key of the downstream state, or all keys alike. */
  readonly dividesByKey?: true;
  /** The reads that need no hoisting; see copiedReads.ts. */
  readonly copied?: ReadonlySet<Access>;
  readonly role: Role;
  readonly handler: Handler;
  readonly body: HandlerBody;
  readonly moving: ReadonlySet<number>;
  readonly owned: ReadonlySet<string>;
  /** The names that are unavailable for hoisted values. */
  readonly taken: ReadonlySet<string>;
  readonly protocol: Protocol;
  /** Returns source text, for diagnostics only. */
  readonly quote: (span: Span) => string;
}
