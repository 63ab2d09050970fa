/**
 * Executes the calls that the runtime implements: sends, timers, journals and lattices. It decides which effect each
 * one is, where a message goes, and whether encoding its payload may throw.
 *
 * Exact, as one send to all clients:
 *
 *     @On() announce(m: { text: string }) { for (const client of this.clients) client.got({ text: m.text }); }
 *
 * Opaque, because the codec would run the getter:
 *
 *     @On() announce(m: { text: string }, from: Ref<Client>) { from.got({ get text() { return m.text; } }); }
 */
import type { Destination } from "../../model/effect.ts";
import type { Operator } from "../../model/operator.ts";
import type { Span } from "../../model/span.ts";
import type { Term } from "../../model/term.ts";
import { leavesOf } from "../domain/choices.ts";
import {
  isComputed,
  isNested,
  isOfApplication,
  isRepeated,
  isSender,
  reachable,
  type HeapObject,
} from "../domain/heap.ts";
import { BOOLEAN, NOTHING, NULLISH, NUMBER, pointerTo, primitive, STRING, union, type Type } from "../domain/types.ts";
import {
  bitsOf,
  isPrimitive,
  type Closure,
  type Data,
  type LocalObject,
  type Value,
  type Handle,
} from "../domain/values.ts";
import { LATTICES } from "../library/riven.ts";
import type { RivenPrimitive } from "../library/row.ts";
import type { Activation } from "../memory/activation.ts";
import { dispatch, required, type Case } from "../memory/dispatch.ts";
import { contentsOf, encodingFailure, observe, peek, partsOf } from "../memory/observe.ts";
import { closuresOf } from "../memory/unanalysed/escape.ts";
import { publish, summarise } from "../memory/publish.ts";
import { locationAt, query, update } from "../memory/state.ts";
import { allArguments, argumentAt, type Given } from "./arguments.ts";
import { entryKey, get, includes, insert, size } from "./collections.ts";
import { promise, suspend } from "./continuations.ts";
import { allocate, handleValue, fieldOfHandle, idOf, memberOf } from "./objects.ts";
import { objectsOf, operand, unanalysed } from "./operators.ts";
import { load, writable } from "./properties.ts";
import { define } from "./assignments.ts";
import { createSink } from "./sinks.ts";
import { writesOlder } from "../memory/events.ts";

/** Sends a message to a node. */
export function send(run: Activation, message: string, receiver: Value, args: Given): Value {
  const [names, ...others] = objectsOf(run, receiver)
    .flatMap(rolesOf)
    .map((role) => run.world.parameterNames(role, message));
  if (others.some((listed) => listed?.join() !== names?.join()))
    return unanalysed(run, "a message to one of several roles that list different parameters", allArguments(args));
  const given = names === undefined ? undefined : recordOf(run, names, args);
  const content = (): Value => given ?? argumentAt(run, args, 0);
  const payload = (given ?? allArguments(args)[0]) && encoded(run, content());
  return dispatch(run, required(run, receiver), (node) => {
    const [object] = node.kind === "data" ? node.objects : [];
    const target = object?.handle && node.kind === "data" ? targetOf(run, node, object, object.handle) : undefined;
    if (target === undefined || run.phase !== "handler")
      return run.giveUp("a message that is not sent by a handler to a node");
    const isProven = !run.traces || run.probe(() => run.world.conforms(run, target.roles, message, content()));
    run.perform({ kind: "send", ...target, message, ordinal: 0, payload, ...(!isProven && { unproven: true }) });
    const replies = target.roles.map((role) => run.world.replyOf(role, message, run.span));
    if (replies.every((reply) => reply === undefined)) return run.undefined;
    const result = awaitReply(
      run,
      replies.reduce<Type>((all, reply) => union(all, reply ?? NOTHING), NOTHING),
    );
    return replies.includes(undefined) ? run.anyOf([result, run.undefined], []) : result;
  });
}

/** Returns the promise of a request. */
export function awaitReply(run: Activation, reply: Type): Data {
  suspend(run);
  const result = promise(run, reply);
  for (const pending of result.objects) run.heap.addKeys(pending, run.world.rejections());
  run.loopWatch?.requests.add(result.term);
  return result;
}

