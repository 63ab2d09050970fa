/**
 * A protocol as the compiler sees it: plain data, no syntax trees. The class
 *
 *     class Server {
 *       private totals = new Map<string, number>();
 *       @On() reset(m: { id: string }) { this.totals.set(m.id, 0); }
 *     }
 *
 * is a `Role`. Its `Field` `totals` is state, with the `Shape` of a map of numbers. Its `Handler` `reset` has the `Column`
 * `id`, and a body with one effect (see effect.ts).
 */
import type { Omitted } from "../../decorators/schema.ts";
import { regionsIn, type Effect, type HandlerBody, type SendEffect, type WriteEffect } from "./effect.ts";
import { beginsWith } from "./lists.ts";
import type { Reason } from "./reason.ts";
import { contains, type Span } from "./span.ts";
import { memoise, type Primitive, type Term } from "./term.ts";
import type { ComputedAhead, Predictor, PureInputs } from "./predictor.ts";

/** The lattices of the library. */
export type Lattice = "GrowSet" | "MaxReg" | "GrowMap" | "Counter" | "Tally" | "Once";

/**
 * The shape of a field's value, to the depth at which the analysis distinguishes cells. A lattice has the shape of its
 * underlying container, and its effects and reads name cells of that container. GrowSet and Once are sets. GrowMap,
 * Counter (keyed by source) and Tally (of sets) are maps. MaxReg is a record with the field `value`.
 */
export type Shape =
  /**
   * `gives` is the primitive type of the value when it is present. It is absent for a union of several types.
   * `isAliased` says that a write to a cell with another path may change the value.
   */
  | ({ readonly kind: "scalar"; readonly gives?: Primitive; readonly isAliased?: true } & Presence)
  | ({ readonly kind: "map"; readonly value: Shape; readonly lattice?: Lattice } & Presence)
  | ({ readonly kind: "set"; readonly lattice?: Lattice } & Presence)
  | ({ readonly kind: "array"; readonly value: Shape } & Presence)
  | ({
      readonly kind: "record";
      readonly fields: { readonly [name: string]: Shape };
      readonly lattice?: Lattice;
    } & Presence)
  /** A value that is not plain data. */
  | { readonly kind: "opaque" };

interface Presence {
  /** The value may be null or absent. */
  readonly optional?: true;
  /** The value may be null. */
  readonly orNull?: true;
}

export type FieldRole =
  /** At least one handler writes the field. Each entry of a `Map` holds its key in `keyColumns`. */
  | {
      readonly kind: "state";
      readonly shape: Shape;
      readonly keyColumns?: readonly string[];
      /** The field is one kind of collection, and a key may be an object. */
      readonly hasObjectKeys?: true;
      /** Iterating the collection yields only strings as keys. */
      readonly hasStringKeys?: true;
    }
  /** No handler writes the field, so it is constant during a run. */
  | { readonly kind: "configuration" }
  | { readonly kind: "peers"; readonly role: string }
  | { readonly kind: "peer"; readonly role: string }
  | { readonly kind: "self" }
  /** An append-only sink that no handler reads. */
  | { readonly kind: "journal" }
  /** One-shot timers, by name. */
  | { readonly kind: "timers"; readonly names: readonly string[] };

export interface Field {
  /** A property of a helper object is a field too, with a name such as `rack.coats`. */
  readonly name: string;
  readonly is: FieldRole;
  /** The value survives a crash. */
  readonly durable: boolean;
  /**
   * The initial value: a `literal`, a `record` of all properties or of all values of a collection, or `opaque`, which
   * may have any entries. A record has `spreads` only to say that lookups may also find inherited properties.
   */
  readonly initial: Term;
  /**
   * The initial value is opaque, but is meant to be an empty collection: the constructor creates only empty ones, or it
   * belongs to an injected helper. A rule that relies on that must have the runtime check it.
   */
  readonly mayStartEmpty?: true;
  /** Present for state. */
  readonly copying?: Copying;
  /** The reason why a write to this durable field may be a fault, if there is one. */
  readonly fault?: string;
  readonly type: string;
  readonly span: Span;
  readonly nameSpan: Span;
}

