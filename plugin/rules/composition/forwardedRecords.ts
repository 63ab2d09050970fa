/**
 * Refuses a plan under which an output could reveal a forwarded durable write before it is logged.
 *
 * Accepts `{ store: { moves: ["saved"] } }` here, because `main` has no output:
 *
 *     @Durable() private readonly saved = new Map<string, number>();
 *     @On() put(m: { id: string }) { this.saved.set(m.id, ++this.count); }
 *
 * Refuses it (RVN213) if a reply of `main` can show that `put` ran, unless `store` has `hold: true`:
 *
 *     @Ask() peek() { return this.count; }
 *
 * The rule allows an unlogged forward to write durable state only if nothing can reveal its activation before the record is
 * stable. Let an activation a of S forward such a write to R. The *dependants* of a are a itself and, if it changes
 * state in S, all code in S that may follow it there. The log of R knows nothing of that dependency.
 *
 * Precondition:
 * - S has no log of its own (`oneLog.ts`), and forwards durable writes to no other component.
 * - S waits for R, or else no dependant has an output: a send, a reply, a rejection or a forward to a third component.
 * - If a changes state in S, then each effect that a dependant forwards to R is durable, or happens only together with
 *   a write to each field that a may store. An append will do too, because it always makes a record.
 *
 * Suppose that a crash loses a's record. R has then acknowledged no forward since a's, so S has released no output of a
 * dependant: it waits for R alone (`channelShapes.ts`), or there is none. A later record of R is lost too, because the
 * log keeps a prefix and a dependant forwards to the same instance (`partitionedSequence.ts`). Every other effect of a
 * dependant in R depends on a's record or on a later one, so nothing that observed it has left R. The crash discards
 * all volatile state. No trace of a or of its dependants remains, so the original may have lost their messages, and τ
 * orders the other activations.
 */
import { inferFootprint } from "../../analysis/footprints/inferFootprints.ts";
import { isDurable } from "../../analysis/footprints/unstableReads.ts";
import { createDiagnostic } from "../../diagnostics/createDiagnostic.ts";
import type { Diagnostic, Related } from "../../diagnostics/diagnostic.ts";
import type { Forward } from "../../model/component.ts";
import type { Condition, Effect } from "../../model/effect.ts";
import { findHandler, movedEffects, type Role } from "../../model/protocol.ts";
import type { Span } from "../../model/span.ts";
import { followersOf } from "../decoupling/causes.ts";
import type { Composition, CompositionRule } from "../rule.ts";
import { cannotMove, requestOf } from "../wording.ts";
import { edgesOf, isStateful, type ChannelEdge } from "./channelGraph.ts";

export const forwardedRecords: CompositionRule = {
  name: "forwarded records",
  needsValidPlan: true,
  check: (composition) => {
    const edges = edgesOf(composition.components);
    return edges
      .filter(({ forward }) => forward.isLogged !== true)
      .flatMap((edge) =>
        storedBy(composition.role, edge.forward).flatMap((write) => check(composition, edges, edge, write)),
      )
      .slice(0, 1);
  },
};

