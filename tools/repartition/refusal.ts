/** Thrown when stored state cannot be moved or converted. The message gives the reason and the next step. */
export class RepartitionRefusal extends Error {
  override readonly name = "RepartitionRefusal";
}

/** Prefixes `subject` to the message of any refusal that `work` throws. */
export function naming<T>(subject: string, work: () => T): T {
  try {
    return work();
  } catch (error) {
    throw error instanceof RepartitionRefusal ? new RepartitionRefusal(`${subject}: ${error.message}`) : error;
  }
}
