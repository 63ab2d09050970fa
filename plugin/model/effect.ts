/**
 * Effects describe a handler after helpers are inlined and branches are converted to guards. The handler
 *
 *     @On() vote(m: { id: string }, from: Ref<Client>) {
 *       if (this.seen.has(m.id)) return;
 *       this.seen.add(m.id);
 *       from.got({ text: m.id });
 *     }
 *
 * has one `Access`, to `seen[m.id]`, and two effects: a write and a send, each with the guard "not has `seen[m.id]`". Each
 * of its statements is a `Region`.
 *
 * Effects correspond to the paper's rules: a field or an in-flight message is a relation, configuration and pure
 * functions are extensional, a negative membership test is negation, and sizes and loops over state are aggregation.
 */
import { hasKind, type Reason } from "./reason.ts";
import { contains, isSameSpan, type Span } from "./span.ts";
import type { Cell, Input, Term } from "./term.ts";
import { printCell, printTerm, type TermPrinter } from "./printTerm.ts";

/** A read of mutable state. */
export interface Access {
  readonly cell: Cell;
  readonly span: Span;
  /**
   * The read only fetches the object in a field that handlers replace. Further reads list what the code observes of
   * that object.
   */
  readonly onlyLocates?: true;
  /** The number of preceding effects: the read observes all effects with smaller ids. Absent if unknown. */
  readonly after?: number;
  /**
   * The enclosing loops and callbacks that know more than their statement does, as in
   * `for (const x of entry?.list ?? [])`. An expression with this read may be safe only inside them. @defaultValue none
   */
  readonly guardedBy?: readonly Span[];
  /** The enclosing loops and per-element callbacks, outermost first. @defaultValue none */
  readonly iterations?: readonly number[];
  /**
   * Only in regions and operands. An input appears there as a read of a field that no component owns, so that a slice
   * evaluates it upstream.
   */
  readonly input?: Input;
}

/** The reason for which an access to one object counts as an access to every field that may hold it. */
export const ALIASED: Reason = { kind: "aliased", what: "an object that is mutable and may be reachable in two ways" };

/** The reason why a handler with a continuation is inexact. */
export const CONTINUATION: Reason = {
  kind: "continuation",
  what: "a promise or a timer, whose code may run after other messages",
};

/** The reason why an `@Ask` handler is inexact: its reply is not among its effects. */
export const REPLY: Reason = { kind: "reply", what: "the reply of an `@Ask` handler" };

/** The reason why a body with `try` is a summary. */
export const TRY: Reason = { kind: "try", what: "a `try` statement, whose effects depend on where it throws" };

/** The reason for which a read counts as a write: each instance would take a value of its own. */
export const DRAWN: Reason = { kind: "drawn", what: "a value that the constructor takes from the clock or draws" };

/** Tests whether the write at a span only stands for a use of a value that the constructor has drawn. */
export function usesDrawn({ inexact }: HandlerBody, write: Span): boolean {
  return inexact.some(({ why, span }) => hasKind(why, "drawn") && isSameSpan(span, write));
}

/** A call of the clock or of a random source. */
export interface InputSite extends Input {
  readonly span: Span;
  /** The result. */
  readonly term: Term;
}

/** A condition that guards an effect. */
export interface Condition {
  readonly term: Term;
  /** The effect happens when the condition is false. */
  readonly negated: boolean;
  /** The term determines the iterations of a loop, rather than being tested as a truth value. */
  readonly ofLoop?: true;
  readonly span: Span;
}

/** A loop over a collection, or a per-element callback. */
export interface Loop {
  readonly variable: Extract<Term, { readonly kind: "element" }>;
  readonly span: Span;
}

interface EffectBase {
  /** The index among the handler's effects, by which regions and plans refer to the effect. */
  readonly id: number;
  /** The whole expression. */
  readonly span: Span;
  /** The enclosing loops and per-element callbacks, outermost first. @defaultValue none */
  readonly iterations?: readonly number[];
  /** Those of them that run over a collection, including configuration, which has no guard. @defaultValue none */
  readonly loops?: readonly Loop[];
  readonly guard: readonly Condition[];
  /** Every cell that the guard and the operands of this effect observe. */
  readonly reads: readonly Access[];
}

export type WriteOperation = "set" | "putIfAbsent" | "add" | "delete" | "clear" | "increment" | "max" | "append";

