/**
 * Follows a value back to the columns of messages from which it may come: through expressions, through the state, and
 * through the messages of other servers. The runtime keeps NaN out of the columns that reach a comparison of a proof.
 *
 * Tracked exactly: `a.score` comes from the column `score` of `put`, and from no other.
 *
 *     @On() put(m: Row) { this.rows.set(m.id, { ...m, seen: true }); }
 *     @Ask() top() { return [...this.rows.values()].sort((a, b) => a.score - b.score); }
 *
 * Where it cannot tell the parts of a value apart, it takes all. Here, `a.score` may come from any column of `put`:
 *
 *     @On() put(m: Row) { this.rows.set(m.id, JSON.parse(JSON.stringify(m))); }
 */
import type { ValuePath } from "../../../decorators/schema.ts";
import { comprehensionOf, tupleOf } from "../../model/comprehension.ts";
import type { WriteEffect } from "../../model/effect.ts";
import { cached, lookUp } from "../../model/lookUp.ts";
import type { Operator } from "../../model/operator.ts";
import { findRole, writesTo, type Handler, type Protocol } from "../../model/protocol.ts";
import { pureForm } from "../../model/pureForm.ts";
import { memoise, serialOf, writtenKey, type Cell, type PureTerm, type Term } from "../../model/term.ts";
import { messageOf } from "../../model/variants.ts";

/** A part of a value. */
export interface ValuePart {
  readonly path: ValuePath;
  /** The contents of an object at the path count too. `entry !== undefined` compares none of them. */
  readonly isDeep: boolean;
}

export const ITSELF: ValuePart = { path: [], isDeep: false };
const EVERYTHING: ValuePart = { path: [], isDeep: true };
const EACH_VALUE = { each: "value" } as const;
const EACH_KEY = { each: "key" } as const;

/** `node = node.next` would lengthen a path forever. */
const MAX_STEPS = 8;

/** The operators whose result is one of their last two operands. */
const CHOICES: ReadonlySet<Operator> = new Set(["?:", "??", "||", "&&"]);
export const COMPARISONS: ReadonlySet<Operator> = new Set(["<", "<=", ">", ">=", "===", "!==", "==", "!="]);

export interface ValueSource extends ValuePart {
  readonly handler: Handler;
}

const nameOf = memoise(({ path, isDeep }: ValuePart) => JSON.stringify([path, isDeep]));

export class ValueTracer {
  /** The parts of payloads that the traced values may come from. */
  readonly sources: ValueSource[] = [];
  /** The terms on the way that compute a value instead of passing one on. */
  readonly computed: { readonly handler: Handler; readonly term: Term }[] = [];
  readonly #protocol: Protocol;
  readonly #seen = new Map<Handler, Set<string>>();
  /** Many terms read the same part of a field. */
  readonly #seenState = new Set<string>();
  readonly #pending: (readonly [Handler, Term, ValuePart])[] = [];

  constructor(protocol: Protocol) {
    this.#protocol = protocol;
  }

  trace(handler: Handler, term: Term, part: ValuePart): void {
    this.#add(handler, term, part);
    for (let next = this.#pending.pop(); next !== undefined; next = this.#pending.pop()) this.#follow(...next);
  }

  #add(handler: Handler, term: Term | undefined, given: ValuePart): void {
    if (term === undefined) return;
    const part = given.path.length > MAX_STEPS ? { path: given.path.slice(0, MAX_STEPS), isDeep: true } : given;
    const seen = cached(this.#seen, handler, () => new Set<string>());
    const key = `${String(serialOf(term))} ${nameOf(part)}`;
    if (seen.has(key)) return;
    seen.add(key);
    this.#pending.push([handler, term, part]);
  }

  #follow(handler: Handler, term: Term, part: ValuePart): void {
    switch (term.kind) {
      case "literal":
      case "sender":
      case "timerKey":
      case "self":
      case "configuration":
        return;
      case "payload":
        return this.#followColumn(handler, below(term.path, part));
      case "read":
        if (term.cell.aspect === "has" || term.cell.aspect === "size") return;
        return this.#followState(handler, term.cell.field, below(stepsOf(term.cell), part));
      case "element":
        return this.#followElement(handler, term.of, part);
      case "record":
        return this.#followRecord(handler, term, part);
      case "pure":
        return this.#followFunction(handler, term, part);
      case "opaque":
        this.computed.push({ handler, term });
        for (const input of term.inputs ?? []) this.#add(handler, input, EVERYTHING);
    }
  }

