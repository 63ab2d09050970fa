/** A wiki that keeps every revision of each page, and compares any two. The comparisons are nearly all of its work. */
import { Ask, Durable, Service } from "riven";

/** A comparison takes time in the square of this number. */
const MAX_LINES = 1000;

export class NotFound extends Error {}

export class EditConflict extends Error {
  constructor(readonly latest: number) {
    super(`The page has changed. Its latest revision is ${String(latest)}.`);
  }
}

export class TooLong extends Error {}

@Service()
export class Wiki {
  /** The texts of each page, by title. Revision 1 comes first. */
  @Durable() private readonly pages = new Map<string, string[]>();

  /**
   * Stores a revision, and returns its number.
   *
   * @param base The revision that the author has edited, or 0 for a new page.
   */
  @Ask() save(title: string, text: string, base: number): number {
    if (text.split("\n").length > MAX_LINES) throw new TooLong(`A page has at most ${String(MAX_LINES)} lines.`);
    const texts = this.pages.get(title) ?? [];
    if (base !== texts.length) throw new EditConflict(texts.length);
    texts.push(text);
    this.pages.set(title, texts);
    return texts.length;
  }

  @Ask() read(title: string): { revision: number; text: string } {
    const revision = this.pages.get(title)?.length ?? 0;
    return { revision, text: this.textOf(title, revision) };
  }

  /** Lists the lines that were removed, after a `-`, and those that were added, after a `+`. */
  @Ask() compare(title: string, from: number, to: number): string[] {
    return listChanges(this.textOf(title, from).split("\n"), this.textOf(title, to).split("\n"));
  }

  private textOf(title: string, revision: number): string {
    const text = this.pages.get(title)?.[revision - 1];
    if (text === undefined) throw new NotFound(`There is no such page or revision: ${title}.`);
    return text;
  }
}

/** Finds the fewest changes, from the longest common subsequence of the lines. */
function listChanges(before: readonly string[], after: readonly string[]): string[] {
  const width = after.length + 1;
  const lengths = new Array<number>((before.length + 1) * width).fill(0);
  /** The length of that subsequence for the lines from `row` and from `column` on. */
  const common = (row: number, column: number): number => lengths[row * width + column] ?? 0;
  for (let row = before.length - 1; row >= 0; row--) {
    for (let column = after.length - 1; column >= 0; column--) {
      lengths[row * width + column] =
        before[row] === after[column]
          ? common(row + 1, column + 1) + 1
          : Math.max(common(row + 1, column), common(row, column + 1));
    }
  }

  const changes: string[] = [];
  let row = 0;
  let column = 0;
  while (row < before.length || column < after.length) {
    if (before[row] === after[column]) {
      row++;
      column++;
    } else if (row < before.length && common(row + 1, column) === common(row, column)) {
      changes.push(`-${before[row++] ?? ""}`);
    } else {
      changes.push(`+${after[column++] ?? ""}`);
    }
  }
  return changes;
}
