/**
 * Extends the watchdog to activations that end the whole process, as one huge allocation does. The process keeps the
 * name of the running activation in a file. If it dies, its parent starts it again, and that activation then fails
 * without being run.
 */
import { createHash } from "node:crypto";
import { openSync, writeSync } from "node:fs";
import { monitorActivations } from "../../simulator/index.ts";

/** The simulator traps the exports of `node:fs`, so this module keeps the real function. */
const write = writeSync;
const NAME_LENGTH = 40;
const NONE = " ".repeat(NAME_LENGTH);

/** @param fatal The names that `file` held when earlier processes died. */
export function recordActivations(file: string, fatal: readonly string[]): void {
  const descriptor = openSync(file, "w");
  monitorActivations({
    begin(description, payload) {
      const name = createHash("sha1").update(description).update(payload).digest("hex");
      if (fatal.includes(name)) return false;
      write(descriptor, name, 0);
      return true;
    },
    end: () => void write(descriptor, NONE, 0),
  });
}
