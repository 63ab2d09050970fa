/**
 * Computes the concrete value of a term in one activation of a trial, which executes a component's messages in several
 * orders.
 *
 *     @On() put(m: { id: string }) { this.log.noted({ id: digest(m.id), value: this.seen.has(m.id) }); }
 *
 * `m.id` comes from the trial's message, and `this.seen.has(m.id)` from its state. The model does not say what `digest`
 * computes, so the trial draws a result, and keeps it for that argument.
 */
import {
  comprehensionOf,
  type Comprehension,
  type ComprehensionItem,
  type LoopVariable,
} from "../../model/comprehension.ts";
import { operatorId } from "../../model/operator.ts";
import { type Cell, type PureTerm, type Term, memoise, sameTerm, subterms, termsWithin } from "../../model/term.ts";
import { isForwardedValue } from "../footprints/forwardedValue.ts";
import { operationOf } from "./operations.ts";
import {
  containerOf,
  elementsOf,
  get,
  has,
  isContainer,
  isMissing,
  listOf,
  type Container,
  type ConcreteValue,
} from "./values.ts";
import type { TrialWorld } from "./world.ts";

export interface TrialMessage {
  /** Distinguishes activations with equal messages. */
  readonly number: number;
  readonly payload: ConcreteValue;
  readonly sender: string;
}

export interface TrialScope {
  readonly world: TrialWorld;
  readonly message: TrialMessage;
  /** The values of the loop variables, by loop. */
  readonly variables: Map<number, ConcreteValue>;
  /** The positions of the current iterations in their loops. */
  readonly rounds: number[];
  /** Returns the state at the moment when the handler read this cell. */
  readonly stateAt: (cell: Cell) => Container;
  /** Counts the work of all trials. */
  readonly meter: Meter;
}

export interface Meter {
  steps: number;
  /** Beyond this count, every term evaluates to undefined. */
  limit: number;
}

export function evaluate(term: Term, scope: TrialScope): ConcreteValue {
  const { world, message, meter } = scope;
  if (++meter.steps > meter.limit) return undefined;
  switch (term.kind) {
    case "literal":
      return world.literal(term);
    case "payload":
      return term.path.reduce(
        (of, name) => (isContainer(of) || isMissing(of) ? get(of, name) : world.apply(`.${name}`, [of])),
        message.payload,
      );
    case "sender":
      return message.sender;
    case "timerKey":
    case "self":
      return world.apply(term.kind, [], "string");
    case "configuration":
      return world.setting(term);
    case "element":
      // A variable of a finished loop, in a value that the loop has computed, stands for all its iterations.
      return scope.variables.has(term.loop) ? scope.variables.get(term.loop) : evaluate(term.of, scope);
    case "read":
      return read(term.cell, scope);
    case "record":
      return buildRecord(term, scope);
    case "opaque": {
      const inputs = inputsOf(term).map((input) => evaluate(input, scope));
      const name = `opaque ${String(term.id)} at ${String(term.span.start)}`;
      return world.apply(name, [...inputs, ...scope.rounds]);
    }
    case "pure":
      return applicationOf(term)(scope);
  }
}

function buildRecord({ spreads, fields }: Extract<Term, { kind: "record" }>, scope: TrialScope): Container {
  const properties: (readonly [ConcreteValue, ConcreteValue])[] = [];
  for (const [i, spread] of spreads.entries()) {
    const source = evaluate(spread, scope);
    // The properties of an unknown value are represented by that value.
    if (isContainer(source)) properties.push(...source.entries);
    else properties.push([`...${String(i)}`, source]);
  }
  for (const [name, field] of Object.entries(fields)) properties.push([name, evaluate(field, scope)]);
  return containerOf("record", properties);
}

/** Lists the inputs of an opaque term. They may include further opaque terms, and through a loop the term itself. */
const inputsOf = memoise((term): readonly Term[] => {
  const isInner = ({ kind }: Term): boolean => kind === "opaque" || kind === "pure" || kind === "record";
  const isLeaf = (part: Term): boolean => !isInner(part) || isForwardedValue(part);
  return termsWithin(term, (part) => (isLeaf(part) ? [] : subterms(part))).filter(isLeaf);
});

