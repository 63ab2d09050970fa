import { Node, type CallExpression } from "ts-morph";
import type { Term } from "../../model/term.ts";
import type { Interpreter } from "./interpreter.ts";
import { iterate, type Iteration } from "./iteration.ts";
import { assignedNames } from "./localNames.ts";
import { isScalar } from "./shapes.ts";
import { ARRAY_MAKING, CALLBACK_METHODS } from "./libraries.ts";
import {
  opaqueTerm,
  data,
  either,
  fresh,
  freshArray,
  pure,
  UNDEFINED,
  type Fresh,
  type Place,
  type Value,
} from "./values.ts";

/** Predicates whose result does not depend on the order in which elements are asked. */
const ORDER_FREE = new Set(["some", "every"]);
/** Methods that go on, or not, depending on what the function gives. */
const DECIDED_BY_RESULT = new Set([
  ...ORDER_FREE,
  "find",
  "findIndex",
  "findLast",
  "findLastIndex",
  "sort",
  "toSorted",
]);

/** `forEach` of a `Map` or a `Set`, whose callback gets a value and its key, not an entry and its index. */
export function callPerKey(
  interpreter: Interpreter,
  place: Place,
  args: readonly Value[],
  call: CallExpression,
): Value {
  const { context } = interpreter;
  const [callback] = args;
  if (callback?.kind !== "closure") return data(context.giveUp("`forEach` with a callback that is not inline", call));
  const turn = iterate(
    interpreter,
    { kind: "entries", place, what: place.shape.kind === "map" ? "entries" : "keys" },
    "order",
    collectionOf(call),
  );
  const [value, key] =
    turn.item.kind === "fresh"
      ? [turn.item.object.fields.get("1"), turn.item.object.fields.get("0")]
      : [turn.item, turn.item];
  const parameters = [value ?? UNDEFINED, key ?? UNDEFINED, { kind: "state", place } as const];
  const callee = {
    name: "the callback of forEach",
    node: callback.node,
    outer: callback.frame,
    helper: undefined,
    repeated: true,
  };
  const run = (): Value =>
    context.under({ term: turn.over, negated: false, ofLoop: true, span: context.span(call) }, () =>
      context.inTurn(() => interpreter.execute(callee, parameters, call)),
    );
  callForNothing(interpreter, run);
  run();
  return UNDEFINED;
}

