/** The PBFT benchmark: checkpoints are rare, and a saturated primary is not suspected. */
import { runWhenExecuted } from "riven/runtime";
import { pbft } from "./run.ts";

export default runWhenExecuted(import.meta.url, pbft(10_000, 128));