/** A write to the node's state. For `set`, `add` and `delete`, the cell's last key is the method's key argument. */
export interface WriteEffect extends EffectBase {
  readonly kind: "write";
  readonly operation: WriteOperation;
  readonly cell: Cell;
  readonly value: Term | undefined;
}

export type Destination =
  /** Every configured member of the role. `others` excludes the node itself. */
  | { readonly kind: "all"; readonly field: string; readonly others: boolean }
  | { readonly kind: "one"; readonly field: string; readonly id: Term }
  /** The role's only member. */
  | { readonly kind: "only"; readonly field: string }
  /** The sender of the message being handled. */
  | { readonly kind: "reply" }
  /** The component of the same node to which the plan moves the stage that the message names. */
  | { readonly kind: "stage" };

export interface SendEffect extends EffectBase {
  readonly kind: "send";
  readonly destination: Destination;
  /** The possible roles of the receiver. Only a reply can have several. */
  readonly roles: readonly string[];
  readonly message: string;
  /** Counts, from 1, the handler's sends of this message to this role. Plans write it as `#2`. */
  readonly ordinal: number;
  readonly payload: Term | undefined;
  /** The payload may lack the receiver's declared type. The runtime then validates it. */
  readonly unproven?: true;
}

/**
 * A record appended to a journal. It is durable before any message of the activation leaves, and no handler reads it.
 */
export interface AppendEffect extends EffectBase {
  readonly kind: "append";
  /** The `journal()` field. */
  readonly journal: string;
  readonly value: Term | undefined;
}

/** Arms or disarms a one-shot timer. */
export interface TimerEffect extends EffectBase {
  readonly kind: "timer";
  readonly operation: "set" | "clear";
  /** The `timers()` field, and the name of the timer in it. */
  readonly field: string;
  readonly timer: string;
  /** Undefined for a timer without a key, of which the node has a single instance. */
  readonly key: Term | undefined;
  readonly milliseconds: Term | undefined;
}

export type Effect = WriteEffect | SendEffect | AppendEffect | TimerEffect;

/** Tests for a call of a stage that runs in another component. */
export function isStageCall(effect: Effect): effect is SendEffect {
  return effect.kind === "send" && effect.destination.kind === "stage";
}

/** A construct that the analysis cannot follow. Its handler may access all state. */
export interface OpaqueConstruct {
  /** The construct uses one of Node's own promises or timers, so it fails even without a rewrite. */
  readonly isNative?: true;
  readonly why: Reason;
  readonly span: Span;
  /** The code that made a value unknown, if `span` only uses that value. */
  readonly cause?: Span;
}

/** Returns the `cause` of a construct at `span`, unless it lies within that span. */
export function causeOf(span: Span, cause: Span): Pick<OpaqueConstruct, "cause"> {
  return contains(span, cause) ? {} : { cause };
}

/** An expression that may throw. The exception ends its handler, and the earlier effects stand. */
export interface ThrowSite {
  readonly why: string;
  /** How to avoid the exception, if its kind has a fix of its own. An imperative without its full stop. */
  readonly fix?: string;
  readonly span: Span;
  /** The conditions under which the expression is evaluated. Absent if unknown. */
  readonly guard?: readonly Condition[];
  /** The values that, with the guard, decide whether it throws. Absent if unknown. */
  readonly causes?: readonly Term[];
  /** The site is a call of a `pure` function. A routing key may contain one; see routeFunctions.ts. */
  readonly isPureCall?: true;
  /** The code of that function is not analysed, so the exception may be any value. */
  readonly isForeign?: true;
  /**
   * A list may be too long for the stack. The error's text is fixed, but the free space decides along with `causes`, so
   * two processes may disagree about one list.
   */
  readonly isOverflow?: true;
  /** If set, the expression throws only when this value is absent. */
  readonly unless?: Term;
  /** The number of effects that come before it in program order. */
  readonly after: number;
  /** The effects that may have happened when it throws, also in an earlier iteration. They make the site *late*. */
  readonly follows: readonly number[];
}

/**
 * A statement of a handler, with the statements directly inside it as `children`. Regions hold the facts that slicing
 * needs, without syntax trees.
 */
