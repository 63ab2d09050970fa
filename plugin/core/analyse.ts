/**
 * The entry of the analysis. It evaluates the modules and each role's constructor, which gives the initial heap, and then
 * repeats the handlers until the heap stops changing.
 */
import { ALL_INITIAL_TIMERS, omitting, type Definitions, type Omitted, type Schema } from "../../decorators/schema.ts";
import { causeOf, type OpaqueConstruct } from "../model/effect.ts";
import type { Field, Variant } from "../model/protocol.ts";
import type { Span } from "../model/span.ts";
import type { Term } from "../model/term.ts";
import { declaredType, isPlainSchema, withDeclared } from "./domain/declaredTypes.ts";
import { Heap, reachable, type HeapObject } from "./domain/heap.ts";
import { Terms } from "./domain/terms.ts";
import { NOTHING, pointerTo, primitive, UNDEFINED, type Type } from "./domain/types.ts";
import { type Binding, type Data, type Value } from "./domain/values.ts";
import { call } from "./interpreter/calls.ts";
import { inline, runCode } from "./interpreter/execute.ts";
import { fieldRole, latticeOf } from "./interpreter/fields.ts";
import { forgetWritten, type Forget } from "./interpreter/forgetting.ts";
import { constructRole, initializeModules, type Construction } from "./interpreter/initialHeap.ts";
import {
  arePeriodic,
  findHiddenState,
  fireTimers,
  timerHandlers,
  type TimerHandler,
} from "./interpreter/initialTimers.ts";
import { distrustLateChanges, type Imports, type Loading } from "./interpreter/loading.ts";
import { callExports, modifiedAt } from "./interpreter/moduleState.ts";
import { reply } from "./interpreter/asynchronous.ts";
import { areAlike, resultsOf, shareWrite, type Analysed } from "./interpreter/results.ts";
import { runStoredFunctions } from "./interpreter/storedFunctions.ts";
import type { Code, Program, Slot } from "./ir/ir.ts";
import { Activation, type FrozenWrite, type Instance, type World } from "./memory/activation.ts";
import { contentsOf, observe } from "./memory/observe.ts";
import { accountForUntracked, escapedModuleObject, noteFailing } from "./memory/state.ts";
import { conforms } from "./operations/conformance.ts";
import { knownElements } from "./operations/iteration.ts";
import { NODE } from "./operations/objects.ts";
import { load } from "./operations/properties.ts";
import { timerKey } from "./operations/rivenCalls.ts";
import { demote, ownedBy, partsOfHelper } from "./memory/helpers.ts";
import { classNamesOf } from "./domain/classes.ts";
import {
  closuresWithState,
  comparedConstants,
  distinguishedMethods,
  heldClasses,
  identitiesLostByRecovery,
  objectsByField,
  undeclaredFields,
  unstorableIn,
  type HeldClass,
} from "./interpreter/instances.ts";
import { distrustSkippedState } from "./interpreter/skippedState.ts";

export type { Analysed, Forget, FrozenWrite, Imports, Loading };

/** The declarations of a protocol. */
export interface Declarations {
  readonly roles: readonly RoleDeclaration[];
  readonly definitions: () => Definitions;
  /** Returns the declared payload of a message, or undefined if its handler has no parameter. */
  readonly payloadOf: (role: string, message: string) => Schema | undefined;
  readonly hasMember: (role: string, name: string) => boolean;
  /** Returns the declared reply of an `@Ask` handler, or undefined for any other handler. */
  readonly replyOf: (role: string, message: string) => Schema | undefined;
  /** Returns the result type of the function that a call of `pure` or `injective` yields. */
  readonly trustedResult: (call: Span) => Schema;
  /** Returns the variable of one of the author's classes. */
  readonly classNamed: (name: string) => Slot | undefined;
  readonly imports: Imports;
  /** The variables that the modules export. */
  readonly exports: readonly Slot[];
  /** Returns the declared parameters of a function, or undefined if only the runtime calls it. */
  readonly parametersOf: (code: Code) => readonly Schema[] | undefined;
}

