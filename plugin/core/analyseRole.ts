/**
 * Constructs one role, runs its handlers for each round of `fixpoint.ts`, and describes the result: the effects of each
 * handler, and whether each field is state or configuration.
 *
 * Here `limit` is configuration, so every component may have a copy:
 *
 *     private limit = 3;
 *     @On() put(m: { id: string }) { this.totals.set(m.id, this.limit); }
 *
 * With this further handler it is state, and `put` reads a cell that it shares with `raise`:
 *
 *     @On() raise() { this.limit++; }
 */
import type { Definitions } from "../../decorators/schema.ts";
import { ALL_INITIAL_TIMERS } from "../../decorators/conventions.ts";
import { omitting } from "../../decorators/omittedArguments.ts";
import { isPlainSchema } from "../../decorators/schemaTests.ts";
import { hasKind, withDefaultFix, type Reason } from "../model/reason.ts";
import { causeOf } from "../model/effect.ts";
import type { Field } from "../model/protocol.ts";
import type { Span } from "../model/span.ts";
import type { Term } from "../model/term.ts";
import { declaredType, withDeclared } from "./domain/declaredTypes.ts";
import { refutedMoves } from "./memory/moves.ts";
import { escape, share } from "./memory/publish.ts";
import { isEmptyCollection, isOfModule, isWritten, reachable, type HeapObject } from "./domain/heap.ts";
import { NOTHING, pointerTo, primitive, UNDEFINED, type Type } from "./domain/types.ts";
import type { Binding, Data, Value } from "./domain/values.ts";
import { converge, hasOpaqueHandler, findNonHandlerContinuation, type Hypotheses, type Round } from "./fixpoint.ts";
import { call } from "./interpreter/calls.ts";
import { inline, runCode } from "./interpreter/execute.ts";
import { fieldRole, latticeOf } from "./interpreter/fields.ts";
import { constructRole, fieldsThatMayDiffer } from "./initialisation/initialHeap.ts";
import {
  arePeriodic,
  fireTimers,
  timerHandlers,
  timersWithDurableState,
  type TimerHandler,
} from "./interpreter/initialTimers.ts";
import { reply } from "./interpreter/asynchronous.ts";
import { durableFieldsInEntries, refuseObjectsOutsideEntries } from "./interpreter/isolatedEntries.ts";
import { resultsOf } from "./interpreter/results.ts";
import { runStoredFunctions } from "./interpreter/storedFunctions.ts";
import { withinLimits } from "./interpreter/unfinishedInitialisation.ts";
import type { IrFunction, Instruction } from "./ir/ir.ts";
import { Activation, type Instance, type ProgramContext } from "./memory/activation.ts";
import { assumedKeyProperties, assumeKeyProperties } from "./memory/keyProperties.ts";
import { effort } from "./memory/precision.ts";
import { contentsOf, observe } from "./memory/observe.ts";
import { accountForUntracked, escapedModuleObject, noteFailing } from "./memory/state.ts";
import { knownElements } from "./operations/iteration.ts";
import { load } from "./operations/properties.ts";
import { timerKey } from "./operations/rivenCalls.ts";
import { ownedBy, helperFields } from "./memory/helpers.ts";
import { ancestryOf, classNamesOf } from "./domain/classes.ts";
import {
  closuresWithDurableState,
  closuresWithState,
  comparedConstants,
  comparedCopies,
  comparedKeptCollections,
  identityTests,
  fieldsWithEscapedConstants,
  fieldsWithForeignValues,
  distinguishedMethods,
  durableHandles,
  heldClasses,
  objectsByField,
  privateMembers,
  undeclaredFields,
  unstorableIn,
} from "./interpreter/instances.ts";
import { examineCopying } from "./interpreter/lending.ts";
import { harmfulAliases, initialAliases, type InitialAlias } from "./interpreter/initialAliases.ts";
import { examineRecovery, type Recovery } from "./interpreter/recovery.ts";
import { LoggedClasses } from "./interpreter/loggedClasses.ts";
import { distrustSkippedState } from "./interpreter/skippedState.ts";
import type {
  RoleDeclaration,
  HandlerDeclaration,
  ActivationInput,
  AnalysedRole,
  Identities,
  AnalysedKey,
} from "./declarations.ts";
import { UNRECORDED, type Schedule } from "./incremental/replay.ts";
import { describeLoops } from "./memory/entryLoops.ts";
import { storedGenerators } from "./interpreter/generators.ts";

