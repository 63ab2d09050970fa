/**
 * Services that compute ahead.
 * test/fixtures/storedData.json holds directories that `Chain` and `Books` wrote behind a front.
 */
import { createHmac, pbkdf2Sync } from "node:crypto";
import { Ask, Durable, pure, Service } from "riven";
import { statistics } from "riven/ahead";

/** A longer text takes longer, so its result arrives after that of a later, short one. */
export const digest = pure((text: string): string =>
  pbkdf2Sync(text, "stamp", text.length + 1, 8, "sha256").toString("hex"),
);

export const proofOf = pure((key: Uint8Array, text: string): string =>
  createHmac("sha256", key).update(text).digest("hex"),
);

/** It is declared as pure only so that the classes can be analysed. The audit skips its frozen result. */
const countCalls = pure((name: string): readonly number[] => {
  const { hits = 0, misses = 0 } = statistics().functions.find((each) => each.name === name) ?? {};
  return Object.freeze([hits, misses]);
});

@Service({ ahead: { append: (text) => digest(text) } })
export class Chain {
  @Durable() private readonly entries: string[] = [];

  @Ask() append(text: string): number {
    return this.entries.push(digest(text));
  }

  @Ask() list(): string[] {
    return [...this.entries];
  }
}

// riven-disable-next-line RVN455 -- the stored data was written with both options
@Service({ by: "book", ahead: { append: (_book, text) => digest(text) } })
export class Books {
  @Durable() private readonly books = new Map<string, string[]>();

  @Ask() append(book: string, text: string): number {
    const entries = [...(this.books.get(book) ?? []), digest(text)];
    this.books.set(book, entries);
    return entries.length;
  }

  @Ask() list(book: string): string[] {
    return this.books.get(book) ?? [];
  }
}

/** Only the state knows whose key must sign a transfer. */
@Service({
  ahead: (realm) => ({
    transfer: function (deed, key, proof) {
      const held = this.deeds.get(deed);
      if (held !== undefined && key.length > 0 && proof !== "")
        proofOf(held.key, realm + deed + String(held.transfers));
    },
    stamp: (texts) => {
      for (const text of texts) digest(text);
    },
  }),
})
export class Deeds {
  @Durable() private readonly deeds = new Map<string, { key: Uint8Array; transfers: number }>();
  private transfers = 0;

  constructor(private readonly realm: string) {}

  @Ask() register(deed: string, key: Uint8Array): void {
    if (!this.deeds.has(deed)) this.deeds.set(deed, { key, transfers: 0 });
  }

  @Ask() transfer(deed: string, key: Uint8Array, proof: string): number {
    const held = this.deeds.get(deed);
    if (held === undefined || proofOf(held.key, this.realm + deed + String(held.transfers)) !== proof) return -1;
    this.deeds.set(deed, { key, transfers: held.transfers + 1 });
    return ++this.transfers;
  }

  @Ask() async stamp(texts: string[]): Promise<string[]> {
    await new Promise((resolve) => setTimeout(resolve, 0));
    return texts.map((text) => digest(text));
  }

  @Ask() hitsAndMisses(name: string): readonly number[] {
    return countCalls(name);
  }
}
