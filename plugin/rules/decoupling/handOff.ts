/**
 * A hand-off moves requests to a component C2, together with the code that waits for their replies. It is the proxy
 * leader of Chu et al. (section 5) for code with promises. The moved code, or *cut*, is the tail of a method whose
 * outcome no code of the role uses. It takes the right to reply with it.
 *
 * Accepts `{ proxy: { moves: ["propose -> Acceptor.accept"] } }` here. The forward carries `ballot`:
 *
 *     @Ask() async propose() { const ballot = ++this.count; return await this.acceptor.accept({ ballot }); }
 *
 * Refuses it (RVN265) if the code after the reply uses state:
 *
 *     @Ask() async propose() { return (await this.acceptor.accept({ ballot: 1 })) ? ++this.count : 0; }
 *
 * Precondition:
 * - The cut has no effect but sends, none of them to a `@Fifo` handler, and reads neither state nor the clock. C1
 *   evaluates in advance the reads that certainly precede the cut's first `await`.
 * - It shares no variable with other code, except as plain data that nothing changes or compares by identity.
 * - Every handler that runs its text has the same cut, and no handler is opaque.
 *
 * τ(a) is the instant at which the fragment of a in C1 ran. An activation that only resumes a cut has none, and takes
 * effect when it runs in C2.
 * - Conflict order: only fragments in C1 access state, one at a time, and each activation has at most one. Those that
 *   resume one cut conflict on its locals, and keep the order in which C2 ran them. They follow the activation that
 *   forwarded the cut.
 * - Causal and external order: no activation takes effect before it consumes its message, and none sends before it
 *   takes effect.
 * - Channel order: as in functional decoupling.
 *
 * Quiescence: losing the forward of a cut omits its sends, which are all that it can do.
 *
 * Durability: the forward passes the output gate of C1, and a cut depends on no later record. Both components have
 * continuations, so a crash of either begins a new incarnation, which has no cuts, like that of the original.
 */
import { names } from "../../analysis/quote.ts";
import { tryCuts, type TriedCut } from "../../analysis/slicing/chooseCuts.ts";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import type { Proof } from "../../model/component.ts";
import { findHandler } from "../../model/protocol.ts";
import { continuingFragments, verdict, type DecouplingRule, type DecouplingStep, type HandlerSlice } from "../rule.ts";
import { forwardedValues } from "../wording.ts";
import { refuseOpaqueEffect } from "./functional.ts";
import { refuseCuts } from "./refusals/cutRefusals.ts";
import { refuseOrderedFragment } from "./refusals/separatedFifo.ts";

export const handOff: DecouplingRule = {
  name: "hand-off decoupling",
  obligation: "continuations",
  concerns: (step) => continuingFragments(step).length > 0,
  decide: (step) => {
    const { slices, refusals } = cutFragments(step);
    return verdict(refusals, () => ({ proof: prove(step, slices), outcome: { slices, parks: {} } }));
  },
};

/** Cuts out each requested send. For a forced plan, the slices include one refused cut for each refusal. */
export function cutFragments(step: DecouplingStep): {
  readonly slices: readonly HandlerSlice[];
  readonly refusals: readonly Diagnostic[];
} {
  const slices: HandlerSlice[] = [];
  const refusals: Diagnostic[] = [];
  const earlier = [step, ...step.others].flatMap(({ left }) => left);
  const isMoved = (handler: string, id: number): boolean =>
    [...earlier, ...slices].some((moved) => moved.handler === handler && moved.slice.effects.includes(id));
  const movesAlready = ({ handler, slice }: TriedCut["slices"][number]): boolean =>
    slice.effects.some((id) => isMoved(handler, id)) || step.handlers.some((moved) => moved.handler === handler);
  const unlessMoved = (tried: TriedCut): TriedCut => {
    if (!tried.slices.some(movesAlready)) return tried;
    return { ...tried, blocker: tried.blocker ?? { kind: "moved", span: tried.cut.span } };
  };
  for (const fragment of continuingFragments(step)) {
    const handler = findHandler(step.role, fragment.handler);
    for (const send of handler?.body?.effects ?? []) {
      if (handler === undefined || !fragment.effects.includes(send.id) || isMoved(handler.name, send.id)) continue;
      const tried = tryCuts(step.protocol, step.role, handler, send.id).map(unlessMoved);
      const orderOf = ({ cut: { effects } }: TriedCut): readonly Diagnostic[] =>
        refuseOrderedFragment(step, { ...fragment, effects }, handler);
      const free = tried.filter(({ blocker }) => blocker === undefined);
      const chosen = free.find((candidate) => orderOf(candidate).length === 0) ?? free[0];
      const own = chosen === undefined ? [refuseCuts(step, fragment, send.span, tried)] : orderOf(chosen);
      refusals.push(...[...refuseOpaqueEffect(step, fragment, handler), ...own].slice(0, 1));
      const forced = chosen ?? tried.find(({ blocker }) => blocker?.kind !== "state") ?? tried[0];
      slices.push(...(forced?.slices ?? []));
    }
  }
  return { slices, refusals };
}

function prove({ component }: DecouplingStep, slices: readonly HandlerSlice[]): Proof {
  const facts = slices.map(({ handler, slice }) => {
    const values = forwardedValues(slice);
    const carried = values.length === 0 ? "no values" : names(values);
    const reply = slice.handOff?.replies === undefined ? "" : ` \`${component}\` replies to the asker.`;
    return `\`${handler}\` hands off its tail with ${carried}.${reply}`;
  });
  const handlers = names([...new Set(slices.map(({ handler }) => handler))]);
  return {
    rule: handOff.name,
    statement: `The code that moves from ${handlers} to \`${component}\` only sends and waits, and uses no mutable state.`,
    facts,
  };
}