export interface Region {
  readonly kind: "block" | "statement" | "branch" | "loop" | "call";
  /** For the callback of a library method, which has the kind `loop`, the span of the whole call. */
  readonly span: Span;
  /**
   * For a call, the private helper whose body the children are, and the number of its call sites in the class. The
   * children's spans lie in the helper. If there are several sites, `site` is the one of this call.
   */
  readonly helper: { readonly name: string; readonly callSites: number; readonly site?: Span } | undefined;
  /** Undefined for the body of a helper or a callback, which is no statement. */
  readonly position: Position | undefined;
  /** The effects performed anywhere inside, helpers included. The same holds for `reads` and `throws`. */
  readonly effects: readonly number[];
  readonly reads: readonly Access[];
  readonly throws: readonly ThrowSite[];
  readonly children: readonly Region[];
  /** The names that this statement declares: visible to later siblings (`const`), or inside it (a loop's variable). */
  readonly declares: readonly string[];
  /** The variables and types that are declared anywhere inside and occur outside. `extent` covers all occurrences. */
  readonly provides: readonly { readonly name: string; readonly extent: Span }[];
  /** For the body of a handler or helper, every name that the function declares or refers to. Otherwise empty. */
  readonly names: readonly string[];
  /** The local names, parameters included, that occur anywhere inside and are bound outside of this region. */
  readonly uses: readonly LocalUse[];
  /** The expressions at this level, excluding children, that another component could not evaluate. */
  readonly operands: readonly Operand[];
  /** True if a `return`, `break`, `continue` or `throw` leaves this region. */
  readonly exits: boolean;
  /** True if the region has exits, and each of them returns from the enclosing function without a value. */
  readonly endsFunction?: boolean;
  /** The variables of the next statements, before the exits of this one have narrowed them. @defaultValue none */
  readonly beforeExit?: readonly (VariableFacts & { readonly name: string })[];
  /** The members of `this` that this statement names in inner statements which never run. @defaultValue none */
  readonly unreached?: readonly string[];
  /** Local variables bound outside that this region assigns. */
  readonly assigns: readonly string[];
  /**
   * Local names, bound outside, of objects that this region mutates. A serialized copy of such an object would diverge.
   */
  readonly changes: readonly string[];
  /** The expressions in the region's own text that mutate a local object or variable, or call code that does. */
  readonly mutations: readonly Span[];
  /** Comparisons of objects by identity, which serialization does not preserve. */
  readonly comparisons: readonly Span[];
  /** The first construct inside that makes the handler inexact. */
  readonly inexact?: OpaqueConstruct;
  /** The statement's own text has an `await`. */
  readonly suspends?: true;
  /** A `break` or a `continue` leaves the region. */
  readonly jumps?: true;
  readonly answer?: ReplyExpression;
  /** Only for the body of a handler with continuations. @defaultValue none */
  readonly cuts?: readonly Cut[];
}

/** The tail of a method, from a send on, which could move with its continuations. See rules/decoupling/handOff.ts. */
export interface Cut {
  /** Its result or exception is that of the handler, or is ignored. */
  readonly outcome: "handler" | "ignored";
  readonly span: Span;
  readonly method: string;
  readonly statements: readonly Span[];
  readonly effects: readonly number[];
  /** The reads and the uses of `this`, in helpers too, apart from `hoisted`. A nameless use may be of any member. */
  readonly reads: readonly Access[];
  readonly members: readonly { readonly name?: string; readonly span: Span }[];
  readonly live: readonly LocalUse[];
  readonly hoisted: readonly Operand[];
  readonly blocker: CutBlocker | undefined;
}

/** The reason why a cut cannot move. rules/decoupling/refusals/cutRefusals.ts explains each kind. */
export interface CutBlocker {
  readonly kind: "state" | "input" | "variable" | "hidden" | "shared" | "moved";
  readonly span: Span;
}

/**
 * An expression whose value at most becomes a reply, within the same activation: the operand of a `return` in an `@Ask`
 * handler, or the argument of a resolver whose promise is only returned to its asker.
 */
export interface ReplyExpression extends Region {
  readonly via: "return" | "resolver";
  readonly value: ValueFacts;
}