/** Lists the roles of the nodes that an object may refer to. */
function rolesOf({ handle }: HeapObject): readonly string[] {
  if (handle === undefined) return [];
  if ("roles" in handle) return handle.roles;
  return "role" in handle ? [handle.role] : [];
}

/** Builds the payload that the runtime sends to a handler that lists its parameters. */
export function recordOf(run: Activation, names: readonly string[], args: Given): Value {
  const record = allocate(run, "record", "arguments");
  for (const [i, name] of names.entries()) define(run, record, run.constant(name), argumentAt(run, args, i));
  return record;
}

function targetOf(
  run: Activation,
  { term }: Data,
  object: HeapObject,
  handle: Handle,
): { readonly destination: Destination; readonly roles: readonly string[] } | undefined {
  if (handle.kind === "sender") {
    if (isSender(object)) return { destination: { kind: "reply" }, roles: handle.roles };
    run.inexact("a message to a sender that may be that of another activation");
    return {
      destination: { kind: "one", field: fieldOfHandle(object).field, id: idOf(run, term) },
      roles: handle.roles,
    };
  }
  if (handle.kind === "only")
    return { destination: { kind: "only", field: fieldOfHandle(object).field }, roles: [handle.role] };
  if (handle.kind !== "member") return undefined;
  const { field, others } = fieldOfHandle(handle.of);
  const id = idOf(run, term);
  const isLoopVariable = term.kind === "pure" && term.op === "each node";
  const isEach = isLoopVariable && id.kind === "element" && run.terms.scopeOf(id)?.closed === false;
  return { destination: isEach ? { kind: "all", field, others } : { kind: "one", field, id }, roles: [handle.role] };
}

const TOO_DEEP = {
  what: "the value may be too deep to encode, because `JSON.parse`, a `pure` function, a loop, a recursion or a chain of clones has built a part of it",
  fix: "replace that code by `structuredClone` if it only copies. Otherwise keep the part as JSON text, and let the receiver parse it",
};

const UNCHECKED = {
  what: "the result of a `pure` function may have undeclared properties, which may be too deep to encode",
  fix: "copy its declared properties by name into a new record",
};

/** Reads a value as the codec does. */
export function encoded(run: Activation, value: Value): Term {
  if (isPrimitive(value)) return observe(run, value);
  const contents = contentsOf(run, value);
  const accessors = [...contents.locals, ...contents.objects].filter(({ kind }) => kind === "accessor");
  if (accessors.length > 0) {
    // The heap describes a function in a property of an instance as an accessor too.
    const isGetter = accessors.some((accessor) => "log" in accessor || accessor.callee === undefined);
    const what = isGetter ? "a getter, which the codec would run" : "an instance with a function in a property";
    return unanalysed(run, `a message, a reply or a journal entry that may contain ${what}`, [value]).term;
  }
  if ([...contents.objects].some(isOfApplication))
    return unanalysed(run, "a message, a reply or a journal entry that may contain a handle", [value]).term;
  for (const object of contents.objects)
    if (object.origin === "module") (run.instance.sentConstants ??= new Set()).add(object);
  const failure = encodingFailure(contents);
  if (failure !== undefined)
    run.mayThrow({
      what: `the value may contain ${failure}, which messages cannot encode`,
      fix: "build the value from plain data only",
    });
  else {
    const partsWith = (selects: (object: HeapObject) => boolean): readonly Span[] =>
      partsHolding(run, value, selects, run.span);
    for (const span of partsWith((part) => isRepeated(part) && isNested(part))) run.mayThrowAnyway(TOO_DEEP, span);
    for (const span of partsWith((part) => isComputed(part) && isNested(part))) run.mayThrow(TOO_DEEP, undefined, span);
    for (const span of partsWith(({ flags }) => flags.has("openPureResult"))) run.mayThrow(UNCHECKED, undefined, span);
  }
  return observe(run, value);
}

