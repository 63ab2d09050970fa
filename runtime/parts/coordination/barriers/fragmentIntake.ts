/** Reassembles the messages that an instance receives as one fragment from each partition of the sender. */
import type { ChannelCounters, ChannelsOptions } from "../../../host/interfaces/coordinationPart.ts";
import type { Packing } from "../../../system/packing.ts";
import { encodeLostReply, encodeOversizedReply } from "../../../system/substituteReplies.ts";
import { PayloadTooLarge } from "../../../wire/codec/payloadError.ts";
import type { Message } from "../../../wire/message.ts";
import { printInstance, printLogical } from "../../../wire/address.ts";
import type { MergedColumn } from "../../../wire/routing/routingTable.ts";
import { Fragments } from "./fragments.ts";
import { mergePayloads } from "./mergePayloads.ts";

export interface FragmentIntakeOptions extends Pick<
  ChannelsOptions,
  "instance" | "role" | "replies" | "onDrop" | "keep"
> {
  readonly counters: Pick<ChannelCounters, "fragments" | "fragmentsDropped">;
  /** Present in the application of a service on threads. */
  readonly packing?: Packing | undefined;
}

export class FragmentIntake {
  readonly #options: FragmentIntakeOptions;
  readonly #fragments = new Fragments<Message>();

  constructor(options: FragmentIntakeOptions) {
    this.#options = options;
  }

  /** The fragments of incomplete messages. */
  get waiting(): readonly Message[] {
    return this.#fragments.waiting;
  }

  /**
   * Returns an ordinary message unchanged. For a fragment, returns the merged message (with `fragmentsOf`) if the
   * fragment completes it, and otherwise undefined. A reply that cannot be merged becomes a rejection.
   */
  accept(message: Message): Message | undefined {
    const { fragment } = message;
    if (fragment === undefined) return message;
    const { counters, role, replies, keep } = this.#options;
    counters.fragments++;
    const sealedBy = message.ask === undefined ? role.handlers.get(message.handler)?.sealedBy : replies;
    const columns = sealedBy?.get(`${message.from.role}.${fragment.by}`);
    if (columns === undefined) return this.#drop([message], "the routing table does not say how to merge them");
    const { whole, dropped } = this.#fragments.add(keep?.(message) ?? message, fragment);
    if (dropped !== undefined) this.#drop(dropped, "they came too late");
    return whole === undefined ? undefined : this.#merge(message, whole, columns);
  }

  /** Counts one second, and returns a rejection for each reply that it has given up. */
  tick(): readonly Message[] {
    return this.#fragments.tick().flatMap((evicted) => this.#drop(evicted, "the others have not arrived") ?? []);
  }

  #merge(message: Message, fragments: readonly Message[], columns: readonly MergedColumn[]): Message | undefined {
    const isReply = message.ask !== undefined;
    const whole = (payload: Uint8Array): Message =>
      message.with({ payload, fragment: undefined, fragmentsOf: fragments });
    const payloads = fragments.map((fragment) => fragment.payload);
    try {
      return whole(mergePayloads(payloads, columns, isReply, this.#options.packing));
    } catch (error) {
      if (isReply && error instanceof PayloadTooLarge) return whole(encodeOversizedReply());
      return this.#drop(fragments, error instanceof Error ? error.message : String(error));
    }
  }

  /** For the fragments of a reply, returns a rejection. The request may have no deadline that would end its wait. */
  #drop(fragments: readonly Message[], reason: string): Message | undefined {
    const { counters, instance, onDrop } = this.#options;
    counters.fragmentsDropped += fragments.length;
    const [first] = fragments;
    if (first === undefined) return undefined;
    onDrop(
      `${printInstance(instance)}: ${String(fragments.length)} fragments of the message ${first.handler} from ${printLogical(first.from)} were dropped: ${reason}`,
      first,
    );
    if (first.ask === undefined) return undefined;
    const payload = encodeLostReply(`its fragments could not be merged (${reason})`);
    return first.with({ payload, fragment: undefined });
  }
}
