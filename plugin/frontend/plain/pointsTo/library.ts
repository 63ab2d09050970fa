/**
 * Applies the globals and the modules of Node to the heap. One that only computes follows its row in the table of built-ins.
 * One that keeps an argument or runs code later needs a model. All else is foreign code.
 */
import { ts } from "ts-morph";
import { hasTrait, listOwners, onlyComputes, tableName } from "../../../../decorators/builtIns.ts";
import { TYPED_ARRAYS } from "../../../../decorators/constants.ts";
import { cached } from "../../../model/lookUp.ts";
import { isScalar, membersOf } from "../../types/typeKinds.ts";
import { ELEMENTS, KEYS, PROTOTYPE, union, type AbstractCall, type AbstractObject, type Values } from "./heap.ts";
import { GETTER, LISTENERS, SYMBOLS, type Operations } from "./operations.ts";
import { advance, constructPattern, isMovingPattern } from "./patterns.ts";

type Model = (heap: Operations, call: AbstractCall, name: string) => Values;

const words = (text: string): readonly string[] => text.trim().split(/\s+/);

/** These only lead to other names. A module's name ends in a colon. */
const NAMESPACES = new Set([...listOwners(), "timers/promises:.scheduler", "perf_hooks:", "riven:", "@nestjs/common:"]);

/** The finer points of some rows: an error holds its cause, and a typed array may be a view of its argument. */
const ERRORS = /^(?:\w*Error|DOMException)$/;
const COMPARES = /^(?:Object\.is|assert:\.(?:equal|notEqual|strictEqual|notStrictEqual))$/;
const VIEWS = new Set(["Buffer.from", "DataView", "Float16Array", ...TYPED_ARRAYS]);

export const RANDOM_UUID = "crypto:.randomUUID";

export function operand({ operands, spread = [] }: AbstractCall, index: number): Values {
  return union(operands[index] ?? [], spread);
}

export function operandsFrom({ operands, spread = [] }: AbstractCall, index: number): Values {
  return union(...operands.slice(index), spread);
}

/** Lists some values and all that they hold. */
export function deeply(heap: Operations, values: Values, node: ts.Node): Values {
  const found = new Set(values);
  for (const value of found)
    if (value.member === undefined) for (const part of heap.elements([value], node)) found.add(part);
  return [...found];
}

/** Records the inputs that the row of a built-in lists. */
export function recordInputs(heap: Operations, name: string, { node, operands }: AbstractCall): void {
  if (hasTrait(name, "draws", "mayDraw")) heap.record("draw", node, [], name);
  // Without `new`, `Date` ignores its arguments.
  const hasDefault = operands.length === 0 || (name === "Date" && ts.isCallExpression(node));
  if (hasTrait(name, "clock") || (hasDefault && hasTrait(name, "clockByDefault"))) heap.record("clock", node);
}

/** Runs the iterators among the arguments of a built-in, as `Uint8Array.from(numbers)` does. */
export function consumeIterators(heap: Operations, given: Values, node: ts.Node): void {
  const isIterable = (value: AbstractObject): boolean =>
    value.kind === "object" && heap.chainOf(value, undefined).some((holder) => heap.load(holder, SYMBOLS).length > 0);
  heap.iterate(
    given.filter((value) => value.name === "Iterator" || isIterable(value)),
    node,
  );
}

