/**
 * Holds what the codec knows about one type of message: the shapes of its records, and whether to decode it frozen.
 *
 *     @On() put(m: { tags: string[] }) { this.count += m.tags.length; } // no code changes it, so it can be frozen
 *     @On() put(m: { tags: string[] }) { m.tags.sort(); }               // the handler needs a writable copy
 */
import type { PayloadFact, ValuePath } from "../../../../decorators/schema.ts";
import { bytesOf, encodedOf, type Encoded } from "./block.ts";
import type { PayloadRules } from "./payloadRules.ts";
import { decodeMessage, decodePayload, DecodingSite } from "./payloadDecoder.ts";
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

  /**
   * Encodes a payload. The result is valid until the next write, but its bytes are never overwritten.
   *
   * @throws PayloadError or PayloadTooLarge, like {@link encodePayload}.
   */
  write(value: unknown, rules: PayloadRules): Encoded {
    return encodedOf(encodePayload(value, this.writing, rules));
  }

  /** Decodes a payload, like {@link decodePayload}. */
  read(encoded: Encoded): unknown {
    return decodePayload(bytesOf(encoded), this.reading);
  }

  /** Decodes a payload for a server, like {@link decodeMessage}. */
  readMessage(encoded: Encoded): unknown {
    return decodeMessage(bytesOf(encoded), this.reading);
  }
}

const WRITABLE = new MessageShapes([]);

/** Returns the writable copy that a receiver would get. Unlike `structuredClone`, it keeps a `Buffer`. */
export function copyPayload(payload: unknown): unknown {
  return decodePayload(encodePayload(payload), WRITABLE.reading);
}
