import { createHash } from "node:crypto";
import type { LogicalMessage, SimulatedRun } from "./run.ts";

/** Hashes the record of a run. The same seed must always give the same digest. */
export function digestOf({ faults, restarts, activations, external }: Omit<SimulatedRun, "hash">): string {
  const hash = createHash("sha256");
  const addMessage = ({ id, to, handler, sentAt, payload }: LogicalMessage): void => {
    hash.update(`> ${id} ${to.number} ${handler} ${sentAt} ${payload.length} `).update(payload);
  };
  hash.update(JSON.stringify([faults, restarts.map(({ node, at }) => [node.number, at])]));
  for (const { id, fragments, undone, redone } of activations) {
    for (const { at, instance, handler, sent } of [...fragments, ...undone, ...redone]) {
      hash.update(`${at} ${instance.number} ${handler} ${id}\n`);
      sent.forEach(addMessage);
    }
  }
  for (const { at, message } of external) addMessage({ ...message, sentAt: at });
  return hash.digest("hex").slice(0, 16);
}