function compute(heap: Operations, call: AbstractCall, name: string): Values {
  const { node } = call;
  const given = operandsFrom(call, 0);
  const result = heap.allocate("data", node, { name });
  const fills = hasTrait(name, "changesArgument");
  recordInputs(heap, name, call);
  if (hasTrait(name, "logs")) heap.record("sink", node);
  else consumeIterators(heap, given, node);
  if (COMPARES.test(name)) heap.compare(node, operand(call, 0), operand(call, 1));
  if (name.startsWith("assert")) {
    heap.record("throw", node);
    advance(heap, node, undefined, given.filter(isMovingPattern));
  }
  if (fills) heap.record("write", node, operand(call, 0), name.endsWith("StackTrace") ? "stack" : undefined);
  if (ERRORS.test(name)) heap.store(result, ELEMENTS, heap.elements(given, node));
  // The option `transfer` empties buffers.
  if (name === "structuredClone" && call.operands.length > 1)
    heap.record("write", node, deeply(heap, operand(call, 1), node));
  // A list of names makes `JSON.stringify` read inherited getters too.
  if (name === "JSON.stringify" && operand(call, 1).some(({ kind }) => kind !== "function"))
    for (const object of deeply(heap, given, node))
      for (const holder of heap.chainOf(object, undefined))
        heap.call(heap.load(holder, GETTER), { node, self: [object], operands: [] });
  const callbacks = given.filter(({ kind }) => kind === "function" || kind === "handle" || kind === "foreign");
  if (callbacks.some(({ kind }) => kind !== "foreign") && !/^(?:console|\w*Error)\./.test(name)) {
    const spread = union([result], deeply(heap, given, node));
    const inner = { node, self: spread, operands: [], spread };
    const isLater = hasTrait(name, "async", "draws", "mayDraw") || name === "crypto:.verify";
    heap.store(result, ELEMENTS, isLater ? heap.defer(callbacks, inner) : heap.call(callbacks, inner));
  }
  const isView = VIEWS.has(name) && given.length > 0 && mayBeArrayBuffer(heap.checker, node);
  return isView || fills ? union([result], operand(call, 0)) : [result];
}

/** A typed array copies its first argument, unless that is an `ArrayBuffer`. */
function mayBeArrayBuffer(checker: ts.TypeChecker, node: ts.Node): boolean {
  const [first] = ts.isCallExpression(node) || ts.isNewExpression(node) ? (node.arguments ?? []) : [];
  const isCopied = (type: ts.Type): boolean => isScalar(type) || type.getProperty("length") !== undefined;
  return first === undefined || !membersOf(checker.getTypeAtLocation(first)).every(isCopied);
}

/** Copies the own properties of objects, as a spread does. */
export function copyProperties(
  heap: Operations,
  sources: Values,
  source: ts.Node,
  put: (name: string, values: Values) => void,
): void {
  for (const object of sources) {
    if (object.kind === "object" || object.kind === "builtin" || object.kind === "function") {
      for (const [name, values] of heap.entries(object)) put(name, values);
      put(ELEMENTS, heap.callGetters(object, source));
      continue;
    }
    // Data stands for its primitives too, and only its type says that a shallow copy shares nothing.
    for (const type of membersOf(heap.checker.getTypeAtLocation(source)).filter((member) => !isScalar(member))) {
      const isRecord = (type.flags & ts.TypeFlags.StructuredType) !== 0 && !heap.checker.isArrayLikeType(type);
      const indexed = heap.checker.getIndexInfosOfType(type).some((index) => !isScalar(index.type));
      if (!isRecord || indexed) put(ELEMENTS, heap.elements([object], source));
      for (const property of isRecord ? type.getProperties() : [])
        if (!isScalar(heap.checker.getTypeOfSymbol(property)))
          put(property.name, heap.read([object], property.name, source));
    }
  }
}

/** Records that a Map or a Set, which is the value of a node, tells its keys apart. */
export function compareKeys(heap: Operations, node: ts.Node, keys: Values): void {
  if (keys.length === 0) return;
  const type = heap.checker.getTypeAtLocation(node).getNonNullableType();
  const has = type.getProperty("has");
  const [key] = (has && heap.checker.getTypeOfSymbol(has).getCallSignatures()[0]?.parameters) ?? [];
  if (key === undefined || !isScalar(heap.checker.getTypeOfSymbol(key))) heap.compare(node, keys, keys);
}

const collection: Model = (heap, call, name) => {
  const items = heap.iterate(operand(call, 0), call.node);
  const isMap = name.endsWith("Map");
  const keys = isMap ? heap.read(items, "0", call.node) : items;
  compareKeys(heap, call.node, keys);
  if (!isMap) return [heap.collect(call.node, "Set", items)];
  const map = heap.collect(call.node, "Map", heap.read(items, "1", call.node));
  heap.store(map, KEYS, keys);
  return [map];
};

const timer: Model = (heap, call, name) => {
  const skipped = name === "setTimeout" || name === "setInterval" ? 2 : 1;
  heap.defer(operand(call, 0), { ...call, self: [], operands: call.operands.slice(skipped) });
  return [heap.collect(call.node, "Timeout", [])];
};