/**
 * Finds the parts of a value without cycles that hold or copy a selected object. The exception belongs to their
 * expressions, because a forward that carried one would throw it too.
 */
function partsHolding(
  run: Activation,
  value: Value,
  selects: (object: HeapObject) => boolean,
  within: Span,
  seen = new Set<LocalObject>(),
): readonly Span[] {
  const span = run.siteOf(value, within);
  return leavesOf(run.terms, value).flatMap((leaf) => {
    if (leaf.kind === "data") return [...reachable(leaf.objects)].some(selects) ? [span] : [];
    if (seen.has(leaf.object)) return [];
    seen.add(leaf.object);
    return leaf.object.log
      .flatMap((entry) => [...partsOf(run, entry), ...(entry.kind === "spread" ? [entry.source] : [])])
      .flatMap((part) => partsHolding(run, part, selects, span, seen));
  });
}

export function callRiven(
  run: Activation,
  name: string,
  primitiveName: RivenPrimitive,
  receiver: Value,
  args: Given,
): Value {
  const arg = (index: number): Value => argumentAt(run, args, index);
  switch (primitiveName) {
    case "peers":
    case "peer":
    case "port":
    case "component":
    case "self":
    case "journal":
    case "timers":
      return bind(run, primitiveName, arg(0));
    case "pure":
    case "injective": {
      if (run.phase === "handler")
        return run.giveUp({
          what: `\`${primitiveName}\` inside a handler`,
          fix: "call it once, at the top of a module",
        });
      // Terms name the function by its site, which in a loop stands for several.
      if (run.scope !== undefined) return unanalysed(run, `\`${primitiveName}\` inside a loop`, [arg(0)]);
      const site = run.site("function");
      const inner = run.data(peek(run, arg(0)), publish(run, arg(0), undefined));
      site.callee = {
        kind: "trusted",
        inner,
        injective: primitiveName === "injective",
        result: run.world.trustedResult(run.span),
        declaredAt: run.span,
      };
      return run.data(run.terms.pure({ kind: "trusted", id: site.id }, []), pointerTo(site));
    }
    case "inert":
      return run.undefined;
    case "sink":
      return createSink(run, name, args);
    case "lattice":
      return createLattice(run, name.slice(name.indexOf("#") + 1), args);
    case "at":
    case "append":
    case "setTimer":
    case "clearTimer":
      return dispatch(run, receiver, (owner) => {
        const [object] = owner.kind === "data" ? owner.objects : [];
        return (
          (object && callHandle(run, primitiveName, object, args)) ??
          unanalysed(run, "a method of the runtime on another object", [owner])
        );
      });
    default:
      return dispatch(run, receiver, (lattice) => callLattice(run, primitiveName, lattice, args), true);
  }
}

function bind(
  run: Activation,
  kind: "peers" | "peer" | "port" | "component" | "self" | "journal" | "timers",
  argument: Value,
): Value {
  if (run.phase !== "constructor" || run.scope !== undefined)
    return run.giveUp({
      what: `${kind}() outside a field initialiser, which throws once the node has been constructed`,
      fix: `keep the result of ${kind}() in a readonly field`,
    });
  const site = run.site("handle");
  if (kind === "self" || kind === "journal" || kind === "timers") site.handle = { kind };
  else {
    const named = kind === "component" || kind === "port" ? argument : run.world.call(run, argument, run.undefined, []);
    const role = roleNamedBy(named);
    if (typeof role !== "string") return run.giveUp(`${kind}() of a role that is not known`);
    site.handle = { kind: kind === "peers" ? "peers" : "only", role };
  }
  return handleValue(run, site);
}

/** Returns the name of a class, or the value of a literal. */
function roleNamedBy(named: Value): unknown {
  if (named.kind !== "data") return undefined;
  const [only] = named.objects.length === 1 ? named.objects : [];
  if (only?.callee?.kind === "closure") return only.callee.closure.code().name;
  return named.term.kind === "literal" ? named.term.value : undefined;
}

