/**
 * Functional decoupling moves sends to a stateless component C2. The handler stays in C1 and forwards the values that
 * the sends need. (Chu et al., section 3.3 and appendix A.3.)
 *
 * Accepts `{ sender: { moves: ["post -> Client.got"] } }` here. The forward carries `n`:
 *
 *     @On() post() { const n = ++this.count; for (const client of this.clients) client.got({ n }); }
 *
 * Refuses it (RVN209) if the statement that sends also writes:
 *
 *     @On() post() { this.clients.ids.forEach((id) => this.clients.at(id).got({ n: ++this.count })); }
 *
 * Precondition:
 * - The slice consists of whole statements whose only effects are sends: no writes, journal appends or timers.
 * - The slice observes no mutable state and cannot throw. An expression that does either is hoisted: C1 evaluates it,
 *   under the same conditions as the original, and forwards its value.
 * - No statement of the slice uses an object that has two paths. The statements that stay may.
 * - The other values that the slice uses are plain data, node references or configuration.
 * - The slice sends to no `@Fifo` handler.
 * - No opaque handler of the role could change the configuration that the slice uses.
 *
 * τ(a) is the instant at which the fragment of a in C1 ran.
 * - Conflict order: only the fragment in C1 accesses state, and it performs all of a's accesses atomically. Hoisted
 *   expressions have their original values, because the slice writes nothing. Fragments in C1 run one at a time.
 * - Causal order: if b consumes a message that a fragment of a sent, that fragment ran at or after τ(a), and b runs
 *   later. So τ(a) < τ(b), whichever component sent the message.
 * - External order: an output of a is received after τ(a), and any message that an external node sends afterwards is
 *   consumed later still.
 * - Channel order: the slice sends to no `@Fifo` handler, the other sends leave C1 in their original order, and
 *   messages still enter only at C1.
 *
 * Every edge leads from an earlier τ to a later one, so there is no cycle.
 *
 * Quiescence: a forward is consumed unconditionally and cannot throw, so none remains pending. A lost forward is a send
 * omission of the node.
 *
 * Durability: all durable writes, appends and reads of durable fields happen in C1. Like any other message of its
 * activation, a forward leaves C1 only when these are stable, and C2 sends later still. C2 has nothing to recover. It
 * rejects a forward from an earlier incarnation of the node, which is an omission.
 */
import { bySend } from "../../model/exact.ts";
import { inferSlices } from "../../analysis/slicing/inferSlices.ts";
import { inferFootprint } from "../../analysis/footprints/inferFootprints.ts";
import { names } from "../../analysis/quote.ts";
import { createDiagnostic } from "../../diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { explainOpaque } from "../../diagnostics/explainOpaque.ts";
import type { Proof } from "../../model/component.ts";
import { printSend } from "../../model/effect.ts";
import { findHandler, sendsIn, type Handler } from "../../model/protocol.ts";
import { refuseInexactSlice } from "./refusals/opaqueCode.ts";
import { refuseSlice } from "./refusals/sliceRefusals.ts";
import { refuseOrderedFragment } from "./refusals/separatedFifo.ts";
import {
  statelessFragments,
  type DecouplingStep,
  type DecouplingRule,
  type HandlerSlice,
  type MovedFragment,
} from "../rule.ts";
import { requestedAt, cannotSlice, forwardedValues } from "../wording.ts";
import { refuseUnevenSlices } from "./refusals/sharedHelpers.ts";

export const functional: DecouplingRule = {
  name: "functional decoupling",
  obligation: "sends",
  concerns: (step) => statelessFragments(step).length > 0,
  decide: (step) => {
    const decided = statelessFragments(step).map((fragment) => decideFragment(step, fragment));
    const refusals = decided.flatMap((decision) => decision.refusals);
    if (refusals.length > 0) return { kind: "refused", refusals };
    const slices = decided.flatMap((decision) => decision.slices);
    const uneven = refuseUnevenSlices(step, slices);
    if (uneven.length > 0) return { kind: "refused", refusals: uneven };
    return { kind: "proved", proof: prove(step, slices), outcome: { slices, parks: {} } };
  },
};

interface Decided {
  readonly refusals: readonly Diagnostic[];
  readonly slices: readonly HandlerSlice[];
}

function decideFragment(step: DecouplingStep, fragment: MovedFragment): Decided {
  const handler = findHandler(step.role, fragment.handler);
  if (handler?.body === undefined) return { refusals: [], slices: [] };
  const before = [...refuseOpaqueEffect(step, fragment, handler), ...refuseOrderedFragment(step, fragment, handler)];
  if (before.length > 0) return { refusals: before, slices: [] };
  // `inferSlices` accounts for late throw sites.
  const exact = bySend(handler);
  if ("why" in exact) return { refusals: [refuseInexactSlice(step, fragment, exact)], slices: [] };
  const { slices, refused } = inferSlices(step.protocol, step.role, exact, fragment.effects);
  return {
    refusals: refused.map((refusal) => refuseSlice(step, fragment, refusal)),
    slices: slices.map((slice) => ({ handler: handler.name, slice })),
  };
}

/** Refuses to slice a handler that is opaque, or that uses fields which another, opaque handler could reassign. */
export function refuseOpaqueEffect(
  step: DecouplingStep,
  fragment: MovedFragment,
  handler: Handler,
): readonly Diagnostic[] {
  const usesFields = inferFootprint(step.role, handler).uses.length > 0;
  const [opaque] = [handler, ...(usesFields ? step.role.handlers : [])].flatMap((suspect) =>
    inferFootprint(step.role, suspect).opaque.map((why) => ({ culprit: suspect.name, why })),
  );
  if (opaque === undefined) return [];
  const { culprit, why } = opaque;
  const isOwn = culprit === handler.name;
  const message = cannotSlice(
    handler.name,
    step.component,
    isOwn ? "it contains opaque code" : `\`${culprit}\` is opaque`,
  );
  const { construct, fix, span, path } = explainOpaque(why, "this code may access any field");
  return [
    createDiagnostic("RVN212", message, span, {
      path,
      related: [
        ...(isOwn ? [] : [{ message: `the send is in \`${handler.name}\``, span: handler.nameSpan }]),
        ...requestedAt(fragment.request, "the move"),
      ],
      scenario: [
        `the compiler cannot analyse ${construct}.`,
        `if this code changed a field that the send uses, \`${step.component}\` would not see the change.`,
      ],
      help: `${fix}.`,
    }),
  ];
}

function prove(step: DecouplingStep, slices: readonly HandlerSlice[]): Proof {
  const forwards = slices.map(({ handler, slice }) => {
    const sends = sendsIn(findHandler(step.role, handler)).filter(({ id }) => slice.effects.includes(id));
    const values = forwardedValues(slice);
    const hoisted = slice.hoisted.map(({ name }) => name);
    return (
      `The forward for ${names(sends.map((send) => printSend(handler, send)))} carries ` +
      (values.length === 0 ? "no values." : `${names(values)}.`) +
      (hoisted.length === 0 ? "" : ` \`${handler}\` computes ${names(hoisted)} before it forwards.`)
    );
  });
  const handlers = [...new Set(slices.map(({ handler }) => handler))];
  return {
    rule: functional.name,
    statement: `The code that moves from ${names(handlers)} to \`${step.component}\` only sends, and reads no mutable state.`,
    facts: [...forwards, "The moved code cannot throw, and sends to no `@Fifo` handler."],
  };
}
