/**
 * The state of one abstract execution: of a handler, a constructor, or the top level of the modules. Every operation
 * receives it as `run`, asks it for the current guard, and records events in its log. For this handler, the log ends
 * with one `effect` event, whose guard is `m.n > 0`:
 *
 *     @On() put(m: { id: string; n: number }) { if (m.n > 0) this.totals.set(m.id, m.n); }
 *
 * State that outlives an `Activation` lies in its `Instance`, for one role, or in its `ProgramContext`, for all roles.
 */
import { printReason, reasonParts, type Reason } from "../../model/reason.ts";
import {
  causeOf,
  type EntryLoops,
  type EntryUses,
  type OpaqueConstruct,
  type Reply,
  type ThrowSite,
} from "../../model/effect.ts";
import { contains, type Span } from "../../model/span.ts";
import type { Term } from "../../model/term.ts";
import { choose, refine, under } from "../domain/choices.ts";
import { ALWAYS, assume, beyond, conjunct, decide, type Conjunct, type Guard } from "../domain/guard.ts";
import type { Escape, Heap, HeapObject, ObjectKind } from "../domain/heap.ts";
import { defaultPrototype } from "../domain/heap.ts";
import type { DependenceBudget, Iteration, Terms } from "../domain/terms.ts";
import { bitsOfConstant, NOTHING, pointerTo, primitive, type Type } from "../domain/types.ts";
import type {
  Binding,
  Data,
  LoggedWrite,
  LocalObject,
  StateLocation,
  LocalReference,
  Value,
} from "../domain/values.ts";
import type { IrFunction, Constant, Instruction, IrProgram, Block, Slot } from "../ir/ir.ts";
import type { Variant } from "../../model/protocol.ts";
import type { CallContext, ControlState } from "./control.ts";
import { EventLog, type EventLogPosition } from "./eventLog.ts";
import type { Precision } from "./precision.ts";
import type { InitialTimer, Distributive, Action, Sequential, Event, LoopWatch } from "./events.ts";
import type { Schema } from "../../../decorators/schema.ts";

/** The violations of the language that executions have met. The frontend words them. */
export interface Violations {
  /** A write to each variable or object of a module that changes after the modules have loaded. */
  readonly modified: Map<HeapObject | Binding, Span>;
  readonly droppedCallbacks: Set<Span>;
  readonly printedFunctions: Set<Span>;
  readonly unanalysedCalls: Set<Span>;
}

