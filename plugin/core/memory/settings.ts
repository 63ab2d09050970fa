/**
 * Decides whether a constant is a **setting**: a primitive that a module computes from the environment, and from
 * nothing else that is unknown. The processes of a node compare it when they connect, so it is configuration. Other
 * nodes may have another value, so no term that a sender can evaluate may hide it.
 *
 * A partitioned role may use this constant:
 *
 *     const LIMIT = Number(process.env.LIMIT ?? 3);
 *
 * It is refused with this one, which differs between processes that have the same environment:
 *
 *     const LIMIT = Number(process.env.LIMIT ?? 3) * Math.random();
 */
import { termsWithin, type Input, type Term } from "../../model/term.ts";
import { primitive, STRING, UNDEFINED } from "../domain/types.ts";
import type { Data, Value } from "../domain/values.ts";
import { ENVIRONMENT } from "../ir/ir.ts";
import type { Activation } from "./activation.ts";

export function readEnvironment(run: Activation): Data {
  const input: Input = { source: "environment", name: ENVIRONMENT, bits: 0 };
  const { term } = run.record({ kind: "input", input, term: run.terms.input(input) });
  return run.data(term, primitive(STRING | UNDEFINED));
}

/** Tests for a primitive that depends on the environment, and on nothing else that is unknown. */
export function isSetting(value: Value): boolean {
  if (value.kind !== "data" || value.objects.length > 0) return false;
  const unknowns = termsWithin(value.term).filter((term) => term.kind === "opaque" && term.inputs === undefined);
  return unknowns.length > 0 && unknowns.every(isOfEnvironment);
}

function isOfEnvironment(term: Term): boolean {
  return term.kind === "opaque" && term.input?.source === "environment";
}
