import { DecodingSite } from "./payloadDecoder.ts";
import { EncodingSite } from "./payloadEncoder.ts";

/** The learned payload shapes of one message type, for encoding and for decoding. */
export class MessageShapes {
  readonly writing = new EncodingSite();
  readonly reading = new DecodingSite();
}
