/** Reassembles the messages that an instance receives as one fragment from each partition of the sender. */
import { MAX_PAYLOAD_BYTES } from "../wire/codec/frame.ts";
import type { SealedColumns } from "../system/coordinationLayout.ts";
import type { DeployedRole } from "../system/deployment.ts";
import { describeMessage, type Description } from "../wire/description.ts";
import type { Incoming } from "../wire/message.ts";
import { printInstance, printLogical, type DeployedInstance } from "../wire/address.ts";
import type { SealedColumn } from "../routing/routingTable.ts";
import { Fragments } from "./fragments.ts";
import { mergePayloads } from "./mergePayloads.ts";

export interface FragmentCounters {
  /** The number of fragments received. */
  fragments: number;
  /**
   * The number of fragments dropped because their message stayed incomplete or could not be merged: an omission
   * failure.
   */
  fragmentsDropped: number;
}

export interface FragmentIntakeOptions {
  readonly instance: DeployedInstance;
  readonly role: DeployedRole;
  /** The columns of the replies that arrive in fragments. @defaultValue none */
  readonly replies?: SealedColumns | undefined;
  readonly counters: FragmentCounters;
  readonly onDrop: (line: string) => void;
  /** Copies a message so that it can be retained. @defaultValue the identity function */
  readonly keep?: ((message: Incoming) => Incoming) | undefined;
  readonly limit?: number;
}

export class FragmentIntake {
  readonly #options: FragmentIntakeOptions;
  readonly #fragments: Fragments<Incoming>;

  constructor(options: FragmentIntakeOptions) {
    this.#options = options;
    this.#fragments = new Fragments(options.limit);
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
    if (dropped !== undefined) this.#drop(dropped, "too many messages are incomplete");
    return whole === undefined ? undefined : this.#merge(message, whole, columns);
  }

  describe(): Description {
    return this.#fragments.describe(describeMessage);
  }

  #merge(message: Incoming, fragments: readonly Incoming[], columns: readonly SealedColumn[]): Incoming | undefined {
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
    );
  }
}
