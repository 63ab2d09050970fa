/** Evaluates terms against one activation, as far as they need no version of the state. */
import { types } from "node:util";
import { contentOf, isLattice } from "../../../decorators/lattice.ts";
import { findRow } from "../../../plugin/core/library/table.ts";
import type { KeySegment } from "../../../plugin/model/component.ts";
import { comprehensionOf, loopOf, sortOf, type LoopVariable } from "../../../plugin/model/comprehension.ts";
import type { Condition, Effect } from "../../../plugin/model/effect.ts";
import { operatorId, type Operator } from "../../../plugin/model/operator.ts";
import { printApplication, tight } from "../../../plugin/model/printApplication.ts";
import { pureForm } from "../../../plugin/model/pureForm.ts";
import { termsWithin, type Cell, type Term } from "../../../plugin/model/term.ts";
import { compileFunction, payloadOf, refuel, SELF, type Fields, type Instance } from "./instance.ts";
import { CLIENTS, type Message } from "./printProgram.ts";

/** The value of a term that cannot be evaluated. */
export const UNKNOWN = Symbol("unknown");

export interface Activation {
  readonly instance: Instance;
  readonly message: Message;
  /** Holds if the field had the same contents throughout the activation. */
  readonly isSteady: (field: string) => boolean;
  /** The values of loop variables, by number. */
  readonly variables?: ReadonlyMap<number, unknown>;
}

export function evaluateTerm(term: Term, activation: Activation): unknown {
  try {
    return evaluate(term, activation, new Map());
  } catch {
    return UNKNOWN;
  }
}

/** Returns false if a condition fails, true if all hold, and otherwise undefined. */
export function evaluateGuard(guard: readonly Condition[], activation: Activation): boolean | undefined {
  const truths = guard.map(({ term, negated, ofLoop }) => {
    if (ofLoop === true) return activation.variables === undefined || sortOf(term) !== undefined ? undefined : true;
    const value = evaluateTerm(term, activation);
    return value === UNKNOWN ? undefined : Boolean(value) !== negated;
  });
  return truths.includes(false) ? false : truths.includes(undefined) ? undefined : true;
}

/** Returns the field and the keys of a cell. */
export function evaluatePath({ field, keys }: Cell, activation: Activation): readonly unknown[] {
  return [...field.split("."), ...keys.map((key) => evaluateTerm(key, activation))];
}

export function termOf(segment: KeySegment): Term {
  if (segment.kind === "column") return { kind: "payload", path: segment.path };
  if (segment.kind !== "applied") return segment;
  return { kind: "pure", op: segment.op, args: segment.args.map(termOf), injective: false };
}

const UNEVALUABLE = new Error("The term has no value here.");

function evaluate(term: Term, activation: Activation, known: Map<Term, unknown>): unknown {
  if (!known.has(term))
    known.set(
      term,
      compute(term, activation, (inner) => evaluate(inner, activation, known)),
    );
  return known.get(term);
}

function compute(term: Term, activation: Activation, valueOf: (term: Term) => unknown): unknown {
  const { instance, message } = activation;
  switch (term.kind) {
    case "literal":
      return typeof term.value === "object" && term.value !== null ? BigInt(term.value.bigint) : term.value;
    case "payload":
      return term.path.reduce<unknown>((object, key) => (object as Fields)[key], payloadOf(message));
    case "sender":
      return message.from;
    case "self":
      return SELF;
    case "configuration":
      if (term.path === "this.clients.ids") return CLIENTS;
      if (term.field === "clients" && term.path !== "this.clients.size") throw UNEVALUABLE;
      return compileFunction([], `return ${term.path};`).call(instance.role);
    case "read":
      return read(term.cell, activation, valueOf);
    case "record": {
      const fields = Object.entries(term.fields).map(([name, field]) => [name, valueOf(field)]);
      return Object.assign({}, ...term.spreads.map(valueOf), Object.fromEntries(fields));
    }
    case "pure": {
      const { op, args } = term;
      const collection = comprehensionOf(term);
      if (collection !== undefined) return collect(collection.kind, args, activation);
      const [source, condition] = op === ".some" ? args : [];
      return source && condition ? some(source, condition, activation) : apply(op, args, instance, valueOf);
    }
    case "element":
      if (activation.variables?.has(term.loop) !== true) throw UNEVALUABLE;
      return activation.variables.get(term.loop);
    case "timerKey":
    case "opaque":
      throw UNEVALUABLE;
  }
}

function read(cell: Cell, { instance, isSteady }: Activation, valueOf: (term: Term) => unknown): unknown {
  const [field = "", ...inner] = cell.field.split(".");
  if (!isSteady(field)) throw UNEVALUABLE;
  const content = (value: unknown): object =>
    isLattice(value as object) ? contentOf(value as never) : (value as object);
  const keys = [...inner, ...cell.keys.map(valueOf)];
  const last = cell.aspect === "has" ? keys.pop() : undefined;
  const value = keys.reduce((outer: unknown, key) => {
    const object = content(outer);
    if (types.isSet(object)) throw UNEVALUABLE;
    return types.isMap(object) ? object.get(key) : (object as Fields)[String(key)];
  }, instance.role[field]);
  if (cell.aspect !== "has" && cell.aspect !== "size") return value;
  const object = content(value);
  const isCollection = types.isMap(object) || types.isSet(object);
  if (cell.aspect === "has") return isCollection ? object.has(last) : Object.hasOwn(object, String(last));
  if (isCollection || Array.isArray(object)) return isCollection ? object.size : object.length;
  throw UNEVALUABLE;
}