function callHandle(
  run: Activation,
  method: "at" | "append" | "setTimer" | "clearTimer",
  object: HeapObject,
  args: Given,
): Value | undefined {
  const { handle } = object;
  const { field } = fieldOfHandle(object);
  if (method === "at")
    return handle?.kind === "peers"
      ? memberOf(run, object, operand(run, argumentAt(run, args, 0)).term, false)
      : undefined;
  if (run.phase !== "handler" || "spread" in args) return undefined;
  if (method === "append") {
    if (handle?.kind !== "journal") return undefined;
    run.perform({ kind: "append", journal: field, value: encoded(run, argumentAt(run, args, 0)) });
    return run.undefined;
  }
  if (handle?.kind !== "timer") return undefined;
  const given = argumentAt(run, args, method === "setTimer" ? 1 : 0);
  const isKeyless = (bitsOf(given) & ~run.undefined.bits) === 0;
  if (!isKeyless && (bitsOf(given) & ~STRING) !== 0) {
    const problem =
      bitsOf(given) & NULLISH ? "may be missing, which would select a different timer" : "may not be a string";
    run.giveUp(`a key of the timer \`${handle.name}\` that ${problem}`);
  }
  const milliseconds = method === "setTimer" ? operand(run, argumentAt(run, args, 0)).term : undefined;
  const key = isKeyless ? undefined : peek(run, given);
  if (isKeyless && method === "setTimer") run.heap.addKeys(keysOfTimer(run, handle.name), run.undefined);
  run.perform({
    kind: "timer",
    operation: method === "setTimer" ? "set" : "clear",
    field,
    timer: handle.name,
    key,
    milliseconds,
  });
  return run.undefined;
}

function keysOfTimer({ heap, instance }: Activation, timer: string): HeapObject {
  return heap.object(`${instance.key} timer ${timer}`, "set", "library", (object) => (object.keys = primitive(STRING)));
}

/** Returns the argument of a one-shot timer's handler. The rules take the term `timerKey` for a string. */
export function timerKey(run: Activation, timer: string): Data {
  const [{ keys }, term] = [keysOfTimer(run, timer), run.terms.named("timerKey")];
  return run.data(
    keys.bits === STRING ? term : run.terms.opaque("the key of a timer that may have none", [term]),
    keys,
  );
}

function createLattice(run: Activation, name: string, args: Given): Value {
  const kind = Object.entries(LATTICES).find(([own]) => own === name)?.[1];
  if (kind === undefined || run.phase === "handler") return run.giveUp("a lattice that a handler creates");
  const lattice = allocate(run, kind, "lattice", name);
  const first = argumentAt(run, args, 0);
  const site = run.site(kind, "lattice");
  if (name === "MaxReg") define(run, lattice, run.constant("value"), first);
  else if (name === "GrowSet" && bitsOf(first) !== run.undefined.bits)
    run.world.call(run, load(run, lattice, run.constant("merge")), lattice, [first]);
  else if (name === "Counter") run.heap.add(site, undefined, primitive(NUMBER));
  else if (name === "Tally") run.heap.add(site, undefined, pointerTo(run.site("set", "sources")));
  else if (name === "GrowMap") {
    // The factory runs in handlers, so it must do nothing but create a lattice.
    if (!closuresOf(run, first).every(capturesOnlyValues))
      return unanalysed(run, "a factory that uses the role's fields or variables", [first]);
    const checkpoint = run.checkpoint();
    const created = run.world.call(run, first, run.undefined, []);
    const isPure = run.log
      .since(checkpoint)
      .every(
        (event) =>
          event.kind !== "opaque" && event.kind !== "accessWithoutPath" && !writesOlder(event, checkpoint.creationTime),
      );
    if (!isPure || created.kind !== "local" || created.object.creationTime < checkpoint.creationTime)
      return run.giveUp("a factory that does more than create a lattice");
    if (created.object.kind === "set" && created.object.log.length > 0)
      run.heap.flag(created.object.site, "startsFilled");
    run.heap.add(site, undefined, publish(run, created, undefined));
  }
  return lattice;
}