  #followColumn(receiver: Handler, part: ValuePart): void {
    this.sources.push({ handler: receiver, ...part });
    for (const sender of this.#protocol.roles.flatMap(({ handlers }) => handlers)) {
      for (const effect of sender.body?.effects ?? []) {
        const isToReceiver = effect.kind === "send" && effect.roles.includes(receiver.role);
        if (isToReceiver && effect.message === messageOf(receiver)) this.#add(sender, effect.payload, part);
      }
    }
  }

  #followState({ role }: Handler, field: string, part: ValuePart): void {
    const key = JSON.stringify([role, field, part.path, part.isDeep]);
    if (this.#seenState.has(key)) return;
    this.#seenState.add(key);
    for (const writer of findRole(this.#protocol, role)?.handlers ?? [])
      for (const write of writesTo(writer, field))
        for (const [term, written] of findWritten(write, part)) this.#add(writer, term, written);
  }

  /** The variable of a loop is a key of the state, but an element of any other source. */
  #followElement(handler: Handler, source: Term, part: ValuePart): void {
    if (source.kind === "read") return this.#add(handler, source, { path: [EACH_KEY], isDeep: true });
    const hasElements = source.kind === "payload" || source.kind === "element";
    this.#add(handler, source, hasElements ? below([EACH_VALUE], part) : EVERYTHING);
  }

  #followRecord(handler: Handler, { fields, spreads }: Extract<Term, { kind: "record" }>, part: ValuePart): void {
    const [step] = part.path;
    if (step === undefined && !part.isDeep) return;
    const own = typeof step === "string" ? lookUp(fields, step) : undefined;
    if (own !== undefined) return this.#add(handler, own, inside(part));
    for (const spread of spreads) this.#add(handler, spread, part);
    if (typeof step !== "string") for (const field of Object.values(fields)) this.#add(handler, field, EVERYTHING);
  }

  #followFunction(handler: Handler, term: PureTerm, part: ValuePart): void {
    const { op, args } = term;
    const [first, second] = args;
    const [step] = part.path;
    const form = pureForm(term);
    const list = comprehensionOf(term);
    if (form?.kind === "property") this.#add(handler, first, below([form.name], part));
    else if (form?.kind === "element") this.#add(handler, first, below([stepOf(second)], part));
    else if (CHOICES.has(op)) for (const arg of args.slice(-2)) this.#add(handler, arg, part);
    else if (COMPARISONS.has(op) || op === "!") for (const arg of args) this.#add(handler, arg, ITSELF);
    else if (op === ".toSorted" && typeof step !== "string") this.#add(handler, first, part);
    else if (list?.kind === "array") {
      if (step === "length" || (step === undefined && !part.isDeep)) return;
      const selected = typeof step === "string" ? tupleOf(term)?.[Number(step)] : undefined;
      const elements = selected === undefined ? list.items.map(({ element }) => element) : [selected];
      for (const element of elements) this.#add(handler, element, inside(part));
    } else if (list !== undefined) for (const { element } of list.items) this.#add(handler, element, EVERYTHING);
    else {
      this.computed.push({ handler, term });
      for (const arg of args) this.#add(handler, arg, EVERYTHING);
    }
  }
}

/** Lists the operands of a write that may end up in a part of its field, each with the part of it that does. */
export function findWritten(
  { cell, value, operation }: WriteEffect,
  part: ValuePart,
): readonly (readonly [Term, ValuePart])[] {
  if (operation === "delete" || operation === "clear") return [];
  const { path, isDeep } = part;
  for (const [index, key] of cell.keys.entries()) {
    const step = path[index];
    if (step === undefined) {
      const operands = cell.keys.slice(index);
      if (value !== undefined) operands.push(value);
      // The value of a lattice, such as a `Counter`, comes from the cells below it.
      const isLattice = operation === "max" || operation === "increment";
      return isDeep || isLattice ? operands.map((operand) => [operand, EVERYTHING]) : [];
    }
    if (typeof step === "object" && step.each === "key") return [[key, EVERYTHING]];
    const name = writtenKey(key);
    if (typeof step === "string" && name !== undefined && name !== step) return [];
  }
  if (value === undefined) return [];
  if (operation !== "set" && operation !== "putIfAbsent") return [[value, EVERYTHING]];
  return [[value, { path: path.slice(cell.keys.length), isDeep }]];
}

export function stepsOf({ keys }: Cell): ValuePath {
  return keys.map(stepOf);
}

function stepOf(key: Term | undefined): ValuePath[number] {
  return (key && writtenKey(key)) ?? EACH_VALUE;
}

function below(steps: ValuePath, { path, isDeep }: ValuePart): ValuePart {
  return { path: [...steps, ...path], isDeep };
}

function inside({ path, isDeep }: ValuePart): ValuePart {
  return { path: path.slice(1), isDeep };
}
