import { describeRewrites } from "../describeRewrites.ts";
import { REPRESENTATIVES } from "../selections.ts";

describeRewrites(REPRESENTATIVES);
