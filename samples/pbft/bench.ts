/** The PBFT benchmark: checkpoints are rare, and a saturated primary is not suspected. */
import { pbft } from "./run.ts";

export default pbft(10_000, 128);