/** What all executions of one program share. */
export interface ProgramContext {
  readonly violations: Violations;
  /** The variables of initialisation that a constructor or a handler has read. The runtime freezes their objects. */
  readonly readVariables: Set<Binding>;
  /** All code that has run, in any phase. */
  readonly executed: Set<Span>;
  /** The functions that code has read from an object other than a node, such as the prototype of its class. */
  readonly readFromOtherObjects: Set<Span>;
  readonly program: IrProgram;
  readonly heap: Heap;
  readonly terms: Terms;
  readonly globals: Map<Slot, Binding>;
  /** The variables that change while a continuation can reach them. The elements of the object are their values. */
  readonly sharedVariables: Map<Slot, HeapObject>;
  /** For each loop and call string, the variables that its last execution has widened to any number. */
  readonly counters: Map<string, readonly Slot[]>;
  /** The top-level code whose objects and variables may change at an unknown point while the modules load. */
  readonly unsettled: Map<Span, Escape>;
  /** The classes of the roles. Each is analysed on its own, so passing one to unanalysed code exposes nothing. */
  readonly roles: readonly Slot[];
  /** The decorators that wrap their methods or, with `why`, are opaque. All others have no effect on their classes. */
  decorators: readonly { readonly span: Span; readonly why?: Reason }[];
  /** The values that code has stored as metadata, and the first code that can read them. */
  metadata?: { readonly values: readonly Value[]; readonly reader: Escape | undefined };
  /** Orders the creation and the use of variables and objects. */
  clock: number;
  /** Returns the declared result type of the function that a call of `pure` or `injective` yields. */
  readonly trustedResult: (call: Span) => Type;
  /** Tests whether a value certainly has the type of that function's parameter at a position. */
  readonly fitsParameter: (run: Activation, call: Span, position: number, value: Value) => boolean;
  /** Returns the declared reply of an `@Ask` handler, or undefined for any other handler. */
  readonly replyOf: (role: string, message: string, call: Span) => Type | undefined;
  /** Returns the errors with which a request may be rejected, and whose classes have code. */
  readonly rejections: () => Type;
  /** Returns the properties of a message that its sender passes as separate arguments, if it does. */
  readonly parameterNames: (role: string, message: string) => readonly string[] | undefined;
  /** Tests whether a role declares a member of this name. */
  readonly hasMember: (role: string, name: string) => boolean;
  /** Returns the prototype of one of the author's classes, if a module has defined it. */
  readonly prototypeOf: (name: string) => Type | undefined;
  /** Tests whether the receivers of a message declare a type that its payload certainly has. */
  readonly conforms: (run: Activation, roles: readonly string[], message: string, payload: Value) => boolean;
  /** Calls a function. It is injected, because memory operations run accessors and the interpreter uses memory. */
  readonly call: (
    run: Activation,
    callee: Value,
    receiver: Value,
    args: readonly Value[] | { readonly spread: Value },
  ) => Value;
  /** Runs the code of the isolated entries among some operands. It is injected, because that code may call back. */
  readonly useEntry: (run: Activation, operands: readonly Value[]) => Data;
  /** Classifies the declared type of an expression. It only ever narrows what an isolated entry may do. */
  readonly declaredResult: (expression: Span) => "primitive" | "promise" | "object";
  /** Has the runtime freeze all that an entry can reach from some objects of modules. Returns the reason if it cannot. */
  readonly freezeForEntry: (objects: readonly HeapObject[]) => Escape | undefined;
  /** The functions of modules that isolated entries may run. They have not been executed. */
  readonly entryCode: Set<Span>;
}

/** What the handlers of a role share about its isolated entries; see isolatedEntries.ts. */
export interface Isolation {
  readonly fields: readonly string[];
  /** The author's classes whose instances are entries. */
  readonly classes: readonly Slot[];
  /** For an object, those that have been operands of the same call. */
  readonly joined: Map<HeapObject, ReadonlySet<HeapObject>>;
  /** The messages of listeners, each with the field that holds its receivers. */
  readonly sends: Map<string, { readonly send: Extract<Action, { kind: "send" }>; readonly field: string }>;
}

/** A `@Stage()` method; see stages.ts. */
export interface StageDeclaration {
  readonly role: string;
  /** The whole method. */
  readonly span: Span;
  readonly parameters: readonly string[];
  /** The type of the payload that carries the arguments. */
  readonly input: Schema;
  /** The component to which the plan moves it. */
  readonly component: string | undefined;
}

/** What one activation has done with isolated entries. */
interface EntryLog {
  first?: Span;
  /** A function that an entry has received sends a message. */
  listenerSends?: true;
  readonly misuses: EntryUses["misuses"][number][];
  readonly listened: EntryUses["listened"][number][];
  /** The functions that entries have received. One that has returned leaves `undefined`. */
  readonly listeners: (LocalObject | HeapObject | undefined)[];
  /** The objects that functions of packages have created. */
  readonly created: { readonly part: HeapObject; readonly callee: HeapObject; readonly span: Span }[];
}

/** A store of the collection in the field `from` into the field `to`. */
export interface FieldTransfer {
  readonly from: string;
  readonly to: string;
  readonly value: Data;
  readonly span: Span;
}

/**
 * What a test of identity may compare: any objects, a received object with one that its sender may have, two received
 * objects of declared types, or a value from unanalysed code, which may be a received object.
 */
export type CopyOperands = "any" | "copy" | "twoCopies" | "unknown";

