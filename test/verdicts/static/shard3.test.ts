import { describeVerdicts } from "../describeVerdicts.ts";
import { ALL, shardOf } from "../selections.ts";

describeVerdicts(shardOf(ALL, 3));
