/** The frames that the transport itself interprets. */
import type { SiblingReport } from "../cluster/agreement.ts";
import { objectOf, STRING, NUMBER, BOOLEAN, listOf } from "../cluster/clusterFile.ts";
import type { ClockReading } from "../cluster/nodeClock.ts";
import { findMismatch } from "../../schema/findMismatch.ts";
import { decodeUntrusted } from "../../wire/codec/payloadDecoder.ts";
import { encodePayload } from "../../wire/codec/payloadEncoder.ts";
import { FrameError, CONTROL_FRAME } from "../../batches/batchFormat.ts";
import { frameOf } from "./frames.ts";

/** The work that a draining process has left: open requests, or else only messages on their way. */
export type RemainingWork = "requests" | "traffic" | "none";

export interface Draining {
  /** False if the process only drains for the sake of a sibling. */
  readonly isEnding: boolean;
  readonly work: RemainingWork;
  /** The handlers that are known to suspend. Their messages count as requests, even without `@Ask`. */
  readonly suspending: readonly string[];
}

/** The state of one end of a link. It is also the heartbeat, and is not part of the stream. */
export interface Status {
  readonly kind: "status";
  /** The offset up to which the stream has arrived. A new connection resumes there. */
  readonly received: number;
  /** The offset up to which the messages have been handled. */
  readonly handled: number;
  /** False until the process runs, and while it is suspended. Its peers then send no messages. */
  readonly serving: boolean;
  /** The total number of messages that a client may have sent on this link. */
  readonly credit: number;
  /** A client sends nothing while this many of its bytes are unhandled. */
  readonly room?: number | undefined;
  /** Present while the process accepts no new requests. */
  readonly drain?: Draining | undefined;
  /** Answers `drain`: no new request follows this status. */
  readonly heedsDrain?: boolean | undefined;
  /** Positive while work waits too long, here or up to that many hops minus one away. */
  readonly pressure: number;
  /** Present between siblings. */
  readonly report?: SiblingReport | undefined;
}

export type ControlMessage =
  | Status
  /** Precedes a write to a sibling. Like a status, it is not part of the stream. */
  | ClockReading
  /** The reason why a message of a client was not accepted. */
  | { readonly kind: "rejection"; readonly reason: string }
  /** The process is stopping, and this incarnation will not reconnect. */
  | { readonly kind: "goodbye" };

const kind = (value: ControlMessage["kind"]) => ({ kind: "literal", value }) as const;
const CONTROL = {
  kind: "union",
  members: [
    objectOf({
      kind: kind("clock"),
      time: NUMBER,
      lead: NUMBER,
      era: NUMBER,
      incarnation: NUMBER,
      elapsed: NUMBER,
      isUsed: BOOLEAN,
    }),
    objectOf({
      kind: kind("status"),
      received: NUMBER,
      handled: NUMBER,
      serving: BOOLEAN,
      credit: NUMBER,
      "room?": NUMBER,
      "drain?": objectOf({
        isEnding: BOOLEAN,
        work: STRING,
        suspending: listOf(STRING),
      }),
      "heedsDrain?": BOOLEAN,
      pressure: NUMBER,
      "report?": objectOf({
        view: listOf(NUMBER),
        phase: STRING,
        recovers: BOOLEAN,
        "isStalled?": { kind: "literal", value: true },
        "misses?": STRING,
      }),
    }),
    objectOf({ kind: kind("rejection"), reason: STRING }),
    objectOf({ kind: kind("goodbye") }),
  ],
} as const;

export function controlFrame(control: ControlMessage): Uint8Array {
  return frameOf(Uint8Array.of(CONTROL_FRAME), encodePayload(control));
}

/** @throws FrameError when the content is malformed. */
export function readControl(content: Uint8Array): ControlMessage {
  try {
    const control = decodeUntrusted(content);
    if (findMismatch(CONTROL, control) === undefined) return control as ControlMessage;
  } catch {
    // Reported below.
  }
  throw new FrameError("a malformed control frame");
}
