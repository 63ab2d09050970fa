/** Posts frames from one thread to all others. Threads fail together, so nothing is retained, acknowledged or resumed. */
import type { MessagePort } from "node:worker_threads";
import type { BatchAttachments, OnBatch } from "../batches/batchWriter.ts";
import { receiveAttachments, releaseAttachments, sizeOf } from "../wire/codec/attachments.ts";
import { LEAD_BYTES, LIMIT_BYTES, MESSAGE_BYTES, type Backlogs } from "./backlogs.ts";
import type { OutputWindow } from "./outputWindow.ts";
import { Poller } from "./poller.ts";

export interface FrameLinksOptions<Writer> {
  /** By thread. The workers are numbered from 0, and the main thread comes last. This thread's own entry is undefined. */
  readonly ports: readonly (MessagePort | undefined)[];
  readonly backlogs: Backlogs;
  /** The writer may overwrite a frame once `post` has returned. */
  readonly createWriter: (post: OnBatch) => Writer;
  /** The receiver must discharge {@link chargeOf} the frame, once it has handled that. */
  readonly onFrame: (
    frame: Uint8Array,
    attachments: BatchAttachments | undefined,
    thread: number,
    endsTurn: boolean,
  ) => void;
}

/** A bare frame ends its sender's turn. */
type Posted = Uint8Array | readonly [frame: Uint8Array, attachments: BatchAttachments | undefined, endsTurn: boolean];

export class FrameLinks<Writer extends { seal(): void }> {
  /** The charge for what has been written since the last flush. */
  unflushedBytes = 0;
  readonly #writers: readonly (Writer | undefined)[];
  readonly #poller = new Poller();
  #unflushedMessages = 0;
  #posted = 0;
  /** Undefined on the main thread. */
  readonly #output: OutputWindow | undefined;
  /** The charge for what the latest flush has sent to the application. */
  #turnBytes = 0;
  #state: "writing" | "flushing" | "closed" = "writing";

  constructor(options: FrameLinksOptions<Writer>) {
    const own = options.ports.findIndex((port) => port === undefined);
    this.#output = own === options.ports.length - 1 ? undefined : options.backlogs.outputOf(own);
    this.#writers = options.ports.map((port, thread) => port && this.#attach(thread, port, options));
  }

  writerTo(thread: number): Writer {
    return this.#writers[thread] as Writer;
  }

  /** Notes that a writer has got a message with a payload of this size. */
  count(size: number): void {
    this.unflushedBytes += size + MESSAGE_BYTES;
    this.#unflushedMessages++;
  }

  /** Returns the number of frames that it has posted since the last call. */
  flush(): number {
    if (this.unflushedBytes === 0 || this.#state === "closed") return 0;
    this.#state = "flushing";
    for (const writer of this.#writers) writer?.seal();
    this.#state = "writing";
    this.#turnBytes = this.#output?.flush() ?? 0;
    const posted = this.#posted;
    // The messages of a larger batch share the cost of waking a thread.
    if (this.#unflushedMessages === 1) this.#poller.expectArrival();
    this.unflushedBytes = this.#unflushedMessages = this.#posted = 0;
    return posted;
  }

  /** Blocks a worker until the application has nearly caught up with the turns before the one that was just flushed. */
  waitForApplication(): void {
    this.#output?.wait(this.#turnBytes + LEAD_BYTES);
  }

  /** Discards all further frames, such as those of the timers that run until the thread ends. */
  close(): void {
    this.#state = "closed";
  }

  #attach(thread: number, port: MessagePort, options: FrameLinksOptions<Writer>): Writer {
    const { ports, backlogs, createWriter, onFrame } = options;
    const output = thread === ports.length - 1 ? this.#output : undefined;
    port.on("message", (posted: Posted) => {
      this.#poller.noteArrival();
      if (ArrayBuffer.isView(posted)) onFrame(posted, undefined, thread, true);
      else onFrame(posted[0], posted[1]?.map(receiveAttachments), thread, posted[2]);
    });
    return createWriter((view, messages, attachments) => {
      if (this.#state === "closed") return;
      const [charge, endsTurn] = [chargeOf(view, messages, attachments), this.#state === "flushing"];
      if (output === undefined) backlogs.charge(thread, charge);
      else output.post(charge);
      this.#posted++;
      // A view is cloned with all of its buffer.
      const frame = view.length * 2 > view.buffer.byteLength ? view : new Uint8Array(view);
      // The frame is copied. After the first transfer, V8 would test each access to any typed array of this thread for a
      // detached buffer, which slows the author's code and its packages.
      port.postMessage(
        (attachments === undefined && endsTurn ? frame : [frame, attachments, endsTurn]) satisfies Posted,
      );
      attachments?.forEach(releaseAttachments);
      output?.wait(LIMIT_BYTES);
    });
  }
}

export function chargeOf(frame: Uint8Array, messages: number, attachments: BatchAttachments | undefined): number {
  const own = frame.length + messages * MESSAGE_BYTES;
  return attachments?.reduce((bytes, list) => bytes + sizeOf(list), own) ?? own;
}
