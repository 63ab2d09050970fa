/**
 * The journals of a component. Appended records are buffered until the log takes them, or their activation fails.
 *
 *     private readonly log = journal<{ id: string }>();
 *     @On() commit(m: { id: string }) { this.log.append({ id: m.id }); }
 *
 * The record is encoded at once, and stored under the name of the field, `log`. An append outside a handler is refused,
 * as is a journal that no field holds.
 */
import { BOUND } from "../../decorators/binding.ts";
import { encodedOf, type Encoded } from "../wire/codec/block.ts";
import { MessageCodec } from "../wire/codec/messageCodec.ts";
import { encodeItems, items } from "../wire/codec/payloadEncoder.ts";
import { limitedTo } from "../wire/codec/payloadRules.ts";
import { MAX_FORWARD_BYTES } from "../wire/message.ts";
import { ItemList } from "./itemList.ts";

/** A record that an activation appended to a journal. */
export interface JournalEntry {
  readonly journal: string;
  /** Encoded like a payload. */
  readonly record: Uint8Array;
}

/** Without a limit, a sparse array could exhaust the memory. */
const RECORD_RULES = limitedTo(MAX_FORWARD_BYTES);

interface Journal {
  name: string;
  /** The bytes of each entry that precede its record. */
  head: Encoded;
  readonly codec: MessageCodec;
}

export class Journals {
  /** The pairs of name and record that no log record holds yet. */
  readonly entries = new ItemList();
  /** By the object that the author's code has. Names are assigned after the constructor has run. */
  readonly #journals = new Map<object, Journal>();
  /** The number and the size of the entries that precede the running activation. */
  #earlierCount = 0;
  #earlierSize = 0;
  #running = false;

  /** Creates the object that `journal()` returns. */
  create(): object {
    const journal: Journal = { name: "", head: headOf(""), codec: new MessageCodec() };
    const handle = { [BOUND]: true };
    Object.defineProperty(handle, "append", {
      value: (record: unknown) => {
        this.#append(journal, record);
      },
    });
    this.#journals.set(handle, journal);
    return Object.freeze(handle);
  }

  /**
   * Names each journal after the field that holds it.
   *
   * @throws Error when no field holds a journal.
   */
  nameAfterFields(instance: object): void {
    const unnamed = new Map<unknown, Journal>(this.#journals);
    for (const [field, { value }] of Object.entries(Object.getOwnPropertyDescriptors(instance))) {
      const journal = unnamed.get(value);
      if (journal === undefined) continue;
      unnamed.delete(value);
      journal.name = field;
      journal.head = headOf(field);
    }
    if (unnamed.size > 0) {
      throw new Error(
        `${instance.constructor.name} creates a journal that no field holds. Write: private readonly log = journal<T>();`,
      );
    }
  }

  get exist(): boolean {
    return this.#journals.size > 0;
  }

  begin(): void {
    this.#running = true;
    this.#earlierCount = this.entries.count;
    this.#earlierSize = this.entries.size;
  }

  /** The size of the running activation's entries. */
  get addedBytes(): number {
    return this.entries.size - this.#earlierSize;
  }

  commit(): void {
    this.#running = false;
  }

  /** Discards the entries of an activation that has begun and has not committed, if there is one. */
  rollback(): void {
    if (!this.#running) return;
    this.#running = false;
    this.entries.count = this.#earlierCount;
    this.entries.size = this.#earlierSize;
  }

  #append({ name, head, codec }: Journal, record: unknown): void {
    if (!this.#running) throw new Error(`A record was appended to the journal ${name} outside a handler.`);
    const payload = codec.write(record, RECORD_RULES);
    const { entries } = this;
    const { size } = entries;
    try {
      entries.append(head, 0);
      entries.appendAsBytes(payload);
    } catch (error) {
      // The stack has overflowed, and the handler may catch that.
      entries.size = size;
      throw error;
    }
  }
}

function headOf(name: string): Encoded {
  const head = encodeItems(() => {
    items.array(2);
    items.value(name);
  });
  // A copy does not keep the encoder's block alive.
  return encodedOf(head.slice());
}
