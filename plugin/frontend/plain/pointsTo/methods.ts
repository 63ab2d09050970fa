/** Calls of methods, with the models of those of the built-in classes. A method without a row changes its receiver. */
import { ts } from "ts-morph";
import { hasTrait, listedTraits, listOwners, onlyComputes } from "../../../../decorators/builtIns.ts";
import { SET_OPERATIONS } from "../../../../decorators/collections.ts";
import { cached } from "../../../model/lookUp.ts";
import { builtInNameOf } from "../../syntax/builtInName.ts";
import { isOfStandardLibrary } from "../../syntax/isOfStandardLibrary.ts";
import { ELEMENTS, HIDDEN, KEYS, union, type AbstractCall, type AbstractObject, type Values } from "./heap.ts";
import { isAccess } from "../../desugar/nodes.ts";
import {
  compareKeys,
  consumeIterators,
  deeply,
  INPUTS,
  operand,
  operandsFrom,
  promiseOf,
  recordInputs,
} from "./library.ts";
import { LISTENERS, SYMBOLS, type Operations } from "./operations.ts";
import { advance, matchWith } from "./patterns.ts";

const oneOf = (text: string): ReadonlySet<string> => new Set(text.trim().split(/\s+/));

/** The methods of collections that return an element, and those that return a new collection. */
const SELECTORS = oneOf("get at find findLast pop shift getOrInsert getOrInsertComputed");
const COPIERS = oneOf(`slice filter concat toSorted toReversed toSpliced with toArray take drop splice flat map flatMap
  union intersection difference symmetricDifference values keys entries`);
const LISTENING = oneOf("on once addListener prependListener prependOnceListener addEventListener");
const CONTINUING = oneOf("then catch finally");
/** The methods of strings that return an object or take a callback. A string is no value of the analysis. */
const OF_STRINGS = oneOf("split match matchAll replace replaceAll");

/** The cell that marks the instance of the service, whose events go to the application. */
export const SERVICE = `${HIDDEN}service`;

/** @param name Undefined if it is computed. */
export function callMethod(heap: Operations, name: string | undefined, callee: ts.Node, call: AbstractCall): Values {
  const { node } = call;
  const results: Values[] = [];
  const builtins: AbstractObject[] = [];
  for (const receiver of call.self) {
    const own = { ...call, self: [receiver] };
    const isFunction = receiver.kind === "function" || receiver.kind === "library";
    if (name === "call" || name === "apply" || name === "bind") {
      if (isFunction || (receiver.kind === "handle" && receiver.name === "function")) {
        results.push(callIndirectly(heap, receiver, name, call));
        continue;
      }
    }
    const isSummary = receiver.kind === "data" || receiver.kind === "foreign";
    const origin = isSummary ? originOf(heap.checker, callee) : undefined;
    const isBuiltin = isSummary
      ? origin === "language" || (receiver.kind === "data" && origin !== "project")
      : heap.builtinClassOf(receiver, name) !== undefined;
    if (isBuiltin) builtins.push(receiver);
    const isOfPromise = CONTINUING.has(name ?? "") && receiver.kind !== "object";
    if (!isOfPromise && !(isBuiltin && receiver.kind === "foreign"))
      results.push(heap.call(heap.read([receiver], name, callee), own));
  }
  if (name !== undefined && CONTINUING.has(name)) {
    const settled = union(name === "then" ? call.self : [], heap.get(heap.thrown));
    const returned = heap.defer(operandsFrom(call, 0), { node, self: [], operands: [settled] });
    results.push(promiseOf(heap, node, union(returned, name === "then" && call.operands.length > 0 ? [] : call.self)));
  } else if (builtins.length > 0 || OF_STRINGS.has(name ?? "")) {
    results.push(callBuiltin(heap, name ?? "", callee, { ...call, self: builtins }));
  }
  return union(...results);
}

