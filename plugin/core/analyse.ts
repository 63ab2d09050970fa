/**
 * The entry of the analysis. It evaluates the modules and each role's constructor, which gives the initial heap, and
 * then repeats the handlers until the heap stops changing. A *world* is one evaluation of the modules, with its heap.
 *
 * This file decides whether each role gets a world of its own, and which arguments its constructor is analysed for.
 * Accepted, because the analysis follows the default, and the system then refuses any other argument:
 *
 *     constructor(private now: () => number = Date.now) {}
 *     @On() put(m: { id: string }) { this.totals.set(m.id, this.now()); }
 *
 * `put` is opaque with this constructor, because the application may pass any code:
 *
 *     constructor(private now: () => number) {}
 */
import type { Omitted, Schema } from "../../decorators/schema.ts";
import { omitting } from "../../decorators/omittedArguments.ts";
import type { Span } from "../model/span.ts";
import { declaredType } from "./domain/declaredTypes.ts";
import { Heap, reachable, type HeapObject } from "./domain/heap.ts";
import { Terms } from "./domain/terms.ts";
import { primitive, STRING, UNDEFINED, union, type Type } from "./domain/types.ts";
import type { Binding } from "./domain/values.ts";
import { call } from "./interpreter/calls.ts";
import { inline } from "./interpreter/execute.ts";
import { useEntry } from "./interpreter/isolatedEntries.ts";
import { withinLimits } from "./interpreter/unfinishedInitialisation.ts";
import { constantsUsed } from "./initialisation/constants.ts";
import { initializeModules } from "./initialisation/initialHeap.ts";
import { distrustLateChanges, type Loading } from "./initialisation/loading.ts";
import {
  distrustModuleState,
  dependsOnApplication,
  exportedConstants,
  freezeForEntry,
  modifiedAt,
} from "./initialisation/moduleState.ts";
import { scheduleFor, UNRECORDED } from "./incremental/replay.ts";
import { ReplayMismatch } from "./incremental/stateDiffer.ts";
import type { IrProgram } from "./ir/ir.ts";
import type { ProgramContext } from "./memory/activation.ts";
import { effort } from "./memory/precision.ts";
import { conforms } from "./operations/conformance.ts";
import type { Declarations, RoleDeclaration, AnalysedRole, Analysis, Coverage } from "./declarations.ts";
import { analyseKey, escapedIn, prepare, sharedObjects, type PreparedRole } from "./analyseRole.ts";

/**
 * Analyses each role in a world of its own, so that its result does not depend on the others and an editor can keep it.
 * Roles share only the modules. If anything changes those, the roles are analysed together instead.
 */
export function analyse(program: IrProgram, declarations: Declarations, span: Span): Analysis {
  const unsettled: ProgramContext["unsettled"] = new Map();
  const create = (): LoadedWorld => createWorld(program, declarations, unsettled, span);
  const chosen: Attempt[] = [];
  for (const role of declarations.roles) {
    const willRunTogether = chosen.some(({ result }) => result === undefined);
    const isAttemptWasted = willRunTogether && !hasChoice(role, declarations);
    chosen.push(isAttemptWasted ? { role, result: undefined } : chooseArguments(create, role, declarations));
  }
  const roles = chosen.map(({ role }) => role);
  const together = (execution = execute(create(), roles, declarations)): Analysis => {
    const { world, escaped } = execution;
    const analysis = analyseTogether(execution, declarations);
    const changed = escapedIn(world).filter((subject) => !escaped.has(subject));
    return distrustLateChanges(world, world.loading, changed) ? together() : analysis;
  };
  const separate = chosen.flatMap(({ result }) => result ?? []);
  if (separate.length < chosen.length) return together(chosen[0]?.execution);
  const alone = separate.map((result) => result.alone);
  const world = create();
  const known = moduleChanges(world);
  distrustModuleState(world, declarations.topLevel);
  if (moduleChanges(world) !== known) return together(chosen[0]?.execution);
  return {
    roles: separate.map(({ role }) => role),
    alone,
    droppedCallbacks: alone.flatMap(({ droppedCallbacks }) => droppedCallbacks),
    printedFunctions: alone.flatMap(({ printedFunctions }) => printedFunctions),
    unanalysedCalls: alone.flatMap(({ unanalysedCalls }) => unanalysedCalls),
    constants: alone.flatMap(({ constants }) => constants),
    executed: alone.flatMap(({ executed }) => executed),
    ...queriesOf(world, declarations),
  };
}

