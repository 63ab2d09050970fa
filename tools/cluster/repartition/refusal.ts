/** Thrown when stored state cannot be moved or converted. The message gives the reason and the next step. */
export class MaintenanceRefusal extends Error {
  override readonly name = "MaintenanceRefusal";
}

/** Prefixes `subject` to the message of any refusal that `work` throws. */
export function withSubject<T>(subject: string, work: () => T): T {
  try {
    return work();
  } catch (error) {
    throw error instanceof MaintenanceRefusal ? new MaintenanceRefusal(`${subject}: ${error.message}`) : error;
  }
}
