/** A worker's end of a plain service. It sends replies, events, the calls of handles, and the parts of calls that span keys. */
import type { CallbackLink } from "../../parts/callbacks/callbacks.ts";
import type { ObjectUse } from "../../system/applicationPort.ts";
import { framesOf } from "../../system/errors.ts";
import { readReply, type Outcome } from "../../system/replies.ts";
import { encodeLostReply } from "../../system/substituteReplies.ts";
import type { LogicalAddress } from "../../wire/address.ts";
import { encodedOf, type Encoded } from "../../wire/codec/block.ts";
import { encodePayload } from "../../wire/codec/payloadEncoder.ts";
import { PayloadTooLarge } from "../../wire/codec/payloadError.ts";
import type { PayloadRules } from "../../wire/codec/payloadRules.ts";
import type { FrameLinks } from "../frameLinks.ts";
import type { DescribedMethod, KnownPath, PlainDescription } from "./describePlain.ts";
import {
  END_OF_SWEEP,
  END_OF_TURN,
  FORGET,
  KEEP,
  NO_CALL,
  NO_PAYLOAD,
  OPERATIONS,
  PART,
  REPLY,
  ROUND,
  TELL,
  USE,
} from "./entries.ts";
import { encodeOutcome, type Entry, type EntryWriter } from "./entries.ts";
import type { NativeWork, Task } from "./nativeWork.ts";
import type { CallPart } from "./spanningCalls.ts";
import type { RoundPosition } from "./sweepRuns.ts";

export interface WorkerEndOptions {
  readonly description: PlainDescription;
  readonly links: Pick<FrameLinks<EntryWriter>, "writerTo" | "count" | "flush" | "waitForApplication" | "close">;
  /** The number of the main thread. */
  readonly main: number;
  readonly native: NativeWork;
  /** Schedules a turn, at whose end {@link WorkerEnd.flush} is called. */
  readonly wake: () => void;
}

interface OpenRequest {
  readonly task: Task | undefined;
  readonly settlers: PromiseWithResolvers<unknown>;
}

const APPLICATION: LogicalAddress = { role: "the application", id: "main" };

export class WorkerEnd {
  readonly #options: WorkerEndOptions;
  readonly #writer: EntryWriter;
  readonly #rules: PayloadRules;
  /** By the name of the method, which is empty for a function. */
  readonly #paths: ReadonlyMap<string, KnownPath>;
  readonly #requests = new Map<number, OpenRequest>();
  /** Releases the context of a task that has had a timer or I/O. */
  readonly #collected = new FinalizationRegistry<number>((call) => this.#append(FORGET, 0, call, NO_PAYLOAD));
  /** The tasks that have replied in this turn, or have got an answer. */
  #resumed: Task[] = [];
  #hasReplied = false;
  #requested = 0;
  /** The round of a sweep that has not sent anything yet. */
  #round: RoundPosition | undefined;

  constructor(options: WorkerEndOptions) {
    const { description, links, main } = options;
    this.#options = options;
    this.#writer = links.writerTo(main);
    this.#rules = { ...description.rules.server, attaches: true };
    this.#paths = new Map(description.paths.map((known) => [known.path[0] ?? "", known]));
  }

  get hasOpenRequests(): boolean {
    return this.#requests.size > 0;
  }

  reply({ reply: format }: DescribedMethod, call: number, task: Task | undefined, outcome: Outcome): void {
    if (task !== undefined) this.#resumed.push(task);
    if ("error" in outcome) this.#reply(call, encodeOutcome(format, { ...outcome, frames: framesOf(outcome.error) }));
    else this.#reply(call, outcome.value === undefined ? NO_PAYLOAD : encodeOutcome(format, outcome));
  }

  skip(call: number): void {
    this.#reply(call, encodedOf(encodeLostReply("its deadline had passed before it began")));
  }

