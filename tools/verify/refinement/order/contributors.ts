/**
 * Finds the activations that contributed to a message. In an order-insensitive instance, the last contributor to arrive
 * fires a threshold, and in the original a different one may be last. Every activation that wrote a cell that the
 * sending fragment read therefore counts as a sender, transitively.
 */
import type { Activation, Cell, Fragment, LogicalMessage, SimulatedRun } from "../../../simulator/index.ts";
import type { IsOrderInsensitive } from "./conflictOrder.ts";
import type { SendersOf } from "./messageOrder.ts";

interface ActivationFragment {
  readonly activation: Activation;
  readonly fragment: Fragment;
}

/** For each fragment on an order-insensitive instance: the activations on which it may depend, including its own. */
export type Influences = ReadonlyMap<Fragment, ReadonlySet<Activation>>;

export function contributorsOf(influences: Influences): SendersOf {
  const byMessage = new Map<LogicalMessage, ReadonlySet<Activation>>();
  for (const [fragment, senders] of influences) {
    for (const message of fragment.sent) byMessage.set(message, senders);
  }
  return (message) => byMessage.get(message) ?? (message.sender === undefined ? [] : [message.sender]);
}

export function inferInfluences({ activations }: SimulatedRun, isOrderInsensitive: IsOrderInsensitive): Influences {
  const inOrder = activations
    .flatMap((activation) => activation.fragments.map((fragment): ActivationFragment => ({ activation, fragment })))
    .filter(({ fragment }) => isOrderInsensitive(fragment.instance))
    .sort((a, b) => firstAccess(a) - firstAccess(b));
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
