/** Starts a child only after its supervisor has disconnected, and exits with 1 if `runChild` lets it continue. */
import { runChild } from "../../../../tools/cluster/supervisor/childMain.ts";

process.once("disconnect", () => {
  setImmediate(() => {
    runChild(() => Promise.resolve({}));
    process.exitCode = 1;
  });
});
process.send?.("loaded");