const group: Model = (heap, call, name) => {
  const { node } = call;
  const items = heap.iterate(operand(call, 0), node);
  const groups = name === "Map.groupBy" ? heap.collect(node, "Map", []) : heap.allocate("object", node);
  const keys = heap.call(operand(call, 1), { node, self: [], operands: [items] });
  if (name === "Map.groupBy") compareKeys(heap, node, keys);
  heap.store(groups, KEYS, keys);
  heap.store(groups, ELEMENTS, [heap.collect(node, "Array", items)]);
  return [groups];
};

/** A promise stands for its value, beside an object for the promise itself. */
export function promiseOf(heap: Operations, node: ts.Node, values: Values): Values {
  return union([heap.collect(node, "Promise", [])], values);
}

function resolvers(heap: Operations, node: ts.Node): { resolve: Values; reject: Values; promise: Values } {
  const box = heap.collect(node, "Promise", [], "resolved");
  const settle = (name: string, keep: (values: Values) => void): Values => {
    const model = (call: AbstractCall): Values => {
      heap.record("write", call.node, [box]);
      keep(operand(call, 0));
      return [];
    };
    return [heap.allocate("function", node, { model }, name)];
  };
  return {
    resolve: settle("resolve", (values) => heap.store(box, ELEMENTS, values)),
    reject: settle("reject", (values) => heap.add(heap.thrown, values)),
    promise: promiseOf(heap, node, heap.load(box, ELEMENTS)),
  };
}

/** Reads a property of any name, which may be an inherited getter. */
function readAny(heap: Operations, objects: Values, node: ts.Node): Values {
  const inherited = objects.flatMap((object) =>
    heap
      .chainOf(object, undefined)
      .flatMap((holder) => heap.call(heap.load(holder, GETTER), { node, self: [object], operands: [] })),
  );
  return union(heap.read(objects, undefined, node), inherited);
}

