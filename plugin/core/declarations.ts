/**
 * The input and the result of the analysis. For this class, the front end supplies a {@link RoleDeclaration} with one
 * field and one handler. The {@link AnalysedRole} says that `totals` is state, and that `put` writes `m.n` to
 * `totals[m.id]`:
 *
 *     @Role() class Server {
 *       private totals = new Map<string, number>();
 *       @On() put(m: { id: string; n: number }) { this.totals.set(m.id, m.n); }
 *     }
 */
import type { Definitions, Omitted, Schema } from "../../decorators/schema.ts";
import type { OpaqueConstruct } from "../model/effect.ts";
import type { Field, Role, Variant } from "../model/protocol.ts";
import type { Span } from "../model/span.ts";
import type { Term } from "../model/term.ts";
import type { Construction } from "./initialisation/initialHeap.ts";
import type { TimerHandler } from "./interpreter/initialTimers.ts";
import type { FrozenConstant, TopLevel } from "./initialisation/constants.ts";
import type { HandlerEdit, Recording } from "./incremental/recording.ts";
import type { Loading } from "./initialisation/loading.ts";
import type { Analysed } from "./interpreter/results.ts";
import type { IrFunction, Slot } from "./ir/ir.ts";
import type { Isolation, ProgramContext, StageDeclaration } from "./memory/activation.ts";
import type { Precision } from "./memory/precision.ts";
import type { ComparedCopy, IdentityTest, HeldClass } from "./interpreter/instances.ts";

export type { Analysed, FrozenConstant, HandlerEdit, Loading, Precision, Recording, StageDeclaration, TopLevel };

/** The declarations of a protocol. */
export interface Declarations {
  /** The names of the classes that an error keeps in a reply. */
  readonly errors: readonly string[];
  readonly roles: readonly RoleDeclaration[];
  readonly definitions: () => Definitions;
  /** Returns the declared payload of a message, or undefined if its handler has no parameter. */
  readonly payloadOf: (role: string, message: string) => Schema | undefined;
  /** Returns the properties of that payload which the handler takes as separate arguments, if it does. */
  readonly parameterNames: (role: string, message: string) => readonly string[] | undefined;
  readonly hasMember: (role: string, name: string) => boolean;
  /** Returns the declared reply of an `@Ask` handler, or undefined for any other handler. */
  readonly replyOf: (role: string, message: string) => Schema | undefined;
  /** Returns the result type of the function that a call of `pure` or `injective` yields. */
  readonly trustedResult: (call: Span) => Schema;
  /** Tests whether that type is only claimed, as by a cast of parsed JSON. */
  readonly hasUncheckedResult: (call: Span) => boolean;
  /** Lists the members of the type of that function's parameter at a position; see `admittedBy`. */
  readonly trustedParameter: (call: Span, position: number) => readonly Schema[];
  readonly declaredResult: ProgramContext["declaredResult"];
  /** Returns the variable of one of the author's classes. */
  readonly classNamed: (name: string) => Slot | undefined;
  readonly topLevel: TopLevel;
}

export interface RoleDeclaration extends Omit<Construction, "fields"> {
  readonly name: string;
  readonly precision: Precision;
  /** Receives the name of a handler before each of its abstract executions. */
  readonly beforeHandler?: ((name: string) => void) | undefined;
  readonly fields: readonly FieldDeclaration[];
  readonly handlers: readonly HandlerDeclaration[];
  /** By name. @defaultValue none */
  readonly stages?: ReadonlyMap<string, StageDeclaration>;
  /** Set for a generated component: the names of its handlers. It runs no other timer of the constructor. */
  readonly runs?: readonly string[];
  readonly omitted?: Omitted | undefined;
  readonly isolated?: Pick<Isolation, "fields" | "classes">;
  readonly edit?: HandlerEdit | undefined;
  /** An earlier result for the same code. The role is then analysed only if the roles affect each other. */
  readonly known?: { readonly role: AnalysedRole; readonly alone: Alone };
}