function check(
  composition: Composition,
  edges: readonly ChannelEdge[],
  edge: ChannelEdge,
  write: Effect,
): readonly Diagnostic[] {
  const { role, codeOf } = composition;
  const { from, to, forward } = edge;
  const refuse = (summary: string, related: Related, note: string, help: string): readonly Diagnostic[] => [
    createDiagnostic("RVN213", cannotMove(forward.handler, to.name, summary), write.span, {
      label: `this durable write would run in \`${to.name}\``,
      related: [related, ...requestOf(composition, to)],
      scenario: [note],
      help,
    }),
  ];
  const second = edges.find(
    (other) => other.from === from && other.to !== to && storedBy(role, other.forward).length > 0,
  );
  if (second !== undefined)
    return refuse(
      "the node would have two logs",
      { message: `this is forwarded to \`${second.to.name}\``, span: second.forward.region },
      `a crash could lose this write and keep a later one in \`${second.to.name}\`.`,
      `merge \`${to.name}\` and \`${second.to.name}\`.`,
    );

  const code = codeOf(from.name);
  const { dependants, changesState } = dependantsOf(code, forward);
  const reveal = (span: Span, help: string): readonly Diagnostic[] =>
    refuse(
      "a message could reveal an unlogged write",
      { message: "this does not wait for the record", span },
      `an output could show that \`${forward.handler}\` ran. A crash before \`${to.name}\` logs the write would then undo it.`,
      help,
    );
  const output = forward.channel === "acknowledged" ? undefined : findOutput(composition, edge, code, dependants);
  if (output !== undefined)
    return reveal(output, "keep the write, and the messages that depend on it, in one component.").map((refusal) => ({
      ...refusal,
      planEdits: [{ kind: "hold", component: to.name }],
    }));
  const early = to.forwards
    .filter((later) => changesState && isStateful(later) && dependants.includes(later.handler))
    .flatMap((later): readonly Pick<Effect, "span">[] =>
      later.yields ? [{ span: later.region }] : effectsAheadOf(role, later, write),
    )[0];
  return early === undefined
    ? []
    : reveal(early.span, `keep the state that \`${forward.handler}\` changes in one component.`);
}

/** Names the handlers in the sender's code whose activations may depend on that of a forward. */
export function dependantsOf(
  code: Role,
  { handler }: Forward,
): { readonly dependants: readonly string[]; readonly changesState: boolean } {
  const upstream = findHandler(code, handler);
  const changesState =
    upstream === undefined || inferFootprint(code, upstream).accesses.some((access) => access.write !== undefined);
  return { dependants: changesState ? followersOf(code, new Set([handler])) : [handler], changesState };
}

/** Finds a send, a reply or a forward to a third component in the given handlers of the sender's code. */
export function findOutput(
  { components }: Composition,
  { to }: ChannelEdge,
  code: Role,
  handlers: readonly string[],
): Span | undefined {
  const forwards = components.flatMap((component) =>
    component === to ? component.forwards.filter((other) => !isStateful(other)) : component.forwards,
  );
  return code.handlers
    .filter(({ name }) => handlers.includes(name))
    .flatMap(({ name, nameSpan, trigger, body }) => [
      ...(body?.effects ?? []).filter(({ kind }) => kind === "send").map(({ span }) => span),
      ...forwards.filter(({ handler }) => handler === name).map(({ region }) => region),
      ...(trigger.kind === "message" && trigger.replies === true ? [nameSpan] : []),
    ])[0];
}

/** Returns the effects of a forward that the receiver may release before an earlier record of `write` is stable. */
function effectsAheadOf(role: Role, forward: Forward, write: Effect): readonly Effect[] {
  const writesSameField = (effect: Effect): boolean =>
    effect.kind === "write" && write.kind === "write" && effect.cell.field === write.cell.field;
  // The outputs of an activation that makes one of these records wait for the record of `write` too.
  const laterRecords = storedBy(role, forward).filter((effect) => effect.kind === "append" || writesSameField(effect));
  return movedEffects(role, forward).filter(
    (effect) => !isDurable(role, effect) && !laterRecords.some((record) => happensWhenever(record, effect)),
  );
}

/** Tests whether `record` happens in every activation and iteration in which the other effect does. */
function happensWhenever(record: Effect, { guard, iterations = [] }: Effect): boolean {
  const isImplied = (condition: Condition): boolean =>
    guard.some(({ term, negated }) => term === condition.term && negated === condition.negated);
  return (record.iterations ?? []).every((loop) => iterations.includes(loop)) && record.guard.every(isImplied);
}

function storedBy(role: Role, forward: Forward): readonly Effect[] {
  return movedEffects(role, forward).filter((effect) => isDurable(role, effect));
}
