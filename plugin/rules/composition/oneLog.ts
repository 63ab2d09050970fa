/**
 * Refuses a forward that writes durable state if its sender has a log too, and does not store the forward there.
 *
 * Accepts `{ store: { moves: ["saved"], hold: true } }` here, because only `store` has a log:
 *
 *     @Durable() private readonly saved = new Map<string, number>();
 *     @On() put(m: { id: string }) { this.saved.set(m.id, ++this.count); }
 *
 * If `count` is durable too, `main` logs the forward (`loggedForwards.ts`). The plan is refused (RVN213) if only a later
 * step gives the sender its durable state.
 *
 * The original node has one log, and a crash preserves a prefix of it. The logs of two components become stable
 * independently, so a crash could keep the sender's half of an activation, or a later activation, and lose the forwarded
 * write. Each decoupling step checks this for the components that it sees (`refusals/separatedDurability.ts`). This rule
 * checks the finished plan, in which later steps may have moved either end.
 */
import { createDiagnostic } from "../../diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import type { Forward } from "../../model/component.ts";
import type { Effect } from "../../model/effect.ts";
import type { Composition, CompositionRule } from "../rule.ts";
import { cannotMove } from "../wording.ts";
import { writesLoggedBy } from "./startupDurability.ts";

export const oneLog: CompositionRule = {
  name: "one log",
  needsValidPlan: true,
  check,
};

function check({ role, components }: Composition): readonly Diagnostic[] {
  const withLog = components.filter((component) => writesLoggedBy(role, component, components).length > 0);
  const hasLog = (name: string): boolean => withLog.some((component) => component.name === name);
  for (const receiver of withLog) {
    for (const { handler, effect } of writesLoggedBy(role, receiver, components)) {
      const carriers = receiver.forwards.filter(
        (forward) => forward.handler === handler && forward.effects.includes(effect.id),
      );
      const unsafe = carriers.find(({ from }) => hasLog(from));
      if (unsafe !== undefined) return [refuse(unsafe, receiver.name, effect)];
    }
  }
  return [];
}

function refuse({ handler, from }: Forward, receiver: string, write: Effect): Diagnostic {
  return createDiagnostic("RVN213", cannotMove(handler, receiver, "the node would have two logs"), write.span, {
    label: `this durable write would run in \`${receiver}\``,
    scenario: [`a crash could lose this write and keep a later one of \`${from}\`.`],
    help: "keep all durable state in one component.",
  });
}