/** The facts about the code that has run in a world, which validation reports on. */
export interface Coverage {
  /** The functions that the modules, the constructors and the handlers have run. */
  readonly executed: readonly Span[];
  /** The calls that pass a function to a sink. */
  readonly droppedCallbacks: readonly Span[];
  /** The calls that pass a sink an object which holds a function. */
  readonly printedFunctions: readonly Span[];
  /** The calls whose results may come from code without source. */
  readonly unanalysedCalls: readonly Span[];
}

/** The further results of analysing a role without the other roles. */
export interface Alone extends Coverage {
  readonly constants: readonly FrozenConstant[];
  /** The functions that unanalysed code can call. They have not run, but the objects that they mention have escaped. */
  readonly exposed: readonly Span[];
}

export interface FieldDeclaration {
  readonly name: string;
  readonly schema: () => Schema;
  /** The names of the timers, if the field holds timers. */
  readonly timers: () => readonly string[];
  /**
   * Tests whether the declared type admits no function at any depth. Only diagnostics about unanalysed code rely on it.
   */
  readonly isData: () => boolean;
  readonly isDurable: boolean;
  /** The names of the classes that `@Durable` lists. `undefined` stands for any others. */
  readonly classes: readonly (string | undefined)[];
}

export interface HandlerDeclaration extends ActivationInput {
  /** The runtime sends the handler's result to the sender. */
  readonly replies?: true;
  readonly name: string;
  readonly span: Span;
  readonly variant?: Variant;
  /** The handlers that replace this one, unless they all do the same. @defaultValue none */
  readonly variants?: readonly HandlerDeclaration[];
  /**
   * Fields that the plan moves. The handler also stays whole if its variants share a write to one. @defaultValue none
   */
  readonly moved?: readonly string[];
  /** Set if the handler is no method, but a timer of the constructor. */
  readonly timer?: TimerHandler;
  /** The component with stages to which the plan moves the handler. */
  readonly component?: string;
}

/** The input that starts an activation. */
export interface ActivationInput {
  /** The type of the payload, the name of a one-shot timer, or undefined if the handler receives nothing. */
  readonly input: Schema | string | undefined;
  /**
   * The properties of the payload that the handler takes as its arguments. @defaultValue It takes the payload and the
   * sender.
   */
  readonly parameters?: readonly string[];
  readonly senders: readonly string[];
  /** A server may send the message, and may add properties to it. */
  readonly open: boolean;
  /**
   * The protocol's only internal role. Unless that role refers to its own nodes, no server sends the message after all.
   */
  readonly onlyServer?: string;
}

export interface AnalysedRole extends Pick<
  Role,
  | "isSummary"
  | "isSkipped"
  | "isolated"
  | "observesRestart"
  | "mayDiffer"
  | "keyProperties"
  | "omitted"
  | "takesHandles"
  | "opaque"
