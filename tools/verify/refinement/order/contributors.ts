/**
 * Finds the activations that contributed to a message. In an order-insensitive instance, the last contributor to arrive
 * fires a threshold, and in the original a different one may be last. Every activation that wrote a cell that the
 * sending fragment read therefore counts as a sender, transitively.
 */
import type { Activation, Cell, Fragment, LogicalMessage, SimulatedRun } from "../../../simulator/index.ts";
import type { IsOrderInsensitive } from "./conflictOrder.ts";
import { soleSender, type SendersOf } from "./messageOrder.ts";

interface ActivationFragment {
  readonly activation: Activation;
  readonly fragment: Fragment;
}

export function contributorsOf({ activations }: SimulatedRun, isOrderInsensitive: IsOrderInsensitive): SendersOf {
  const fragments = activations
    .flatMap((activation) => activation.fragments.map((fragment): ActivationFragment => ({ activation, fragment })))
    .filter(({ fragment }) => isOrderInsensitive(fragment.instance));
  const influences = inferInfluences(fragments);
  const byMessage = new Map<LogicalMessage, ReadonlySet<Activation>>();
  for (const { fragment } of fragments) {
    const senders = influences.get(fragment) ?? new Set();
    for (const message of fragment.sent) byMessage.set(message, senders);
  }
  return (message) => byMessage.get(message) ?? soleSender(message);
}

/** Maps each fragment to the activations on which its result may depend, including its own. */
function inferInfluences(fragments: readonly ActivationFragment[]): ReadonlyMap<Fragment, ReadonlySet<Activation>> {
  const inOrder = [...fragments].sort((a, b) => firstAccess(a) - firstAccess(b));
  const writers = new Map<string, Set<Activation>>();
  const influences = new Map<Fragment, ReadonlySet<Activation>>();
  for (const { activation, fragment } of inOrder) {
    const influencing = new Set([activation]);
    for (const access of fragment.accesses) {
      if (access.kind !== "read") continue;
      for (let cell: Cell | undefined = access.cell; cell !== undefined; cell = cell.parent)
        for (const writer of writers.get(nameAt(fragment, cell)) ?? []) influencing.add(writer);
    }
    influences.set(fragment, influencing);
    for (const { cell, kind } of fragment.accesses) {
      if (kind === "read") continue;
      const name = nameAt(fragment, cell);
      writers.set(name, new Set([...(writers.get(name) ?? []), ...influencing]));
    }
  }
  return influences;
}

function firstAccess({ fragment }: ActivationFragment): number {
  return fragment.accesses[0]?.sequence ?? Infinity;
}

function nameAt({ instance, incarnation }: Fragment, { name }: Cell): string {
  return `${String(instance.number)} ${String(incarnation)} ${name}`;
}
