/**
 * What the interpreter observed in each statement and call of a handler. `frontend/regions` combines a trace with the
 * syntax and the types of its code, and obtains the regions that slicing reads.
 *
 * The trace of this handler is a call with two statements. The first has the effect. The second uses the variable `n`,
 * which a forward must capture if a plan moves that statement:
 *
 *     @On() hit(m: { id: string }, from: Ref<Client>) {
 *       const n = ++this.hits;
 *       from.counted({ n });
 *     }
 */
import type { Access, LocalUse, OpaqueConstruct, ThrowSite, ValueFacts, VariableFacts } from "../model/effect.ts";
import type { Span } from "../model/span.ts";
import type { Slot } from "./ir/ir.ts";

/** A point of the analysed execution. */
interface Moment {
  /** Increases in program order. */
  readonly index: number;
  /** The number of `await`s that may precede it, in its function and the callers. A deferred callback follows one. */
  readonly awaits: number;
}

/** One execution of a statement or function. A loop's body appears once, and an unreachable statement not at all. */
export interface Trace extends Moment {
  readonly kind: "statement" | "call";
  /** The statement, the operand of a `return`, or the called function. */
  readonly span: Span;
  /** For a call, the call expression in user code. */
  readonly callSite?: Span;
  /** The function was called by a library model, such as `forEach` or `Once.do`. */
  readonly viaLibrary?: boolean;
  /** The constructor runs the function too. */
  readonly constructs?: boolean;
  /**
   * The receiver of the call is certainly the node, and the function was read from the node. A component then runs its
   * own copy.
   */
  readonly isOnNode?: boolean;
  /** The caller uses the function's result, which may be other than undefined. */
  readonly yields?: true;
  readonly children: readonly Trace[];
  /** Everything that happened inside, children included, in order. */
  readonly events: readonly TraceEvent[];
  /** The values at entry of a statement's `uses`, or of a called closure's local `mentions`. */
  readonly variables: ReadonlyMap<Slot, TracedVariable>;
  /**
   * For a statement that may end its function, the values at its entry of the variables that the next statements use.
   */
  readonly later?: ReadonlyMap<Slot, VariableFacts>;
  /**
   * The results of the expressions that this statement or call evaluates directly, by the span of their instruction. A
   * primitive may be omitted.
   */
  readonly values: ReadonlyMap<Span, ValueFacts>;
}

export interface TracedVariable extends VariableFacts {
  /** An object that is reachable from the variable is mutated inside. */
  readonly changed: boolean;
  readonly creations: NonNullable<LocalUse["creations"]>;
}

export type TraceEvent = Moment & {
  /** The call sites in user code, outermost first, followed by the expression that caused the event. */
  readonly stack: readonly Span[];
} & (
    | { readonly kind: "effect"; readonly id: number }
    | { readonly kind: "read"; readonly access: Access }
    | { readonly kind: "throw"; readonly site: ThrowSite }
    | { readonly kind: "comparison"; readonly span: Span }
    /**
     * A change of an existing local object or variable. `isOuter` says that it was created outside the innermost call.
     */
    | { readonly kind: "mutation"; readonly isOuter: boolean }
    /** A recursive or stored function, whose accesses the trace does not list here. */
    | { readonly kind: "hidden" }
    /** A call of a resolver whose argument never changes, and at most becomes a reply within this activation. */
    | { readonly kind: "answer" }
    | { readonly kind: "inexact"; readonly construct: OpaqueConstruct }
    /** Anything else that is not known to be without consequence, such as a loop that may not end. */
    | { readonly kind: "other" }
  );
