/** Decides whether a server may send NaN in a column that a proof compares, although no client can send it there. */
import type { SendEffect } from "../../model/effect.ts";
import { findColumn, type Handler, type Protocol } from "../../model/protocol.ts";
import type { Term } from "../../model/term.ts";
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
  const { payload, roles, message } = send;
  if (payload === undefined) return false;
  const tracer = new ValueTracer(protocol);
  for (const source of compared) {
    const isOfMessage = roles.includes(source.handler.role) && messageOf(source.handler) === message;
    if (isOfMessage && mayBeNumber(source)) tracer.trace(sender, payload, source);
  }
  return tracer.computed.some(({ handler, term }) => mayYieldNaN(handler, term));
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