/** The heap is finite and only grows, so this bound is only a safeguard. */
const MAX_PASSES = 64;

/**
 * Whether the runtime lends a view of a constant depends on the class, the activation and the ownership check, which a
 * rewrite changes.
 */
const COMPARED_CONSTANT = { what: "a comparison of the state with a constant by identity", fix: "compare a property" };
const COMPARED_UNDECLARED = {
  what: "a comparison or a key whose value comes from an undeclared property, and so may be any object",
  fix: "declare that property in the type of the payload or the result, which may be a union. If only some members of a union have it, give it the optional type `undefined` in the others",
};

const NO_PRIMITIVE_KEY = {
  what: "the compiler cannot show that the result is a string, a number, a bigint or a boolean",
  fix: "use only columns of primitive types, and convert the result with `String`",
};

const SKIPPED = {
  kind: "too-long",
  what: "a large role that no plan rewrites",
  fix: "add a plan that moves or partitions it",
} as const;

/** A role after its constructor, with the facts about that moment that the handlers will blur in the heap. */
interface Constructed {
  readonly world: ProgramContext;
  readonly role: RoleDeclaration;
  readonly instance: Instance;
  readonly construction: Activation;
  readonly initial: ReadonlyMap<string, Term>;
  readonly initialObjects: ReadonlyMap<string, readonly HeapObject[]>;
  readonly aliases: readonly InitialAlias[];
  readonly durable: readonly string[];
  readonly stored: LoggedClasses;
  readonly escapedBefore: ReadonlySet<HeapObject>;
  /** The code by which the constructor lets a module's object escape, and by which it loses track of an input. */
  readonly written: AnalysedRole["opaque"];
  readonly untracked: AnalysedRole["opaque"];
  readonly undescribed: AnalysedRole["opaque"];
  readonly createsEmpty: (type: Type) => boolean;
}

export interface PreparedRole {
  /** Analyses the handlers, and may be called again. */
  readonly analyse: (schedule?: Schedule) => AnalysedRole;
  readonly instance: Instance;
}

