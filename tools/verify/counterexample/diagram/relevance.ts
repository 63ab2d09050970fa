/** Selects the activations that a reader needs to understand a violation. */
import { type Access, type Activation, enclosing, type SimulatedRun } from "../../../simulator/index.ts";
import type { Evidence } from "../../refinement/evidence.ts";
import type { Problem } from "../../verdict.ts";

/** With more, the excerpt of a run would not fit on a screen. */
const MAX_RELEVANT = 6;

/**
 * Returns the activations that the explanation mentions, and those on which they depend, nearest first. An activation
 * depends on the sender of its message, and on the earlier changes to the cells that it read, on whichever instance
 * and in either system.
 */
export function findRelevant(
  run: SimulatedRun,
  evidence: Evidence | undefined,
  mentioned: readonly Activation[],
): ReadonlySet<Activation> {
  const accessesOf = (activation: Activation): readonly Access[] => [
    ...activation.fragments.flatMap(({ accesses }) => accesses),
    ...((evidence?.kind === "replay" ? evidence.steps.get(activation)?.accesses : undefined) ?? []),
  ];
  const relevant = new Set(mentioned.length > 0 ? mentioned : run.activations.slice(-MAX_RELEVANT));
  for (const activation of relevant) {
    const sender = activation.cause.kind === "message" ? activation.cause.message.sender : undefined;
    const writers = run.activations.filter((other) => readsFrom(accessesOf(activation), accessesOf(other))).reverse();
    for (const cause of sender === undefined ? writers : [sender, ...writers])
      if (relevant.size < MAX_RELEVANT) relevant.add(cause);
  }
  return relevant;
}

/**
 * Returns the activation after which an invariant fails. For an invariant over the history, returns those that have
 * handled or sent the clients' latest messages.
 */
export function findViolating({ activations, external }: SimulatedRun, { after }: Problem): readonly Activation[] {
  if (after !== undefined) return activations.filter(({ id }) => id === after);
  const withClients = external.flatMap(({ event, message }) =>
    event.kind === "received"
      ? (message.sender ?? [])
      : activations.filter(({ cause }) => cause.kind === "message" && cause.message === message),
  );
  return withClients.slice(-MAX_RELEVANT);
}

function readsFrom(reader: readonly Access[], writer: readonly Access[]): boolean {
  const changes = writer.filter(({ kind }) => kind !== "read");
  return reader.some(
    (read) =>
      read.kind === "read" &&
      changes.some(({ cell, sequence }) => sequence < read.sequence && enclosing(read.cell).includes(cell)),
  );
}
