/**
 * Reports a message that only the rewritten system would lose. It refuses NaN where a proof compares a column, and a
 * server can compute one from valid input:
 *
 *     @On() close(m: { samples: number[] }): void { this.server.closed({ mean: sum(m.samples) / m.samples.length }); }
 *
 * That gets RVN382 if the receiver is partitioned and lists its entries sorted by `mean`. A comment can disable it, because
 * the divisor may never be zero, and the send fails loudly if it is. A client can certainly make `m.sum / m.count` NaN, so
 * no comment disables that error, RVN383. A guarded send gets neither:
 *
 *     if (Number.isFinite(mean)) this.server.closed({ mean });
 */
import { findComparedValues } from "../analysis/comparisons/comparedValues.ts";
import { hasLikelyNaN, listLikelyNaN } from "../analysis/comparisons/mayComputeNaN.ts";
import { sendersOf } from "../analysis/paths/messages.ts";
import { createDiagnostic } from "../diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "../diagnostics/diagnostic.ts";
import type { Rewrite } from "../model/component.ts";
import type { SendEffect } from "../model/effect.ts";
import { isOneOf, type Operator } from "../model/operator.ts";
import { findColumn, findRole, sendsIn, type Handler, type Protocol } from "../model/protocol.ts";
import { sameTerm, termsWithin, type PureTerm, type Term } from "../model/term.ts";
import { relianceOf } from "./reliance.ts";

const TESTS_FOR_NAN: ReadonlySet<Operator> = new Set([
  "isNaN",
  "isFinite",
  "Number.isNaN",
  "Number.isFinite",
  "Number.isInteger",
  "Number.isSafeInteger",
]);

const PARSERS: ReadonlySet<Operator> = new Set([
  "Number",
  "parseInt",
  "parseFloat",
  "Number.parseInt",
  "Number.parseFloat",
  "Date.parse",
]);

export function checkComputedNaN(protocol: Protocol, rewrite: Rewrite): readonly Diagnostic[] {
  const reliance = relianceOf(rewrite);
  const handlers = protocol.roles.filter(({ external }) => !external).flatMap((role) => role.handlers);
  if (reliance === undefined || !handlers.some(hasLikelyNaN)) return [];
  const { columns } = findComparedValues(protocol, reliance);
  // A number may pass through many messages, but one test where it is computed serves them all.
  const firstSends = new Map<PureTerm, SendEffect>();
  const certain = new Set<SendEffect>();
  for (const handler of handlers) {
    for (const send of sendsIn(handler)) {
      const sources = listLikelyNaN(protocol, handler, send, columns).filter((source) => !isHandled(send, source));
      if (sources.some((source) => isChosenByClient(protocol, handler, send, source))) certain.add(send);
      for (const source of sources)
        if (!firstSends.has(source) || isPartOf(source, send.payload)) firstSends.set(source, send);
    }
  }
  const bySpan = new Map(
    [...firstSends.values(), ...certain].map((send) => [`${send.span.file} ${String(send.span.start)}`, send]),
  );
  const scenario = ["a proof compares that column, so the sender's activation would fail. The original delivers it."];
  return [...bySpan.values()].map((send) => {
    const headline = `under this plan, \`${send.message}\` is lost if it holds NaN`;
    return createDiagnostic(certain.has(send) ? "RVN383" : "RVN382", headline, send.span, { scenario });
  });
}

/** Tests whether the operands are plain columns of a client's message, and the send has no condition. */
function isChosenByClient(protocol: Protocol, handler: Handler, send: SendEffect, source: PureTerm): boolean {
  const { op, args } = source;
  const parses = PARSERS.has(op);
  if (!parses && !isOneOf(op, ["/", "%"])) return false;
  const isFree = (operand: Term): boolean => {
    const column = operand.kind === "payload" ? findColumn(handler, operand.path) : undefined;
    return column?.gives === (parses ? "string" : "number") && column.listed !== true;
  };
  const sent = send.payload === undefined ? [] : termsWithin(send.payload);
  const hasChoice = sent.some((term) => term.kind === "pure" && term.op === "?:");
  if (send.guard.length > 0 || hasChoice || !sent.includes(source)) return false;
  const isClient = (role: string): boolean => findRole(protocol, role)?.external === true;
  const senders = sendersOf(protocol, { handler });
  const operands = parses ? args.slice(0, 1) : args;
  return operands.every(isFree) && (senders.length === 0 || senders.some(isClient));
}

/** Tests whether the author has thought of it: by `Number.isFinite(mean)`, by `count === 0`, or by `Number(text) || 0`. */
function isHandled({ guard, payload }: SendEffect, source: PureTerm): boolean {
  const sent = payload === undefined ? [] : termsWithin(payload).filter((term) => term.kind === "pure");
  if (sent.some(({ op, args }) => op === "||" && isPartOf(source, args[0]))) return true;

  const choices = sent.flatMap(({ op, args }) => (op === "?:" ? args.slice(0, 1) : []));
  const conditions = [...guard.map(({ term }) => term), ...choices];
  const [, divisor] = source.op === "/" || source.op === "%" ? source.args : [];
  if (divisor !== undefined && conditions.some((condition) => isPartOf(divisor, condition))) return true;

  // Another handler may have computed the number, and then this one tests the field that holds it.
  const isOfSource = (tested: Term): boolean =>
    isPartOf(source, tested) || (tested.kind === "read" && isPartOf(tested, payload));
  const tests = conditions.flatMap((condition) => termsWithin(condition));
  return tests.some((test) => test.kind === "pure" && TESTS_FOR_NAN.has(test.op) && test.args.some(isOfSource));
}

/** Takes two reads of one field for the same value. */
function isPartOf(part: Term, whole: Term | undefined): boolean {
  const isSameRead = (term: Term): boolean =>
    term.kind === "read" && part.kind === "read" && term.cell.field === part.cell.field;
  if (whole === undefined) return false;
  return termsWithin(whole).some((term) => term === part || sameTerm(term, part) || isSameRead(term));
}