/** Runs the constructor of a role. */
export function prepare(
  world: ProgramContext,
  role: RoleDeclaration,
  key: string,
  known: () => Definitions,
): PreparedRole {
  const definitions = known();
  const { heap } = world;
  const instance: Instance = { key, root: undefined, state: new Set(), moduleObjects: new Map() };
  if (role.stages !== undefined) instance.stages = typeStages(role.stages, key, known);
  const escapedBefore = new Set([...heap.all()].filter(({ escape }) => escape !== undefined));
  const parameters = omitting(role.omitted, role.parameters, definitions);
  const fields = role.fields.map(({ name }) => name);
  const { initial, run: construction } = withinLimits(world, () =>
    constructRole(world, instance, { ...role, parameters, fields }, definitions),
  );
  // An object that only a sink can change matters only if the role uses it. `used` reports that case.
  const written = [...heap.all()]
    .filter((object) => isOfModule(object) && !escapedBefore.has(object) && object.kind !== "foreign")
    .flatMap((object) => object.escape ?? [])
    .filter(({ isSink }) => isSink !== true);
  // The heap has no terms, so it cannot tell which of its values depend on an input.
  const input = construction.log.events.find(({ kind }) => kind === "input");
  const why = {
    what: "a constructor that reads the clock or draws, and keeps such a value in a collection or stores an object twice",
    fix: "give the initial entries fixed values, or read or draw this value in an `@OnStart()` method",
  };
  const untracked =
    input && construction.log.events.some(({ kind }) => kind === "accessWithoutPath")
      ? [{ why, span: input.span }]
      : [];
  instance.peers = new Set([...heap.all()].flatMap(({ handle }) => (handle && "role" in handle ? handle.role : [])));
  instance.precision = role.precision;
  if (role.isolated !== undefined) instance.isolation = { ...role.isolated, joined: new Map(), sends: new Map() };
  const { root } = instance;
  const initialObjects = objectsByField(instance);
  const initiallyEmpty = new Set([...(instance.initial ?? [])].filter(isEmptyCollection));
  const createsEmpty = ({ objects }: Type): boolean => {
    const initials = objects.filter(({ origin }) => origin === "constructor");
    return initials.length > 0 && initials.every((object) => initiallyEmpty.has(object));
  };
  const durable = (instance.durable = role.fields.filter(({ isDurable }) => isDurable).map(({ name }) => name));
  const aliases = initialAliases(construction, durable);
  const stored = new LoggedClasses(heap, instance, role.fields);
  for (const name of role.state ?? []) instance.state.add(name);
  const addDeclared = (): void => {
    for (const { name, schema, isDurable } of root === undefined ? [] : role.fields) {
      const type = root?.properties.get(name) ?? primitive(UNDEFINED);
      const isLattice = type.objects.some((object) => latticeOf(object) !== undefined);
      if (isLattice) instance.state.add(name);
      // The declared instances of an entry's class would be analysed like any others.
      const isIsolated = role.isolated?.fields.includes(name) === true;
      const declared = isIsolated || type.objects.some(({ kind }) => kind === "handle") ? undefined : schema();
      if (root === undefined || declared === undefined || !isPlainSchema(declared, known(), isDurable)) continue;
      const declaration = {
        heap,
        definitions: known(),
        key: `${key} field ${name}`,
        origin: "restored",
        isVolatile: !isDurable,
        mayRestore: (className: string) => isDurable && stored.mayRestore(className),
        open: false,
        span: role.span,
        prototypeOf: world.prototypeOf,
      } as const;
      root.properties.set(name, withDeclared(type, declared, declaration));
    }
  };
  const parts = helperFields(instance);
  // The runtime would take a dot in the name of a field for a step into a helper.
  const own = [...(root?.properties ?? [])].filter(([name]) => !name.includes("."));
  const assumed = assumeKeyProperties(new Map([...own, ...parts]), addDeclared);

  // An earlier version may have stored an instance with `#` members, although no handler creates one now.
  const undescribed = role.fields.flatMap(({ name, schema, isDurable }) => {
    const declared = isDurable ? schema() : undefined;
    if (declared === undefined || isPlainSchema(declared, known(), true)) return [];
    return [{ why: `the durable field \`${name}\`, whose type has hidden content`, span: role.span }];
  });

  const hypotheses: Hypotheses = {
    heap,
    instance,
    role,
    initialFields: [...own, ...parts],
    keyedMaps: assumed,
    declared: role.handlers.flatMap((handler) => handler.variants ?? handler),
    isPeriodic: role.runs === undefined ? arePeriodic(instance) : !role.runs.includes(ALL_INITIAL_TIMERS),
  };
  const constructed: Constructed = {
    world,
    role,
    instance,
    construction,
    initial,
    initialObjects,
    aliases,
    durable,
    stored,
    escapedBefore,
    written,
    untracked,
    undescribed,
    createsEmpty,
  };
  const runRound = roundsOf(constructed, hypotheses, definitions);
  const analyse = (schedule = UNRECORDED): AnalysedRole =>
    describeRole(
      constructed,
      hypotheses,
      converge(hypotheses, () => runRound(schedule)),
    );
  return { analyse, instance };
}

function typeStages(
  stages: NonNullable<RoleDeclaration["stages"]>,
  key: string,
  known: () => Definitions,
): NonNullable<Instance["stages"]> {
  const typed = [...stages].map(([name, stage]) => {
    const payload = ({ heap, span }: Activation): Type =>
      declaredType(stage.input, {
        heap,
        definitions: known(),
        key: `${key} ${name} payload`,
        origin: "message",
        open: true,
        mayHoldInvalidDates: true,
        span,
      });
    return [name, { ...stage, payload }] as const;
  });
  return new Map(typed);
}

