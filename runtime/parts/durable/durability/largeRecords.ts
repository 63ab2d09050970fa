import { stateKeys } from "../../../state/hiddenProperties.ts";

/** A larger container is not written at once in a snapshot. */
export const FEW_ENTRIES = 256;
/** One in this many writes checks the size of its record. A prime does not fall into step with a handler. */
const SAMPLING_PERIOD = 1021;

/**
 * The names of the properties of large records, as the log has them. A record has no iterator that follows its
 * changes, and listing a million names would stop the process for longer than any piece of a snapshot.
 */
export class LargeRecords {
  #names: WeakMap<object, Set<string>> | undefined;
  #pending: (() => void)[] = [];
  #writes = 0;

  has(record: object): boolean {
    return this.#names?.has(record) === true;
  }

  /** Iterates the names, and follows the logged changes as the iterator of a Map would. */
  *iterate(record: object): Iterator<string> {
    const names = this.#follow(record);
    for (const name of names) {
      if (Object.hasOwn(record, name)) yield name;
      else names.delete(name); // the runtime does not log every removal from its own entries
    }
  }

  #follow(record: object): Set<string> {
    const names = this.#names?.get(record) ?? new Set(stateKeys(record));
    (this.#names ??= new WeakMap()).set(record, names);
    return names;
  }

  /** Notes a logged change, which takes effect with {@link commit}. */
  note(record: object, change: "add" | "delete", name: string): void {
    const names = this.#names?.get(record);
    if (names !== undefined) this.#pending.push(() => names[change](name));
    else if (++this.#writes % SAMPLING_PERIOD === 0)
      this.#pending.push(() => this.has(record) || (stateKeys(record).length > FEW_ENTRIES && this.#follow(record)));
  }

  /** @param entered The containers that are new to the log. One that returns to it may have changed unseen. */
  commit(entered: readonly object[] = []): void {
    if (this.#names !== undefined) for (const container of entered) this.#names.delete(container);
    if (this.#pending.length > 0) for (const apply of this.#pending.splice(0)) apply();
  }

  rollback(): void {
    this.#pending = [];
  }
}