/**
 * Analyses generated components in one world. The analysis of their roles has already chosen the arguments, and has
 * found what the application can change in the modules.
 */
export function analyseComponents(program: IrProgram, declarations: Declarations, span: Span): Analysis {
  const world = createWorld(program, declarations, new Map(), span);
  const { results } = execute(world, declarations.roles, declarations);
  return { roles: results, alone: undefined, ...coverageOf(world), constants: [], ...queriesOf(world, declarations) };
}

/** Describes the arguments of a role's constructor that remain if some are omitted. */
function remaining({ parameters }: RoleDeclaration, omitted: Omitted | undefined, declarations: Declarations): string {
  return JSON.stringify(omitting(omitted, parameters, declarations.definitions()));
}

function hasChoice(role: RoleDeclaration, declarations: Declarations): boolean {
  if (mayTakeHandles(role)) return true;
  const choices = [undefined, "wrappers", "code", "instances"] as const;
  return new Set(choices.map((omitted) => remaining(role, omitted, declarations))).size > 1;
}

function mayTakeHandles({ parameters }: RoleDeclaration): boolean {
  return parameters.some(({ handle }) => handle !== undefined);
}

/** Handles come last, because they confine a service to threads. */
function chooseArguments(create: () => LoadedWorld, declared: RoleDeclaration, declarations: Declarations): Attempt {
  const { known } = declared;
  if (known !== undefined) {
    const { omitted, takesHandles } = known.role;
    return { role: { ...declared, omitted, takesHandles }, result: known };
  }
  const copied = chooseOmitted(create, declared, declarations);
  if (copied.isOpaque !== true || !mayTakeHandles(declared)) return copied;
  return chooseOmitted(create, { ...declared, takesHandles: true }, declarations);
}

/**
 * Analyses a role for all arguments or, if it is then opaque, for those that leave its injected code to the defaults.
 * The compiler cannot see the code that an application passes, but it can follow a default.
 */
function chooseOmitted(create: () => LoadedWorld, declared: RoleDeclaration, declarations: Declarations): Attempt {
  const attempt = (role: RoleDeclaration): Attempt => analyseEdited(create, role, declarations);
  const isFollowed = ({ result, isOpaque }: Attempt): boolean => result !== undefined && isOpaque !== true;
  const differ = (a: Omitted | undefined, b: Omitted): boolean =>
    remaining(declared, a, declarations) !== remaining(declared, b, declarations);
  let best = attempt(differ(undefined, "wrappers") ? { ...declared, omitted: "wrappers" } : declared);
  // Omitting an argument would only make a system refuse it.
  const isSkipped = (best.result?.role ?? best.execution?.results[0])?.isSkipped === true;
  if (isSkipped) return best.role === declared ? best : attempt({ ...declared, precision: "skipped" });
  if (!isFollowed(best) && differ("wrappers", "code")) best = attempt({ ...declared, omitted: "code" });
  if (isFollowed(best) || !differ("code", "instances")) return best;
  const last = attempt({ ...declared, omitted: "instances" });
  return isFollowed(last) ? last : best;
}

/** Roles whose handlers have run in one world, and that can run again if the modules change. */
interface Execution {
  readonly world: LoadedWorld;
  readonly results: readonly AnalysedRole[];
  readonly converge: () => readonly AnalysedRole[];
  /** The objects and variables that had escaped when the modules had loaded. */
  readonly escaped: ReadonlySet<HeapObject | Binding>;
  /** The result of `moduleChanges` before the handlers ran. */
  readonly changes: number;
}

