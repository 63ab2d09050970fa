import { type ChangeListener, FieldSlot } from "../../kernel/state/changes.ts";
import type { RuntimeState } from "../../kernel/state/runtimeState.ts";

/**
 * Numbered messages that an instance keeps in its write-ahead log until their receivers have stored their effects.
 * Removals are written with the next entry, which saves a sync.
 */
export class WrittenEntries<Entry> {
  readonly #entries: FieldSlot;
  readonly #last: FieldSlot;
  readonly #touched: string[] = [];
  #hasNew = false;

  readonly states: readonly RuntimeState[];

  /** Takes the names under which the log stores the entries and the last number. */
  constructor(entries: string, last: string) {
    this.#entries = new FieldSlot(entries, {});
    this.#last = new FieldSlot(last, 0);
    this.states = [
      {
        slot: this.#entries,
        report: (to: ChangeListener) => {
          if (this.#hasNew) for (const name of this.#touched) to.entry(this.#record, name);
        },
        written: () => {
          this.#touched.length = 0;
        },
      },
      {
        slot: this.#last,
        report: (to: ChangeListener) => {
          if (this.#hasNew) to.field(this.#last);
        },
        written: () => {
          this.#hasNew = false;
        },
      },
    ];
  }

  get last(): number {
    return this.#last.value as number;
  }

  get entries(): readonly (readonly [number, Entry])[] {
    return Object.entries(this.#record).map(([number, entry]) => [Number(number), entry as Entry]);
  }

  get(number: number): Entry | undefined {
    return this.#record[String(number)] as Entry | undefined;
  }

  add(number: number, entry: Entry): void {
    this.#record[String(number)] = entry;
    this.#last.value = number;
    this.#touched.push(String(number));
    this.#hasNew = true;
  }

  /** Takes back the entries after `last`, which no record holds yet. */
  truncate(last: number): void {
    for (let number = this.last; number > last; number--) this.drop(number);
    this.#last.value = last;
    this.#hasNew = false;
  }

  /** Includes the pending removals in the next record, and returns whether there are any. */
  flush(): boolean {
    this.#hasNew ||= this.#touched.length > 0;
    return this.#hasNew;
  }

  drop(number: number): void {
    Reflect.deleteProperty(this.#record, String(number));
    this.#touched.push(String(number));
  }

  get #record(): Record<string, unknown> {
    return this.#entries.value as Record<string, unknown>;
  }
}
