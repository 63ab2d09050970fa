/**
 * Decides when the layout of a message type is worth generating code for. The general routine handles the first few
 * hundred messages, so a short simulation generates nothing. Later code is replaced only if it keeps leaving much to
 * the general routine, and ever more rarely, so a peer cannot make a process spend its time on compiling.
 */
import { bytesOf, type Encoded } from "./block.ts";
import { emptyLayout, isFull, observe, type PayloadLayout } from "./layout.ts";
import { decodeWritable } from "./payloadDecoder.ts";

/** The work of the general routine, in bytes, after which code is generated for the first time, and at the latest. */
const FIRST_THRESHOLD = 32 * 1024;
const LAST_THRESHOLD = 16 * 1024 * 1024;
/** The work that a payload causes regardless of its size. */
const WORK_PER_PAYLOAD = 32;
/** Code is good enough if it leaves at most this share of the bytes to the general routine. */
const TOLERATED_SHARE = 16;
const SAMPLES = 32;
/** Large payloads have enough parts to be their own sample. */
const SAMPLED_BYTES = 32 * 1024;

export class Learner {
  layout: PayloadLayout = emptyLayout();
  /** Payloads often equal their predecessor. */
  hasRepeats = false;
  /** The work that better code would have saved. */
  #waste = 0;
  #threshold = FIRST_THRESHOLD;
  #samples: Uint8Array[] = [];
  #sampledBytes = 0;

  /** Counts a valid payload, and returns true if the layout has been learned anew. */
  count(encoded: Encoded, unexpectedBytes: number): boolean {
    if (unexpectedBytes === 0 && this.#waste <= 0) return false;
    const size = encoded.end - encoded.start;
    const work = unexpectedBytes === 0 ? 0 : unexpectedBytes + WORK_PER_PAYLOAD;
    this.#waste = Math.max(0, this.#waste + work - Math.ceil((size + WORK_PER_PAYLOAD) / TOLERATED_SHARE));
    if (this.#waste < this.#threshold || work === 0) return false;
    // A copy does not keep the payload's block alive.
    const sample = new Uint8Array(bytesOf(encoded));
    this.#samples.push(sample);
    this.#sampledBytes += sample.length;
    if (this.#samples.length < SAMPLES && this.#sampledBytes < SAMPLED_BYTES) return false;
    this.#learn(this.#samples);
    return true;
  }

  #learn(samples: readonly Uint8Array[]): void {
    this.#samples = [];
    this.#sampledBytes = 0;
    this.#waste = 0;
    this.#threshold = Math.min(4 * this.#threshold, LAST_THRESHOLD);
    // Starting again forgets the places that earlier payloads have used up.
    if (isFull(this.layout)) this.layout = emptyLayout();
    for (const sample of samples) observe(this.layout, decodeWritable(sample));
    const repeats = samples.slice(1).filter((sample, index) => Buffer.compare(sample, samples[index] ?? sample) === 0);
    this.hasRepeats ||= repeats.length > samples.length / 4;
  }
}