function execute(
  world: LoadedWorld,
  roles: readonly RoleDeclaration[],
  { definitions }: Declarations,
  begin = (role: PreparedRole): AnalysedRole => role.analyse(),
): Execution {
  const escaped = new Set(escapedIn(world));
  const prepared = roles.map((role, i) => prepare(world, role, `${String(i)} ${role.name}`, definitions));
  const converge = (): readonly AnalysedRole[] => prepared.map((role) => role.analyse());
  const changes = moduleChanges(world);
  return { world, results: prepared.map(begin), converge, escaped, changes };
}

interface Attempt {
  readonly role: RoleDeclaration;
  /** Undefined if the role changes the modules. */
  readonly result: RoleDeclaration["known"];
  /** Absent if the role has not been analysed here. */
  readonly isOpaque?: boolean;
  /** Set for the only role of a program, whose joint analysis would begin by repeating it. */
  readonly execution?: Execution;
}

/** Replays the earlier analysis of an edited role if it can, and otherwise starts afresh. */
function analyseEdited(create: () => LoadedWorld, role: RoleDeclaration, declarations: Declarations): Attempt {
  try {
    return analyseAlone(create(), role, declarations);
  } catch (error) {
    if (!(error instanceof ReplayMismatch) || role.edit === undefined) throw error;
    const attempt = analyseAlone(create(), { ...role, edit: { ...role.edit, earlier: undefined } }, declarations);
    return { ...attempt, role };
  }
}

function analyseAlone(world: LoadedWorld, declaration: RoleDeclaration, declarations: Declarations): Attempt {
  const known = moduleChanges(world);
  let schedule = UNRECORDED;
  const execution = execute(world, [declaration], declarations, (prepared) => {
    schedule = scheduleFor(world, prepared.instance, declaration);
    return prepared.analyse(schedule);
  });
  const [role] = execution.results;
  const constants = constantsUsed(world, world.loading, declarations.topLevel);
  const exposed = sharedObjects(world).flatMap(({ exposure, callee }) =>
    exposure !== undefined && callee?.kind === "closure" ? [callee.closure.code().span] : [],
  );
  const alone = { ...coverageOf(world), constants, exposed: [...exposed, ...world.entryCode] };
  const result = role !== undefined && moduleChanges(world) === known ? { role, alone } : undefined;
  const isOpaque = role === undefined || [role, ...role.handlers.values()].some(({ opaque }) => opaque.length > 0);
  schedule.finish(result !== undefined && !isOpaque);
  return { role: declaration, result, isOpaque, ...(declarations.roles.length === 1 && { execution }) };
}

function coverageOf({ violations, executed }: ProgramContext): Coverage {
  return {
    executed: [...executed],
    droppedCallbacks: [...violations.droppedCallbacks],
    printedFunctions: [...violations.printedFunctions],
    unanalysedCalls: [...violations.unanalysedCalls],
  };
}

function analyseTogether(execution: Execution, declarations: Declarations): Analysis {
  const { world, converge } = execution;
  let { results, changes } = execution;
  const coverage = coverageOf(world);
  distrustModuleState(world, declarations.topLevel);
  // A handler of one role can make a module object escape, which matters to the handlers of all roles.
  while (changes !== moduleChanges(world)) {
    changes = moduleChanges(world);
    results = converge();
  }
  const constants = constantsUsed(world, world.loading, declarations.topLevel);
  return { roles: results, alone: undefined, ...coverage, constants, ...queriesOf(world, declarations) };
}

/** Counts the shared objects and variables that have escaped or been modified. The count only grows. */
function moduleChanges(world: ProgramContext): number {
  const exposed = sharedObjects(world).filter(({ exposure }) => exposure !== undefined);
  return escapedIn(world).length + exposed.length + world.violations.modified.size;
}