/** Returns the function for a built-in method that is read without a call, as in `list.push.apply(list, items)`. */
export function readMethod(heap: Operations, name: string, access: ts.Node, receivers: Values): Values {
  const isBuiltin = (value: AbstractObject): boolean =>
    value.kind === "data" || heap.builtinClassOf(value, name) !== undefined;
  if (!isMethodName(name) || !receivers.some(isBuiltin)) return [];
  const symbol = heap.checker.getSymbolAtLocation(access);
  const isDeclared = symbol !== undefined && (symbol.flags & ts.SymbolFlags.Method) !== 0;
  const { parent } = access;
  const isApplied = ts.isPropertyAccessExpression(parent) && ["call", "apply", "bind"].includes(parent.name.text);
  const isOfLibrary = isDeclared ? symbol.declarations?.some(isOfStandardLibrary) === true : isApplied;
  if (!isOfLibrary) return [];
  // `collator.compare` and `formatter.format` are bound, and only compute.
  const rows = rowsOf(heap.checker, name, access);
  if (rows.length > 0 && rows.every((row) => row.startsWith("Intl."))) return [];
  return [heap.allocate("function", access, { model: (call) => callBuiltin(heap, name, access, call) })];
}

/** Says who declares a method. That matters for a value of which the analysis knows nothing else. */
function originOf(checker: ts.TypeChecker, callee: ts.Node): "language" | "node" | "project" | undefined {
  const declaration = checker.getSymbolAtLocation(callee)?.declarations?.[0];
  if (declaration === undefined) return undefined;
  const { isDeclarationFile, fileName } = declaration.getSourceFile();
  if (!isDeclarationFile) return "project";
  if (!isOfStandardLibrary(declaration)) return undefined;
  return /\/lib\.(?:es|decorators)[\w.]*\.d\.ts$|\/buffer(?:\.buffer)?\.d\.ts$/.test(fileName) ? "language" : "node";
}

function callIndirectly(heap: Operations, target: AbstractObject, name: string, call: AbstractCall): Values {
  const { node } = call;
  const self = operand(call, 0);
  if (name === "call") return heap.call([target], { ...call, self, operands: call.operands.slice(1) });
  if (name === "apply")
    return heap.call([target], { node, self, operands: [], spread: heap.iterate(operand(call, 1), node) });
  const count = call.operands.length - 1;
  const bound: AbstractObject = heap.allocate("function", node, {
    name: "bound",
    model: (inner) => {
      const leading = Array.from({ length: count }, (_, index) => heap.load(bound, HIDDEN + String(index + 1)));
      const spread = union(inner.spread ?? [], heap.load(bound, `${HIDDEN}spread`));
      const all = { ...inner, self: heap.load(bound, `${HIDDEN}0`), operands: [...leading, ...inner.operands], spread };
      return heap.call(heap.load(bound, KEYS), all);
    },
  });
  heap.store(bound, KEYS, [target]);
  heap.store(bound, `${HIDDEN}spread`, call.spread ?? []);
  call.operands.forEach((values, index) => heap.store(bound, HIDDEN + String(index), values));
  return [bound];
}

const PROTOTYPES = listOwners().filter((owner) => owner.endsWith(".prototype") && owner !== "Iterator.prototype");
const methodNames = new Map<string, boolean>();

function isMethodName(name: string): boolean {
  const owners = [...PROTOTYPES, "Iterator.prototype"];
  return cached(methodNames, name, () => owners.some((owner) => listedTraits(owner, name).length > 0));
}

function isOfStatelessClass(row: string): boolean {
  return hasTrait(row.replace(/\.prototype\..*/, ""), "stateless");
}

const rowsByCallee = new WeakMap<ts.Node, readonly string[]>();

/**
 * Lists the rows of the table that may describe a method. Unless the library declares it, those are all rows of its name,
 * except that of iterators, which the heap tells apart.
 */
function rowsOf(checker: ts.TypeChecker, name: string, callee: ts.Node): readonly string[] {
  return cached(rowsByCallee, callee, () => {
    const key = ts.isElementAccessExpression(callee) ? callee.argumentExpression : callee;
    const declarations = name === "" ? [] : (checker.getSymbolAtLocation(key)?.declarations ?? []);
    const declared = declarations.map(builtInNameOf);
    if (declared.length > 0 && declared.every((row) => row !== undefined)) return [...new Set(declared)];
    return PROTOTYPES.filter((owner) => listedTraits(owner, name).length > 0).map((owner) => `${owner}.${name}`);
  });
}

/** A stream, for one, has only the verdict of its module. */
function isDescribed(row: string): boolean {
  return onlyComputes(row, "keeps", "iterator", "local", "changes", "changesArgument", "async", ...INPUTS);
}

