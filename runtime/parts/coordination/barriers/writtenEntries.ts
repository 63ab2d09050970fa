import { type ChangeListener, FieldSlot } from "../../../state/changes.ts";
import type { RuntimeState, WrittenInput } from "../../../state/runtimeState.ts";

/**
 * The inputs of decided rounds, which a coordinator keeps in its log until every partition has stored their effects.
 * Removals are written with the next entry, which saves a sync.
 */
export class WrittenEntries {
  readonly #entries = new FieldSlot("#decisions", {});
  readonly #last = new FieldSlot("#round", 0);
  readonly #touched: string[] = [];
  #hasNew = false;

  readonly states: readonly RuntimeState[] = [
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

  get last(): number {
    return this.#last.value as number;
  }

  get entries(): readonly (readonly [number, WrittenInput])[] {
    return Object.entries(this.#record).map(([number, entry]) => [Number(number), entry as WrittenInput]);
  }

  get(number: number): WrittenInput | undefined {
    return this.#record[String(number)] as WrittenInput | undefined;
  }

  add(number: number, entry: WrittenInput): void {
    this.#record[String(number)] = entry;
    this.#last.value = number;
    this.#touched.push(String(number));
    this.#hasNew = true;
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
