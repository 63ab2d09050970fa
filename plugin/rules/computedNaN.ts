/**
 * Warns of a message that only the rewritten system would lose. It refuses NaN where a proof compares a column, and a
 * server can compute one from valid input:
 *
 *     @On() close(m: { samples: number[] }): void { this.server.closed({ mean: sum(m.samples) / m.samples.length }); }
 */
import { findComparedValues } from "../analysis/comparisons/comparedValues.ts";
import { isLikelyToComputeNaN } from "../analysis/comparisons/mayComputeNaN.ts";
import { createDiagnostic } from "../diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "../diagnostics/diagnostic.ts";
import type { Rewrite } from "../model/component.ts";
import type { SendEffect } from "../model/effect.ts";
import { sendsIn, type Protocol } from "../model/protocol.ts";
import { termsWithin } from "../model/term.ts";
import { relianceOf } from "./reliance.ts";

const TESTS_FOR_NAN = /^(?:Number\.)?is(?:NaN|Finite|Integer|SafeInteger)$/;

export function warnOfComputedNaN(protocol: Protocol, rewrite: Rewrite): readonly Diagnostic[] {
  const reliance = relianceOf(rewrite);
  if (reliance === undefined) return [];
  const { columns } = findComparedValues(protocol, reliance);
  const handlers = protocol.roles.filter(({ external }) => !external).flatMap((role) => role.handlers);
  const sends = handlers.flatMap((handler) =>
    sendsIn(handler).filter((send) => !isTested(send) && isLikelyToComputeNaN(protocol, handler, send, columns)),
  );
  const bySpan = new Map(sends.map((send) => [`${send.span.file} ${String(send.span.start)}`, send]));
  return [...bySpan.values()].map(({ message, span }) =>
    createDiagnostic("RVN382", `under this plan, \`${message}\` is lost if it holds NaN`, span, {
      scenario: ["a proof compares that column, so the sender's activation would fail. The original delivers it."],
    }),
  );
}

function isTested({ guard = [] }: SendEffect): boolean {
  const terms = guard.flatMap(({ term }) => termsWithin(term));
  return terms.some((term) => term.kind === "pure" && TESTS_FOR_NAN.test(term.name));
}