/** The facts that decide whether copies can stand in for the objects in a field. */
export interface Copying {
  /** A noun phrase for a value that has no faithful copy, such as "a function". */
  readonly blocker?: string;
  /** The classes of the objects, each with the module that exports it under its name, if one does. */
  readonly classes: readonly { readonly name: string; readonly file?: string }[];
  /** A mutable object may be reachable in two ways. */
  readonly hasAliases: boolean;
  /** Unlike a record, which lists its integer names first, such a collection can have any order. */
  readonly isMapOrSet: boolean;
}

export type HandlerTrigger =
  /** `replies` marks `@Ask`: the sender receives the result of the handler. `external` is the decorator's option. */
  | { readonly kind: "message"; readonly fifo: boolean; readonly replies?: true; readonly external?: boolean }
  /** The period of a constructor's timer may be unknown. */
  | { readonly kind: "every"; readonly milliseconds: number | undefined }
  /** A one-shot timer. `key` is the parameter that receives the key with which the timer was armed. */
  | { readonly kind: "after"; readonly timer: string; readonly key: Parameter | undefined }
  | { readonly kind: "start" }
  /** Runs once after a restart, when the durable state has been restored. */
  | { readonly kind: "recover" }
  /** A `@Stage()` method that the plan moves. Its callers send it their arguments. Any other stage is inlined. */
  | { readonly kind: "stage" };

export interface Parameter {
  readonly name: string;
  readonly type: string;
  readonly span: Span;
}

/** A column of a message: a property of its payload, nested ones by path. */
export interface Column {
  readonly path: readonly string[];
  readonly type: string;
  /** True if the type can be a routing key: a string, number, bigint, boolean, or a union of those. */
  readonly keyable: boolean;
  /** The argument of a service stays with the application. */
  readonly isHandle?: true;
  /**
   * The primitive type of the value when it is present. Enums and branded types count as strings or numbers. Absent if
   * unknown.
   */
  readonly gives?: Primitive;
  /** The type enumerates its values: it is `boolean` or a union of literals. */
  readonly listed?: true;
  readonly optional: boolean;
  /** The column may be null, not only undefined. */
  readonly orNull?: true;
  /**
   * The enclosing object may have properties that are not columns, because its type is a union or has an index
   * signature. Monotonic decoupling also sets this if a server may send a wider object.
   */
  readonly partial?: true;
  /** Set for an array, a tuple or a `Record<string, T>`, whose elements are not columns. */
  readonly collection?: Shape;
  /** The collection is a `Record<string, T>`, so each of its properties has been validated. */
  readonly isDictionary?: true;
  /**
   * For a tuple, the types of its required elements. Null stands for one that is not always the same kind of primitive.
   */
  readonly positions?: readonly (Primitive | null)[];
}

/**
 * A functional dependency: messages that agree on the columns `from` agree on the column `to`. Columns are named as in
 * plans.
 */
export interface DeclaredDependency {
  readonly from: readonly string[];
  readonly to: string;
  /** The handlers, in alphabetical order, whose messages obey one and the same function. */
  readonly handlers: readonly string[];
}

/** The messages to the method `message` that have `value` in the column `path`. See variants.ts. */
export interface Variant {
  readonly message: string;
  readonly path: readonly string[];
  readonly value: string | number;
}

export interface Handler {
  /** Analysed code may change an object of the payload, at once or after it has been stored. */
  readonly isPayloadChanged?: true;
  /** The analysis of the role holds only if clients add no undeclared properties to the payload. */
  readonly isPayloadClosed?: true;
  /** The analysis holds only if each literal type in the payload has one of its values. */
  readonly isPayloadListed?: true;
  readonly role: string;
  readonly name: string;
  /** Set if the handler is a method specialised for one variant of its payload. */
  readonly variant?: Variant;
  readonly trigger: HandlerTrigger;
  readonly span: Span;
  readonly nameSpan: Span;
  /** The calls that start the timers of the constructor, if this handler covers all. */
  readonly starts?: readonly Span[];
  /** `parameters` lists the properties that the method takes as separate arguments, if it does. */
  readonly payload:
    (Parameter & { readonly columns: readonly Column[]; readonly parameters?: readonly string[] }) | undefined;
  readonly from: (Parameter & { readonly roles: readonly string[] }) | undefined;
  /** The assumptions that the handler declares with `@Determines`. @defaultValue none */
  readonly determines?: readonly DeclaredDependency[];
  /**
   * For a forward, a term that has another value in each activation, and so determines all that the forward carries.
   */
  readonly identifiedBy?: Term;
  /** Undefined for the handler of an external role, which is outside the system. */
  readonly body: HandlerBody | undefined;
}

