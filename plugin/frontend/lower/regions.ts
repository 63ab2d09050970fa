/** Records a trace of the symbolic execution, in which types approximate the facts about values. */
import { Node, type Expression, type ts, type Type } from "ts-morph";
import type { Slot } from "../../core/ir/ir.ts";
import type { Trace, TracedVariable } from "../../core/trace.ts";
import type { ValueFacts } from "../../model/effect.ts";
import type { Span } from "../../model/span.ts";
import { isScalar } from "../regions/types.ts";
import { unencodablePart } from "./encodable.ts";
import type { Frame } from "./frames.ts";
import type { Interpreter } from "./interpreter.ts";
import { identifiersIn, isLocal, isPropertyName } from "./localNames.ts";
import { variableSymbol } from "./names.ts";
import { alternatives, termOf, type Fresh, type Value } from "./values.ts";

const slots = new WeakMap<ts.Symbol, Slot>();

export function slotOf(symbol: ts.Symbol): Slot {
  const slot = slots.get(symbol) ?? { name: symbol.name, mutable: true };
  slots.set(symbol, slot);
  return slot;
}

/** Executes `run`, and adds its trace to those of the enclosing statement or call. */
export function traced<T>(
  interpreter: Interpreter,
  node: Node,
  frame: Frame | undefined,
  what: Pick<Trace, "kind" | "callSite" | "viaLibrary">,
  run: () => T,
): T {
  const { context, inner } = interpreter;
  if (!context.describesRegions) return run();
  const outer = { ...inner };
  [inner.regions, inner.values] = [[], new Map<Span, ValueFacts>()];
  const mark = context.mark();
  const before = variablesOf(interpreter, node, frame);
  const result = run();
  const { changed } = context.since(mark);
  const variables = new Map<Slot, TracedVariable>();
  for (const [symbol, { value, facts, term }] of before) {
    const isSender = value.kind === "ref" && value.destination.kind === "reply";
    const isChanged = changed.length > 0 && reaches(value, changed);
    variables.set(slotOf(symbol), { term, value: facts, isSender, changed: isChanged });
  }
  const events = context.eventsSince(mark);
  const trace = { ...what, span: context.span(node), children: inner.regions, events, variables, values: inner.values };
  [inner.regions, inner.values] = [[...outer.regions, trace], outer.values];
  return result;
}

function variablesOf(interpreter: Interpreter, node: Node, frame: Frame | undefined) {
  const found = new Map<ts.Symbol, { value: Value; facts: ValueFacts; term: TracedVariable["term"] }>();
  for (const identifier of frame === undefined ? [] : identifiersIn(node)) {
    const symbol = isPropertyName(identifier) ? undefined : variableSymbol(identifier);
    const value =
      symbol === undefined || found.has(symbol) || !isLocal(symbol, node) ? undefined : frame?.lookup(symbol);
    if (symbol !== undefined && value !== undefined)
      found.set(symbol, { value, facts: factsOf(interpreter, value, identifier), term: termOf(value) });
  }
  return found;
}

function reaches(value: Value, objects: readonly Fresh[]): boolean {
  return alternatives(value).some((one) => {
    if (one.kind !== "fresh") return false;
    const { object } = one;
    const parts = [...object.fields.values(), ...object.parts.map((part) => part.value)];
    return objects.includes(object) || parts.some((part) => reaches(part, objects));
  });
}

export function factsOf({ context }: Interpreter, value: Value, node: Expression): ValueFacts {
  const type = node.getType();
  if (isScalar(type.compilerType)) return { primitive: true, received: true, flat: true };
  const received = value.kind === "data" && value.term.kind === "payload";
  const facts = { primitive: false, received, flat: isFlat(type) };
  const options = alternatives(value);
  if (options.every((one) => one.kind === "ref")) {
    const roles = new Set(options.flatMap((one) => one.roles));
    const [field] = [...context.fields].find(([, is]) => is.kind === "peers" && roles.has(is.role)) ?? [];
    const node = field === undefined || roles.size > 1 || type.isNullable() ? {} : { field };
    return { ...facts, node, unserializable: "a reference to a node: forward its id instead" };
  }
  const isLiteral = Node.isObjectLiteralExpression(node) || Node.isArrayLiteralExpression(node);
  const unserializable = obstacle(options, type) ?? (received || isLiteral ? undefined : unencodablePart(node));
  return unserializable === undefined ? facts : { ...facts, unserializable };
}

function isFlat(type: Type): boolean {
  const parts = type.getTypeArguments();
  return parts.length > 0 && parts.every((part) => isScalar(part.compilerType));
}

function obstacle(options: readonly Value[], type: Type): string | undefined {
  for (const one of options) {
    switch (one.kind) {
      case "ref":
        return "a reference to a node: forward its id instead";
      case "peers":
      case "self":
        return "configuration under a local name: use the field itself";
      case "this":
      case "closure":
        return "a function";
      case "entries":
        return "an iterator";
      case "facility":
        return "a journal or a timer";
      case "data":
      case "state":
      case "fresh":
      case "either":
        break;
    }
  }
  if (type.isAny() || type.isUnknown()) return "a value of an unknown type";
  return type.getCallSignatures().length > 0 ? "a function" : undefined;
}