> {
  /** The declared fields, and the properties of helper objects under names such as `rack.coats`. */
  readonly fields: ReadonlyMap<string, Pick<Field, "is" | "initial" | "mayStartEmpty" | "copying" | "fault">>;
  /** The class of each helper object. */
  readonly helpers: ReadonlyMap<string, string>;
  readonly classes: readonly HeldClass[];
  /** The functions that keep state where the runtime cannot observe it. */
  readonly closuresWithState: readonly Span[];
  readonly closuresWithDurableState: readonly Span[];
  /** The timers of the constructor that may reach a durable object without passing the role. */
  readonly timersWithDurableState: readonly Span[];
  /**
   * The `async` calls of the constructor, if a field is durable. They are not analysed, so their locals may keep any
   * initial object.
   */
  readonly callsWithDurableState: readonly Span[];
  /** The comparisons that may take a view of a constant for another object. */
  readonly comparedConstants: readonly Span[];
  /** Undefined for a generated component, as are {@link identityTests} and {@link losesCopies}. */
  readonly comparedCopies?: readonly ComparedCopy[];
  readonly identityTests?: readonly IdentityTest[];
  /** Code that the analysis has not executed may get a received object. */
  readonly losesCopies?: boolean;
  /** The code that has created the constants which the role may send, or return to a caller. */
  readonly sentConstants?: readonly Span[];
  /** The comparisons that may take the view of a Map or a Set for another object, if a fired timer is refreshed. */
  readonly comparedKeptCollections?: readonly Span[];
  /** The fields that may hold a value from unanalysed code or from a `pure` function, such as a constant of a package. */
  readonly fieldsWithForeignValues?: readonly string[];
  /** The fields with a constant that unanalysed code has received, and may compare with it. */
  readonly fieldsWithEscapedConstants?: readonly string[];
  /**
   * The durable fields that a restart would visibly change. Without `comparedAt`, an array has named properties. `source`
   * names the volatile field whose initial object is compared.
   */
  readonly unrestored?: readonly { readonly field: string; readonly comparedAt?: Span; readonly source?: string }[];
  /** For a field, another one that may start with the same mutable object. */
  readonly initialAliases: ReadonlyMap<string, string>;
  /** The names of the node's properties, and those that code looks up on it. */
  readonly properties: readonly string[];
  readonly identities: Identities;
  readonly handlers: ReadonlyMap<string, Analysed>;
  /** The handlers whose payloads some code may change, at once or after they have been stored. */
  readonly changedPayloads: readonly string[];
  /** The result holds only if clients add no undeclared properties to the payloads of these handlers. */
  readonly closedPayloads: readonly string[];
  /** See `Handler.isPayloadListed`. */
  readonly listedPayloads: readonly string[];
  /** The handlers that stand for the timers of the constructor. */
  readonly timers: readonly Omit<TimerHandler, "timers">[];
  /** Those of the whole program. */
  readonly decorators: ProgramContext["decorators"];
}

/** Says where a component could tell its copy of a module's object from the original. Each span is top-level code. */
export interface Identities {
  /** The creators of the objects that may be compared with themselves, and of the prototypes that code tests for. */
  readonly compared: readonly Span[];
  /** The creators of the prototypes that the arguments of the constructor may have. */
  readonly received: readonly Span[];
  /** The creators of the classes and functions whose `name` some code may read. */
  readonly named: readonly Span[];
  /** The fields of the role that never hold an object, whatever their declared types say. */
  readonly primitives: readonly string[];
  /** The expressions of the role's initialisation that may throw, and the calls that lead to them. */
  readonly failing: readonly Span[];
  /** Unanalysed code or a `pure` function may make further comparisons. */
  readonly isIncomplete: boolean;
}

/** A routing key that a plan gives as a function of the message and its sender. */
export interface AnalysedKey {
  /** The elements of the tuple that the function returns, or its one value. */
  readonly parts: readonly Term[];
  /** The constructs that keep senders from evaluating the key. */
  readonly problems: readonly OpaqueConstruct[];
}

export interface Analysis extends Coverage {
  /** In the order of the declarations. */
  readonly roles: readonly AnalysedRole[];
  /** In the same order. Undefined if the roles may affect each other through a module, and were analysed together. */
  readonly alone: readonly Alone[] | undefined;
  /** The result holds only if these never change. A constant that several roles use may be listed for each. */
  readonly constants: readonly FrozenConstant[];
  readonly loading: Loading;
  /** Returns an expression by which a function changes a module variable or a static property, or an object in it. */
  modifiedAt(slot: Slot, property?: string): Span | undefined;
  /** Tests whether the application can influence a module variable, through its data or the environment. */
  dependsOnApplication(slot: Slot): boolean;
  /** Lists the code that has created the constants of which the application can get hold. */
  exportedConstants(): readonly Span[];
  /** @param code Returns the key function. */
  key(code: IrFunction, message: ActivationInput): AnalysedKey;
}