/** What the executions of one role share. */
export interface Instance {
  /** An activation of a handler has exceeded the limits of the analysis. */
  isTooLong?: true;
  /** @defaultValue precise */
  precision?: Precision;
  /** The payload of each handler that has one. */
  payloads?: Map<string, Type>;
  /** The comparisons by identity; see operations/comparedCopies.ts. */
  comparisons?: {
    /** Those that some call can make true. */
    readonly matching: Set<Span>;
    /** The constants that meet a received object. */
    readonly withCopy: Map<Span, Set<HeapObject>>;
    /** The kinds of operands of each one that the analysis has executed. */
    readonly copies: Map<Span, Set<CopyOperands>>;
  };
  /** A `pure` function that is not analysed may get a received object. */
  hasPassedCopy?: true;
  /** The constants that a message or a reply may contain. */
  sentConstants?: Set<HeapObject>;
  /** The collections that handlers move out of each field; see moves.ts. */
  moved?: Map<string, FieldTransfer>;
  isolation?: Isolation;
  /** Each stage by its name, with the type of the payload that carries its arguments. */
  stages?: ReadonlyMap<string, StageDeclaration & { readonly payload: (run: Activation) => Type }>;
  /** The names of the durable fields. */
  durable?: readonly string[];
  /** The objects that a function has captured which a handler stores, each with the code of that function. */
  captured?: Map<HeapObject, Span>;
  /**
   * A continuation of the constructor that is no handler. Its objects escape, so a later pass may no longer reach it.
   */
  starts?: OpaqueConstruct | undefined;
  /** The timers of the constructor, in the order in which it starts them. */
  timers?: readonly InitialTimer[];
  /** The timers and the `async` calls of the constructor, whether or not they are handlers. */
  started?: {
    readonly timers: readonly InitialTimer[];
    readonly calls: readonly Span[];
    /** The objects that the constructor has given to unanalysed code. */
    readonly escaped: readonly HeapObject[];
  };
  /** A handler is opaque, and may change any object in the state. */
  isOpaque?: boolean;
  /** The roles to which the constructor has created references. */
  peers?: ReadonlySet<string>;
  readonly key: string;
  /** `this`, once the constructor has returned. */
  root: HeapObject | undefined;
  /** The reason why the role's class has escaped, if its constructor has therefore left no root. */
  unconstructed?: OpaqueConstruct | undefined;
  /** The names that code has looked up on the prototype of the role, whether or not they exist. */
  inherited?: Set<string>;
  /** The objects that are helpers, by the names of their fields. */
  helpers?: Map<string, readonly HeapObject[]>;
  /** The objects that the constructor has left behind. */
  initial?: ReadonlySet<HeapObject>;
  /**
   * Set if the constructor calls the application, or has given unanalysed code the means to send, to arm a timer or to
   * append to a journal.
   */
  leaked?: OpaqueConstruct;
  /** The functions that the constructor and its timers run. */
  constructing?: Set<Span>;
  /** The fields whose writes may make an activation fail after its last statement, each with the reason. */
  failing?: Map<string, string>;
  /** The fields that a handler may change. All others are configuration. */
  readonly state: Set<string>;
  /** The objects of modules that the constructor has used, with the first use. */
  readonly moduleObjects: Map<HeapObject, Span>;
}

/** A call of one of the author's functions, with the values that it has computed. */
export interface CoveredCall {
  readonly run: Activation;
  readonly code: IrFunction;
  readonly temps: readonly Value[];
  readonly bindings: ReadonlyMap<Slot, Binding>;
}

/** A point of an execution, to which `rewind` can return. */
export interface Checkpoint extends EventLogPosition {
  readonly exits: number;
  readonly creationTime: number;
  readonly guard: Guard;
}

const DEPENDENCE_BUDGET = 200_000;

