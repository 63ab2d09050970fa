import { describeRewrites } from "../describeRewrites.ts";
import { OTHER_SIMULATED, shardOf } from "../selections.ts";

describeRewrites(shardOf(OTHER_SIMULATED, 1));