/** Where a statement stands in its function. */
export interface Position {
  /** The previous child of the parent region is the statement directly before this one in the same block. */
  readonly follows: boolean;
  /** It is part of a compound statement, and not the first level of a function's body. */
  readonly isNested: boolean;
  /** The enclosing function ends with this statement. */
  readonly isTail: boolean;
  /** Control never passes from this statement to another, and the outcome of its function is the handler's reply. */
  readonly endsRequest?: true;
  /** A forward cannot replace it, because a `try` surrounds it, the constructor runs it, or `this` is not the node. */
  readonly isPinned: boolean;
  /** The handler's first parameter is in scope here, and always holds the message as it arrived. */
  readonly seesPayload: boolean;
}

/** What the analysis knows about the objects in a value. */
export interface ValueFacts {
  /** The value is never an object. */
  readonly primitive: boolean;
  /** Every object in it is a part of the payload that no code changes or compares by identity. */
  readonly received: boolean;
  /** It may be null or undefined. */
  readonly mayBeMissing?: true;
  /** It holds no nested objects. */
  readonly flat: boolean;
  /**
   * It refers to a node. `field` is a `peers` field whose `at(id)` recovers it; the sender and a `peer()` have none.
   */
  readonly node?: { readonly field?: string };
  /** A noun phrase, such as "a function". Absent if the value's objects survive the codec unchanged. */
  readonly unserializable?: string;
  /** Some code compares an object in it by identity, or changes one that the state or a continuation can reach. */
  readonly isChangeable?: true;
  /** It may be too deep to encode. */
  readonly mayBeDeep?: true;
  /** The state fields that own an object in it. A send or a loop over the value reads them. @defaultValue none */
  readonly state?: readonly string[];
  /** For an expression that runs once and yields an object of the state, the cell from which it has read that. */
  readonly cell?: Cell;
}

/** The facts about a value that the trace does not describe. */
export const UNKNOWN: ValueFacts = {
  primitive: false,
  received: false,
  flat: false,
  unserializable: "a value that the analysis cannot follow",
};

/** A variable at the entry of a statement. */
export interface VariableFacts extends Pick<LocalUse, "term" | "asKey" | "value"> {
  readonly isSender: boolean;
  /** The properties that a forward must not read in advance, or undefined if that may be any. */
  readonly unsafeColumns: readonly string[] | undefined;
}

/** A local name as one region uses it. */
export interface LocalUse {
  readonly name: string;
  /** `payload` is the handler's first parameter, provided that nothing assigns it. */
  readonly binding: "payload" | "sender" | "variable";
  readonly occurrences: readonly Span[];
  /** Some code of the function assigns the variable after its declaration. */
  readonly isReassigned: boolean;
  /** The properties read from it, when it is only used as `name.property`; undefined when it is used whole. */
  readonly columns: readonly string[] | undefined;
  /** One entry for each of `columns`. */
  readonly columnFacts: readonly ColumnFacts[];
  /**
   * The type, as text that is valid in the scope of the handler. It is `unknown` in code that no slice can begin with.
   */
  readonly type: string;
  readonly term: Term | undefined;
  /** The term by which cells name the value, if it is the property in which an entry holds its key. */
  readonly asKey?: Term;
  readonly value: ValueFacts;
  /**
   * The objects of this activation that the variable reaches, each by the calls and the expression that have created
   * it.
   * @defaultValue none
   */
  readonly creations?: readonly (readonly Span[])[];
}

export interface ColumnFacts {
  readonly name: string;
  readonly value: ValueFacts;
  /** Set if the column's type is narrower at the start of the region than in its declaration. */
  readonly type: string | undefined;
}

/**
 * A maximal expression within its statement that reads mutable state or may throw. If the statement moves, the upstream
 * component must compute the value and forward it.
 */
export interface Operand {
  readonly span: Span;
  readonly reads: readonly Access[];
  /** The first of `throwSites`. */
  readonly throws: ThrowSite | undefined;
  readonly throwSites: readonly ThrowSite[];
  /** The local names that it uses. A value that depends on a loop variable cannot be hoisted out of the loop. */
  readonly uses: readonly string[];
  readonly type: string;
  readonly value: ValueFacts;
  /**
   * True if the statement may run without evaluating it: on the right of `&&`, in a branch of `?:`, or in a callback.
   */
  readonly conditional: boolean;
  /** The form of the expression, if it suggests a name for the value. */
  readonly form?:
    | { readonly kind: "variable"; readonly name: string }
    /** `this.field.a.b` has the path `["a", "b"]`, also under `++` or `--`. */
    | { readonly kind: "field"; readonly path: readonly string[]; readonly isPrefixUpdate?: true }
    /** `this.field.has(key)` or `this.field.includes(key)`. */
    | { readonly kind: "membership" };
  /** The property of an object literal that it initialises. */
  readonly property?: string;
  /**
   * Evaluating it does nothing but read or throw, so doing that once is as good as doing it repeatedly. An effect, a
   * draw, a change of a local variable and a loop that may not end all rule this out. @defaultValue false
   */
  readonly onlyReads?: boolean;
  /** The side effects of evaluating it, as in `this.next++`. @defaultValue none */
  readonly effects?: readonly number[];
  /** The maximal operands nested in it, used when the whole expression cannot be hoisted. @defaultValue none */
  readonly parts?: readonly Operand[];
}

