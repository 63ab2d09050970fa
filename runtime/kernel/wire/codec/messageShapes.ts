import type { PayloadFact } from "../../../../decorators/schema.ts";
import { DecodingSite } from "./payloadDecoder.ts";
import { EncodingSite } from "./payloadEncoder.ts";

/** The learned payload shapes of one message type, for encoding and for decoding. */
export class MessageShapes {
  readonly writing = new EncodingSite();
  readonly reading = new DecodingSite();

  /** @param facts The default suits forwards, which no code changes. */
  constructor(readonly facts: readonly PayloadFact[] = ["frozen"]) {
    this.reading.isWritable = !facts.includes("frozen");
    this.reading.keepsNaN = !facts.includes("ordered");
  }
}
