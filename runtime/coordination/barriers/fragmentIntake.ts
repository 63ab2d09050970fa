/** Reassembles the messages that an instance receives as one fragment from each partition of the sender. */
import type { ChannelCounters, ChannelsOptions } from "../../kernel/parts/coordinationPart.ts";
import { type Incoming, MAX_PAYLOAD_BYTES } from "../../kernel/wire/message.ts";
import { printInstance, printLogical } from "../../kernel/wire/address.ts";
import type { MergedColumn } from "../../kernel/routing/routingTable.ts";
import { Fragments } from "./fragments.ts";
import { mergePayloads } from "./mergePayloads.ts";

export interface FragmentIntakeOptions extends Pick<
  ChannelsOptions,
  "instance" | "role" | "replies" | "onDrop" | "keep"
> {
  readonly counters: Pick<ChannelCounters, "fragments" | "fragmentsDropped">;
}

export class FragmentIntake {
  readonly #options: FragmentIntakeOptions;
  readonly #fragments = new Fragments<Incoming>();

  constructor(options: FragmentIntakeOptions) {
    this.#options = options;
  }

  /** The fragments of incomplete messages. */
  get waiting(): readonly Incoming[] {
    return this.#fragments.waiting;
  }

  /**
   * Returns an ordinary message unchanged. For a fragment, returns the merged message (with `fragmentsOf`) if the
   * fragment completes it, and otherwise undefined.
   */
  accept(message: Incoming): Incoming | undefined {
    const { fragment } = message;
    if (fragment === undefined) return message;
    const { counters, role, replies, keep } = this.#options;
    counters.fragments++;
    const sealedBy = message.ask === undefined ? role.handlers.get(message.handler)?.sealedBy : replies;
    const columns = sealedBy?.get(`${message.from.role}.${fragment.by}`);
    if (columns === undefined) {
      this.#drop([message], "the routing table does not say how to merge them");
      return undefined;
    }
    const { whole, dropped } = this.#fragments.add(keep?.(message) ?? message, fragment);
    if (dropped !== undefined) this.#drop(dropped, "they came too late");
    return whole === undefined ? undefined : this.#merge(message, whole, columns);
  }

  tick(): void {
    for (const evicted of this.#fragments.tick()) this.#drop(evicted, "the others have not arrived");
  }

  #merge(message: Incoming, fragments: readonly Incoming[], columns: readonly MergedColumn[]): Incoming | undefined {
    try {
      const payload = mergePayloads(
        fragments.map((fragment) => fragment.payload),
        columns,
      );
      if (payload.length > MAX_PAYLOAD_BYTES) throw new Error(`the merged payload has ${String(payload.length)} bytes`);
      return { ...message, payload, fragment: undefined, fragmentsOf: fragments };
    } catch (error) {
      this.#drop(fragments, error instanceof Error ? error.message : String(error));
      return undefined;
    }
  }

  #drop(fragments: readonly Incoming[], reason: string): void {
    const { counters, instance, onDrop } = this.#options;
    counters.fragmentsDropped += fragments.length;
    const [first] = fragments;
    if (first === undefined) return;
    onDrop(
      `${printInstance(instance)}: ${String(fragments.length)} fragments of the message ${first.handler} from ${printLogical(first.from)} were dropped: ${reason}`,
      first,
    );
  }
}