function queriesOf(
  world: LoadedWorld,
  declarations: Declarations,
): Pick<Analysis, "loading" | "modifiedAt" | "dependsOnApplication" | "exportedConstants" | "key"> {
  return {
    loading: world.loading,
    modifiedAt: (slot, property) => modifiedAt(world, slot, property),
    dependsOnApplication: (slot) => dependsOnApplication(world, declarations.topLevel, slot),
    exportedConstants: () => exportedConstants(world, declarations.topLevel),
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

/**
 * Describes the received errors whose classes have members, which `catch (error) { error.retryAt() }` may run. Every
 * `catch` allows for an error with arbitrary data anyway.
 */
function rejectionsOf({ heap, prototypeOf }: ProgramContext, classes: readonly string[]): Type {
  const hasMembers = ({ properties, prototype, escape }: HeapObject): boolean => {
    if (properties.size > 1 || escape !== undefined) return true;
    return typeof prototype === "object" && prototype.objects.some(hasMembers);
  };
  const objects = classes.flatMap((name) => {
    const prototype = prototypeOf(name);
    if (prototype?.objects.some(hasMembers) !== true) return [];
    return heap.object(`rejection ${name}`, "record", "handler", (error) => {
      error.prototype = prototype;
      error.flags.add("open");
      error.properties.set("message", primitive(STRING)).set("name", primitive(STRING));
    });
  });
  return { bits: 0, objects };
}

type LoadedWorld = ProgramContext & { readonly loading: Loading };

/** Returns a world in which the modules have been evaluated. */
function createWorld(
  program: IrProgram,
  declarations: Declarations,
  unsettled: ProgramContext["unsettled"],
  span: Span,
): LoadedWorld {
  effort.worlds += 1;
  const heap = new Heap();
  const world: ProgramContext = {
    program,
    heap,
    terms: new Terms(span),
    globals: new Map(),
    sharedVariables: new Map(),
    counters: new Map(),
    unsettled,
    replyOf: (role, message, site) => {
      const reply = declarations.replyOf(role, message);
      const declaration = { heap, key: `reply ${role} ${message}`, origin: "message", open: true, span: site } as const;
      return reply && declaredType(reply, { ...declaration, definitions: declarations.definitions() });
    },
    rejections: () => rejectionsOf(world, declarations.errors),
    hasMember: declarations.hasMember,
    roles: declarations.roles.map(({ slot }) => slot),
    decorators: [],
    clock: 0,
    violations: {
      modified: new Map(),
      droppedCallbacks: new Set(),
      printedFunctions: new Set(),
      unanalysedCalls: new Set(),
    },
    readVariables: new Set(),
    executed: new Set(),
    readFromOtherObjects: new Set(),
    prototypeOf: (name) => {
      const slot = declarations.classNamed(name);
      const binding = slot && world.globals.get(slot);
      // An argument or a restored object leads to this class, even if no handler names it.
      if (binding !== undefined) world.readVariables.add(binding);
      const value = binding?.value;
      return value?.kind === "data" && value.objects.length === 1
        ? value.objects[0]?.properties.get("prototype")
        : undefined;
    },
    parameterNames: declarations.parameterNames,
    trustedResult: (site) => {
      const type = typeOf(heap, declarations, declarations.trustedResult(site), "result", site);
      for (const object of reachable(type.objects)) {
        heap.flag(object, "pureResult");
        if (object.flags.has("open")) heap.flag(object, "openPureResult");
      }
      if (!declarations.hasUncheckedResult(site)) return type;
      // The sender of the text chooses the shape of `JSON.parse(unseal(ticket)) as Voucher`.
      const parsed = heap.anyData(`unchecked result ${String(heap.idOf(site))}`, "restored", "json");
      for (const object of parsed.objects) heap.flag(object, "parsed");
      return [type, parsed, primitive(UNDEFINED)].reduce(union);
    },
    fitsParameter: (run, site, position, value) => {
      const admitted = declarations.trustedParameter(site, position);
      const constant = value.kind === "data" && value.term.kind === "literal" ? value.term.value : undefined;
      // Conformance compares only the kind of a literal.
      const members = admitted.filter((member) => member.kind !== "literal" || member.value === constant);
      return conforms(run, value, { kind: "union", members }, declarations.definitions());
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
    call: (run, callee, receiver, args) => call(run, inline, callee, receiver, args),
    useEntry,
    declaredResult: declarations.declaredResult,
    freezeForEntry: (objects) => freezeForEntry(world, declarations.topLevel, objects),
    entryCode: new Set(),
  };
  const loading = withinLimits(world, () => initializeModules(world, declarations.topLevel, span));
  return Object.assign(world, { loading });
}
