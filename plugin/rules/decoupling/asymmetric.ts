/**
 * Asymmetric decoupling moves handlers to a new component C2. Their effects on shared state are forwarded back to the
 * component C1 that owns it, and their outputs wait for C1's acknowledgement. (Chu et al., appendix A.5.)
 *
 * Accepts `{ desk: { moves: ["order"] } }` here. The update of `total` returns to `main`, and the message waits for it:
 *
 *     @Ask() report() { return this.total; }
 *     @On() reset() { this.total = 0; }
 *     @On() order(m: { n: number }, from: Ref<Client>) { from.got({ n: ++this.count }); this.total += m.n; }
 *
 * Refuses it (RVN201) if the state of `desk` depends on that of `main`:
 *
 *     @On() order(m: { n: number }) { this.total += ++this.count; this.count += this.total; }
 *
 * The plans of these examples declare the network unordered.
 *
 * Precondition:
 * - C2 observes no state of C1, and a returned fragment observes no state of C2. Values that the fragment needs are
 *   computed before it is forwarded.
 * - All fragments return to the same C1, which has one instance, and each activation returns at most one fragment.
 * - No output of C2 leads to a message for a component that follows C1's order, unless C1 waits for that component
 *   before it acknowledges. `composition/channelShapes.ts` checks this once all components are known.
 * - A returned fragment cannot throw, unless it is its whole handler.
 * - A durable write is not separated from the messages or the other durable state of its activation.
 * - No `@Fifo` order spans the two components, and neither contains opaque code.
 *
 * The paper also requires C2 to be monotone or functional, because its C1 accepts forwards in any order. Here C1
 * applies the forwards of each instance of C2 in order, so C2 is unrestricted.
 *
 * If a enters at C2, τ(a) is the instant at which C1 has applied a's forward and all earlier forwards of that instance.
 * If a enters at C1, τ(a) is the instant at which it ran. Activations of one instance of C2 that have the same instant
 * take effect in the order in which they ran.
 * - Conflict order: an instance of C2 accesses its cells in activation order, and C1 applies its forwards in that
 *   order, so τ preserves it. Instances of C2 share no cell. Forwards and C1's own activations access C1's cells at τ.
 * - Causal order: no message of an activation at C2 leaves before its τ, and the messages of its fragment at C1 leave
 *   at τ. A consumer at C1 runs later. A consumer at C2 runs later and takes effect later still.
 * - External order: no output leaves before τ, and no activation takes effect before it consumes its message.
 * - Channel order: no returned fragment sends to a `@Fifo` handler, and all `@Fifo` handlers enter at one component.
 *
 * Every edge leads from an earlier τ to a later one, so there is no cycle.
 *
 * Quiescence: their link loses no forward, and each is consumed unconditionally, which releases the held
 * outputs. A forward that must exceed a monotone maximum may be suppressed once the maximum is known to be at least as
 * large, because it would have no effect. `pushDown.ts` states the conditions.
 *
 * Durability: a forward leaves C2 once everything that its activation read or wrote there is stable, and C1
 * acknowledges it once its writes are stable. A crash of either component discards the volatile state of both.
 */
import { names } from "../../analysis/quote.ts";
import { createDiagnostic } from "../../diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import type { Proof } from "../../model/component.ts";
import { findHandler, memberOfField, movedEffects } from "../../model/protocol.ts";
import { boundOf } from "./pushDown.ts";
import { verdict, type DecouplingStep, type DecouplingRule, type HandlerSlice, type OtherComponent } from "../rule.ts";
import type { Split } from "../split.ts";
import { prepareReturns } from "./splitCode.ts";
import { refuseSeveralFragments } from "./refusals/splitRefusals.ts";
import { requestedAt, cannotMove, describeSplit } from "../wording.ts";

export const asymmetric: DecouplingRule = {
  name: "asymmetric decoupling",
  obligation: "returned state",
  concerns: (step) => step.returned.length > 0,
  decide: (step) => {
    const to = findOwner(step);
    if (to === undefined) return { kind: "refused", refusals: [refuseSeveralOwners(step)] };
    const prepared = prepareReturns(step, to);
    if ("refusals" in prepared) return { kind: "refused", refusals: prepared.refusals };
    const { split } = prepared;
    const refusals = refuseSeveralFragments(step, split);
    const slices = split.slices.map((slice): HandlerSlice => {
      const above = boundOf(step.role, split, slice);
      const returned = { handler: slice.handler, slice: slice.slice, to: to.name, channel: "acknowledged" as const };
      return above === undefined ? returned : { ...returned, above };
    });
    return verdict(refusals, () => ({ proof: prove(step, split, to, slices), outcome: { slices, parks: {} } }));
  },
};

/**
 * Finds the component that owns the state written by the returned effects, or undefined unless there is exactly one.
 */
function findOwner({ role, others, returned }: DecouplingStep): OtherComponent | undefined {
  const writes = returned
    .flatMap((fragment) => movedEffects(role, fragment))
    .filter((effect) => effect.kind === "write");
  const fields = new Set(writes.map(({ cell }) => memberOfField(cell.field)));
  const uses = ({ handlers }: OtherComponent): boolean =>
    handlers.some((name) => findHandler(role, name)?.body?.members.some((member) => fields.has(member)) === true);
  const [owner, second] = others.length === 1 ? others : others.filter(uses);
  return second === undefined ? owner : undefined;
}

function refuseSeveralOwners(step: DecouplingStep): Diagnostic {
  const [fragment] = step.returned;
  const name = fragment?.handler ?? step.component;
  return createDiagnostic(
    "RVN227",
    cannotMove(name, step.component, "it updates the state of several components"),
    findHandler(step.role, name)?.nameSpan ?? step.role.nameSpan,
    {
      label: "this handler would not take effect atomically",
      related: requestedAt(fragment?.request, `\`${step.component}\``),
      scenario: [
        `a client that queries ${names(step.others.map((other) => other.name))} could find \`${name}\` applied in one and not yet in another.`,
      ],
      help: `keep all the state that \`${name}\` updates in one component.`,
    },
  );
}

function prove(step: DecouplingStep, split: Split, to: OtherComponent, slices: readonly HandlerSlice[]): Proof {
  return {
    rule: asymmetric.name,
    statement: `\`${step.component}\` reads no state of \`${to.name}\`, and holds its outputs until \`${to.name}\` has acknowledged its forwards.`,
    facts: [
      ...describeSplit(step, split),
      ...slices.flatMap(({ handler, above }) =>
        above === undefined
          ? []
          : [
              `\`${handler}\` forwards only if \`${[above.name, ...above.path].join(".")}\` exceeds every acknowledged value; other forwards would have no effect.`,
            ],
      ),
    ],
  };
}