/** Returns a function that runs all handlers under the current hypotheses. */
function roundsOf(
  constructed: Constructed,
  hypotheses: Hypotheses,
  definitions: Definitions,
): (schedule: Schedule) => Round {
  const { world, role, instance, stored } = constructed;
  const { heap } = world;
  const explored = new Set<string>();
  const suspects = new Set<Instruction>();

  /** Repeats the handlers until the heap stops changing, and returns the last activation of each, unless that was replayed. */
  function runUntilStable(
    all: readonly HandlerDeclaration[],
    schedule: Schedule,
  ): ReadonlyMap<HandlerDeclaration, Activation | undefined> {
    const runs = new Map<HandlerDeclaration, { readonly run: Activation | undefined; readonly version: number }>();
    // A handler's first run mostly discovers which fields are state, so it records no trace.
    for (const handler of all.filter(({ name }) => !explored.has(name))) {
      explored.add(handler.name);
      schedule.activate(handler, () => activate(world, instance, role, stored, handler, definitions, false));
    }
    for (let stale: readonly HandlerDeclaration[] = all, pass = 0; stale.length > 0; pass += 1) {
      for (const handler of stale) {
        const { version } = heap;
        const run = schedule.activate(handler, () =>
          pass < MAX_PASSES
            ? activate(world, instance, role, stored, handler, definitions, true)
            : abandon(
                new Activation(world, instance, "handler", handler.name, handler.span),
                role,
                "state whose description does not converge",
              ),
        );
        runs.set(handler, { run, version });
      }
      stale = pass < MAX_PASSES ? all.filter((handler) => runs.get(handler)?.version !== heap.version) : [];
    }
    return new Map([...runs].map(([handler, { run }]) => [handler, run]));
  }

  return (schedule) => {
    schedule.beginRound();
    const timers = timerHandlers(instance, hypotheses.isPeriodic).filter(
      ({ name }) => role.runs?.includes(name) ?? true,
    );
    const runs = runUntilStable([...hypotheses.declared, ...timers.map(declareTimer)], schedule);
    schedule.endRound();
    // The terms that describe the role must not depend on which handler ran last.
    world.terms.span = role.span;
    const handlers = lazy(() => {
      // A generated component keeps the branches that only other components take.
      const executed = [...runs.values()].filter((run) => run !== undefined);
      if (role.state === undefined) distrustSkippedState(executed, suspects, schedule.reachedElsewhere(runs));
      const results = new Map([...runs].map(([handler, run]) => [handler.name, schedule.resultOf(handler, run)]));
      schedule.endRound();
      return results;
    });
    return { timers, handlers, fields: lazy(() => describeFields(constructed, hasOpaqueHandler({ handlers }))) };
  };
}

function describeFields(constructed: Constructed, isOpaque: boolean): AnalysedRole["fields"] {
  const { role, instance } = constructed;
  const own = role.fields.map(({ name, timers }) => {
    const type = instance.root?.properties.get(name) ?? NOTHING;
    return [name, describeField(constructed, name, type, timers, isOpaque)] as const;
  });
  const parts = helperFields(instance).map(
    ([name, type]) => [name, describeField(constructed, name, type, () => [], false)] as const,
  );
  return new Map([...own, ...parts]);
}