const MODELS: { readonly [names: string]: Model } = {
  "Map WeakMap Set WeakSet": collection,
  "setTimeout setInterval setImmediate queueMicrotask process.nextTick": timer,
  "Object.groupBy Map.groupBy": group,
  "clearTimeout clearInterval clearImmediate": (heap, call) => {
    const timers = operand(call, 0).filter(({ name }) => name === "Timeout");
    heap.record("write", call.node, timers);
    return [];
  },
  [`timers/promises:.setTimeout timers/promises:.setImmediate timers/promises:.scheduler.wait
    timers/promises:.scheduler.yield`]: (heap, call) => {
    heap.record("defer", call.node);
    return promiseOf(heap, call.node, operandsFrom(call, 0));
  },
  "timers/promises:.setInterval": (heap, call) => {
    heap.record("defer", call.node);
    return [heap.collect(call.node, "Iterator", operand(call, 1))];
  },
  "AbortSignal.timeout AbortSignal.abort AbortSignal.any": (heap, call, name) => {
    const signal = heap.allocate("data", call.node, { name });
    if (hasTrait(name, "schedules")) heap.record("defer", call.node);
    // A signal takes the reason of another.
    heap.store(
      signal,
      ELEMENTS,
      deeply(heap, operand(call, 0), call.node).filter(({ kind }) => kind !== "data"),
    );
    return [signal];
  },
  "events:.once events:.on": (heap, call, name) => {
    const { node } = call;
    const emitters = operand(call, 0);
    const received = heap.collect(
      node,
      "Array",
      emitters.filter(({ kind }) => kind === "data"),
    );
    const model = (inner: AbstractCall): Values => {
      heap.store(received, ELEMENTS, operandsFrom(inner, 0));
      return [];
    };
    heap.record("defer", node);
    heap.record("write", node, emitters, LISTENERS);
    for (const emitter of emitters) heap.store(emitter, LISTENERS, [heap.allocate("function", node, { model })]);
    heap.add(heap.thrown, heap.load(received, ELEMENTS));
    return name.endsWith(".on") ? [heap.collect(node, "Iterator", [received])] : promiseOf(heap, node, [received]);
  },
  RegExp: constructPattern,
  "Iterator.from Iterator.concat": (heap, call) => {
    const sources = operandsFrom(call, 0);
    // An object with only a `next` is an iterator too.
    const written = sources.filter(({ kind }) => kind === "object");
    const steps = heap.call(heap.read(written, "next", call.node), { node: call.node, self: written, operands: [] });
    const items = union(heap.iterate(sources, call.node), heap.read(steps, "value", call.node));
    return [heap.collect(call.node, "Iterator", items)];
  },
  "events:": (heap, { node }) => [heap.collect(node, "events:", [])],
  "Array Array.of": (heap, call) => [heap.collect(call.node, "Array", operandsFrom(call, 0))],
  "Array.from Array.fromAsync": (heap, call, name) => {
    const { node, operands } = call;
    const items = heap.iterate(operand(call, 0), node);
    const mapping = { node, self: operand(call, 2), operands: [items] };
    const mapped = hasTrait(name, "async")
      ? heap.defer(operand(call, 1), mapping)
      : heap.call(operand(call, 1), mapping);
    return [heap.collect(node, "Array", operands.length > 1 ? mapped : union(items, mapped))];
  },
  "Reflect.get": (heap, call, name) =>
    call.operands.length > 2 ? heap.callForeign(name, call) : readAny(heap, operand(call, 0), call.node),
  "Object.values": (heap, call) => [heap.collect(call.node, "Array", heap.elements(operand(call, 0), call.node))],
  "Object.entries": (heap, call) => {
    const pair = heap.pair(call.node, [], heap.elements(operand(call, 0), call.node));
    return [heap.collect(call.node, "Array", [pair])];
  },
  "Object.fromEntries": (heap, call) => {
    const record = heap.allocate("object", call.node);
    heap.store(record, ELEMENTS, heap.read(heap.iterate(operand(call, 0), call.node), "1", call.node));
    return [record];
  },
  "Object.assign": (heap, call) => {
    const { node, operands, spread } = call;
    const targets = operand(call, 0);
    heap.write(targets, undefined, heap.elements(spread ?? [], node), node);
    operands.slice(1).forEach((sources, index) => {
      const source =
        ts.isCallExpression(node) && operands.length === node.arguments.length && node.arguments[index + 1];
      const put = (name: string, values: Values): void =>
        heap.write(targets, name === ELEMENTS ? undefined : name, values, node);
      if (source === false || source === undefined) put(ELEMENTS, heap.elements(sources, node));
      else copyProperties(heap, sources, source, put);
    });
    return targets;
  },
  "Object.freeze Object.seal Object.preventExtensions riven:.inert": (_heap, call) => operand(call, 0),
  "Object.create": (heap, call, name) => {
    if (call.operands.length > 1) return heap.callForeign(name, call);
    const object = heap.allocate("object", call.node);
    heap.store(object, PROTOTYPE, operand(call, 0));
    return [object];
  },
  "Object.getPrototypeOf": (heap, call) => operand(call, 0).flatMap((object) => heap.load(object, PROTOTYPE)),
  "Object.setPrototypeOf": (heap, call) => {
    heap.write(operand(call, 0), PROTOTYPE, operand(call, 1), call.node);
    return operand(call, 0);
  },
  Promise: (heap, call) => {
    const { resolve, reject, promise } = resolvers(heap, call.node);
    heap.call(operand(call, 0), { node: call.node, self: [], operands: [resolve, reject] });
    return promise;
  },
  "Promise.withResolvers": (heap, { node }) => {
    const result = heap.allocate("object", node);
    for (const [name, values] of Object.entries(resolvers(heap, node))) heap.store(result, name, values);
    return [result];
  },
  "Promise.resolve": (heap, call) => promiseOf(heap, call.node, operand(call, 0)),
  "Promise.try": (heap, call) => {
    const results = heap.call(operand(call, 0), { ...call, self: [], operands: call.operands.slice(1) });
    return promiseOf(heap, call.node, results);
  },
  "Promise.reject": (heap, call) => {
    heap.add(heap.thrown, operand(call, 0));
    return promiseOf(heap, call.node, []);
  },
  "Promise.all": (heap, call) => {
    const { node } = call;
    const results = heap.collect(node, "Array", []);
    // A tuple keeps its positions, so that `const [reply, own] = …` mixes nothing.
    for (const list of operand(call, 0))
      for (const [name, values] of list.name === "Array"
        ? heap.entries(list)
        : [[ELEMENTS, heap.iterate([list], node)] as const])
        heap.store(results, name, values);
    return [results];
  },
  "Promise.race Promise.any": (heap, call) => promiseOf(heap, call.node, heap.iterate(operand(call, 0), call.node)),
  "Promise.allSettled": (heap, call) => {
    const outcome = heap.allocate("object", call.node);
    heap.store(outcome, "value", heap.iterate(operand(call, 0), call.node));
    heap.store(outcome, "reason", heap.get(heap.thrown));
    return [heap.collect(call.node, "Array", [outcome])];
  },
  "util:.promisify": (heap, call, name) =>
    operand(call, 0).every(({ kind }) => kind === "library") ? operand(call, 0) : heap.callForeign(name, call),
  "riven:.port": (heap, { node }) => [heap.allocate("handle", node, { name: "port" })],
  "riven:.sink": (heap, { node }) => [heap.allocate("sink", node, { name: "sink" })],
  "@nestjs/common:.Logger": (heap, { node }) => [heap.allocate("sink", node, { name: "Logger" })],
  "riven:.pure riven:.injective": (heap, call) => {
    const wrapper: AbstractObject = heap.allocate("function", call.node, {
      name: "pure",
      model: (inner) => {
        const results = heap.call(heap.load(wrapper, KEYS), inner, "pure");
        // A package may return a part of an argument.
        return results.some(({ kind }) => kind === "foreign")
          ? union(results, deeply(heap, operandsFrom(inner, 0), inner.node))
          : results;
      },
    });
    heap.store(wrapper, KEYS, operand(call, 0));
    return [wrapper];
  },
};