/** A member of a role's class or of a base class. An overridden member shares its name with another. */
export interface Member {
  readonly name: string;
  /** The members that it uses directly. */
  readonly uses: readonly string[];
}

export interface Role {
  readonly name: string;
  readonly external: boolean;
  /** The role is external, and is derived from the type of a port. It has no class, and sends only replies. */
  readonly isPort?: true;
  /** The class has `@Service`, whose options are its plan. */
  readonly isService?: true;
  /** The role is external, and stands for the application that calls the services. It has no class. */
  readonly isImplicit?: true;
  readonly exported: boolean;
  /** The name under which its module exports the class, such as `default`. @defaultValue its own */
  readonly exportedAs?: string;
  readonly file: string;
  readonly span: Span;
  readonly nameSpan: Span;
  readonly fields: readonly Field[];
  readonly handlers: readonly Handler[];
  readonly members: readonly Member[];
  /** The properties that code stores in the node or looks up on it, and that no member declares. @defaultValue none */
  readonly undeclared?: readonly string[];
  /** Riven's decorators on the class itself, which the emitter removes. */
  readonly decorators: readonly Span[];
  /**
   * Other decorators, anywhere on the class or its base classes. `opaque` lists those that the analysis cannot follow.
   */
  readonly foreignDecorators: readonly Span[];
  /** The foreign decorators that may replace their member by code that uses any other. @defaultValue none */
  readonly wrappers?: readonly Span[];
  /**
   * Nonempty if the class itself is outside the supported language, for example because a base class was not found.
   * Such a role runs, but cannot be rewritten.
   */
  readonly opaque: readonly { readonly why: Reason; readonly span: Span }[];
  /** The role is large, and its handlers are only summarised: they are inexact, and have no regions. */
  readonly isSummary?: true;
  /** The role is large, and no plan needs its effects, so all of its handlers count as opaque. Implies `isSummary`. */
  readonly isSkipped?: true;
  /** The type of a volatile field has an object that the runtime cannot observe. Such a role is opaque. */
  readonly hasForeignFields?: true;
  /** The optional arguments that the analysis has assumed to be omitted. Only a rewritten system enforces that. */
  readonly omitted?: Omitted;
  /** The service extends `EventEmitter`, and its events go to the application. */
  readonly emits?: true;
  /** The arguments of the service's constructor are handles, where their types allow it. */
  readonly takesHandles?: true;
  /**
   * The key properties that the analysis has assumed for given or restored entries, by field. A rewritten system checks
   * them.
   */
  readonly keyProperties?: { readonly [field: string]: readonly string[] };
  /**
   * Code that can tell durable state from its restored copy. The components that have durable state then restart
   * together.
   */
  readonly observesRestart?: RestartObservation & {
    /** The durable fields whose objects some code certainly observes. */
    readonly fields: readonly string[];
  };
  /** Present if the author has declared the entries of some fields to be isolated. */
  readonly isolated?: {
    readonly fields: readonly string[];
    /** The durable fields that may share a changing object with an entry, which no plan permits. */
    readonly sharedWith: readonly string[];
  };
  /** The predictors that a tool may propose: those of the plan, or else those that the compiler can write. */
  readonly predictors?: readonly Predictor[];
  /** The pure functions that each predictor calls. Present for a service whose only option is `ahead`. */
  readonly computedAhead?: readonly ComputedAhead[];
  /** Has an element for each pure function that the role may call. */
  readonly pureInputs?: readonly PureInputs[];
  /** The names of the `@Stage()` methods, whether or not the plan moves them. @defaultValue none */
  readonly stages?: readonly string[];
  /** The stages that the plan does not move. The others are among `handlers`. @defaultValue none */
  readonly inlinedStages?: readonly Pick<Handler, "name" | "nameSpan">[];
  /** Has an element for each component to which the plan moves a stage. @defaultValue none */
  readonly encapsulations?: readonly Encapsulation[];
  /** The fields that may start with another value in each instance. The runtime compares the others. */
  readonly mayDiffer?: readonly string[];
}