function describeRole(constructed: Constructed, { keyedMaps }: Hypotheses, round: Round): AnalysedRole {
  const { world, role, instance, construction, initialObjects, durable, stored, escapedBefore } = constructed;
  const { timers } = round;
  const handlers = round.handlers();
  const fields = round.fields();
  const isOpaque = hasOpaqueHandler(round);
  const helpers = [...(instance.helpers ?? [])];
  const started = findNonHandlerContinuation(instance, round);
  const used = [...instance.moduleObjects].flatMap(([object, span]) =>
    object.escape === undefined || object.kind === "foreign" || escapedBefore.has(object)
      ? []
      : [{ why: escapedModuleObject(object.escape), span, ...causeOf(span, object.escape.span) }],
  );
  const isState = (name: string): boolean => fields.get(name)?.is.kind === "state";
  const recovery = examineRecovery(instance, durable, initialObjects, isState, role.span);
  const mayDiffer = fieldsThatMayDiffer(
    instance,
    role.fields.map(({ name }) => name),
  );
  const compared = comparedConstants(instance);
  const keyProperties = assumedKeyProperties(keyedMaps);
  return {
    ...(keyProperties && { keyProperties }),
    ...(instance.precision === "summary" && { isSummary: true }),
    ...(instance.precision === "skipped" && { isSummary: true, isSkipped: true }),
    ...(role.isolated && { isolated: { fields: role.isolated.fields, sharedWith: durableFieldsInEntries(instance) } }),
    fields,
    handlers,
    // Bytes are never frozen.
    changedPayloads: payloadsWith(instance, (part) => isWritten(part) && part.kind !== "bytes"),
    listedPayloads: payloadsWith(instance, ({ flags }) => flags.has("literalsAssumed")),
    closedPayloads: payloadsWith(instance, ({ flags }) => flags.has("assumedClosed")),
    timers: timers.map(({ timers: _, ...timer }) => timer),
    ...(role.omitted && { omitted: role.omitted }),
    ...(role.takesHandles && { takesHandles: true }),
    decorators: world.decorators,
    helpers: new Map(helpers.map(([name, objects]) => [name, objects.flatMap(classNamesOf)[0] ?? ""])),
    classes: heldClasses(instance, initialObjects),
    closuresWithState: closuresWithState(instance, role.span),
    closuresWithDurableState: closuresWithDurableState(instance, durable, role.span),
    timersWithDurableState: timersWithDurableState(
      instance,
      [...initialObjects].filter(([field]) => durable.includes(field)),
    ),
    callsWithDurableState: durable.length === 0 ? [] : (instance.started?.calls ?? []),
    initialAliases: harmfulAliases(constructed.aliases),
    // A generated component has only some of its role's callers.
    ...(role.state === undefined && {
      comparedCopies: comparedCopies(instance, isOpaque),
      identityTests: identityTests(instance),
      losesCopies: isOpaque || instance.hasPassedCopy === true,
    }),
    sentConstants: [...(instance.sentConstants ?? [])].flatMap(({ createdAt }) => createdAt ?? []),
    comparedKeptCollections: comparedKeptCollections(instance),
    fieldsWithForeignValues: fieldsWithForeignValues(instance),
    unrestored: recovery.unrestored,
    fieldsWithEscapedConstants: fieldsWithEscapedConstants(instance),
    comparedConstants: comparisonsToWarnOf(compared, recovery),
    ...(mayDiffer.length > 0 && { mayDiffer }),
    ...(recovery.observation && { observesRestart: recovery.observation }),
    properties: [...(instance.root?.properties.keys() ?? []), ...(instance.inherited ?? [])],
    identities: identitiesIn(world, construction, isOpaque),
    opaque: [
      ...(started ? [started] : []),
      ...constructed.untracked,
      ...(instance.leaked ? [instance.leaked] : []),
      ...constructed.written,
      ...used,
      ...storedGenerators(instance, role.span),
      ...privateMembers(instance, role.span),
      ...compared.map(({ span, isUndeclared }) => ({
        why: isUndeclared ? COMPARED_UNDECLARED : COMPARED_CONSTANT,
        span,
      })),
      ...durableHandles(instance, durable, role.span),
      ...recovery.opaque,
      ...stored.lost(role.span),
      ...distinguishedMethods(instance),
      ...undeclaredFields(instance, fields, handlers, role.span),
      ...constructed.undescribed,
      ...changesBeforeDefinition(constructed),
    ]
      .slice(0, 1)
      .map(({ why, span }) => ({ why, span })),
  };
}

/**
 * Lists the unanalysed code that may replace a method before the role is defined. The runtime finds only later changes.
 *
 *     each(mixins, (mixin) => Object.assign(Base.prototype, mixin));
 *     @Role() export class Server extends Base {}
 */
function changesBeforeDefinition({ world, role }: Constructed): AnalysedRole["opaque"] {
  const roleClass = world.globals.get(role.slot)?.value;
  const why = {
    what: "code that may replace a method of its class or base class before the role is defined",
    fix: "move that code below the role's class",
  };
  return (roleClass === undefined ? [] : ancestryOf(world.terms, roleClass)).flatMap(({ exposureBeforeRole }) =>
    exposureBeforeRole === undefined ? [] : [{ why, span: exposureBeforeRole.span }],
  );
}

/** Lists the handlers whose payloads have a part that passes a test. */
function payloadsWith({ payloads }: Instance, test: (part: HeapObject) => boolean): readonly string[] {
  return [...(payloads ?? [])].flatMap(([name, { objects }]) => ([...reachable(objects)].some(test) ? [name] : []));
}

