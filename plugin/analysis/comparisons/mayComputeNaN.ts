/** Decides whether a server may send NaN in a column that a proof compares, although no client can send it there. */
import type { SendEffect } from "../../model/effect.ts";
import { findColumn, type Handler, type Protocol } from "../../model/protocol.ts";
import { termsWithin, type Term } from "../../model/term.ts";
import { messageOf } from "../../model/variants.ts";
import { primitiveOfTerm } from "../dependencies/primitives.ts";
import { ValueTracer, type Source } from "./traceValues.ts";

/** These yield NaN only for an operand that is NaN. */
const PRESERVING: ReadonlySet<string> = new Set([
  ...["Math.max", "Math.min", "Math.abs", "Math.floor", "Math.ceil", "Math.round", "Math.trunc", "Math.sign"],
  ...["...", "entry", "each", "when"],
]);

/** @param compared The columns that the proofs of the plan compare. */
export function mayComputeNaN(
  protocol: Protocol,
  sender: Handler,
  send: SendEffect,
  compared: readonly Source[],
): boolean {
  return listComputed(protocol, sender, send, compared).some(({ handler, term }) => mayYieldNaN(handler, term));
}

/** The functions that yield NaN for an ordinary text or a negative number. */
const PARTIAL = /^(?:Number|(?:Number\.)?parse(?:Int|Float)|Date\.parse|new Date|Math\.(?:sqrt|log\w*|pow|acos|asin))$/;

/** Finds the usual sources of NaN, for a warning. Unlike {@link mayComputeNaN}, it ignores `a - b` of two infinities. */
export function isLikelyToComputeNaN(
  protocol: Protocol,
  sender: Handler,
  send: SendEffect,
  compared: readonly Source[],
): boolean {
  return listComputed(protocol, sender, send, compared).some(({ term }) => {
    if (term.kind !== "pure") return false;
    if (term.name !== "/" && term.name !== "%") return PARTIAL.test(term.name) && term.args.some(mayVary);
    return term.args.slice(1).some(mayVary);
  });
}

/** A literal, or the number of peers, is not zero by accident. */
function mayVary(term: Term): boolean {
  return termsWithin(term).some(
    (part) => VARYING.has(part.kind) && !(part.kind === "opaque" && part.input !== undefined),
  );
}

const VARYING: ReadonlySet<Term["kind"]> = new Set(["payload", "read", "element", "opaque"]);

/** Lists the operations whose results a send may put into a compared column. */
function listComputed(
  protocol: Protocol,
  sender: Handler,
  send: SendEffect,
  compared: readonly Source[],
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

function mayBeNumber({ handler, path }: Source): boolean {
  const names = path.filter((step) => typeof step === "string");
  const type = names.length === path.length ? findColumn(handler, names)?.gives : undefined;
  return type === undefined || type === "number";
}

function mayYieldNaN(handler: Handler, term: Term): boolean {
  if (term.kind !== "pure") return term.kind === "opaque" && term.input === undefined;
  const addsConstant = (term.name === "+" || term.name === "-") && term.args.some(isFiniteLiteral);
  if (addsConstant || PRESERVING.has(term.name)) return false;
  // `new Date(text)` has no primitive type.
  const type = primitiveOfTerm(handler, term);
  return type === "number" || type === "unknown";
}

function isFiniteLiteral(term: Term): boolean {
  return term.kind === "literal" && Number.isFinite(term.value);
}