export interface RoleDeclaration extends Omit<Construction, "fields"> {
  readonly name: string;
  readonly fields: readonly FieldDeclaration[];
  readonly handlers: readonly HandlerDeclaration[];
  readonly forgets: readonly Forget[];
  /** Set for a generated component: the names of its handlers. It runs no other timer of the constructor. */
  readonly runs?: readonly string[];
  readonly omitted?: Omitted | undefined;
  /** An earlier result for the same code. The role is then analysed only if the roles affect each other. */
  readonly known?: { readonly role: AnalysedRole; readonly alone: Alone };
}

/** The further results of analysing a role without the other roles. */
export interface Alone {
  readonly frozenWrites: readonly FrozenWrite[];
  /** The functions that the constructor and the handlers have called. */
  readonly called: readonly Span[];
  /** All code that has run, including that of the modules. */
  readonly executed: readonly Span[];
}

export interface FieldDeclaration {
  readonly name: string;
  readonly schema: () => Schema;
  /** The names of the timers, if the field holds timers. */
  readonly timers: () => readonly string[];
  readonly isDurable: boolean;
}

export interface HandlerDeclaration extends Message {
  /** The runtime sends the handler's result to the sender. */
  readonly replies?: true;
  readonly name: string;
  readonly span: Span;
  readonly variant?: Variant;
  /** The handlers that replace this one, unless they all do the same. @defaultValue none */
  readonly variants?: readonly HandlerDeclaration[];
  /** Fields that the plan moves. The handler also stays whole if its variants share a write to one. @defaultValue none */
  readonly moved?: readonly string[];
  /** Set if the handler is no method, but a timer of the constructor. */
  readonly timer?: TimerHandler;
}

/** The input that starts an activation. */
export interface Message {
  /** The type of the payload, the name of a one-shot timer, or undefined if the handler receives nothing. */
  readonly input: Schema | string | undefined;
  readonly senders: readonly string[];
  /** A server may send the message, and may add properties to it. */
  readonly open: boolean;
  /** The protocol's only internal role. Unless that role refers to its own nodes, no server sends the message after all. */
  readonly onlyServer?: string;
}

export interface AnalysedRole {
  /** The declared fields, and the properties of helper objects under names such as `rack.coats`. */
  readonly fields: ReadonlyMap<string, Pick<Field, "is" | "initial">>;
  /** The class of each helper object. */
  readonly helpers: ReadonlyMap<string, string>;
  readonly classes: readonly HeldClass[];
  /** The functions that keep state where the runtime cannot observe it. */
  readonly closuresWithState: readonly Span[];
  /** The comparisons that may take a view of a constant for another object. */
  readonly comparedConstants: readonly Span[];
  /** The names of the node's properties, and those that code looks up on it. */
  readonly properties: readonly string[];
  readonly identities: Identities;
  readonly handlers: ReadonlyMap<string, Analysed>;
  /** The handlers that stand for the timers of the constructor. */
  readonly timers: readonly Omit<TimerHandler, "timers">[];
  /** Those of the whole program. */
  readonly decorators: World["decorators"];
  /** The reasons why the role as a whole cannot be rewritten. */
  readonly opaque: readonly OpaqueConstruct[];
  /** The result holds only if these arguments are omitted. */
  readonly omitted?: Omitted;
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
  /** Unanalysed code or a `pure` function may make further comparisons. */
  readonly isIncomplete: boolean;
}

/** A routing key that a plan gives as a function of the message and its sender. */
export interface AnalysedKey {
  /** The elements of the tuple that the function returns, or its one value. */
  readonly parts: readonly Term[];
  /** What keeps senders from evaluating it. */
  readonly problems: readonly OpaqueConstruct[];
}

