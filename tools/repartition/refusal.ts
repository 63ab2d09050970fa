/** What is stored cannot be moved as it is. The message says why, and what helps. */
export class RepartitionRefusal extends Error {
  override readonly name = "RepartitionRefusal";
}

/** Names the subject in any refusal that `work` throws. */
export function naming<T>(subject: string, work: () => T): T {
  try {
    return work();
  } catch (error) {
    throw error instanceof RepartitionRefusal ? new RepartitionRefusal(`${subject}: ${error.message}`) : error;
  }
}
