/** What the program of a child process does. It lives as long as its channel to the supervisor. */
import type { Server } from "node:net";
import { SIGNALS } from "../heldSignals.ts";
import { holdLock, UnreachableError } from "../../../runtime/index.ts";
import { ChildProgram, type ImportModule } from "./childProgram.ts";
import type { FromChild, ToChild } from "./ipc.ts";

function tell(message: FromChild): void {
  if (process.connected) process.send?.(message);
}

/** Does what the supervisor says, until it says stop. */
export function runChild(importModule: ImportModule): void {
  const program = new ChildProgram(tell, importModule);
  let doneSoFar = Promise.resolve();
  process.on("disconnect", () => process.exit());
  // A signal may go to one process or to all at once. Either way the supervisor stops the run cleanly.
  for (const signal of SIGNALS) process.on(signal, () => tell({ kind: "signalled", signal }));
  process.on("message", (message: ToChild, handle) => {
    if (message.kind === "lock") holdLock(handle as Server);
    else doneSoFar = doneSoFar.then(() => obey(program, message));
  });
}

async function obey(program: ChildProgram, message: Exclude<ToChild, { kind: "lock" }>): Promise<void> {
  try {
    if (!(await program.obey(message))) process.disconnect();
  } catch (error) {
    tell({ kind: "failed", message: explain(error), isOfAnother: error instanceof UnreachableError });
    process.exitCode = 1;
    process.disconnect();
  }
}

function explain(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  if ((error as NodeJS.ErrnoException).code !== "ERR_UNKNOWN_FILE_EXTENSION") return error.message;
  return `${error.message}. A system is compiled before its processes start: import TypeScript by a path that is written out, not computed.`;
}
