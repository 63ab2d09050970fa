/** No linker knows what an application passes to `startNode`, so that has every part of the runtime. */
import { ALL_PARTS } from "../parts/allParts.ts";
import { startNode as startWithParts, type RunningNode, type StartNodeOptions } from "../tcp/process/startNode.ts";

export function startNode(options: StartNodeOptions): Promise<RunningNode> {
  return startWithParts(options, ALL_PARTS);
}