/** Returns the largest regions inside a span. For the span of a slice, these are its statements. */
export function regionsIn(region: Region, span: Span): readonly Region[] {
  if (contains(span, region.span)) return [region];
  if (region.answer && contains(span, region.answer.span)) return [region.answer];
  return region.children.flatMap((child) => regionsIn(child, span));
}

/** Tests whether the text of a loop encloses a span. */
export function isInsideLoop(region: Region | undefined, span: Span): boolean {
  if (region === undefined || contains(span, region.span)) return false;
  const isHere = region.kind === "loop" && contains(region.span, span);
  return isHere || region.children.some((child) => isInsideLoop(child, span));
}

/** Lists the answers of a statement and of its branches, each of which runs at most once when the statement does. */
export function answersIn({ kind, answer, children }: Region): readonly ReplyExpression[] {
  if (kind !== "block" && kind !== "branch") return answer === undefined ? [] : [answer];
  return children.filter(({ position }) => position?.isNested === true).flatMap(answersIn);
}

/** Tests whether an operand may be evaluated although the original would not have evaluated it. */
export function isHarmless({ onlyReads, throws }: Operand): boolean {
  return onlyReads === true && throws === undefined;
}

/**
 * Tests whether an operand reads or steps a field of `this`. A getter has the same form, but its reads lie elsewhere.
 */
export function isFieldAccess({ form, reads, span }: Operand): boolean {
  return form?.kind === "field" && form.path.length === 0 && reads.every((read) => contains(span, read.span));
}

/** Returns the facts that hold for a value that may be any of these. */
export function joinValues(values: readonly ValueFacts[]): ValueFacts {
  const objects = values.filter(({ primitive }) => !primitive);
  const node = commonNode(values);
  const unserializable = whyUnserializable(values);
  const state = [...new Set(values.flatMap((value) => value.state ?? []))];
  const joined: { -readonly [Name in keyof ValueFacts]: ValueFacts[Name] } = {
    primitive: objects.length === 0,
    received: objects.every(({ received }) => received),
    flat: objects.every(({ flat }) => flat),
  };
  if (values.some(({ isChangeable }) => isChangeable)) joined.isChangeable = true;
  if (values.some(({ mayBeDeep }) => mayBeDeep)) joined.mayBeDeep = true;
  if (node !== undefined) joined.node = node;
  if (unserializable !== undefined) joined.unserializable = unserializable;
  if (state.length > 0) joined.state = state;
  return joined;
}

/** Returns the way to recover a node, if all values refer to nodes that are recovered in this way. */
function commonNode(values: readonly ValueFacts[]): ValueFacts["node"] {
  const first = values[0]?.node;
  return values.every(({ node }) => node !== undefined && node.field === first?.field) ? first : undefined;
}

function whyUnserializable(values: readonly ValueFacts[]): string | undefined {
  const explained = values.find(({ unserializable }) => unserializable !== undefined);
  if (explained !== undefined) return explained.unserializable;
  return values.some(({ node }) => node !== undefined) ? "a reference to a node" : undefined;
}

/**
 * A statement that always completes normally, and changes nothing but sinks and the cells of `writes`. Unless a handler
 * observes those cells, nothing depends on what the statement reads.
 */
export interface InertStatement {
  readonly span: Span;
  /** The reads of state and of the clock that cannot make it throw, whichever values they find. */
  readonly reads: readonly Access[];
  /** Ids of effects. */
  readonly writes: readonly number[];
}

/** A write to an object that may be reachable from `member`, by a path that the handler's accesses need not list. */
export interface UntrackedWrite {
  readonly member: string;
  readonly span: Span;
}

