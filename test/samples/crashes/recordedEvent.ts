/** Reports a client process's events to its parent as log lines. */
import { decodePayload } from "../../../runtime/kernel/wire/codec/payloadDecoder.ts";
import { encodePayload } from "../../../runtime/kernel/wire/codec/payloadEncoder.ts";
import type { FromChild } from "../../../tools/cluster/supervisor/ipc.ts";
import type { ExternalEvent } from "../../../runtime/kernel/system/system.ts";

const MARK = "what a client saw: ";

/** Sends the event to the parent process, if there is one. */
export function tellEvent(event: ExternalEvent): void {
  const line = MARK + Buffer.from(encodePayload(event)).toString("base64");
  process.send?.({ kind: "log", line } satisfies FromChild);
}

/** Parses a log line. Returns undefined if it is not an event. */
export function heardEvent(line: string): ExternalEvent | undefined {
  const at = line.indexOf(MARK);
  if (at < 0) return undefined;
  return decodePayload(Buffer.from(line.slice(at + MARK.length), "base64")) as ExternalEvent;
}