export interface Analysis {
  /** In the order of the declarations. */
  readonly roles: readonly AnalysedRole[];
  /** In the same order. Undefined if the roles may affect each other through a module, and were analysed together. */
  readonly alone: readonly Alone[] | undefined;
  readonly frozenWrites: readonly FrozenWrite[];
  readonly loading: Loading;
  /** Returns a place where a function changes a module variable or a static property, or an object in it. */
  modifiedAt(slot: Slot, property?: string): Span | undefined;
  /** @param code Returns the key function. */
  key(code: Code, message: Message): AnalysedKey;
}

/**
 * Analyses each role in a world of its own, so that its result does not depend on the others and an editor can keep it. Roles
 * share only the modules. If anything changes those, the roles are analysed together instead.
 */
export function analyse(program: Program, declarations: Declarations, span: Span): Analysis {
  const unsettled: World["unsettled"] = new Map();
  const create = (): LoadedWorld => createWorld(program, declarations, unsettled, span);
  const chosen = declarations.roles.map((role) => chooseArguments(create, role, declarations));
  const together = (): Analysis => {
    const shared = create();
    const before = new Set(escapedIn(shared));
    const analysis = analyseTogether(shared, { ...declarations, roles: chosen.map(({ role }) => role) });
    const changed = escapedIn(shared).filter((one) => !before.has(one));
    return distrustLateChanges(shared, shared.loading, changed) ? together() : analysis;
  };
  const separate = chosen.flatMap(({ result }) => result ?? []);
  if (separate.length < chosen.length) return together();
  const alone = separate.map((result) => result.alone);
  const world = create();
  const known = moduleChanges(world);
  runExports(
    world,
    declarations,
    alone.flatMap(({ called }) => called),
  );
  if (moduleChanges(world) !== known) return together();
  const frozenWrites = new Map(alone.flatMap((one) => one.frozenWrites).map((write) => [keyOf(write.span), write]));
  return {
    roles: separate.map(({ role }) => role),
    alone,
    frozenWrites: [...frozenWrites.values()],
    ...queriesOf(world, declarations),
  };
}

/**
 * Analyses a role for all arguments or, if it is then opaque, for those that leave its injected code to the defaults. The
 * compiler cannot see the code that an application passes, but it can follow a default.
 */
function chooseArguments(
  create: () => World,
  declared: RoleDeclaration,
  declarations: Declarations,
): { readonly role: RoleDeclaration; readonly result: RoleDeclaration["known"] } {
  const { known, parameters } = declared;
  if (known !== undefined) return { role: { ...declared, omitted: known.role.omitted }, result: known };
  const attempt = (role: RoleDeclaration): ReturnType<typeof chooseArguments> => ({
    role,
    result: analyseAlone(create(), role, declarations),
  });
  const isFollowed = ({ result }: ReturnType<typeof attempt>): boolean =>
    result !== undefined && [result.role, ...result.role.handlers.values()].every(({ opaque }) => opaque.length === 0);
  const differ = (a: Omitted | undefined, b: Omitted): boolean =>
    JSON.stringify(omitting(a, parameters)) !== JSON.stringify(omitting(b, parameters));
  let best = attempt(declared);
  if (!isFollowed(best) && differ(undefined, "code")) best = attempt({ ...declared, omitted: "code" });
  if (isFollowed(best) || !differ("code", "instances")) return best;
  const last = attempt({ ...declared, omitted: "instances" });
  return isFollowed(last) ? last : best;
}

/** Returns undefined if the role changes the modules. */
function analyseAlone(
  world: World,
  declaration: RoleDeclaration,
  { definitions }: Declarations,
): RoleDeclaration["known"] {
  const known = moduleChanges(world);
  const role = prepare(world, declaration, declaration.name, definitions)();
  if (moduleChanges(world) !== known) return undefined;
  const frozenWrites = [...world.violations.frozenWrites.values()];
  return { role, alone: { frozenWrites, called: [...world.called], executed: [...world.executed] } };
}

