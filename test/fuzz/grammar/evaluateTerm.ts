/** Evaluates terms against one activation, as far as they need neither a loop variable nor a version of the state. */
import { types } from "node:util";
import { contentOf, isLattice } from "../../../decorators/lattice.ts";
import type { KeySegment } from "../../../plugin/model/component.ts";
import type { Condition } from "../../../plugin/model/effect.ts";
import { printApplication, tight } from "../../../plugin/model/printApplication.ts";
import { pureForm } from "../../../plugin/model/pureForm.ts";
import type { Cell, Term } from "../../../plugin/model/term.ts";
import { compileFunction, payloadOf, refuel, SELF, type Fields, type Instance } from "./instance.ts";
import type { Message } from "./printProgram.ts";

/** The value of a term that cannot be evaluated. */
export const UNKNOWN = Symbol("unknown");

export interface Activation {
  readonly instance: Instance;
  readonly message: Message;
  /** Holds if the field had the same contents throughout the activation. */
  readonly isSteady: (field: string) => boolean;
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
    const value = ofLoop === true ? UNKNOWN : evaluateTerm(term, activation);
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
  return { kind: "pure", name: segment.name, args: segment.args.map(termOf), injective: false };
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
      if (term.field === "clients" && term.path !== "this.clients.size") throw UNEVALUABLE;
      return compileFunction([], `return ${term.path};`).call(instance.role);
    case "read":
      return read(term.cell, activation, valueOf);
    case "record": {
      const fields = Object.entries(term.fields).map(([name, field]) => [name, valueOf(field)]);
      return Object.assign({}, ...term.spreads.map(valueOf), Object.fromEntries(fields));
    }
    case "pure":
      return apply(term.name, term.args, instance, valueOf);
    case "timerKey":
    case "element":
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
  if (cell.aspect === "value") return value;
  const object = content(value);
  const isCollection = types.isMap(object) || types.isSet(object);
  if (cell.aspect === "has") return isCollection ? object.has(last) : Object.hasOwn(object, String(last));
  if (cell.aspect === "size" && (isCollection || Array.isArray(object)))
    return isCollection ? object.size : object.length;
  throw UNEVALUABLE;
}

const applications = new Map<string, (...args: unknown[]) => unknown>();

/** Applies a function by running the text that the emitter would print. Operands are thunks, so `?:` and `&&` stay lazy. */
function apply(name: string, args: readonly Term[], instance: Instance, valueOf: (term: Term) => unknown): unknown {
  const form = pureForm(name, args.length);
  if (form === undefined) throw UNEVALUABLE;
  const operands = args.map((_, i) => tight(`operand(${i})`));
  const { text } = printApplication(name, operands, (_, own) => `declaration(${JSON.stringify(own)})`);
  if (applications.size > 1000) applications.clear();
  const application = applications.get(text) ?? compileFunction(["operand", "declaration"], `return ${text};`);
  applications.set(text, application);
  refuel();
  const value = application((i: number) => valueOf(args[i] as Term), instance.declaration);
  // A name such as `.size` or `.flat` does not say whether it is a call.
  if (typeof value === "function") throw UNEVALUABLE;
  return value;
}
