/**
 * Decides whether a server may send NaN in a column that a proof compares, although no client can send it there. In
 * these examples, a proof compares the column `score` of `put`.
 *
 * Never NaN, because the column was checked when it arrived here, and adding a constant keeps it a number:
 *
 *     @On() rate(m: { id: string; points: number }) { this.board.put({ id: m.id, score: m.points + 1 }); }
 *
 * May be NaN, because 0 / 0 is:
 *
 *     @On() rate(m: { id: string; sum: number; n: number }) { this.board.put({ id: m.id, score: m.sum / m.n }); }
 */
import type { SendEffect } from "../../model/effect.ts";
import { isOneOf, type Operator } from "../../model/operator.ts";
import { effectsIn, findColumn, type Handler, type Protocol } from "../../model/protocol.ts";
import { termsWithin, type PureTerm, type Term } from "../../model/term.ts";
import { messageOf } from "../../model/variants.ts";
import { primitiveOfTerm } from "../dependencies/primitives.ts";
import { termsOf } from "../footprints/inferFootprints.ts";
import { ValueTracer, type ValueSource } from "./traceValues.ts";

/** These yield NaN only for an operand that is NaN. */
const PRESERVING: ReadonlySet<Operator> = new Set([
  ...([
    "Math.max",
    "Math.min",
    "Math.abs",
    "Math.floor",
    "Math.ceil",
    "Math.round",
    "Math.trunc",
    "Math.sign",
  ] as const),
  ...(["...", "entry", "each", "when"] as const),
]);

/** @param compared The columns that the proofs of the plan compare. */
export function mayComputeNaN(
  protocol: Protocol,
  sender: Handler,
  send: SendEffect,
  compared: readonly ValueSource[],
): boolean {
  return listComputed(protocol, sender, send, compared).some(({ handler, term }) => mayYieldNaN(handler, term));
}

/** The operations that yield NaN for an ordinary text or a negative number. */
const PARTIAL: ReadonlySet<Operator> = new Set([
  ...(["Number", "parseInt", "parseFloat", "Number.parseInt", "Number.parseFloat"] as const),
  ...(["Date.parse", "new Date", ".getTime"] as const),
  ...(["Math.sqrt", "Math.log", "Math.log10", "Math.log1p", "Math.log2", "Math.acos", "Math.asin"] as const),
]);

/** Lists the usual sources of NaN, for a warning. Unlike {@link mayComputeNaN}, it ignores `a - b` of two infinities. */
export function listLikelyNaN(
  protocol: Protocol,
  sender: Handler,
  send: SendEffect,
  compared: readonly ValueSource[],
): readonly PureTerm[] {
  const computed = listComputed(protocol, sender, send, compared);
  return computed.flatMap(({ handler, term }) => (term.kind === "pure" && isLikelyNaN(handler, term) ? term : []));
}

/** Tests whether {@link listLikelyNaN} could find anything in a handler, which is far cheaper than tracing each send. */
export function hasLikelyNaN(handler: Handler): boolean {
  const operands = effectsIn(handler).flatMap(termsOf);
  const all = termsWithin({ kind: "pure", op: "array", args: operands, injective: false });
  return all.some((term) => term.kind === "pure" && isLikelyNaN(handler, term));
}

function isLikelyNaN(handler: Handler, term: PureTerm): boolean {
  const { op, args } = term;
  if (op === "/" || op === "%") return args.slice(1).some(mayVary);
  // The term of a module's function, such as `mean(m.samples)`, hides its operations.
  const isHidden = term.gives === "number" && term.means === undefined;
  if (PARTIAL.has(op) || isHidden) return args.some(mayVary);
  if (!isOneOf(op, ["+", "-", "*"]) || primitiveOfTerm(handler, term) === "string") return false;
  // `+m.text`, and `samples[samples.length - 1] - samples[0]` for an empty list.
  const isConverted = args.length === 1 && args.some((arg) => primitiveOfTerm(handler, arg) === "string");
  return isConverted || args.some(isElementOfMessage);
}

function isElementOfMessage(term: Term): boolean {
  if (term.kind === "payload") return /^\d+$/.test(term.path.at(-1) ?? "");
  if (term.kind !== "pure") return false;
  const readsElement = term.op === "[]" || term.op === ".at";
  return readsElement && term.args[0]?.kind === "payload";
}

/** A literal, or the number of peers, is not zero by accident. */
function mayVary(term: Term): boolean {
  const isClockOrDraw = (part: Term): boolean => part.kind === "opaque" && part.input !== undefined;
  return termsWithin(term).some((part) => VARYING.has(part.kind) && !isClockOrDraw(part));
}

const VARYING: ReadonlySet<Term["kind"]> = new Set(["payload", "read", "element", "opaque"]);

/** Lists the operations whose results a send may put into a compared column. */
function listComputed(
  protocol: Protocol,
  sender: Handler,
  send: SendEffect,
  compared: readonly ValueSource[],
): ValueTracer["computed"] {
  const { payload, roles, message } = send;
  if (payload === undefined) return [];
  const tracer = new ValueTracer(protocol);
  for (const source of compared) {
    const isOfMessage = roles.includes(source.handler.role) && messageOf(source.handler) === message;
    if (isOfMessage && mayBeNumber(source)) tracer.trace(sender, payload, source);
  }
  return tracer.computed;
}

function mayBeNumber({ handler, path }: ValueSource): boolean {
  const names = path.filter((step) => typeof step === "string");
  const type = names.length === path.length ? findColumn(handler, names)?.gives : undefined;
  return type === undefined || type === "number";
}

function mayYieldNaN(handler: Handler, term: Term): boolean {
  if (term.kind !== "pure") return term.kind === "opaque" && term.input === undefined;
  const addsConstant = (term.op === "+" || term.op === "-") && term.args.some(isFiniteLiteral);
  if (addsConstant || PRESERVING.has(term.op)) return false;
  // `new Date(text)` has no primitive type.
  const type = primitiveOfTerm(handler, term);
  return type === "number" || type === "unknown";
}

function isFiniteLiteral(term: Term): boolean {
  return term.kind === "literal" && Number.isFinite(term.value);
}
