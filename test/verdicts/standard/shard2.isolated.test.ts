import { describeFixtures } from "../describeFixtures.ts";
import { shardOf } from "../selections.ts";

describeFixtures(shardOf("standard", 2));