/** The members of a component with stages, as the symbols show them; see frontend/read/encapsulation.ts. */
export interface Encapsulation {
  readonly component: string;
  /** The stages and the handlers that the plan moves to it. */
  readonly moves: readonly string[];
  /** The members that only this component uses. */
  readonly own: readonly string[];
  /** The fields and the statements of constructors that this component does without. */
  readonly omitted: readonly Span[];
  /** The first code by which the rest of the class may reach the component's state. The lists are then empty. */
  readonly leak?: { readonly why: string; readonly fix: string; readonly span: Span };
}

export interface RestartObservation {
  /** A noun phrase that describes the code. */
  readonly why: string;
  readonly span: Span;
  /**
   * The code is a `pure` function that is not analysed. Where a rule depends on it, it is assumed to observe nothing.
   */
  readonly isSuspected?: true;
}

/** Lists the names that a generated member of a component must avoid. */
export function reservedNames({ handlers, members, fields, undeclared = [] }: Role): readonly string[] {
  return [...[...handlers, ...members, ...fields].map(({ name }) => name), ...undeclared];
}

/** A declaration at the top of a module. */
export interface ModuleDeclaration {
  readonly name: string;
  readonly isType: boolean;
  /** The whole statement, which may declare several names. */
  readonly span: Span;
  /** For an import, its module specifier. */
  readonly imported: { readonly module: string } | undefined;
}

/** A source file that declares roles. */
export interface ModuleSource {
  readonly file: string;
  readonly text: string;
  readonly declarations: readonly ModuleDeclaration[];
}

export interface Protocol {
  readonly roles: readonly Role[];
  readonly modules: readonly ModuleSource[];
  /** The texts of the project's other modules, if it has a pure function. Generated clients try to pass their tests. */
  readonly helperTexts?: readonly string[];
}

/** Returns the option `external` of a handler's decorator, if the author has written it. */
export function externalOption({ trigger }: Handler): boolean | undefined {
  return trigger.kind === "message" ? trigger.external : undefined;
}

/** Lists the roles whose nodes may start an exchange, which are all but the ports. */
export function activeRoles({ roles }: Protocol): readonly Role[] {
  return roles.filter(({ isPort }) => isPort !== true);
}

/** Lists the roles that have a class. */
export function classRoles(protocol: Protocol): readonly Role[] {
  return activeRoles(protocol).filter(({ isImplicit }) => isImplicit !== true);
}

export function findRole(protocol: Protocol, name: string): Role | undefined {
  return protocol.roles.find((role) => role.name === name);
}

/** Returns the member of the role's class that a field is or lies in: `rack` for `rack.coats`. */
export function memberOfField(name: string): string {
  return name.replace(/\..*/s, "");
}

/** Resolves a cell name of the form `field.timer`. Returns undefined if the cell is not a timer. */
export function findTimer(
  role: Role,
  cellField: string,
): { readonly field: Field; readonly timer: string } | undefined {
  if (!cellField.includes(".")) return undefined;
  const [name = "", timer] = cellField.split(".");
  const field = role.fields.find((candidate) => candidate.name === name);
  return field?.is.kind === "timers" && timer !== undefined ? { field, timer } : undefined;
}

/** Returns the field that a cell belongs to. A timer is presented as a map from its keys to whether it is pending. */
export function findStateField(role: Role, cellField: string): Field | undefined {
  const timer = findTimer(role, cellField);
  if (timer === undefined) return role.fields.find(({ name }) => name === cellField);
  const shape: Shape = { kind: "map", value: { kind: "scalar" } };
  const initial: Term = { kind: "record", spreads: [], fields: {} };
  return { ...timer.field, name: cellField, initial, is: { kind: "state", shape }, type: "Map<string, boolean>" };
}

export function shapeOf(role: Role, field: string): Shape | undefined {
  const declared = findStateField(role, field);
  return declared?.is.kind === "state" ? declared.is.shape : undefined;
}

/** Tests whether the field of a cell provably starts as an empty collection. */
export function startsEmpty(role: Role, cellField: string): boolean {
  const initial = findStateField(role, cellField)?.initial;
  return initial?.kind === "record" && Object.keys(initial.fields).length === 0;
}

/** Tests whether the entries with which a field starts are written out. Those of an argument, for example, are not. */
export function hasInitialEntries(role: Role, cellField: string): boolean {
  const initial = findStateField(role, cellField)?.initial;
  return initial?.kind === "record" && Object.keys(initial.fields).length > 0;
}

export function findHandler(role: Role, name: string): Handler | undefined {
  return role.handlers.find((handler) => handler.name === name);
}

