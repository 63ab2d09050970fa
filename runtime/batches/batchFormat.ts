/**
 * The frames in which links and threads carry messages. A frame begins with the length of its body, in big-endian order,
 * and the body with its kind. All other numbers are little-endian.
 *
 *     batch:    length u32 · kind u8 · has requests u8 · number of messages u16 · entries
 *     entry:    length u32 · handler u16 · flags u16 · destination u16 · sender u16 · extensions · payload
 *
 * The length of an entry includes its header. Each flag announces one extension, in the order of the constants below.
 * The handshake lists the sender's numbers of handlers, and ensures that both ends number nodes and instances alike.
 */
import type { InternalChannel } from "../wire/routing/routingTable.ts";

export const LENGTH_BYTES = 4;

/** The kinds of frame. */
export const CONTROL_FRAME = 0;
export const BATCH_FRAME = 1;

/** The bytes between a batch's length and its first entry. */
export const BATCH_HEADER_BYTES = 4;
export const ENTRY_HEADER_BYTES = 12;

/** The handler of an entry that is no message. It gives its destination's number to the client `[role, id]`. */
export const NAME_ENTRY = 0xffff;
/** A name precedes only a message that needs it, as its destination or as its sender. */
export const NAMES_PER_MESSAGE = 2;

/** The asking component u16, its partition u16, and the request's id, as a length u8 and ASCII text. */
export const HAS_ASK = 1;
/** The milliseconds for which the caller still waits, u32. Machines need not agree on the time. */
export const HAS_DEADLINE = 2;
/** The index of the channel u16, and the forwarding instance u16. */
export const HAS_STREAM = 4;
export const STREAM_BYTES = 4;
/** The round, f64. */
export const HAS_ROUND = 8;
/** The epoch, the round and the ordinal, each f64, and the partition, their number and the handler, each u16. */
export const HAS_FRAGMENT = 16;
/** The trace context, as a length u16 and ASCII text. */
export const HAS_TRACE = 32;
/** The slot of the cause u32, only between threads. */
export const HAS_CAUSE = 64;
/** No bytes, and only between threads. The payload has the next list of attachments that came with the batch. */
export const HAS_ATTACHMENTS = 128;
export const ALL_FLAGS = 2 * HAS_ATTACHMENTS - 1;

/** The channels, by their number in a frame. */
export const CHANNELS: readonly (InternalChannel | undefined)[] = [undefined, "ordered", "acknowledged"];
/** About fifty days, which stands for no deadline. No request waits that long in a queue. */
export const LONGEST_WAIT = 2 ** 32 - 1;
export const LONGEST_REQUEST_ID = 64;
/** The ids of the trace and of the span, and the `tracestate`, which W3C limits to 512 characters. */
export const LONGEST_TRACE = 562;
export const TRACE_CONTEXT = /^([\da-f]{32})-([\da-f]{16})(?:-([ -~]{1,512}))?$/;

/** Exceeds the header of an entry with all extensions, apart from the text of its trace context. */
export const MAX_HEADER_BYTES = 256;

/** A malformed frame. The receiver closes the connection. */
export class FrameError extends Error {
  override readonly name = "FrameError";
}