/** The outcome of an `@Ask` handler. */
export interface Reply {
  /** The result, unless the handler throws. */
  readonly value: Term;
  readonly span: Span;
  /** The reads that the result observes. */
  readonly reads: readonly Access[];
  /** The reads that may precede an exception, or describe it. The text of a rejection can depend on no others. */
  readonly rejectionReads: readonly Access[];
  /** The reads by which the runtime encodes the outcome. They lie in no statement. */
  readonly encodingReads: readonly Access[];
}

/** An outermost loop over a whole field. */
export interface EntryLoop {
  /** Identifies the loop in the `iterations` of effects and reads. */
  readonly number: number;
  readonly source: Term;
  /** The cells on which an iteration depends, apart from those under the loop's variable. */
  readonly shared: readonly Pick<Access, "cell" | "span">[];
  /** The throw sites whose exceptions would end the loop. */
  readonly throws: readonly Span[];
}

/**
 * Code that ties the iterations of a loop together. The loop `waits` for a promise, an exit `leaves` it, or it `shares`
 * a local value among its iterations. Other code acts `outside` of it, or `precedes` it and may throw or wait.
 */
export interface Coupling {
  readonly kind: "waits" | "leaves" | "shares" | "outside" | "precedes";
  readonly span: Span;
}

/** The loops of a handler without a message. Unlike guards, these facts are reliable in a summary too. */
export interface EntryLoops {
  readonly loops: readonly EntryLoop[];
  /** The reads outside those loops. They reach an iteration only as its `source`, or if it lists them as `shared`. */
  readonly unused: readonly Cell[];
  /** The effects from this id on name no iteration. They stand for writes of the loops through aliases. */
  readonly listed: number;
  readonly coupling: Coupling | undefined;
  /** False if only continuations write durable state, and never the activation that runs the loops. */
  readonly storesAtOnce: boolean;
}

/** What the abstract interpreter has found out about a handler. */
export interface HandlerBody {
  /** The body is a summary, and the precise analysis may find a race in it. */
  readonly mayHideWarning?: true;
  readonly effects: readonly Effect[];
  /** Every observation of mutable state, whether or not an effect depends on it. */
  readonly reads: readonly Access[];
  /** The inputs on which anything but a sink may depend. @defaultValue none */
  readonly inputs?: readonly InputSite[];
  /** The statements that may be inert. `dropSinks` decides, and leaves only those that are. @defaultValue none */
  readonly inert?: readonly InertStatement[];
  /** The statements that `dropSinks` has removed from `inert`, because they write state. @defaultValue none */
  readonly updates?: readonly InertStatement[];
  /** Some code may run after the synchronous start, if only in a reaction within the same activation. */
  readonly defers?: true;
  /**
   * The fields with accesses that were dropped as sinks. The run-time ownership check exempts them. @defaultValue none
   */
  readonly sinks?: readonly string[];
  /**
   * The first timer or request whose continuation may outlive the activation. It is volatile state of the component.
   */
  readonly continues?: Span;
  /** Each such continuation is a stored function, which needs no loader. */
  readonly onlyStoresFunctions?: true;
  /** The writes in the callbacks of `setTimeout` and its relatives, with the call that starts the timer. */
  readonly timedWrites?: readonly { readonly timer: Span; readonly write: Span }[];
  /** The first wait with durable writes on both sides. */
  readonly splitWrite?: { readonly before: Span; readonly wait: Span; readonly after: Span };
  readonly entryLoops?: EntryLoops;
  /** Present if the handler uses an isolated entry. */
  readonly entryUses?: EntryUses;
  readonly opaque: readonly OpaqueConstruct[];
  /**
   * The constructs that make this body only a summary, such as aliasing, recursion or `try`. A summary lists every
   * access, send, timer and append that may happen, and its terms are true values unless they are opaque. Its guards,
   * the dependences of its opaque terms and its regions are unreliable, and cells with different paths may be one
   * location. See `exactly`.
   */
  readonly inexact: readonly OpaqueConstruct[];
  /**
   * Present if the handler replies, clears a timer, reads an aliased entry, has a `try` that cannot throw, or is
   * `async`. See `sequentially`.
   */
  readonly sequence?: {
    /** The constructs of `inexact` other than those, if the `async` code waits for no promise. */
    readonly inexact: readonly OpaqueConstruct[];
    /** True if an `async` function runs, so that effects may follow the return of the handler. */
    readonly isAsync: boolean;
    /**
     * The conditions that always hold. A guard that negates one belongs to the `catch` of a block that cannot throw.
     */
    readonly certain: readonly Term[];
    readonly reply: Reply | undefined;
  };
  /**
   * The writes of a summary through aliases. Every other write changes only the cell that it names. @defaultValue none
   */
  readonly untracked?: readonly UntrackedWrite[];
  /**
   * The reads of durable fields that no handler writes. `stack` lists the calls that lead to one. @defaultValue none
   */
  readonly storedConstants?: readonly {
    readonly field: string;
    readonly span: Span;
    readonly stack: readonly Span[];
  }[];
  /** The code behind each comparison of a sort and each template, for diagnostics. @defaultValue none */
  readonly expressions?: readonly { readonly term: Term; readonly span: Span }[];
  readonly throws: readonly ThrowSite[];
  readonly root: Region;
  /** Members of the class that the handler uses, through helpers too. */
  readonly members: readonly string[];
}