/** A method that calls a function for the elements of a collection: `forEach`, `map`, `every`, `reduce` and so on. */
export function callPerElement(
  interpreter: Interpreter,
  collection: Value,
  method: string,
  args: readonly Value[],
  call: CallExpression,
): Value {
  const { context } = interpreter;
  const [callback, ...others] = args;
  if (!CALLBACK_METHODS.has(method)) return data(context.giveUp(`the method ${method}`, call));
  if (callback?.kind !== "closure") {
    if (method !== "sort" && method !== "toSorted" && method !== "from") {
      return data(context.giveUp(`\`${method}\` with a callback that is not inline`, call));
    }
    return freshArray(
      pure(`.${method}`, [iterate(interpreter, collection, "order", call).over]),
      context.currentGuard(),
    );
  }
  const assigns = assignedNames(callback.node).length > 0;
  const isOrderFree = ORDER_FREE.has(method) && !assigns;
  const turn = iterate(interpreter, collection, isOrderFree ? "entries" : "order", collectionOf(call));
  const run = (parameters: readonly Value[]): Value =>
    context.inTurn(() =>
      interpreter.execute(
        {
          name: `the callback of ${method}`,
          node: callback.node,
          outer: callback.frame,
          helper: undefined,
          repeated: true,
        },
        parameters,
        call,
      ),
    );
  const inTurn = (parameters: readonly Value[]): Value =>
    turn.fixed
      ? run(parameters)
      : context.under({ term: turn.over, negated: false, ofLoop: true, span: context.span(call) }, () =>
          run(parameters),
        );

  const index = data(pure("index", [turn.over]));
  const isFold = method === "reduce" || method === "reduceRight";
  /** What decides about the next turns, where it matters how many there are. */
  const decided = callForNothing(interpreter, (): Term | undefined => {
    const mark = context.mark();
    const result = inTurn([turn.item, isFold ? turn.item : index, ...(isFold ? [index] : []), collection]);
    const { effects, changed } = context.since(mark);
    const acts = assigns || effects.length > 0 || changed.length > 0;
    return acts && DECIDED_BY_RESULT.has(method) ? interpreter.observe(result, call) : undefined;
  });
  const perElement = (parameters: readonly Value[]): Value => {
    if (decided === undefined) return inTurn(parameters);
    const span = context.span(call);
    const term: Term = opaqueTerm([decided], "an earlier iteration", span);
    return context.under({ term, negated: true, span }, () => inTurn(parameters));
  };

  if (isFold) {
    if (!isScalar(call.getType()))
      context.mayThrow("the accumulated value may exceed the nesting limit of messages", call);
    if (others[0] === undefined)
      context.mayThrow(`\`${method}\` without an initial value throws on an empty collection`, call);
    const initial = others[0] === undefined ? data(turn.over) : others[0];
    const start = interpreter.observe(initial, call);
    const once = callForNothing(interpreter, () =>
      interpreter.observe(perElement([data(pure("so far", [start])), turn.item, index, collection]), call),
    );
    const sofar = data(opaqueTerm([start, once, turn.over], "accumulated", context.span(call)));
    const result = interpreter.observe(perElement([sofar, turn.item, index, collection]), call);
    return data(pure(`.${method}`, [turn.over, start, result]));
  }
  if (method === "sort" || method === "toSorted") {
    const result = interpreter.observe(perElement(compared(interpreter, collection, turn)), call);
    return freshArray(pure(`.${method}`, [turn.over, result]), context.currentGuard());
  }
  const result = perElement([turn.item, index, collection]);
  if (method === "forEach") return UNDEFINED;
  if (method === "find" || method === "findLast") {
    interpreter.observe(result, call);
    return turn.item.kind === "data"
      ? data(pure(`.${method}`, [turn.over, interpreter.observe(result, call)]))
      : turn.item;
  }
  const term = pure(`.${method}`, [turn.over, interpreter.observe(result, call)]);
  if (method === "filter" && turn.item.kind !== "data") {
    // What is kept are the elements themselves, not copies: nodes stay nodes, containers of the state stay that.
    const kept = fresh("array", context.currentGuard());
    kept.parts.push({ key: undefined, value: either(term, [turn.item, UNDEFINED]) });
    return { kind: "fresh", object: kept };
  }
  return ARRAY_MAKING.has(method) ? freshArray(term, context.currentGuard()) : data(term);
}

/** The expression whose elements are gone through, so that it can be evaluated before: `readers` in `readers.forEach(...)`. */
function collectionOf(call: CallExpression): Node {
  const callee = call.getExpression();
  if (!Node.isPropertyAccessExpression(callee)) return call;
  return callee.getName() === "from" ? (call.getArguments()[0] ?? call) : callee.getExpression();
}

/**
 * What a function gives whose run does not count. `(this.readers.get(id) ?? []).forEach(...)` runs it for what there is, and
 * so it does what it does once, not once more for the empty list. And variables and local objects outside that a callback
 * changes carry values from turn to turn: one turn for nothing, so that they are mixed in the turn that counts.
 */
export function callForNothing<T>(interpreter: Interpreter, run: () => T): T {
  const { inner, context } = interpreter;
  const [mark, regions] = [context.mark(), inner.regions];
  const value = run();
  context.rewind(mark);
  inner.regions = regions;
  return value;
}

/** Whether a value is a list, a map or a set with nothing in it, of which the state knows nothing. */
export function isEmptyCollection(value: Value): boolean {
  if (value.kind !== "fresh" || value.object.is === "record") return false;
  const { fields, parts, spreads, sharedWith, storedAt } = value.object;
  return fields.size + parts.length + spreads.length + sharedWith.length + storedAt.length === 0;
}

/** Two elements, told apart, where what a comparison sees of them are copies. */
function compared({ context }: Interpreter, collection: Value, { item, over }: Iteration): readonly [Value, Value] {
  const one = (): Value => data({ kind: "element", loop: context.nextLoop(), of: over });
  const areCopies =
    item.kind === "data"
      ? item.term.kind === "element" && item.term.of === over
      : collection.kind === "fresh" && isPlain(collection.object);
  return areCopies ? [one(), one()] : [item, item];
}

/** Whether nothing that is reachable from an object is part of the state. */
function isPlain({ fields, parts, sharedWith, storedAt }: Fresh): boolean {
  const members = [...fields.values(), ...parts.map((part) => part.value)];
  return (
    sharedWith.length === 0 &&
    storedAt.length === 0 &&
    members.every((member) => member.kind === "data" || (member.kind === "fresh" && isPlain(member.object)))
  );
}
