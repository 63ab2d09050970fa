import type { StateActivity } from "../state/membraneTracker.ts";
import type { MessageShapes } from "../wire/codec/messageShapes.ts";
import { encodePayload } from "../wire/codec/payloadEncoder.ts";

type Properties = Readonly<Record<string, unknown>>;

let epoch = 0;

/** Ends the reuse of all encodings, after code that may have changed an object without growing the undo log. */
export function expireEncodings(): void {
  epoch++;
}

/**
 * Encodes a broadcast once. Compiled code logs its writes to every object, in the state or not, so a payload cannot have
 * changed while the undo log has not grown.
 */
export class LastEncoding {
  readonly #activity: StateActivity;
  #shapes: MessageShapes | undefined;
  #payload: unknown;
  #bytes: Uint8Array = new Uint8Array(0);
  #changes = 0;
  #epoch = 0;

  constructor(activity: StateActivity) {
    this.#activity = activity;
  }

  /** Forgets the last payload. Call it when an activation begins. */
  clear(): void {
    this.#shapes = undefined;
  }

  /** @param shapes Identifies the message type, which determines `keepsUndefined`. */
  encode(payload: unknown, shapes: MessageShapes, keepsUndefined: boolean): Uint8Array {
    const { changes, overlaid, bytes } = this.#activity;
    // Overlays and byte arrays are listed once, however often they are written.
    const isUnchanged =
      epoch === this.#epoch && changes.length === this.#changes && overlaid.length === 0 && bytes.size === 0;
    if (shapes === this.#shapes && isUnchanged && isAlike(payload, this.#payload)) return this.#bytes;
    this.#bytes = encodePayload(payload, shapes.writing, keepsUndefined);
    this.#shapes = shapes;
    this.#payload = payload;
    this.#epoch = epoch;
    this.#changes = changes.length;
    return this.#bytes;
  }
}

/** Tests for one value, or for two literals with identical properties, as a literal in a loop yields them. */
function isAlike(a: unknown, b: unknown): boolean {
  if (Object.is(a, b)) return true;
  if (!isLiteral(a) || !isLiteral(b)) return false;
  const names = Object.keys(b);
  let at = 0;
  for (const name in a) if (name !== names[at++] || !Object.is(a[name], b[name])) return false;
  return at === names.length;
}

function isLiteral(value: unknown): value is Properties {
  return typeof value === "object" && value !== null && Object.getPrototypeOf(value) === Object.prototype;
}