function describeField(
  { world, role, instance, initial, createsEmpty }: Constructed,
  name: string,
  type: Type,
  timers: () => readonly string[],
  isOpaque: boolean,
): Pick<Field, "is" | "initial" | "mayStartEmpty" | "copying" | "fault"> {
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
  // An injected store usually starts empty, whereas a record of options usually carries entries.
  const holders = instance.helpers?.get(name.slice(0, name.lastIndexOf("."))) ?? [];
  const isInStore = parts.length > 0 && holders.some(({ prototype }) => typeof prototype === "object");
  const isGiven = isInStore && type.objects.some(({ flags }) => flags.has("injected"));
  const mayStartEmpty = isGiven || (value.kind === "opaque" && createsEmpty(type));
  const fault = instance.failing?.get(member);
  return {
    is,
    ...(fault !== undefined && { fault }),
    ...(is.kind === "state" && { copying: examineCopying(type, role.span) }),
    ...(mayStartEmpty && { mayStartEmpty }),
    initial: withInherited(
      world,
      value,
      is.kind === "state" && is.shape.kind === "map" && type.objects.some(({ prototype }) => prototype === "Object"),
    ),
  };
}

function lazy<T>(compute: () => T): () => T {
  let result: T | undefined;
  return () => (result ??= compute());
}

function declareTimer(timer: TimerHandler): HandlerDeclaration {
  return { name: timer.name, span: timer.span, input: undefined, senders: [], open: false, timer };
}

/** A lookup in a record by an arbitrary string also finds what the record inherits, such as `constructor`. */
function withInherited({ terms }: ProgramContext, initial: Term, inherits: boolean): Term {
  return inherits && initial.kind === "record"
    ? { ...initial, spreads: [terms.unknown("an inherited property")] }
    : initial;
}

/** Returns the arguments of a handler: any payload of the declared type, and its sender. */
function receive(
  run: Activation,
  key: string,
  { input, parameters, senders, open: mayBeOpen, onlyServer }: ActivationInput,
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
          declaredType(input, {
            heap,
            definitions,
            key: `${key} payload`,
            origin: "message",
            open,
            mayHoldInvalidDates: open,
            span: run.span,
          }),
        );
  (run.instance.payloads ??= new Map()).set(run.name, { bits: payload.bits, objects: payload.objects });
  if (parameters !== undefined) return parameters.map((name) => load(run, payload, run.constant(name)));
  // A periodic timer and a start have no sender, which only the wrapper of a decorator can see.
  const bits = input === undefined && senders.length === 0 && run.instance.root !== undefined ? UNDEFINED : 0;
  return [payload, run.data(terms.pure("node", [terms.named("sender")]), { bits, objects: [sender] })];
}

/** Executes one handler once, under the current description of the heap. */
function activate(
  world: ProgramContext,
  instance: Instance,
  role: RoleDeclaration,
  stored: LoggedClasses,
  handler: HandlerDeclaration,
  definitions: Definitions,
  traces: boolean,
): Activation {
  role.beforeHandler?.(`${role.name}.${handler.name}`);
  effort.activations += 1;
  const run = new Activation(world, instance, "handler", handler.name, handler.span);
  // Nothing is sliced from a generated component.
  run.describesValues = !run.isSummary && role.state === undefined;
  const { root } = instance;
  if (root === undefined) {
    const { why, span } = instance.unconstructed ?? {
      why: {
        what: "a constructor that may return another object, or that always throws",
        fix: "let the constructor only initialise `this`, because the system creates each node",
      },
      span: role.span,
    };
    return abandon(run, role, why, span);
  }
  if (instance.precision === "skipped") return abandon(run, role, SKIPPED);
  const self: Data = run.data(run.terms.pure("this", []), pointerTo(root), { path: [], after: 0, scope: undefined });
  const { timer } = handler;
  const method = timer ? run.undefined : load(run, self, run.constant(handler.variant?.message ?? handler.name));
  run.isInitialTimer = timer !== undefined;
  run.variant = handler.variant;
  run.component = handler.component;
  run.entersStage = instance.stages?.has(handler.name) === true;
  run.instruction = handler;
  run.storesFunctions = true;
  run.traces = traces;
  if (handler.input === undefined && handler.replies !== true)
    run.loopWatch = { uses: [], loops: [], requests: new Set(), outerObjects: new Set() };
  const usage = { discards: handler.replies !== true, awaits: true };
  try {
    const result = timer
      ? fireTimers(run, timer, (callee, receiver, args) => call(run, inline, callee, receiver, args, usage))
      : call(run, inline, method, self, receive(run, `${instance.key} ${handler.name}`, handler, definitions), usage);
    if (handler.replies === true) reply(run, result);
    run.traces = false;
    runStoredFunctions(run, role.fields);
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    return abandon(
      new Activation(world, instance, "handler", handler.name, handler.span),
      role,
      "code that is nested more deeply than the analysis can follow",
    );
  }
  refuseObjectsOutsideEntries(run);
  run.entryLoops = run.loopWatch && describeLoops(run, run.loopWatch);
  for (const { value, span, from, to } of refutedMoves(run))
    share(run, value, { span, source: "move", from, field: to });
  accountForUntracked(run);
  // A view outlives its activation only if that activation stores it.
  for (const [object, span] of run.viewed)
    if (reachable([...run.published]).has(object)) world.heap.markViewed(object, span);
  for (const { name, isDurable } of role.fields) {
    const what = isDurable ? (unstorableIn(instance, name) ?? stored.refusedIn(name)) : undefined;
    if (what !== undefined) noteFailing(run, name, `the field may hold ${what}, which the log cannot store`);
  }
  return run;
}

