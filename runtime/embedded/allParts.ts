/** Imports every optional part at once, for the tools, which create hosts synchronously and for any system. */
import * as coordination from "../parts/coordination/channels/coordinationPart.ts";
import * as continuations from "../parts/async/asyncPart.ts";
import * as durable from "../parts/durable/durability/durablePart.ts";
import * as membrane from "../parts/membrane/membranePart.ts";
import { timersPart } from "../parts/timers/timersPart.ts";
import type { Parts } from "../host/interfaces/parts.ts";
import { PART_MODULES } from "./loadParts.ts";

PART_MODULES.async.module = continuations;
PART_MODULES.membrane.module = membrane;
PART_MODULES.durable.module = durable;
PART_MODULES.coordination.module = coordination;

export const ALL_PARTS: Required<Parts> = {
  timers: timersPart,
  async: continuations.asyncPart,
  membrane: membrane.membranePart,
  durable: durable.durablePart,
  coordination: coordination.coordinationPart,
};
