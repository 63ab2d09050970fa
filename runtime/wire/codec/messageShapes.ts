import { ReadingPlace } from "./payloadDecoder.ts";
import { WritingPlace } from "./payloadEncoder.ts";

/** What the payloads of a kind of message are known to look like, to who sends them and to who receives them. */
export class MessageShapes {
  readonly writing = new WritingPlace();
  readonly reading = new ReadingPlace();
}