function analyseTogether(world: LoadedWorld, declarations: Declarations): Analysis {
  const roles = declarations.roles.map((role, i) =>
    prepare(world, role, `${String(i)} ${role.name}`, declarations.definitions),
  );
  let known = moduleChanges(world);
  let results = roles.map((converge) => converge());
  const frozenWrites = [...world.violations.frozenWrites.values()];
  runExports(world, declarations, [...world.called]);
  // A handler of one role can make a module object escape, which matters to the handlers of all roles.
  while (known !== moduleChanges(world)) {
    known = moduleChanges(world);
    results = roles.map((converge) => converge());
  }
  return { roles: results, alone: undefined, frozenWrites, ...queriesOf(world, declarations) };
}

/** Counts the shared objects and variables that have escaped or been modified. The count only grows. */
function moduleChanges(world: World): number {
  const exposed = sharedObjects(world).filter(({ exposure }) => exposure !== undefined);
  return escapedIn(world).length + exposed.length + world.violations.modified.size;
}

function sharedObjects({ heap }: World): readonly HeapObject[] {
  return [...heap.all()].filter(({ origin }) => origin === "module" || origin === "library");
}

function identitiesIn(world: World, { root }: Instance, isOpaque: boolean): Identities {
  const creators = (test: (object: HeapObject) => boolean): readonly Span[] =>
    sharedObjects(world).flatMap((object) => (test(object) ? (object.createdAt ?? []) : []));
  return {
    compared: creators(({ comparedAt, flags }) => comparedAt !== undefined || flags.has("tested")),
    received: creators(({ flags }) => flags.has("received")),
    named: creators(({ flags }) => flags.has("nameRead")),
    primitives: [...(root?.properties ?? [])].flatMap(([name, { objects }]) => (objects.length === 0 ? [name] : [])),
    isIncomplete: isOpaque || [...world.heap.all()].some(({ callee }) => callee?.kind === "trusted"),
  };
}

function escapedIn(world: World): readonly (HeapObject | Binding)[] {
  const objects = sharedObjects(world);
  const captured = objects.flatMap(({ callee }) =>
    callee?.kind === "closure" ? [...callee.closure.bindings.values()] : [],
  );
  return [...objects, ...world.globals.values(), ...captured].filter(({ escape }) => escape !== undefined);
}

function runExports(world: World, declarations: Declarations, called: readonly Span[]): void {
  const keys = new Set(called.map(keyOf));
  callExports(
    world,
    declarations.exports,
    (code) =>
      declarations
        .parametersOf(code)
        ?.map((schema, i) => typeOf(world.heap, declarations, schema, `parameter ${String(i)}`, code.span)),
    (code) => keys.has(keyOf(code.span)),
  );
}

function keyOf({ file, start, end }: Span): string {
  return `${String(start)} ${String(end)} ${file}`;
}

function queriesOf(world: LoadedWorld, declarations: Declarations): Pick<Analysis, "loading" | "modifiedAt" | "key"> {
  return {
    loading: world.loading,
    modifiedAt: (slot, property) => modifiedAt(world, slot, property),
    key: (code, message) => analyseKey(world, code, message, declarations.definitions()),
  };
}

/** Returns the values that unanalysed code may supply for a declared type. */
function typeOf(heap: Heap, { definitions }: Declarations, schema: Schema, name: string, span: Span): Type {
  const key = `${name} ${String(heap.idOf(span))}`;
  return declaredType(schema, {
    heap,
    definitions: definitions(),
    key,
    origin: "restored",
    open: true,
    isUnvalidated: true,
    span,
  });
}

type LoadedWorld = World & { readonly loading: Loading };