/** Lets an activation do anything, also with what the role's code shares with other roles. */
function abandon(run: Activation, { slot }: RoleDeclaration, why: Reason, span = run.span): Activation {
  const own = run.world.globals.get(slot)?.value ?? run.never;
  escape(run, [own], [], { why, span, reported: false, keepsClasses: true, createsRoles: true });
  run.giveUp(why, span);
  return run;
}

/** Executes the function that a plan gives as a routing key, and lists what keeps a sender from evaluating it. */
export function analyseKey(
  world: ProgramContext,
  code: IrFunction,
  message: ActivationInput,
  definitions: Definitions,
): AnalysedKey {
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
      ...inexact.map((construct) =>
        hasKind(construct.why, "zone")
          ? { ...construct, why: withDefaultFix(construct.why, "use a UTC method, or one that ignores the locale") }
          : construct,
      ),
      ...inputs.map(({ name, span }) => ({ why: `\`${name}()\` differs between two messages with one key`, span })),
      ...effects.map(({ span }) => ({ why: "a key only computes a value: it sends and changes nothing", span })),
      ...throws
        .filter(({ isPureCall }) => isPureCall !== true)
        .map(({ why, span }) => ({ why: `${why}, and a sender must not fail`, span })),
      ...(isKey ? [] : [{ why: NO_PRIMITIVE_KEY, span: code.span }]),
    ];
    return { parts, problems };
  }
}

/** A warning would add nothing to the refusal of a comparison with a durable field. */
function comparisonsToWarnOf(
  compared: ReturnType<typeof comparedConstants>,
  { unrestored }: Recovery,
): readonly Span[] {
  if (unrestored.some(({ comparedAt }) => comparedAt !== undefined)) return [];
  return compared.filter(({ isUndeclared }) => !isUndeclared).map(({ span }) => span);
}

export function sharedObjects({ heap }: ProgramContext): readonly HeapObject[] {
  return [...heap.all()].filter((object) => isOfModule(object) || object.origin === "library");
}

function identitiesIn(
  world: ProgramContext,
  { instance: { root }, log: { events } }: Activation,
  isOpaque: boolean,
): Identities {
  const creators = (test: (object: HeapObject) => boolean): readonly Span[] =>
    sharedObjects(world).flatMap((object) => (test(object) ? (object.createdAt ?? []) : []));
  return {
    compared: creators(({ witnesses, flags }) => witnesses.comparedAt !== undefined || flags.has("classTested")),
    received: creators(({ flags }) => flags.has("injectedPrototype")),
    named: creators(({ flags }) => flags.has("nameRead")),
    primitives: [...(root?.properties ?? [])].flatMap(([name, { objects }]) => (objects.length === 0 ? [name] : [])),
    failing: events.flatMap(({ kind, stack, span }) => (kind === "throw" || kind === "opaque" ? [...stack, span] : [])),
    isIncomplete: isOpaque || [...world.heap.all()].some(({ callee }) => callee?.kind === "trusted"),
  };
}

export function escapedIn(world: ProgramContext): readonly (HeapObject | Binding)[] {
  const objects = sharedObjects(world);
  const captured = objects.flatMap(({ callee }) =>
    callee?.kind === "closure" ? [...callee.closure.bindings.values()] : [],
  );
  return [...objects, ...world.globals.values(), ...captured].filter(({ escape }) => escape !== undefined);
}
