import { ReadingPlace } from "./payloadDecoder.ts";
import { WritingPlace } from "./payloadEncoder.ts";

/** The learned payload shapes of one message type, for encoding and for decoding. */
export class MessageShapes {
  readonly writing = new WritingPlace();
  readonly reading = new ReadingPlace();
}