  /** See {@link CallbackLink.send}. */
  readonly send: CallbackLink["send"] = (operation, payload) => {
    const { description, native } = this.#options;
    const { task } = native;
    const call = task?.call ?? NO_CALL;
    const request = operation === "ask" ? ++this.#requested : 0;
    try {
      if (operation === "tell" && this.#tellBriefly(payload as ObjectUse, call)) return undefined;
      this.#append(USE, OPERATIONS.indexOf(operation), call, description.uses.write(payload, this.#rules), request);
    } catch (error) {
      throw error instanceof PayloadTooLarge ? new RangeError(`The arguments are too large: ${error.message}.`) : error;
    }
    if (request === 0) return undefined;
    const settlers = Promise.withResolvers();
    if (task !== undefined) task.holders++;
    this.#requests.set(request, { task, settlers });
    return settlers.promise;
  };

  receiveAnswer(entry: Entry): void {
    const { task, settlers } = this.#requests.get(entry.number) as OpenRequest;
    const outcome = readReply(this.#options.description.answer, APPLICATION, entry);
    this.#requests.delete(entry.number);
    if ("error" in outcome) settlers.reject(outcome.error);
    else settlers.resolve(outcome.value);
    if (task === undefined) return;
    task.holders--;
    this.#resumed.push(task);
  }

  /** Begins a round of a sweep, or ends the sweep. */
  markRound(position: RoundPosition | undefined): void {
    if (position === undefined) this.#append(END_OF_SWEEP, 0, NO_CALL, NO_PAYLOAD);
    else this.#round = position;
  }

  sendPart(part: CallPart): void {
    const payload = encodePayload(part);
    this.#options.links.writerTo(0).append(PART, 0, NO_CALL, encodedOf(payload));
    this.#options.links.count(payload.length);
  }

  /** Must follow the microtasks of a turn, in which a promise that nothing awaits may resume its task. */
  flush(): void {
    if (this.#resumed.length > 0) this.#updateContexts();
    // This is no message, of which a lone one would make the thread poll.
    if (this.#hasReplied) this.#writer.append(END_OF_TURN, 0, NO_CALL, NO_PAYLOAD);
    const { links, description } = this.#options;
    // The output of calls is bounded by their callers, who wait for the replies behind it.
    if (links.flush() > 0 && description.callsBack && !this.#hasReplied) links.waitForApplication();
    this.#hasReplied = false;
  }

  /** Sends the last output. */
  close(): void {
    this.flush();
    this.#options.links.close();
  }

  /** Events and the calls of a handle's sink are frequent, so their entries hold only the arguments. */
  #tellBriefly({ target, path, values, result }: ObjectUse, call: number): boolean {
    const known = path.length > 1 || result !== undefined ? undefined : this.#paths.get(path[0] ?? "");
    if (known === undefined || !("data" in values)) return false;
    this.#append(TELL, known.index, call, known.codec.write(values.data, this.#rules), 0, target as number);
    return true;
  }

  #reply(call: number, payload: Encoded): void {
    this.#hasReplied = true;
    this.#append(REPLY, 0, call, payload);
  }

  #append(kind: number, index: number, call: number, payload: Encoded, number?: number, target?: number): void {
    const round = this.#round;
    this.#round = undefined;
    if (round !== undefined) this.#append(ROUND, round[0], NO_CALL, NO_PAYLOAD, round[1], round[2]);
    this.#writer.append(kind, index, call, payload, number, target);
    this.#options.links.count(payload.end - payload.start + payload.block.attachedBytes);
    this.#options.wake();
  }

  #updateContexts(): void {
    for (const task of this.#resumed) {
      if (task.isKept === task.holders > 0 || task.call === NO_CALL) continue;
      task.isKept = !task.isKept;
      if (task.isKept) this.#collected.register(task, task.call, task);
      else this.#collected.unregister(task);
      this.#append(task.isKept ? KEEP : FORGET, 0, task.call, NO_PAYLOAD);
    }
    this.#resumed = [];
  }
}