/** Returns a world in which the modules have been evaluated. */
function createWorld(
  program: Program,
  declarations: Declarations,
  unsettled: World["unsettled"],
  span: Span,
): LoadedWorld {
  const heap = new Heap();
  const world: World = {
    program,
    heap,
    terms: new Terms(span),
    globals: new Map(),
    sharedVariables: new Map(),
    unsettled,
    replyOf: (role, message, site) => {
      const reply = declarations.replyOf(role, message);
      const declaration = { heap, key: `reply ${role} ${message}`, origin: "message", open: true, span: site } as const;
      return reply && declaredType(reply, { ...declaration, definitions: declarations.definitions() });
    },
    hasMember: declarations.hasMember,
    roles: declarations.roles.map(({ slot }) => slot),
    decorators: [],
    clock: 0,
    violations: { modified: new Map(), frozenWrites: new Map(), stored: new Map() },
    called: new Set(),
    executed: new Set(),
    prototypeOf: (name) => {
      const slot = declarations.classNamed(name);
      const value = slot && world.globals.get(slot)?.value;
      return value?.kind === "data" && value.objects.length === 1
        ? value.objects[0]?.properties.get("prototype")
        : undefined;
    },
    trustedResult: (site) => {
      const type = typeOf(heap, declarations, declarations.trustedResult(site), "result", site);
      for (const object of reachable(type.objects)) heap.flag(object, "borrowed");
      return type;
    },
    conforms: (run, roles, message, payload) =>
      roles.every((role) =>
        conforms(
          run,
          payload,
          declarations.payloadOf(role, message) ?? { kind: "unknown" },
          declarations.definitions(),
        ),
      ),
    call: (run, callee, receiver, args) => {
      [run.discards, run.awaits] = [false, false];
      return call(run, inline, callee, receiver, args);
    },
  };
  return Object.assign(world, { loading: initializeModules(world, declarations.imports, span) });
}

/** The heap is finite and only grows, so this bound is only a safeguard. */
const MAX_ROUNDS = 64;

