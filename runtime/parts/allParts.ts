/** Every optional part, for the tools, `start` and `startNode`, which create hosts for any system. */
import type { Parts } from "../host/interfaces/parts.ts";
import { analysedPart } from "./analysedPart.ts";
import { asyncPart } from "./async/asyncPart.ts";
import { coordinationPart } from "./coordination/channels/coordinationPart.ts";
import { durablePart } from "./durable/durability/durablePart.ts";
import { membranePart } from "./membrane/membranePart.ts";
import { timersPart } from "./timers/timersPart.ts";

export const ALL_PARTS: Required<Omit<Parts, "service">> = {
  analysed: analysedPart,
  timers: timersPart,
  async: asyncPart,
  membrane: membranePart,
  durable: durablePart,
  coordination: coordinationPart,
};