/** Lists the values of a loop's variable; see comprehension.ts. */
function iterate(source: Term, activation: Activation): readonly unknown[] {
  const value = evaluate(source, activation, new Map());
  if (typeof value !== "object" || value === null) throw UNEVALUABLE;
  const object = isLattice(value) ? contentOf(value) : value;
  // Whether a loop visits holes depends on its kind, which terms do not record.
  if (Array.isArray(object) && Object.keys(object).length !== object.length) throw UNEVALUABLE;
  const isKeyed = source.kind === "read" && source.cell.aspect !== "value";
  if (Symbol.iterator in object)
    return [...(isKeyed ? (object as Set<unknown>).keys() : (object as Iterable<unknown>))];
  return isKeyed ? Object.keys(object) : Object.entries(object);
}

function bind(activation: Activation, { loop, of }: LoopVariable): readonly Activation[] {
  return iterate(of, activation).map((value) => ({
    ...activation,
    variables: new Map(activation.variables).set(loop, value),
  }));
}

/** Returns one activation for each iteration of the loops around an effect, or undefined if they cannot be listed. */
export function iterationsOf(effect: Effect, activation: Activation): readonly Activation[] | undefined {
  const inside = termsOf(effect).flatMap((term) => termsWithin(term));
  // A loop's variable has the number before that of its iteration.
  const variables = (effect.iterations ?? []).map((number) =>
    inside.find((term): term is LoopVariable => term.kind === "element" && term.loop === number - 1),
  );
  try {
    return variables.reduce<readonly Activation[]>(
      (outer, variable) => {
        if (variable === undefined) throw UNEVALUABLE;
        return outer.flatMap((one) => bind(one, variable));
      },
      [activation],
    );
  } catch {
    return undefined;
  }
}

function termsOf(effect: Effect): readonly Term[] {
  const operands =
    effect.kind === "write" ? [...effect.cell.keys, effect.value] : effect.kind === "send" ? [effect.payload] : [];
  return [...effect.guard.map(({ term }) => term), ...operands.filter((term) => term !== undefined)];
}

function collect(kind: string, args: readonly Term[], activation: Activation): unknown {
  const expand = (element: Term, [condition, ...others]: readonly Term[], outer: Activation): readonly unknown[] => {
    if (condition === undefined) return [evaluate(element, outer, new Map())];
    if (sortOf(condition) !== undefined) throw UNEVALUABLE;
    const variable = loopOf(condition);
    const inner =
      variable === undefined ? [outer].filter((one) => evaluate(condition, one, new Map())) : bind(outer, variable);
    return inner.flatMap((one) => expand(element, others, one));
  };
  const items = args.flatMap((item) => {
    const [element = item, ...conditions] = item.kind === "pure" && item.op === "when" ? item.args : [];
    return expand(element, conditions, activation);
  }) as [string, unknown][];
  return kind === "set"
    ? new Set(items)
    : kind === "map"
      ? new Map(items)
      : kind === "record"
        ? Object.fromEntries(items)
        : items;
}

function some(source: Term, condition: Term, activation: Activation): boolean {
  const [variable, other] = termsWithin(condition).filter(
    (term): term is LoopVariable =>
      term.kind === "element" && term.of === source && activation.variables?.has(term.loop) !== true,
  );
  if (other !== undefined) throw UNEVALUABLE;
  return bind(activation, variable ?? { kind: "element", loop: -1, of: source }).some((one) =>
    evaluate(condition, one, new Map()),
  );
}

const applications = new Map<string, (...args: unknown[]) => unknown>();

/** Applies a function by running the text that the emitter would print. Operands are thunks, so `?:` and `&&` stay lazy. */
function apply(
  op: Operator,
  args: readonly Term[],
  { declaration }: Instance,
  valueOf: (term: Term) => unknown,
): unknown {
  const operands = args.map((_, i) => tight(`operand(${i})`));
  const name = operatorId({ op, args });
  const isMember = /^\.\w+$/.test(name) && name !== ".toSorted";
  const isKnown = pureForm({ op, args }) !== undefined || isMember || findRow(name)?.class === "pure";
  const text = isKnown
    ? printApplication(op, operands, (_, own) => `declaration(${JSON.stringify(own)})`).text
    : SYNTHETIC[name];
  if (text === undefined) throw UNEVALUABLE;
  if (applications.size > 1000) applications.clear();
  const application = applications.get(text) ?? compileFunction(["operand", "declaration"], `return ${text};`);
  applications.set(text, application);
  refuel();
  const value = application((i: number) => valueOf(args[i] as Term), declaration);
  // A name such as `.size` or `.flat` does not say whether it is a call.
  if (typeof value === "function") throw UNEVALUABLE;
  return value;
}

const SYNTHETIC: Readonly<Record<string, string>> = {
  entry: "[operand(0), operand(1)]",
  in: "operand(0) in operand(1)",
};