function read(cell: Cell, scope: TrialScope): ConcreteValue {
  let container: ConcreteValue = scope.stateAt(cell);
  let key: ConcreteValue = cell.field;
  for (const term of cell.keys) {
    container = get(container, key);
    key = evaluate(term, scope);
  }
  if (cell.aspect === "has") return has(container, key);
  const value = get(container, key);
  if (cell.aspect !== "size") return value;
  return isContainer(value) ? value.entries.size : 0;
}

/** Parses an application once, because the trials evaluate it thousands of times. */
const applicationOf = memoise((term: PureTerm): ((scope: TrialScope) => ConcreteValue) => {
  const { op, args, means } = term;
  const [first, second, third] = args;
  if (first !== undefined && second !== undefined) {
    if (op === "&&") return (scope) => evaluate(first, scope) && evaluate(second, scope);
    if (op === "||") return (scope) => evaluate(first, scope) || evaluate(second, scope);
    if (op === "??") return (scope) => evaluate(first, scope) ?? evaluate(second, scope);
    if (op === "?:" && third !== undefined) return (scope) => evaluate(evaluate(first, scope) ? second : third, scope);
    if (op === ".some") return (scope) => some(term, first, second, scope);
  }
  const collection = comprehensionOf(term);
  if (collection !== undefined) return (scope) => build(collection, scope);
  if (isForwardedValue(term)) {
    const id = operatorId(term);
    return (scope) => scope.world.apply(id, [scope.message.number, third && evaluate(third, scope)]);
  }
  if (means !== undefined && first !== undefined)
    return (scope) => evaluate(means, { ...scope, message: { ...scope.message, payload: evaluate(first, scope) } });
  const operation = operationOf(term);
  const spreads = args.map((arg) => (arg.kind === "pure" && arg.op === "..." ? arg.args[0] : undefined));
  return (scope) => {
    const values: ConcreteValue[] = [];
    args.forEach((arg, i) => {
      const spread = spreads[i];
      if (spread === undefined) values.push(evaluate(arg, scope));
      else values.push(...elementsOf(scope.world.asCollection(evaluate(spread, scope))));
    });
    return operation(values, scope.world);
  };
});

/** Lists the variables in a quantifier's condition that range over its source, outermost first. */
const variablesOf = memoise(({ args: [source, ...condition] }: PureTerm): readonly LoopVariable[] => {
  const isSource = (of: Term): boolean => {
    if (source === undefined) return false;
    if (of === source) return true;
    return of.kind === "read" && source.kind === "read" ? of.cell === source.cell : sameTerm(of, source);
  };
  return condition
    .flatMap((part) => termsWithin(part))
    .filter((part): part is LoopVariable => part.kind === "element" && isSource(part.of))
    .sort((a, b) => a.loop - b.loop);
});

function some(term: PureTerm, source: Term, condition: Term, scope: TrialScope): boolean {
  const loop = variablesOf(term).find((variable) => !scope.variables.has(variable.loop))?.loop ?? -1;
  let found = false;
  iterate({ kind: "element", loop, of: source }, scope, () => {
    found ||= Boolean(evaluate(condition, scope));
  });
  return found;
}

function build({ kind, items }: Comprehension, scope: TrialScope): Container {
  const elements: ConcreteValue[] = [];
  const add = (item: ComprehensionItem, depth: number): void => {
    const variable = item.loops[depth];
    if (variable !== undefined) iterate(variable, scope, () => add(item, depth + 1));
    else if (item.conditions.every((condition) => evaluate(condition, scope)))
      elements.push(evaluate(item.element, scope));
  };
  for (const item of items) add(item, 0);
  if (kind === "array") return listOf(elements);
  return containerOf(
    kind,
    elements.map((element) => (kind === "set" ? [element, true] : [get(element, 0), get(element, 1)])),
  );
}

/** Runs `body` for each value of a loop variable. A loop over state yields the keys. */
export function iterate({ loop, of }: LoopVariable, scope: TrialScope, body: () => void): void {
  const { variables, rounds, world } = scope;
  const source = world.asCollection(evaluate(of, scope));
  const values = of.kind === "read" ? keysOf(source) : elementsOf(source);
  const [wasBound, outer] = [variables.has(loop), variables.get(loop)];
  for (const [i, value] of values.entries()) {
    variables.set(loop, value);
    rounds.push(i);
    body();
    rounds.pop();
  }
  if (wasBound) variables.set(loop, outer);
  else variables.delete(loop);
}

function keysOf({ kind, entries }: Container): readonly ConcreteValue[] {
  const keys = [...entries.keys()];
  return kind === "array" ? keys.map(Number) : keys;
}
