/**
 * Refuses a plan under which a forward could read a durable write before it is logged, while its sender goes on.
 *
 * Accepts `{ store: { moves: ["epoch", "rows"] } }` here, because `main` has no output:
 *
 *     @Durable() private epoch = 0;
 *     @OnStart() begin() { this.epoch = 1; }
 *     @On() visit(m: { id: string }) { this.rows.set(m.id, this.epoch + ++this.count); }
 *
 * Refuses it (RVN213) if `main` answers, because a crash could then lose the write of `begin`, which `visit` has read:
 *
 *     @On() visit(m: { id: string }, from: Ref<Client>) {
 *       from.got({ n: ++this.count });
 *       this.rows.set(m.id, this.epoch);
 *     }
 *
 * The rule extends the argument for a channel to forwards that read an unstable record. Let the fragment of an
 * activation a of S read, in R, an effect of an activation d whose record a crash then loses. In the original, the
 * outputs of a would have waited for that record. Here S may have revealed a, and a later reader in R could infer d
 * from a write that the fragment skipped.
 *
 * Mechanism. Once an instance has applied a forward, or has run its start handlers, all of its later outputs and
 * acknowledgements wait for the records on which that depended. So the crash leaves no trace of d, nor of anything that
 * R has run since the fragment. That is a run in which the forward was still in flight, and the original lost d's
 * message or never fired its timer.
 *
 * Precondition, with the *dependants* of `forwardedRecords.ts`:
 * - If d may be a start or recovery handler, S waits for R, or no dependant has an output. The original cannot skip
 *   such a handler, so it must be able to lose a instead.
 * - No dependant writes durable state in S. That record would survive d's, which precedes it in the original's log.
 *
 * A forward that hands an entry over needs no condition. It is the first access under its key in the incarnation, so
 * all that it reads is stable (`decoupling/handOver.ts`). `loggedForwards.ts` covers the receivers of logged forwards.
 */
import type { StateAccess } from "../../analysis/footprints/inferFootprints.ts";
import { findUnstableReads, runsAtStartup } from "../../analysis/footprints/unstableReads.ts";
import { createDiagnostic } from "../../diagnostics/createDiagnostic.ts";
import type { Diagnostic, Related } from "../../diagnostics/diagnostic.ts";
import { findHandler, type Handler } from "../../model/protocol.ts";
import type { Composition, CompositionRule } from "../rule.ts";
import { cannotMove, requestOf } from "../wording.ts";
import { edgesOf, type ChannelEdge } from "./channelGraph.ts";
import { dependantsOf, findOutput } from "./forwardedRecords.ts";
import { durableWritesOf, writesLoggedBy } from "./startupDurability.ts";

export const forwardedReads: CompositionRule = {
  name: "forwarded reads",
  needsValidPlan: true,
  check: (composition) =>
    edgesOf(composition.components)
      .filter(({ forward }) => forward.channel !== "reliable" || forward.commutes === true)
      .filter(({ to }) => !to.forwards.some(({ isLogged }) => isLogged))
      .flatMap((edge) => check(composition, edge))
      .slice(0, 1),
};

function check(composition: Composition, edge: ChannelEdge): readonly Diagnostic[] {
  const { role, components, codeOf } = composition;
  const { from, to, forward } = edge;
  if (durableWritesOf(role, to, components).length === 0) return [];
  const [upstream, downstream] = [codeOf(from.name), codeOf(to.name)];
  const fragment = findHandler(downstream, forward.name);
  if (fragment === undefined) throw new Error(`${to.name} has no forward ${forward.name}.`);
  const { dependants } = dependantsOf(upstream, forward);

  const isStartup = (projected: Handler): boolean => {
    const original = to.forwards.find(({ name }) => name === projected.name)?.handler ?? projected.name;
    return runsAtStartup(findHandler(role, original) ?? projected);
  };
  const [ofStartup] = findUnstableReads(downstream, fragment, isStartup);
  const output = forward.channel === "acknowledged" ? undefined : findOutput(composition, edge, upstream, dependants);
  if (ofStartup !== undefined && output !== undefined)
    return refuse(composition, edge, ofStartup, {
      related: { message: "this does not wait for the record", span: output },
      note: `an output could show that \`${forward.handler}\` ran. A crash could then lose the startup write that it has read.`,
      help: "keep the durable state, and the messages that depend on it, in one component.",
      planEdits: [{ kind: "hold", component: to.name }],
    });

  const [read] = findUnstableReads(downstream, fragment, () => true);
  const record = writesLoggedBy(role, from, components).find(({ handler }) => dependants.includes(handler));
  if (read === undefined || record === undefined) return [];
  return refuse(composition, edge, read, {
    related: { message: `this write is logged in \`${from.name}\``, span: record.effect.span },
    note: `a crash could keep the record of \`${record.handler}\`, and lose an earlier write that \`${forward.handler}\` has read.`,
    help: "keep all durable state in one component.",
  });
}

function refuse(
  composition: Composition,
  { to }: ChannelEdge,
  { cell, span }: StateAccess,
  {
    related,
    note,
    ...details
  }: { readonly related: Related; readonly note: string } & Pick<Diagnostic, "help" | "planEdits">,
): readonly Diagnostic[] {
  const message = cannotMove(cell.field, to.name, "a forward could read an unlogged write");
  const label = `this would run in \`${to.name}\`, and may depend on a record that is not stable`;
  return [
    createDiagnostic("RVN213", message, span, {
      label,
      related: [related, ...requestOf(composition, to)],
      scenario: [note],
      ...details,
    }),
  ];
}