export class Activation {
  readonly heap: Heap;
  readonly terms: Terms;
  readonly log = new EventLog();
  readonly control: ControlState = { guard: ALWAYS, entry: ALWAYS, reachable: true, exits: [] };
  context: CallContext;
  /** The code that has run, and the calls of the author's functions. */
  readonly reached = new Set<Instruction | Block>();
  readonly calls: CoveredCall[] = [];
  /** Numbers loop variables and iterations. */
  loops = 0;
  steps = 0;
  readonly budget: DependenceBudget;
  /** With the call string, identifies the current allocation site. */
  instruction: object = this;
  /** The clock at the start of the current instruction of user code, or 0 if that instruction builds a literal. */
  began = 0;
  /** Returns the operands of the current instruction, or undefined if more than they decide its outcome. */
  operands: () => readonly Term[] | undefined = () => undefined;
  /** Set if the analysis has given up on the current instruction. */
  abandoned: Escape | undefined;
  /** The execution is inside a function of a module. */
  inFunction = false;
  /** A comparator is running. The rules read its order from the operators in its result, which a name would hide. */
  inComparator = false;
  /** The execution is an attempt that is taken back if it meets an opaque construct, so nothing escapes. */
  speculates = false;
  /** The execution will run the functions that it stores; see `runStoredFunctions`. */
  storesFunctions = false;
  readonly storedConstants: { field: string; span: Span; stack: readonly Span[] }[] = [];
  /** The functions that outlive the activation, whether or not the analysis follows them. */
  readonly keptFunctions = new Set<LocalObject>();
  /** The functions that unanalysed calls have returned. Each may have captured the operands of its call. */
  readonly wrappers: {
    readonly results: readonly HeapObject[];
    readonly operands: readonly Value[];
    readonly span: Span;
  }[] = [];
  readonly entryUses: EntryLog = { misuses: [], listened: [], listeners: [], created: [] };
  /** The activation runs the callback of a timer that the constructor has started. */
  isInitialTimer = false;
  /** The component with stages that runs the activation. */
  component: string | undefined;
  /** The activation is that of a stage, and has not called its method yet. */
  entersStage = false;
  /** Present in a handler without a message, whose loops may then be described by `entryLoops`. */
  loopWatch: LoopWatch | undefined;
  entryLoops: EntryLoops | undefined;
  /** The execution records a trace. */
  traces = false;
  /** The trace describes the variables and the values, which only slicing needs. */
  describesValues = false;
  /** Counts the `await`s that the running code follows, in its own function and in its callers. */
  awaits = 0;
  /** The variant of the message, whose discriminant is a constant in this execution. */
  variant: Variant | undefined;
  /**
   * `new.target` of a role is unknown, because its components are other classes. This is the class that it stands for.
   */
  role: { readonly target: HeapObject | undefined; readonly class: Value } | undefined;
  /** Set while a decorator runs: the actions that follow its application. */
  afterDecorator: (() => void)[] | undefined;
  /** Observes the reads of variables and local objects. */
  onRead: ((subject: Binding | LocalObject) => void) | undefined;
  /** The execution repeats a call without its guard, and is then taken back. */
  isUnguarded = false;
  /**
   * Counts the loops and recursions that are not known to end. A `pure` function discounts those that its author's word
   * covers.
   */
  endless = 0;
  /** The primitives that each column of the message may be, before a guard narrows them. */
  readonly columns = new Map<Term, number>();
  /** See `HandlerBody.expressions`. */
  readonly expressions = new Map<Term, Span>();
  #probes = false;
  /** The outcome of an `@Ask` handler. */
  reply: Omit<Reply, "reads"> | undefined;
  /** The time of `ProgramContext.clock` at which the activation began. */
  readonly startedAt: number;
  /** The heap objects that initialisation has stored so far. */
  readonly published = new Set<HeapObject>();
  readonly moves: FieldTransfer[] = [];
  /** The byte arrays of which the activation has created a view. */
  readonly viewed = new Map<HeapObject, Span>();
  /** For each part of the modules' top level, the parts whose variables and objects it has used. */
  readonly uses = new Map<Span, Set<Span>>();
  /** The objects that a constructor has created. */
  readonly created: LocalObject[] = [];
  readonly undefined: Data;
  /** The value of an expression that cannot complete. */
  readonly never: Data;