const MODEL_BY_NAME = new Map(
  Object.entries(MODELS).flatMap(([names, model]) => words(names).map((name) => [name, model] as const)),
);

/** Lists the built-ins that have a model here. */
export function listModels(): readonly string[] {
  return [...MODEL_BY_NAME.keys()];
}

function modelOf(name: string): Model | undefined {
  // A method that is taken from a prototype may be applied to anything.
  const isBorrowed = /\.prototype\./.test(name) && !name.startsWith("Object.");
  // The threads of a process agree on the locale and on the settings. Code may write to `process.env`, so that is foreign.
  const computes =
    onlyComputes(name, "local", "environment", "changesArgument", "logs", "async", ...INPUTS) && name !== "process.env";
  return MODEL_BY_NAME.get(name) ?? (computes && !isBorrowed ? compute : undefined);
}

export const INPUTS = ["clock", "clockByDefault", "draws", "mayDraw"] as const;

/** The number of properties after which a name is cut off, so that a loop cannot lengthen it for ever. */
const LONGEST_NAME = 5;

export class Library {
  readonly #objects = new Map<string, AbstractObject>();

  constructor(private readonly heap: Operations) {}

  /** Returns what a global, or a module with a colon, or a path in one stands for. A foreign name is recorded as a use. */
  lookUp(written: string, at: ts.Node): Values {
    const name = tableName(written);
    const object = cached(this.#objects, name, () => this.#create(name, at));
    if (object.kind === "foreign") this.heap.record("foreign", at, [object], object.name);
    return [object];
  }

  #create(name: string, node: ts.Node): AbstractObject {
    const base = { node, phase: "load", cells: new Map(), readers: new Set<never>() } as const;
    const model = modelOf(name);
    const isNamespace = NAMESPACES.has(name) && !hasTrait(name, "io") && !name.endsWith(".prototype");
    if (model === undefined && !isNamespace && name !== "Object.prototype")
      return { ...base, kind: "foreign", name: name.includes(":") ? name.slice(0, name.indexOf(":")) : name };
    const self: AbstractObject = {
      ...base,
      kind: "library",
      name,
      model: (call) => (model === undefined ? this.heap.callForeign(name, call) : model(this.heap, call, name)),
      member: (member, at) => {
        const isPlain = member === undefined ? model === compute : name.split(".").length >= LONGEST_NAME;
        if (isPlain || (member === "default" && name.endsWith(":"))) return [self];
        return this.lookUp(`${name}.${member ?? "[…]"}`, at);
      },
    };
    return self;
  }
}