function prepare(world: World, role: RoleDeclaration, key: string, known: () => Definitions): () => AnalysedRole {
  const definitions = known();
  const { heap } = world;
  const instance: Instance = { key, root: undefined, state: new Set(), moduleObjects: new Map() };
  const escapedBefore = new Set([...heap.all()].filter(({ escape }) => escape !== undefined));
  const { initial, run: construction } = constructRole(
    world,
    instance,
    { ...role, parameters: omitting(role.omitted, role.parameters), fields: role.fields.map(({ name }) => name) },
    definitions,
  );
  const written = [...heap.all()].flatMap((object) =>
    object.origin === "module" && !escapedBefore.has(object) && object.kind !== "foreign" ? (object.escape ?? []) : [],
  );
  // The heap has no terms, so it cannot tell which of its values depend on an input.
  const input = construction.events.find(({ kind }) => kind === "input");
  const why =
    "a constructor that reads the clock or draws, and has an untracked object, such as one that it stores twice; instead, read or draw this value in an `@OnStart()` method";
  const untracked =
    input && construction.events.some(({ kind }) => kind === "touch") ? [{ why, span: input.span }] : [];
  instance.peers = new Set([...heap.all()].flatMap(({ handle }) => (handle && "role" in handle ? handle.role : [])));
  const { root } = instance;
  const initialObjects = objectsByField(instance);
  for (const name of role.state ?? []) instance.state.add(name);
  for (const { name, schema, isDurable } of root === undefined ? [] : role.fields) {
    const type = root?.properties.get(name) ?? primitive(UNDEFINED);
    const isLattice = type.objects.some((object) => latticeOf(object) !== undefined);
    if (isLattice) instance.state.add(name);
    const declared = type.objects.some(({ kind }) => kind === "handle") ? undefined : schema();
    if (root === undefined || declared === undefined || !isPlainSchema(declared, known(), isDurable)) continue;
    const declaration = {
      heap,
      definitions: known(),
      key: `${key} field ${name}`,
      origin: "restored",
      isVolatile: !isDurable,
      open: false,
      span: role.span,
      prototypeOf: world.prototypeOf,
    } as const;
    root.properties.set(name, withDeclared(type, declared, declaration));
  }

  let declared = role.handlers.flatMap((handler) => handler.variants ?? handler);

  let isPeriodic = role.runs === undefined ? arePeriodic(instance) : !role.runs.includes(ALL_INITIAL_TIMERS);

  function converge(): AnalysedRole {
    const timers = timerHandlers(instance, isPeriodic).filter(({ name }) => role.runs?.includes(name) ?? true);
    const all = [...declared, ...timers.map(declareTimer)];
    const runs = new Map<HandlerDeclaration, { readonly run: Activation; readonly version: number }>();
    // The first round mostly discovers which fields are state, so it records no trace.
    for (const handler of all) activate(world, instance, role, handler, definitions, false);
    for (let stale: readonly HandlerDeclaration[] = all, round = 0; stale.length > 0; round += 1) {
      for (const handler of stale) {
        const { version } = heap;
        const run =
          round < MAX_ROUNDS
            ? activate(world, instance, role, handler, definitions, true)
            : abandon(world, instance, handler, "state whose description does not converge");
        runs.set(handler, { run, version });
      }
      stale = round < MAX_ROUNDS ? all.filter((handler) => runs.get(handler)?.version !== heap.version) : [];
    }
    // A generated component keeps the branches that only other components take.
    if (role.state === undefined) distrustSkippedState([...runs.values()].map(({ run }) => run));
    const handlers = new Map([...runs].map(([{ name, replies }, { run }]) => [name, resultsOf(run, replies)]));
    const alike = role.handlers.filter(({ variants = [], moved = [] }) => {
      const results = variants.map(({ name }) => handlers.get(name));
      return areAlike(results) || shareWrite(results, moved);
    });
    if (alike.length > 0) {
      const kept = new Set([...declared, ...alike]);
      declared = role.handlers.flatMap((one) => (kept.has(one) ? one : (one.variants ?? [])));
      return converge();
    }
    const isOpaque = [...handlers.values()].some(({ opaque }) => opaque.length > 0);
    const helpers = [...(instance.helpers ?? [])];
    if (isOpaque && helpers.length > 0) {
      for (const [name] of helpers) demote({ heap, instance }, name);
      return converge();
    }
    const fields = new Map([
      ...role.fields.map(
        ({ name, timers }) =>
          [name, describeField(name, root?.properties.get(name) ?? NOTHING, timers, isOpaque)] as const,
      ),
      ...helpers
        .flatMap(([name, objects]) => [...partsOfHelper(name, objects)])
        .map(([name, type]) => [name, describeField(name, type, () => [], false)] as const),
    ]);
    const durable = role.fields.filter(({ isDurable }) => isDurable).map(({ name }) => name);
    // Opaque code may write any field, so the other handlers must list their reads of all fields.
    const unlisted = [...fields].filter(
      ([name, { is }]) => isOpaque && is.kind === "state" && !instance.state.has(name),
    );
    for (const [name] of unlisted) instance.state.add(name);
    const hasBecomeOpaque = isOpaque && instance.isOpaque !== true;
    instance.isOpaque ||= isOpaque;
    if (unlisted.length > 0 || hasBecomeOpaque) return converge();
    // Every component and partition runs the constructor, so each would run a continuation that is no handler.
    // An opaque handler keeps all state in one component anyway, and has turned the helpers into ordinary objects.
    const started = instance.starts ?? (isOpaque ? undefined : findHiddenState(instance, durable));
    if (
      isPeriodic &&
      timers.length > 0 &&
      role.runs === undefined &&
      !(started === undefined && arePeriodic(instance))
    ) {
      isPeriodic = false;
      return converge();
    }
    const used = [...instance.moduleObjects].flatMap(([object, span]) =>
      object.escape === undefined || object.kind === "foreign" || escapedBefore.has(object)
        ? []
        : [{ why: escapedModuleObject(object.escape), span, ...causeOf(span, object.escape.span) }],
    );
    return {
      fields,
      handlers,
      timers: timers.map(({ name, span, milliseconds }) => ({ name, span, milliseconds })),
      ...(role.omitted && { omitted: role.omitted }),
      decorators: world.decorators,
      helpers: new Map(helpers.map(([name, objects]) => [name, objects.flatMap(classNamesOf)[0] ?? ""])),
      classes: heldClasses(instance, initialObjects),
      closuresWithState: closuresWithState(instance, instance.initial ?? [], role.span),
      comparedConstants: comparedConstants(instance, durable),
      properties: [...(instance.root?.properties.keys() ?? []), ...(instance.inherited ?? [])],
      identities: identitiesIn(world, instance, isOpaque),
      opaque: [
        ...(started ? [started] : []),
        ...untracked,
        ...(instance.leaked ? [instance.leaked] : []),
        ...written,
        ...used,
        ...identitiesLostByRecovery(instance, durable),
        ...distinguishedMethods(instance),
        ...undeclaredFields(instance, fields, handlers, role.span),
      ]
        .slice(0, 1)
        .map(({ why, span }) => ({ why, span })),
    };
  }

  function describeField(
    name: string,
    type: Type,
    timers: () => readonly string[],
    isOpaque: boolean,
  ): Pick<Field, "is" | "initial"> {
    const isHandle =
      type.objects.length > 0 &&
      type.objects.every(({ kind }) => kind === "handle" || kind === "function" || kind === "regexp");
    // Opaque code may write any field.
    const mayChange = isOpaque
      ? !isHandle
      : ownedBy(instance, type.objects).some((object) => object.origin === "constructor" && object.written.size > 0);
    const is = fieldRole(type, instance.state.has(name) || mayChange, timers);
    const [member = "", ...parts] = initial.has(name) ? [name] : name.split(".");
    const value =
      parts.reduce(
        (term, part) => (term?.kind === "record" ? (term.fields[part] ?? world.terms.literal(undefined)) : undefined),
        initial.get(member),
      ) ?? world.terms.unknown("an initial value that is not written out");
    return {
      is,
      initial: withInherited(
        world,
        value,
        is.kind === "state" && is.shape.kind === "map" && type.objects.some(({ prototype }) => prototype === "Object"),
      ),
    };
  }

  return converge;
}

