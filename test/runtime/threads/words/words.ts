/** A hosted service that looks words up in the dictionaries that it receives, by each way that they can take. */
import { Ask, Durable, port, Service } from "riven";

export type Counts = Readonly<Record<string, number>>;

function describe(counts: Counts | undefined, word: string): string {
  return typeof counts?.[word];
}

@Service({ borrows: ["share"] })
export class Words {
  @Durable() private readonly books = new Map<string, { readonly counts: Counts }>();
  @Durable() private readonly notes = new Map<string, { kind: string }>();
  private readonly index = port<{ load(book: string): Promise<Counts> }>("index");

  @Ask() put(book: string, entry: { readonly counts: Counts }, word: string): string {
    this.books.set(book, entry);
    this.notes.set(book, { kind: "" });
    return describe(entry.counts, word);
  }

  @Ask() find(book: string, word: string): string {
    return describe(this.books.get(book)?.counts, word);
  }

  @Ask() async fetch(book: string, word: string, load: () => Promise<Counts>): Promise<readonly string[]> {
    return [describe(await load(), word), describe(await this.index.load(book), word)];
  }

  @Ask() share(book: string, other: string, counts: Counts, word: string): string {
    this.books.set(book, { counts });
    this.books.set(other, { counts: { ...counts } });
    return describe(counts, word);
  }

  @Ask() annotate(counts: Counts, word: string): void {
    for (const note of this.notes.values()) note.kind = describe(counts, word);
  }

  @Ask() sample(book: string): readonly number[] {
    return [this.books.has(book) ? Math.random() : 0, Date.now()];
  }

  @Ask() noteOf(book: string): string | undefined {
    return this.notes.get(book)?.kind;
  }
}
