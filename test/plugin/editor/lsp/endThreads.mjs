/** Preloaded into a server so that SIGUSR2 terminates its newest thread, simulating an out-of-memory crash. */
import { syncBuiltinESMExports } from "node:module";
import threads from "node:worker_threads";

let newest;

threads.Worker = class extends threads.Worker {
  constructor(...args) {
    super(...args);
    newest = this;
  }
};
syncBuiltinESMExports();
process.on("SIGUSR2", () => void newest?.terminate());
