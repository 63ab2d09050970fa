/** The entry point of a child process, which exits when its IPC channel to the supervisor closes. */
import type { Server } from "node:net";
import { SIGNALS } from "../heldSignals.ts";
import { holdLock } from "../../../runtime/index.ts";
import { ChildProgram, type Command, type ImportModule } from "./childProgram.ts";
import type { FromChild, ToChild } from "./ipc.ts";

function send(message: FromChild): void {
  if (process.connected) process.send?.(message);
}

/** Executes the supervisor's commands in order, until `stop`. */
export function runChild(importModule: ImportModule): void {
  const program = new ChildProgram(send, importModule);
  let pending = Promise.resolve();
  process.on("disconnect", () => process.exit());
  // The supervisor may have died while this process loaded. The inherited lock would then keep the process alive.
  if (!process.connected) process.exit();
  // A signal may go to one process or to all at once. Either way the supervisor stops the run cleanly.
  for (const signal of SIGNALS) process.on(signal, () => send({ kind: "signalled", signal }));
  process.on("message", (message: ToChild, handle) => {
    if (message.kind === "lock") holdLock(handle as Server);
    else if (message.kind === "stored") program.onStored(message.incarnation);
    else pending = pending.then(() => execute(program, message));
  });
}

async function execute(program: ChildProgram, message: Command): Promise<void> {
  try {
    if (!(await program.execute(message))) process.disconnect();
  } catch (error) {
    send({ kind: "failed", message: explain(error) });
    process.exitCode = 1;
    process.disconnect();
  }
}

function explain(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  if ((error as NodeJS.ErrnoException).code !== "ERR_UNKNOWN_FILE_EXTENSION") return error.message;
  return `${error.message}. A system is compiled before its processes start: import TypeScript by a literal path, not a computed one.`;
}