  constructor(
    readonly world: ProgramContext,
    readonly instance: Instance,
    readonly phase: "module" | "constructor" | "handler",
    readonly name: string,
    span: Span,
  ) {
    this.heap = world.heap;
    this.startedAt = world.clock;
    this.terms = world.terms;
    this.terms.scope = undefined;
    this.terms.operands = undefined;
    this.terms.span = span;
    // Initialisation needs the dependences to tell which values differ between processes.
    this.terms.budget = this.budget = { left: phase === "handler" ? DEPENDENCE_BUDGET : Infinity, spent: 0 };
    this.terms.visitsOfChoices = 0;
    if (this.isSummary) this.summarise();
    this.context = { stack: [], callString: `${instance.key} ${name}`, creationTime: 0, isModel: false, guardedBy: [] };
    this.undefined = this.constant(undefined);
    this.never = this.data(this.undefined.term, NOTHING);
  }

  get isSummary(): boolean {
    return this.phase === "handler" && this.instance.precision === "summary";
  }

  /** Ends the analysis of this activation, and of all others of the role; see precision.ts. */
  skip(): never {
    this.instance.precision = "skipped";
    // The earlier activations must run again, and be skipped too.
    this.heap.version += 1;
    throw new RangeError("The activation is too large.");
  }

  /** Continues as a summary, as all later activations of the role will; see precision.ts. */
  summarise(): void {
    // The earlier activations must run again, because a role has regions for all of its handlers or for none.
    if (this.instance.precision !== "summary") this.heap.version += 1;
    this.instance.precision = "summary";
    this.budget.left = -1;
    this.describesValues = false;
  }

  /** The expression of user code that is being evaluated. */
  get span(): Span {
    return this.terms.span;
  }

  get scope(): Iteration | undefined {
    return this.terms.scope;
  }

  data(term: Term, { bits, objects }: Type, location?: StateLocation): Data {
    const { variant } = this;
    if (variant !== undefined && term.kind === "payload") {
      const isDiscriminant = bits !== 0 && term === this.terms.payload(variant.path);
      if (isDiscriminant) return this.constant(variant.value);
    }
    if (term.kind === "payload") this.columns.set(term, (this.columns.get(term) ?? 0) | bits);
    return location === undefined || objects.length === 0
      ? { kind: "data", term, bits, objects }
      : { kind: "data", term, bits, objects, location };
  }

  constant(value: Constant): Data {
    return this.data(this.terms.literal(value), primitive(bitsOfConstant(value)));
  }

  refine(value: Value, bits?: number): Value {
    return refine(this.terms, this.control.guard, value, bits);
  }

  choose(test: Term, yes: Value, no: Value): Value {
    return choose(this.terms, test, yes, no);
  }

  /** Returns one of several values, by a criterion that depends on `inputs`. */
  anyOf(values: readonly Value[], inputs: readonly Term[]): Value {
    return values.reduce<Value>(
      (rest, value) => this.choose(this.terms.opaque("one of several values", inputs), value, rest),
      this.never,
    );
  }

  assume(test: Term, negated: boolean, span = this.span): void {
    this.control.guard = assume(this.terms, this.control.guard, conjunct(this.terms, test, negated, span));
  }

  decide(test: Term): boolean | undefined {
    return decide(this.terms, this.control.guard, test);
  }

  /** Evaluates `body` under one more condition, without affecting the control flow. */
  supposing<T>(test: Term, negated: boolean, body: () => T): T {
    const before = this.control.guard;
    this.assume(test, negated);
    const result = body();
    this.control.guard = before;
    return result;
  }

  /** Returns the part of the current expression that produced a value, or else the whole expression. */
  siteOf({ site }: Pick<Value, "site">, within = this.span): Span {
    return site !== undefined && contains(within, site) ? site : within;
  }

  record<T extends Distributive<Event, "stack" | "span" | "awaits">>(
    event: T,
    span = this.span,
  ): T & Pick<Event, "stack" | "span" | "awaits"> {
    const located = Object.assign(event, { stack: this.context.stack, span, awaits: this.awaits });
    this.log.events.push(located);
    return located;
  }

  perform(action: Action): void {
    this.record({ kind: "effect", id: this.log.effects++, action, guard: this.control.guard, scope: this.scope });
  }