/** Returns the rows of a call, and says whether it changes its receiver. */
function verdictOn(
  checker: ts.TypeChecker,
  name: string,
  callee: ts.Node,
  { operands }: AbstractCall,
): { readonly rows: readonly string[]; readonly changes: boolean } {
  const rows = rowsOf(checker, name, callee);
  // A decoder keeps bytes only with the option `stream`. The heap tells which patterns `exec` moves.
  const isExempt = (row: string): boolean =>
    (row === "TextDecoder.prototype.decode" && operands.length < 2) || /^RegExp\.prototype\.(?:test|exec)$/.test(row);
  const mayChange = (row: string): boolean => !isDescribed(row) || (hasTrait(row, "changes") && !isExempt(row));
  return { rows, changes: rows.length === 0 || rows.some(mayChange) };
}

export function callBuiltin(heap: Operations, name: string, callee: ts.Node, call: AbstractCall): Values {
  const { node, self } = call;
  if (name === "emit") return emit(heap, call);
  if (LISTENING.has(name)) {
    heap.record("write", node, self, LISTENERS);
    for (const emitter of self) heap.store(emitter, LISTENERS, operand(call, 1));
    // The library itself emits the events of a stream or a signal.
    if (self.some(({ kind }) => kind === "data")) heap.defer(operand(call, 1), { node, self, operands: [self] });
    return self;
  }
  if (name === SYMBOLS && heap.checker.getTypeAtLocation(node).getProperty("next") !== undefined)
    return [heap.collect(node, "Iterator", heap.iterate(self, node))];
  const given = operandsFrom(call, 0);
  const data = heap.allocate("data", node, { name: "result" });
  const { rows, changes } = verdictOn(heap.checker, name, callee, call);
  const iterators = self.filter((value) => value.name === "Iterator");
  recordUse(heap, name, rows, callee, call);
  // `date.with(…)` and `date.add(…)` only share their names with methods of collections.
  if (!changes && rows.every(isOfStatelessClass)) return [data];
  const elements = union(
    ...self.map((value) => (value.kind === "object" ? heap.load(value, ELEMENTS) : heap.elements([value], node))),
  );
  const keys = union(
    ...self.map((value) => (heap.builtinClassOf(value) === "Map" ? heap.load(value, KEYS) : elements)),
  );
  if (rows.some((row) => hasTrait(row, "searches"))) heap.compare(node, operand(call, 0), keys);
  if (SET_OPERATIONS.includes(name))
    compareKeys(heap, isAccess(callee) ? callee.expression : node, union(keys, heap.iterate(given, node)));
  const isReducing = name === "reduce" || name === "reduceRight";
  const returned = rows.some((row) => hasTrait(row, "holds")) ? [] : callBack(heap, name, call, elements, keys);

  // The helpers of an iterator consume it, and store nothing in it.
  const isReading = !changes || (rows.length > 0 && rows.every(isIteratorHelper));
  const changed = changes ? self : iterators;
  if (changed.length > 0) heap.record("write", node, changed, ELEMENTS);
  if (!isReading) {
    const isKeyed = name === "set" || name.startsWith("getOrInsert");
    const kept = /^(?:delete|sort|off|remove.*)$/.test(name) ? [] : operandsFrom(call, isKeyed ? 1 : 0);
    const stored = name === "getOrInsertComputed" ? returned : kept;
    for (const value of self) {
      // An element may move to any index.
      heap.store(value, ELEMENTS, value.name === "Array" ? union(stored, heap.elements([value], node)) : stored);
      if (isKeyed) heap.store(value, KEYS, operand(call, 0));
    }
  }

  if (isReducing) return union(returned, operand(call, 1), call.operands.length < 2 ? elements : []);
  if (SELECTORS.has(name)) return elements;
  if (name === "use" || name === "adopt") return union(self, operand(call, 0));
  if (name === "subarray" || name === "valueOf") return self;
  if (name === "next" || name === "return" || name === "throw") {
    const step = heap.allocate("object", node);
    heap.store(step, "value", union(elements, given));
    return [step];
  }
  if (name === "matchAll") return [heap.collect(node, "Iterator", [data])];
  if (!COPIERS.has(name)) {
    if (isReading) return [data];
    return /^(?:push|unshift|delete|clear)$/.test(name) ? [] : union(self, name === "digest" ? [data] : []);
  }
  const contents = (): Values => {
    if (name === "keys") return keys;
    if (name === "entries") return [heap.pair(node, keys, elements)];
    if (name === "map") return returned;
    if (name === "flatMap") return union(returned, heap.iterate(returned.filter(mayBeList), node));
    if (name === "flat") return deeply(heap, elements, node);
    const isJoining = !/^(?:slice|filter|toSorted|take|drop|splice)$/.test(name);
    return isJoining ? union(elements, given, heap.iterate(given.filter(mayBeList), node)) : elements;
  };
  const isLazy = rows.some((row) => hasTrait(row, "iterator")) || (iterators.length > 0 && name !== "toArray");
  const copy = heap.collect(node, isLazy ? "Iterator" : "Array", contents());
  // The `slice` of a Buffer is a view.
  const declaration = name === "slice" ? heap.checker.getSymbolAtLocation(callee)?.declarations?.[0] : undefined;
  return declaration?.getSourceFile().fileName.includes("/@types/node/") === true ? union([copy], self) : [copy];
}

