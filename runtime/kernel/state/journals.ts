/**
 * The journals of a component. Appended records are buffered until their activation succeeds.
 *
 *     private readonly log = journal<{ id: string }>();
 *     @On() commit(m: { id: string }) { this.log.append({ id: m.id }); }
 *
 * The record is encoded at once, and stored under the name of the field, `log`. An append outside a handler is refused,
 * as is a journal that no field holds.
 */
import { BOUND } from "../../../decorators/binding.ts";
import { bytesOf } from "../wire/codec/block.ts";
import { MessageCodec } from "../wire/codec/messageCodec.ts";
import { limitedTo } from "../wire/codec/payloadRules.ts";
import { MAX_FORWARD_BYTES } from "../wire/message.ts";

/** A record that an activation appended to a journal. */
export interface JournalEntry {
  readonly journal: string;
  /** Encoded like a payload. */
  readonly record: Uint8Array;
}

/** Without a limit, a sparse array could exhaust the memory. */
const RECORD_RULES = limitedTo(MAX_FORWARD_BYTES);

const NOTHING: readonly JournalEntry[] = [];

export class Journals {
  /** The field name of each journal object. Names are assigned after the constructor has run. */
  readonly #names = new Map<object, string>();
  /** The entries of the running activation; undefined while there are none. */
  #entries: JournalEntry[] | undefined;
  #running = false;
  readonly #codec = new MessageCodec();

  /** Creates the object that `journal()` returns. */
  create(): object {
    const journal = { [BOUND]: true };
    Object.defineProperty(journal, "append", {
      value: (record: unknown) => {
        this.#append(journal, record);
      },
    });
    this.#names.set(journal, "");
    return Object.freeze(journal);
  }

  /**
   * Names each journal after the field that holds it.
   *
   * @throws Error when no field holds a journal.
   */
  nameAfterFields(instance: object): void {
    const unnamed = new Set(this.#names.keys());
    for (const [field, { value }] of Object.entries(Object.getOwnPropertyDescriptors(instance))) {
      const held: unknown = value;
      if (typeof held === "object" && held !== null && unnamed.delete(held)) this.#names.set(held, field);
    }
    if (unnamed.size > 0) {
      throw new Error(
        `${instance.constructor.name} creates a journal that no field holds. Write: private readonly log = journal<T>();`,
      );
    }
  }

  get exist(): boolean {
    return this.#names.size > 0;
  }

  begin(): void {
    this.#running = true;
  }

  /** Ends the activation, and returns its entries. */
  end(): readonly JournalEntry[] {
    this.#running = false;
    const entries = this.#entries;
    if (entries === undefined) return NOTHING;
    this.#entries = undefined;
    return entries;
  }

  #append(journal: object, record: unknown): void {
    const name = this.#names.get(journal) ?? "";
    if (!this.#running) throw new Error(`A record was appended to the journal ${name} outside a handler.`);
    (this.#entries ??= []).push({ journal: name, record: bytesOf(this.#codec.write(record, RECORD_RULES)) });
  }
}