function declareTimer(timer: TimerHandler): HandlerDeclaration {
  return { name: timer.name, span: timer.span, input: undefined, senders: [], open: false, timer };
}

/** A lookup in a record by an arbitrary string also finds what the record inherits, such as `constructor`. */
function withInherited({ terms }: World, initial: Term, inherits: boolean): Term {
  return inherits && initial.kind === "record"
    ? { ...initial, spreads: [terms.unknown("an inherited property")] }
    : initial;
}

function receive(
  run: Activation,
  key: string,
  { input, senders, open: mayBeOpen, onlyServer }: Message,
  definitions: Definitions,
): readonly Value[] {
  const { heap, terms } = run;
  if (typeof input === "string") return [timerKey(run, input), run.undefined];
  const sender = heap.object(
    `${key} sender`,
    "handle",
    "library",
    (object) => (object.handle = { kind: "sender", roles: senders }),
  );
  const open = mayBeOpen && (onlyServer === undefined || run.instance.peers?.has(onlyServer) !== false);
  const payload =
    input === undefined
      ? run.undefined
      : run.data(
          terms.payload([]),
          declaredType(input, { heap, definitions, key: `${key} payload`, origin: "message", open, span: run.span }),
        );
  // A periodic timer and a start have no sender, which only the wrapper of a decorator can see.
  const bits = input === undefined && senders.length === 0 && run.instance.root !== undefined ? UNDEFINED : 0;
  return [payload, run.data(terms.pure(NODE, [terms.named("sender")]), { bits, objects: [sender] })];
}

