/**
 * The entry of the analysis. It evaluates the modules and each role's constructor, which gives the initial heap, and then
 * repeats the handlers until the heap stops changing.
 */
import type { Definitions, Schema } from "../../decorators/schema.ts";
import type { OpaqueConstruct } from "../model/effect.ts";
import type { Field } from "../model/protocol.ts";
import type { Span } from "../model/span.ts";
import type { Term } from "../model/term.ts";
import { declaredType, isPlainSchema, withDeclared } from "./domain/declaredTypes.ts";
import { Heap, reachable } from "./domain/heap.ts";
import { Terms } from "./domain/terms.ts";
import { NOTHING, pointerTo, primitive, STRING, UNDEFINED } from "./domain/types.ts";
import type { Data, Value } from "./domain/values.ts";
import { call } from "./interpreter/calls.ts";
import { inline, runCode } from "./interpreter/execute.ts";
import { fieldRole, latticeOf } from "./interpreter/fields.ts";
import { forgetWritten, type Forget } from "./interpreter/forgetting.ts";
import { constructRole, initializeModules, type Construction } from "./interpreter/initialHeap.ts";
import { resultsOf, type Analysed } from "./interpreter/results.ts";
import type { Code, Program } from "./ir/ir.ts";
import { Activation, type Instance, type World } from "./memory/activation.ts";
import { observe } from "./memory/observe.ts";
import { accountForUntracked } from "./memory/state.ts";
import { conforms } from "./operations/conformance.ts";
import { knownElements } from "./operations/iteration.ts";
import { NODE } from "./operations/objects.ts";
import { load } from "./operations/properties.ts";

export type { Analysed, Forget };

/** The declarations of a protocol. */
export interface Declarations {
  readonly roles: readonly RoleDeclaration[];
  readonly definitions: () => Definitions;
  /** Returns the declared payload of a message, or undefined if its handler has no parameter. */
  readonly payloadOf: (role: string, message: string) => Schema | undefined;
  /** Returns the result type of the function that a call of `pure` or `injective` yields. */
  readonly trustedResult: (call: Span) => Schema;
}

export interface RoleDeclaration extends Omit<Construction, "fields"> {
  readonly name: string;
  readonly fields: readonly FieldDeclaration[];
  readonly handlers: readonly HandlerDeclaration[];
  readonly forgets: readonly Forget[];
}

export interface FieldDeclaration {
  readonly name: string;
  readonly schema: () => Schema;
  /** The names of the timers, if the field holds timers. */
  readonly timers: () => readonly string[];
  /** The field counts as state even if no handler of this class writes it. */
  readonly isState?: true;
}

export interface HandlerDeclaration extends Message {
  readonly name: string;
  readonly span: Span;
}

/** What starts an activation. */
export interface Message {
  /** The type of the payload, `timerKey` for a one-shot timer, or undefined if the handler receives nothing. */
  readonly input: Schema | "timerKey" | undefined;
  readonly senders: readonly string[];
  /** A server may send the message, and may add properties to it. */
  readonly open: boolean;
}

export interface AnalysedRole {
  readonly fields: ReadonlyMap<string, Pick<Field, "is" | "initial">>;
  readonly handlers: ReadonlyMap<string, Analysed>;
  /** The reasons why the role as a whole cannot be rewritten. */
  readonly opaque: readonly OpaqueConstruct[];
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
  /** @param code Returns the key function. */
  key(code: Code, message: Message): AnalysedKey;
}

export function analyse(program: Program, declarations: Declarations, span: Span): Analysis {
  const heap = new Heap();
  const world: World = {
    program,
    heap,
    terms: new Terms(span),
    globals: new Map(),
    roles: declarations.roles.map(({ slot }) => slot),
    clock: 0,
    trustedResult: (site) => {
      const schema = declarations.trustedResult(site);
      return declaredType(schema, {
        heap,
        definitions: declarations.definitions(),
        key: `result ${String(heap.idOf(site))}`,
        origin: "restored",
        open: false,
        span: site,
      });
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
      run.discards = false;
      return call(run, inline, callee, receiver, args);
    },
  };
  initializeModules(world, span);
  const roles = declarations.roles.map((role, i) =>
    prepare(world, role, `${String(i)} ${role.name}`, declarations.definitions),
  );
  // A handler of one role can make a module object escape, which matters to the handlers of all roles.
  const escaped = (): number =>
    [...heap.all()].filter(({ origin, escape }) => origin === "module" && escape !== undefined).length;
  let results: readonly AnalysedRole[] = [];
  for (let known = -1; known !== escaped();) {
    known = escaped();
    results = roles.map((converge) => converge());
  }
  return { roles: results, key: (code, message) => analyseKey(world, code, message, declarations.definitions()) };
}

