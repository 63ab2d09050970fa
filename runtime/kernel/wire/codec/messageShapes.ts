/**
 * Holds what the codec knows about one type of message: the shapes of its records, and whether to decode it frozen.
 *
 *     @On() put(m: { tags: string[] }) { this.count += m.tags.length; } // no code changes it, so it can be frozen
 *     @On() put(m: { tags: string[] }) { m.tags.sort(); }               // the handler needs a writable copy
 */
import type { PayloadFact, ValuePath } from "../../../../decorators/schema.ts";
import { decodePayload, DecodingSite } from "./payloadDecoder.ts";
import { encodePayload, EncodingSite } from "./payloadEncoder.ts";

/** The learned payload shapes of one message type, for encoding and for decoding. */
export class MessageShapes {
  readonly writing = new EncodingSite();
  readonly reading = new DecodingSite();

  /**
   * @param facts The default suits forwards, which no code changes.
   * @param compared See `PlanRules.comparedColumns`.
   */
  constructor(
    readonly facts: readonly PayloadFact[] = ["frozen"],
    compared: readonly ValuePath[] = [],
  ) {
    this.reading.isWritable = !facts.includes("frozen");
    this.reading.compared = compared;
  }
}

const WRITABLE = new MessageShapes([]);

/** Returns the writable copy that a receiver would get. Unlike `structuredClone`, it keeps a `Buffer`. */
export function copyPayload(payload: unknown): unknown {
  return decodePayload(encodePayload(payload), WRITABLE.reading);
}
