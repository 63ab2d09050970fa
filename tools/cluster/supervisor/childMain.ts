/** The entry point of a child process, which exits when its IPC channel to the supervisor closes. */
import type { Server } from "node:net";
import { SIGNALS } from "../heldSignals.ts";
import { holdLock } from "../../../runtime/index.ts";
import type { ImportModule } from "../importedModule.ts";
import { initializeChild } from "./childProgram.ts";
import type { FromChild, ToChild, ChildCommands, StoreStep } from "./ipc.ts";

function send(message: FromChild): void {
  if (process.connected) process.send?.(message);
}

/** Executes the supervisor's commands in order, until `stop`. */
export function runChild(importModule: ImportModule): void {
  let commands: ChildCommands | undefined;
  let onStored: ((incarnation: number) => void) | undefined;
  const store = (step: StoreStep): Promise<number> =>
    new Promise((resolve) => {
      onStored = resolve;
      send({ kind: "store", step });
    });
  const execute = async (message: Extract<ToChild, { kind: "initialize" | "call" }>): Promise<void> => {
    if (message.kind === "initialize") commands = await initializeChild(message, { send, store, importModule });
    else if (commands !== undefined) {
      const result: unknown = await Reflect.apply(commands[message.command], commands, message.args);
      if (message.command === "stop") process.disconnect();
      else send({ kind: "result", id: message.id, result });
    }
  };
  let pending = Promise.resolve();
  process.on("disconnect", () => process.exit());
  // The supervisor may have died while this process loaded. The inherited lock would then keep the process alive.
  if (!process.connected) process.exit();
  // A signal may go to one process or to all at once. Either way the supervisor stops the run cleanly.
  for (const signal of SIGNALS) process.on(signal, () => send({ kind: "signalled", signal }));
  process.on("message", (message: ToChild, handle) => {
    if (message.kind === "lock") return holdLock(handle as Server);
    if (message.kind === "stored") return onStored?.(message.incarnation);
    const done = pending.then(() => execute(message)).catch(fail);
    if (message.kind !== "call" || message.command !== "until") pending = done;
  });
}

function fail(error: unknown): void {
  send({ kind: "failed", message: explain(error) });
  process.exitCode = 1;
  process.disconnect();
}

function explain(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  if ((error as NodeJS.ErrnoException).code !== "ERR_UNKNOWN_FILE_EXTENSION") return error.message;
  return `${error.message}. A system is compiled before its processes start: import TypeScript by a literal path, not a computed one.`;
}