function prepare(world: World, role: RoleDeclaration, key: string, known: () => Definitions): () => AnalysedRole {
  const definitions = known();
  const { heap } = world;
  const instance: Instance = { key, root: undefined, state: new Set(), moduleObjects: new Map() };
  const escapedBefore = new Set([...heap.all()].filter(({ escape }) => escape !== undefined));
  const { initial } = constructRole(
    world,
    instance,
    { ...role, fields: role.fields.map(({ name }) => name) },
    definitions,
  );
  const written = [...heap.all()].flatMap((object) =>
    object.origin === "module" && !escapedBefore.has(object) && object.kind !== "foreign" ? (object.escape ?? []) : [],
  );
  const { root } = instance;
  for (const { name, schema, isState } of root === undefined ? [] : role.fields) {
    const type = root?.properties.get(name) ?? primitive(UNDEFINED);
    const isLattice = type.objects.some((object) => latticeOf(object) !== undefined);
    if (isState === true || isLattice) instance.state.add(name);
    const declared = type.objects.some(({ kind }) => kind === "handle") ? undefined : schema();
    if (root === undefined || declared === undefined || !isPlainSchema(declared, known())) continue;
    const declaration = {
      heap,
      definitions: known(),
      key: `${key} field ${name}`,
      origin: "restored",
      open: false,
      span: role.span,
    } as const;
    root.properties.set(name, withDeclared(type, declared, declaration));
  }

  function converge(): AnalysedRole {
    const runs = new Map<HandlerDeclaration, { readonly run: Activation; readonly version: number }>();
    // The first round mostly discovers which fields are state, so it records no trace.
    for (const handler of role.handlers) activate(world, instance, role, handler, definitions, false);
    for (
      let stale = role.handlers;
      stale.length > 0;
      stale = role.handlers.filter((handler) => runs.get(handler)?.version !== heap.version)
    ) {
      for (const handler of stale) {
        const { version } = heap;
        runs.set(handler, { run: activate(world, instance, role, handler, definitions, true), version });
      }
    }
    const handlers = new Map([...runs].map(([{ name }, { run }]) => [name, resultsOf(run)]));
    const isOpaque = [...handlers.values()].some(({ opaque }) => opaque.length > 0);
    const used = [...instance.moduleObjects].flatMap(([object, span]) =>
      object.escape === undefined || object.kind === "foreign" || escapedBefore.has(object)
        ? []
        : [{ why: "a module object that is modified or escapes", span }],
    );
    return {
      fields: new Map(role.fields.map((field) => [field.name, describeField(field, isOpaque)])),
      handlers,
      opaque: [...written, ...used].slice(0, 1).map(({ why, span }) => ({ why, span })),
    };
  }

  function describeField({ name, timers }: FieldDeclaration, isOpaque: boolean): Pick<Field, "is" | "initial"> {
    const type = root?.properties.get(name) ?? NOTHING;
    const isHandle =
      type.objects.length > 0 &&
      type.objects.every(({ kind }) => kind === "handle" || kind === "function" || kind === "regexp");
    // Opaque code may write any field.
    const mayChange = isOpaque
      ? !isHandle
      : [...reachable(type.objects)].some(
          (object) => object !== root && object.origin === "constructor" && object.written.size > 0,
        );
    const is = fieldRole(type, instance.state.has(name) || mayChange, timers);
    const value = initial.get(name) ?? world.terms.unknown("an initial value that is not written out");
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

/** A lookup in a record by an arbitrary string also finds what the record inherits, such as `constructor`. */
function withInherited({ terms }: World, initial: Term, inherits: boolean): Term {
  return inherits && initial.kind === "record"
    ? { ...initial, spreads: [terms.unknown("an inherited property")] }
    : initial;
}

function receive(
  run: Activation,
  key: string,
  { input, senders, open }: Message,
  definitions: Definitions,
): readonly Value[] {
  const { heap, terms } = run;
  if (input === "timerKey") return [run.data(terms.named("timerKey"), primitive(STRING))];
  const sender = heap.object(
    `${key} sender`,
    "handle",
    "library",
    (object) => (object.handle = { kind: "sender", roles: senders }),
  );
  const payload =
    input === undefined
      ? run.undefined
      : run.data(
          terms.payload([]),
          declaredType(input, { heap, definitions, key: `${key} payload`, origin: "message", open, span: run.span }),
        );
  return [payload, run.data(terms.pure(NODE, [terms.named("sender")]), pointerTo(sender))];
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
    run.giveUp("a class whose construction is not analysed", role.span);
    return run;
  }
  const self: Data = run.data(run.terms.pure("this", []), pointerTo(root), { path: [], after: 0, scope: undefined });
  const method = load(run, self, run.constant(handler.name));
  run.instruction = handler;
  [run.traces, run.discards] = [traces, true];
  call(run, inline, method, self, receive(run, `${instance.key} ${handler.name}`, handler, definitions));
  [run.traces, run.discards] = [false, false];
  accountForUntracked(run);
  run.stack = [];
  for (const forget of role.forgets) forgetWritten(run, self, forget);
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
    const parts = ((value.kind === "local" ? knownElements(run, value) : undefined) ?? [value]).map((part) =>
      observe(run, part),
    );
    if (world.heap.version !== version) continue;
    const { opaque, inexact, effects, throws } = resultsOf(run);
    const problems = [
      ...opaque,
      ...inexact,
      ...effects.map(({ span }) => ({ why: "a key only computes a value: it sends and changes nothing", span })),
      ...throws.map(({ why, span }) => ({ why: `${why}, and a sender must not fail`, span })),
    ];
    return { parts, problems };
  }
}
