/**
 * Finds a message that was delivered twice. The original's network delivers at most once. The strict replay cannot
 * detect a duplicate, because each of the two activations matches the original on its own.
 */
import type { LogicalMessage, SimulatedRun } from "../../simulator/index.ts";
import { describeActivation, describeMessage } from "../describe.ts";
import type { Problem } from "../verdict.ts";

export function findDuplicateDelivery(run: SimulatedRun): Problem | undefined {
  const consumed = new Map<LogicalMessage, string>();
  const consume = (message: LogicalMessage, description: string): Problem | undefined => {
    const before = consumed.get(message);
    consumed.set(message, description);
    if (before === undefined) return undefined;
    const summary = `${message.from.id} sent ${describeMessage(message)} to ${message.to.id} once, and it was delivered twice.`;
    return { kind: "replay mismatch", summary, trace: [before, description] };
  };
  for (const activation of [...run.activations, ...run.parked]) {
    const { cause } = activation;
    if (cause.kind !== "message") continue;
    const problem = consume(cause.message, describeActivation(run, activation));
    if (problem !== undefined) return problem;
  }
  for (const { event, message } of run.external) {
    if (event.kind !== "received") continue;
    const problem = consume(message, `${message.to.id} received ${describeMessage(message)}`);
    if (problem !== undefined) return problem;
  }
  return undefined;
}