/** Prints the name by which plans refer to a send: `propose -> Participant.vote`. */
export function printSend(handler: string, send: SendEffect): string {
  const again = send.ordinal > 1 ? `#${String(send.ordinal)}` : "";
  return `${handler} -> ${send.roles.join("|")}.${send.message}${again}`;
}

/** Prints an effect and its guard on one line, for `riven explain --effects`. */
export function printEffect(effect: Effect, print: TermPrinter = printTerm): string {
  // Without parentheses, `not a === b and c || d` would read as another condition.
  const operand = (term: Term): string =>
    print === printTerm && print(term).includes(" ") ? `(${print(term)})` : print(term);
  const guard = effect.guard
    .map(({ term, negated }) => (negated ? `not ${operand(term)}` : operand(term)))
    .join(" and ");
  const when = guard === "" ? "" : `  when ${guard}`;
  switch (effect.kind) {
    case "write": {
      const value = effect.value === undefined ? "" : ` ${print(effect.value)}`;
      return `${effect.operation} ${printCell(effect.cell, print)}${value}${when}`;
    }
    case "send": {
      const destination = printDestination(effect.destination, print);
      const payload = effect.payload === undefined ? "" : print(effect.payload);
      return `send ${effect.roles.join("|")}.${effect.message} to ${destination} ${payload}${when}`;
    }
    case "append":
      return `append to ${effect.journal}${effect.value === undefined ? "" : ` ${print(effect.value)}`}${when}`;
    case "timer": {
      const after = effect.milliseconds === undefined ? "" : ` after ${print(effect.milliseconds)} ms`;
      return `${effect.operation} timer ${printCell(timerCell(effect.field, effect.timer, effect.key), print)}${after}${when}`;
    }
  }
}

/**
 * Returns the cell that records whether a timer is pending. Arming, disarming and firing all write it. Its name
 * contains a dot, so it cannot collide with a field.
 */
export function timerCell(field: string, timer: string, key: Term | undefined): Cell {
  return { field: `${field}.${timer}`, keys: key === undefined ? [] : [key], aspect: "value" };
}

function printDestination(destination: Destination, print: TermPrinter): string {
  switch (destination.kind) {
    case "all":
      return destination.others ? `${destination.field}.others` : `each of ${destination.field}`;
    case "one":
      return `${destination.field}[${print(destination.id)}]`;
    case "only":
      return destination.field;
    case "reply":
      return "the sender";
    case "stage":
      return "its stage";
  }
}

/** Tests whether a handler is known to use promises or timers with closures, which need a loader. */
export function usesScheduler(body: HandlerBody | undefined): boolean {
  return body?.continues !== undefined && body.onlyStoresFunctions !== true;
}

/** What a handler does with isolated entries, besides writing their cells. */
export interface EntryUses {
  readonly first: Span;
  /** The expressions by which an entry could come to share a mutable object, or to run the role's code outside a handler. */
  readonly misuses: readonly { readonly why: Reason; readonly span: Span }[];
  /** The handler passes a function to an entry that sends or uses the state. */
  readonly hasListener: boolean;
  /** The accesses of those functions. */
  readonly listened: readonly { readonly field: string; readonly span: Span }[];
}