function activate(
  world: World,
  instance: Instance,
  role: RoleDeclaration,
  handler: HandlerDeclaration,
  definitions: Definitions,
  traces: boolean,
): Activation {
  const run = new Activation(world, instance, "handler", handler.name, handler.span);
  const { root } = instance;
  if (root === undefined) {
    const { why, span } = instance.unconstructed ?? {
      why: "a constructor that may return another object, or that always throws; instead, let the constructor only initialise `this`, because the system creates each node",
      span: role.span,
    };
    run.giveUp(why, span);
    return run;
  }
  const self: Data = run.data(run.terms.pure("this", []), pointerTo(root), { path: [], after: 0, scope: undefined });
  const { timer } = handler;
  const method = timer ? run.undefined : load(run, self, run.constant(handler.variant?.message ?? handler.name));
  run.isInitialTimer = timer !== undefined;
  run.variant = handler.variant;
  run.instruction = handler;
  run.storesFunctions = true;
  [run.traces, run.discards, run.awaits] = [traces, handler.replies !== true, true];
  try {
    const result = timer
      ? fireTimers(run, timer, (callee, receiver, args) => call(run, inline, callee, receiver, args))
      : call(run, inline, method, self, receive(run, `${instance.key} ${handler.name}`, handler, definitions));
    run.awaits = false;
    if (handler.replies === true) reply(run, result);
    [run.traces, run.discards] = [false, false];
    runStoredFunctions(run);
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    return abandon(world, instance, handler, "code that is nested more deeply than the analysis can follow");
  }
  accountForUntracked(run);
  run.stack = [];
  for (const forget of role.forgets) forgetWritten(run, self, forget);
  for (const { name, isDurable } of role.fields) {
    const what = isDurable ? unstorableIn(instance, name) : undefined;
    if (what !== undefined) noteFailing(run, name, `the field may hold ${what}, which the log cannot store`);
  }
  return run;
}

/** Returns an activation that may do anything. */
function abandon(world: World, instance: Instance, { name, span }: HandlerDeclaration, why: string): Activation {
  const run = new Activation(world, instance, "handler", name, span);
  run.giveUp(why);
  return run;
}

function analyseKey(world: World, code: Code, message: Message, definitions: Definitions): AnalysedKey {
  const key = `key ${String(world.heap.idOf(code))} ${JSON.stringify(message)}`;
  for (;;) {
    const { version } = world.heap;
    const run = new Activation(
      world,
      { key, root: undefined, state: new Set(), moduleObjects: new Map() },
      "handler",
      "",
      code.span,
    );
    run.inFunction = true;
    const value = call(run, inline, runCode(run, code), run.undefined, receive(run, key, message, definitions));
    const values = (value.kind === "local" ? knownElements(run, value) : undefined) ?? [value];
    const parts = values.map((part) => observe(run, part));
    // A column that is no key has a diagnostic of its own.
    const computed = values.filter((_, i) => parts[i]?.kind === "pure").map((part) => contentsOf(run, part));
    const isKey = computed.every(({ locals, objects }) =>
      [...locals, ...objects].every(({ kind }) => kind === "array"),
    );
    if (world.heap.version !== version) continue;
    const { opaque, inexact, effects, throws, inputs = [] } = resultsOf(run);
    const problems = [
      ...opaque,
      ...inexact,
      ...inputs.map(({ name, span }) => ({ why: `\`${name}()\` differs between two messages with one key`, span })),
      ...effects.map(({ span }) => ({ why: "a key only computes a value: it sends and changes nothing", span })),
      ...throws.map(({ why, span }) => ({ why: `${why}, and a sender must not fail`, span })),
      ...(isKey
        ? []
        : [
            {
              why: "the result may be an object, but a key is a string, a number, a bigint or a boolean",
              span: code.span,
            },
          ]),
    ];
    return { parts, problems };
  }
}