function isIteratorHelper(row: string): boolean {
  return /^Iterator\.prototype\.(?!next|return|throw)/.test(row);
}

/** Records the inputs of a method, and what it does to its arguments and to patterns. */
function recordUse(heap: Operations, name: string, rows: readonly string[], callee: ts.Node, call: AbstractCall): void {
  const { node, self } = call;
  const given = operandsFrom(call, 0);
  for (const row of rows) recordInputs(heap, row, call);
  if (!rows.some((row) => hasTrait(row, "holds")) && !name.startsWith("reduce")) consumeIterators(heap, given, node);
  if (rows.includes(`RegExp.prototype.${name}`) && hasTrait(`RegExp.prototype.${name}`, "changes"))
    advance(heap, node, isAccess(callee) && callee.parent === node ? callee.expression : undefined, self);
  const changers = rows.filter((row) => hasTrait(row, "changesArgument"));
  if (name === "matchAll" || changers.some((row) => row.startsWith("String."))) return matchWith(heap, name, call);
  // A method without a row, such as `pipe`, may use an argument in any way.
  const isUnknown = rows.length === 0 || !rows.every(isDescribed);
  const changed = changers.length > 0 ? given : given.filter((value) => isUnknown && heap.hasHiddenState(value));
  if (changed.length > 0) heap.record("write", node, changed, ELEMENTS);
}

function mayBeList({ kind }: AbstractObject): boolean {
  return kind === "builtin" || kind === "data";
}

/** Calls the callbacks of a method, and returns their results. */
function callBack(heap: Operations, name: string, call: AbstractCall, elements: Values, keys: Values): Values {
  const { node, self } = call;
  const isSecond = name === "getOrInsertComputed" || name === "adopt" || name.startsWith("replace");
  const isCallable = ({ kind }: AbstractObject): boolean =>
    kind === "function" || kind === "library" || kind === "handle";
  const argument = ts.isCallExpression(node) ? node.arguments[isSecond ? 1 : 0] : undefined;
  // A foreign value may be a constant string, so its type decides.
  const mayBeFunction = (): boolean =>
    argument === undefined || heap.checker.getTypeAtLocation(argument).getCallSignatures().length > 0;
  const callbacks = operand(call, isSecond ? 1 : 0).filter(
    (value) => isCallable(value) || (value.kind === "foreign" && mayBeFunction()),
  );
  if (callbacks.length === 0) return [];
  if (name === "reduce" || name === "reduceRight") {
    const total = heap.collect(node, "Array", call.operands.length < 2 ? elements : operand(call, 1), "total");
    const results = heap.call(callbacks, {
      node,
      self: [],
      operands: [heap.load(total, ELEMENTS), elements, [], self],
    });
    heap.store(total, ELEMENTS, results);
    return results;
  }
  const operands = isSecond ? [operand(call, 0)] : [elements, /ort(?:ed)?$/.test(name) ? elements : keys, self];
  return heap.call(callbacks, { node, self: isSecond ? [] : operand(call, 1), operands });
}

function emit(heap: Operations, call: AbstractCall): Values {
  for (const emitter of call.self) {
    if (emitter.cells.has(SERVICE)) heap.send(emitter, call);
    else heap.call(heap.load(emitter, LISTENERS), { ...call, self: [emitter], operands: call.operands.slice(1) });
  }
  return [];
}