  /**
   * @param unless The value whose absence is the only cause of the exception.
   * @param causes The values that decide whether it throws.
   */
  mayThrow(
    why: Reason,
    unless?: Term,
    span = this.span,
    causes = unless === undefined ? this.operands() : [unless],
  ): void {
    const site = { ...describeThrow(why), span, ...(unless && { unless }), ...(causes && { causes }) };
    this.record({ kind: "throw", site, guard: this.control.guard }, span);
  }

  /** Notes an exception that more than the operands decide, such as a fact that the heap holds for all paths. */
  mayThrowAnyway(why: Reason, span = this.span): void {
    this.record({ kind: "throw", site: { ...describeThrow(why), span }, guard: this.control.guard }, span);
  }

  /** Notes an exception of a `pure` function. If it `isForeign`, a `catch` may receive any value. */
  mayThrowInPure(why: Reason, { isForeign }: { readonly isForeign: boolean }, causes = this.operands()): void {
    const details = { isPureCall: true, ...(isForeign && { isForeign }), ...(causes && { causes }) } as const;
    const site = { ...describeThrow(why), span: this.span, ...details };
    this.record({ kind: "throw", site, guard: this.control.guard });
  }

  /** Notes a loop that may not end in a function that senders may evaluate. */
  mayNotEnd(span: Span): void {
    this.endless += 1;
    this.mayThrowAnyway("this loop may never end", span);
  }

  /** Ends a path on which an operation certainly throws. */
  fail(why: Reason): Data {
    this.mayThrow(why);
    this.exit(undefined, this.never, this.span);
    return this.never;
  }

  exit(target: object | undefined, value: Value, span: Span): void {
    this.control.exits.push({ target, guard: this.control.guard, value, span });
    this.control.reachable = false;
  }

  /** Records that the effects are only a summary. `why` is a noun phrase. */
  inexact(why: Reason, span = this.span, sequential?: Sequential): void {
    this.log.expectInexact();
    this.record({
      kind: "inexact",
      construct: { why, span },
      ...(sequential && { sequential }),
    });
  }

  /** Gives up on the current instruction, and returns its value. All that the instruction uses escapes when it ends. */
  giveUp(why: Reason, span = this.span, { cause = span }: { cause?: Span | undefined } = {}): Data {
    this.abandoned ??= { why, span, reported: this.phase === "handler", keepsClasses: true };
    return this.meetUnknown(why, span, cause);
  }

  /** Records that a value is not analysed, and returns it. Initialisation may contain such values. */
  meetUnknown(why: Reason, span = this.span, cause = span, { isNative }: Partial<Escape> = {}): Data {
    this.record({ kind: "opaque", construct: { why, span, ...causeOf(span, cause), ...(isNative && { isNative }) } });
    return this.foreign({ why, span: cause, reported: this.phase === "handler" });
  }

  /** @param isImported The value is an export of a package, as opposed to anything that the export has produced. */
  foreign(escape: Escape, isImported = false): Data {
    const { span, why, reported } = escape;
    const key = `${this.instance.key} foreign ${String(this.heap.idOf(span))} ${String([reported, escape.causedBy !== undefined, isImported])} ${printReason(why)}`;
    const object = this.heap.object(key, "foreign", this.phase, (created) => (created.escape = escape));
    if (isImported) object.flags.add("imported");
    return this.data(this.terms.unknown(why), pointerTo(object));
  }

  /** Returns the heap object for the current instruction and call string. */
  site(kind: ObjectKind, tag = "", initialize?: (object: HeapObject) => void): HeapObject {
    return this.heap.object(
      `${this.context.callString} ${String(this.heap.idOf(this.instruction))} ${kind} ${tag}`,
      kind,
      this.phase,
      initialize,
    );
  }