function capturesOnlyValues({ code, bindings }: Closure): boolean {
  return code().mentions.every((slot) => {
    const { value, isInInitialHeap } = bindings.get(slot) ?? { isInInitialHeap: true };
    if (isInInitialHeap === true) return true;
    return !slot.mutable && value !== undefined && isPrimitive(value);
  });
}

/** Returns the term of the amount that a counter adds, which is 1 by default. */
function amountOrOne(run: Activation, amount: Data): Term {
  const { terms } = run;
  if (amount.bits === run.undefined.bits) return terms.literal(1);
  return amount.bits & run.undefined.bits ? terms.pure("??", [amount.term, terms.literal(1)]) : amount.term;
}

/** The joins and queries of the lattices. None of them observes more than its result tells. */
function callLattice(run: Activation, method: RivenPrimitive, lattice: Case, args: Given): Value {
  if (lattice.kind !== "data" || lattice.location === undefined)
    return unanalysed(run, "a lattice that is used outside the state", [lattice]);
  const { terms, heap } = run;
  const { path } = lattice.location;
  const key = (index: number): Data => entryKey(run, argumentAt(run, args, index));
  const elements = lattice.objects.map((object) => object.elements).reduce(union, NOTHING);
  const entry = ({ term }: Data): Data =>
    run.data(terms.opaque("an entry of a lattice", [term]), elements, locationAt(run, [...path, term]));
  const addKey = (added: Data): Data => {
    for (const object of writable(run, lattice)) {
      heap.addKeys(object, added);
      heap.markWritten(object, undefined);
    }
    return added;
  };
  switch (method) {
    case "growMapAt": {
      const own = addKey(key(0));
      const kind = elements.objects[0]?.kind;
      const start = terms.pure("the start", []);
      const contents = elements.objects.some(({ flags }) => flags.has("startsFilled"))
        ? start
        : terms.pure(emptyOf(kind ?? "set"), []);
      const term = kind === "record" ? terms.record([], [["value", start]]) : contents;
      update(run, lattice, { key: own.term, operation: "putIfAbsent", term });
      return entry(own);
    }
    case "maxMerge": {
      const given = argumentAt(run, args, 0);
      const isRegister = given.kind === "data" && given.objects.some(({ prototype }) => prototype === "MaxReg");
      const value = isRegister ? load(run, given, run.constant("value")) : given;
      const term = observe(run, value);
      const type: Type = isPrimitive(value) ? primitive(bitsOf(value)) : summarise(run, value);
      for (const object of writable(run, lattice)) heap.add(object, "value", type);
      update(run, lattice, { key: terms.literal("value"), name: "value", operation: "max", term, value });
      return run.undefined;
    }
    case "counterAdd": {
      const term = amountOrOne(run, operand(run, argumentAt(run, args, 1)));
      update(run, lattice, { key: addKey(key(0)).term, operation: "max", term });
      return run.undefined;
    }
    case "counterOf":
      return run.data(terms.pure("??", [peek(run, get(run, lattice, key(0))), terms.literal(0)]), primitive(NUMBER));
    case "counterValue":
      return run.data(
        terms.pure("sum", [query(run, lattice, { aspect: "entries", type: NOTHING, pure: (term) => term }).term]),
        primitive(NUMBER),
      );
    case "tallyAdd":
      insert(run, entry(addKey(key(0))), key(1));
      return run.undefined;
    case "tallyHas": {
      const source = argumentAt(run, args, 1);
      if (bitsOf(source) === run.undefined.bits) return includes(run, lattice, key(0));
      const own = includes(run, entry(key(0)), key(1));
      if ((bitsOf(source) & run.undefined.bits) === 0) return own;
      return run.data(
        terms.opaque("a test of a tally", [peek(run, own), peek(run, includes(run, lattice, key(0)))]),
        primitive(BOOLEAN),
      );
    }
    case "tallyCount":
      return size(run, entry(key(0)));
    default:
      return run.giveUp(`the method \`${method}\``);
  }
}

/** Returns the operator that denotes an empty object of a kind. */
function emptyOf(kind: HeapObject["kind"]): Operator {
  return (["array", "set", "map", "record"] as const).find((collection) => collection === kind) ?? "unknown";
}