export function effectsIn(handler: Handler | undefined): readonly Effect[] {
  return handler?.body?.effects ?? [];
}

export function sendsIn(handler: Handler | undefined): readonly SendEffect[] {
  return effectsIn(handler).filter((effect) => effect.kind === "send");
}

export function writesIn(handler: Handler | undefined): readonly WriteEffect[] {
  return effectsIn(handler).filter((effect) => effect.kind === "write");
}

export function writesTo(handler: Handler, field: string): readonly WriteEffect[] {
  return writesIn(handler).filter(({ cell }) => cell.field === field);
}

/** Resolves the ids of the effects that a forward or a fragment takes from its handler. */
export function movedEffects(role: Role, moved: { handler: string; effects: readonly number[] }): readonly Effect[] {
  return effectsIn(findHandler(role, moved.handler)).filter(({ id }) => moved.effects.includes(id));
}

export function isFifo(handler: Handler | undefined): boolean {
  return handler?.trigger.kind === "message" && handler.trigger.fifo;
}

export function isStage(handler: Handler | undefined): boolean {
  return handler?.trigger.kind === "stage";
}

/** Tests whether a handler replies to its messages. */
export function isAsked({ trigger }: Handler): boolean {
  return trigger.kind === "message" && trigger.replies === true;
}

/** Tests whether the payload parameter names the message, as it arrived, at the first statement of a slice. */
export function seesPayload({ body }: Handler, slice: Span): boolean {
  return body !== undefined && regionsIn(body.root, slice)[0]?.position?.seesPayload === true;
}

/** A payload with the types of a large API has thousands of columns. */
const columnsByPath = memoise(
  (columns: readonly Column[]) => new Map(columns.toReversed().map((column) => [JSON.stringify(column.path), column])),
);

/**
 * Finds a column. An element of a list or a dictionary of primitives, such as `stops.0` or `headers.host`, counts as an
 * optional column.
 */
export function findColumn(handler: Handler | undefined, path: readonly string[]): Column | undefined {
  const declared = handler?.payload && columnsByPath(handler.payload.columns).get(JSON.stringify(path));
  const name = path.at(-1);
  if (declared !== undefined || name === undefined) return declared;
  const { collection, isDictionary, positions = [] } = findColumn(handler, path.slice(0, -1)) ?? {};
  const required = positions.find((_, i) => String(i) === name);
  if (required) return { path, type: required, keyable: true, gives: required, optional: false };
  const element = shapeOfElement(collection, isDictionary === true, name);
  const gives = element?.kind === "scalar" && element.orNull !== true ? element.gives : undefined;
  return gives && { path, type: gives, keyable: true, gives, optional: true };
}

/** Returns the shape of `collection[name]`, if that can only be an element. */
function shapeOfElement(collection: Shape | undefined, isDictionary: boolean, name: string): Shape | undefined {
  if (collection?.kind === "array") return /^(0|[1-9]\d*)$/.test(name) ? collection.value : undefined;
  if (collection?.kind !== "map" || !isDictionary) return undefined;
  const isInherited = name === "__proto__" || name in {};
  return isInherited ? undefined : collection.value;
}

/** Lists the columns that are properties of the object at a path. */
export function columnsAt({ payload }: Handler, path: readonly string[]): readonly Column[] {
  const isProperty = (column: Column): boolean =>
    column.path.length === path.length + 1 && beginsWith(column.path, path);
  return (payload?.columns ?? []).filter(isProperty);
}

/** Tests whether a message may lack a column, because the column or one of its ancestors is optional. */
export function mayBeMissing(handler: Handler | undefined, path: readonly string[]): boolean {
  return path.some((_, i) => findColumn(handler, path.slice(0, i + 1))?.optional !== false);
}

/** Tests whether a field's value survives a crash. */
export function isStored({ is, durable }: Field): boolean {
  return durable || is.kind === "journal";
}

/** Lists the decorators of a role that the analysis cannot follow. */
export function opaqueDecorators({ opaque, foreignDecorators }: Role): Role["opaque"] {
  return opaque.filter(({ span }) => foreignDecorators.some((decorator) => contains(decorator, span)));
}

/** Prints the element of a named import that binds a role's class to its own name. */
export function printImportOf({ name, exportedAs }: Role): string {
  return exportedAs === undefined ? name : `${exportedAs} as ${name}`;
}