  /** Creates an object that is described precisely. */
  local(kind: ObjectKind, site: HeapObject): LocalReference {
    const stored: Binding = { ...this.binding(), isLocation: true };
    const object: LocalObject = {
      kind,
      site,
      prototype: defaultPrototype(kind),
      log: [],
      guard: this.control.guard,
      scope: this.scope,
      creationTime: stored.creationTime,
      creation: [...this.context.stack, this.span],
      read: 0,
      stored,
    };
    const reference: LocalReference = { kind: "local", object };
    stored.value = reference;
    if (this.phase === "constructor") this.created.push(object);
    return reference;
  }

  binding(value?: Value): Binding {
    return {
      value,
      guard: this.control.guard,
      creationTime: ++this.world.clock,
      read: 0,
      createdAt: this.heap.loading,
    };
  }

  /** Assigns a variable on the paths on which the current guard holds. */
  assign(binding: Binding, value: Value, isVariable = true): void {
    const before = binding.value;
    this.record({
      kind: "assign",
      binding,
      before,
      value,
      guard: this.control.guard,
      isOuter: isVariable && binding.creationTime < this.context.creationTime,
    });
    binding.value =
      before === undefined
        ? value
        : under(this.terms, beyond(this.terms, this.control.guard, binding.guard), value, before);
  }

  /** Appends to the log of a local object. */
  mutate(object: LocalObject, write: Distributive<LoggedWrite, "conjuncts">, conjuncts?: readonly Conjunct[]): void {
    const entry: LoggedWrite = {
      ...write,
      conjuncts: conjuncts ?? beyond(this.terms, this.control.guard, object.guard),
    };
    if (object.mustNotChange === true) this.heap.markWritten(object.site, undefined);
    object.log.push(entry);
    this.record({ kind: "mutate", entry, ...this.#ageOf(object) });
  }

  /** Notes an operation that a frozen copy of a local object would not reproduce, and that adds nothing to its log. */
  noteChange(object: LocalObject): void {
    this.record({ kind: "mutateWithoutWrite", ...this.#ageOf(object) });
  }

  #ageOf(object: LocalObject): { readonly object: LocalObject; readonly isOuter: boolean; readonly existed: boolean } {
    return {
      object,
      isOuter: object.creationTime < this.context.creationTime,
      existed: !this.context.isModel && object.creationTime <= this.began,
    };
  }

  /** Notes that a variable or a local object has been read. */
  noteRead(subject: Binding | LocalObject): void {
    if (this.#probes) return;
    subject.read = this.world.clock;
    this.onRead?.(subject);
    this.noteUse("site" in subject ? subject.site : subject);
  }

  /** Notes that the running top-level code has used a variable or an object. */
  noteUse({ createdAt }: Binding | HeapObject): void {
    const { loading } = this.heap;
    if (loading === undefined || createdAt === undefined) return;
    this.uses.set(loading, (this.uses.get(loading) ?? new Set<Span>()).add(createdAt));
  }

  /** Inspects values without leaving any sign of it. */
  probe<T>(inspect: () => T): T {
    const { length } = this.log.events;
    const probes = this.#probes;
    this.#probes = true;
    const result = inspect();
    this.#probes = probes;
    this.log.events.length = length;
    return result;
  }

  checkpoint(): Checkpoint {
    return {
      events: this.log.events.length,
      effects: this.log.effects,
      exits: this.control.exits.length,
      creationTime: ++this.world.clock,
      guard: this.control.guard,
    };
  }

  /** Takes back everything that has happened since a checkpoint, except what the heap has learned. */
  rewind(checkpoint: Checkpoint): void {
    this.log.rewind(checkpoint);
    this.control.exits.length = checkpoint.exits;
    this.control.guard = checkpoint.guard;
    this.control.reachable = true;
  }
}

/** Lists the numbers of the iterations around a scope, outermost first. */
export function iterationsOf(scope: Iteration | undefined): { readonly iterations?: readonly number[] } {
  return scope === undefined ? {} : { iterations: [...(iterationsOf(scope.parent).iterations ?? []), scope.number] };
}

function describeThrow(reason: Reason): Pick<ThrowSite, "why" | "fix"> {
  const { what, fix } = reasonParts(reason);
  return { why: what, ...(fix !== undefined && { fix }) };
}
