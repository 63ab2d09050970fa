/** The sources of a program as one handler sees them, without the bodies of other handlers. */
import { posix } from "node:path";
import type { ts } from "ts-morph";
import type { Span } from "../../model/span.ts";
import { isNamed, PLAN_FILE } from "../config/protocolFolder.ts";
import { spanOfOffsets } from "../syntax/source/spanOf.ts";
import { factsOf, type Body, type FileFacts } from "./hiddenBodies.ts";

/** A file without its syntax tree, which an old cached role would otherwise keep alive. */
interface SeenFile {
  /** Keeps its identity while the file is unchanged. */
  readonly facts: FileFacts;
  readonly hidden: readonly Body[];
}

/** A body before and after an edit. */
export interface ChangedBody {
  readonly then: Body;
  readonly now: Body;
}

export class SeenSources {
  /** The text of each file without its hidden bodies. */
  readonly #visible: readonly string[];
  readonly #files: ReadonlyMap<string, SeenFile>;

  constructor(program: ts.Program) {
    const files = program
      .getSourceFiles()
      .filter((file) => !file.fileName.includes("/node_modules/") && !program.isSourceFileDefaultLibrary(file));
    // A plan is only parsed, and no module imports it.
    const isImported = files.some(({ text }) => text.includes("riven.plan"));
    const counted = files.filter(({ fileName }) => isImported || !isNamed(posix.basename(fileName), PLAN_FILE));
    const facts = counted.map(factsOf);
    const extended = new Set(facts.flatMap((file) => [...file.extended]));
    const hiddenIn = ({ bodies }: FileFacts): readonly Body[] => bodies.filter(({ owner }) => !extended.has(owner));
    this.#files = new Map(facts.map((file) => [file.fileName, { facts: file, hidden: hiddenIn(file) }]));
    this.#visible = [...this.#files.values()].map(visibleText);
  }

  /** Tests whether the sources differ only in hidden bodies. */
  looksLike(other: SeenSources): boolean {
    return (
      this.#visible.length === other.#visible.length && this.#visible.every((text, i) => text === other.#visible[i])
    );
  }

  /** Lists the hidden bodies of a class. */
  hiddenIn(owner: ts.ClassDeclaration): readonly Body[] {
    const file = this.#files.get(owner.getSourceFile().fileName);
    return file?.hidden.filter(({ ownerStart }) => ownerStart === owner.pos) ?? [];
  }

  /** Finds the hidden body that contains a range. */
  bodyAround(fileName: string, start: number, end: number): Body | undefined {
    const hidden = this.#files.get(fileName)?.hidden ?? [];
    const body = hidden[firstEndingAt(hidden, end)];
    return body !== undefined && body.start <= start ? body : undefined;
  }

  /**
   * Returns a key for a visible range that is stable while the visible text is unchanged, or undefined for a hidden
   * range.
   */
  visiblePosition(fileName: string, start: number, end: number): string | undefined {
    const file = this.#files.get(fileName);
    if (file === undefined) return undefined;
    const next = firstEndingAt(file.hidden, end);
    const [before, after] = [file.hidden[next - 1], file.hidden[next]];
    if ((before?.end ?? 0) > start || (after?.start ?? Infinity) < end) return undefined;
    // The offset is relative to the preceding hidden body, whose length may change with the next edit.
    const from = before?.end ?? 0;
    return `${fileName} ${String(next)} ${String(start - from)} ${String(end - from)}`;
  }

  /** Lists the hidden bodies of a file that differ from earlier sources with the same visible text. */
  changedSince(earlier: SeenSources, fileName: string): readonly ChangedBody[] | undefined {
    return this.#pairs(earlier, fileName)?.filter(({ then, now }) => then.text !== now.text);
  }

  /** Lists those of all files. */
  allChangedSince(earlier: SeenSources): readonly ChangedBody[] {
    return [...this.#files.keys()].flatMap((fileName) => this.changedSince(earlier, fileName) ?? []);
  }

  /** Pairs the hidden bodies of a file with their earlier versions. An unchanged file has no pairs. */
  #pairs(earlier: SeenSources, fileName: string): readonly ChangedBody[] | undefined {
    const before = earlier.#files.get(fileName);
    const now = this.#files.get(fileName);
    if (before === undefined || now === undefined) return undefined;
    if (before.facts === now.facts) return [];
    return before.hidden.flatMap((then, i) => (now.hidden[i] === undefined ? [] : [{ then, now: now.hidden[i] }]));
  }

  /** Lists the unchanged hidden bodies of changed files, given earlier sources with the same visible text. */
  sameSince(earlier: SeenSources): readonly ChangedBody[] {
    const pairs = [...this.#files.keys()].flatMap((fileName) => this.#pairs(earlier, fileName) ?? []);
    return pairs.filter(({ then, now }) => then.text === now.text);
  }

  /** Maps an offset from earlier sources with the same visible text. Returns undefined inside a changed body. */
  offset(earlier: SeenSources, fileName: string, offset: number): number | undefined {
    const [before, now] = [earlier.#files.get(fileName), this.#files.get(fileName)];
    if (before === undefined || now === undefined) return undefined;
    return before.facts === now.facts ? offset : offsetIn(before, now, offset);
  }

  /** Maps a span from earlier sources with the same visible text. Returns undefined inside a changed body. */
  moveSpan(earlier: SeenSources, span: Span, root: string): Span | undefined {
    const path = posix.join(root, span.file);
    const [before, now] = [earlier.#files.get(path), this.#files.get(path)];
    if (before === undefined || now === undefined) return undefined;
    if (before.facts === now.facts || span.end <= firstChange(before, now)) return span;
    const [start, end] = [offsetIn(before, now, span.start), offsetIn(before, now, span.end)];
    if (start === undefined || end === undefined) return undefined;
    const moved = spanOfOffsets(now.facts, start, end, span.file);
    const hasSameOffsets = start === span.start && end === span.end;
    // An unmoved span keeps its identity, so the objects that contain it do too.
    return hasSameOffsets && moved.line === span.line && moved.column === span.column ? span : moved;
  }
}

/** Finds the first body that does not end before an offset. */
function firstEndingAt(bodies: readonly Body[], offset: number): number {
  let [low, high] = [0, bodies.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((bodies[middle]?.end ?? Infinity) < offset) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** A marker replaces each hidden body. */
function visibleText({ facts, hidden }: SeenFile): string {
  let [text, from] = [`${facts.fileName}\0`, 0];
  for (const { start, end } of hidden) {
    text += `${facts.text.slice(from, start)}\0`;
    from = end;
  }
  return text + facts.text.slice(from);
}

/** The two files are identical up to this offset. */
function firstChange(before: SeenFile, now: SeenFile): number {
  const changed = before.hidden.find(({ text }, i) => text !== now.hidden[i]?.text);
  return changed?.start ?? Infinity;
}

/** Requires two files with the same number of hidden bodies and the same text between them. */
function offsetIn(before: SeenFile, now: SeenFile, offset: number): number | undefined {
  const next = before.hidden.findIndex(({ start }) => start >= offset);
  const last = (next < 0 ? before.hidden.length : next) - 1;
  const [body, moved] = [before.hidden[last], now.hidden[last]];
  if (body === undefined || moved === undefined) return offset;
  if (offset >= body.end) return offset - body.end + moved.end;
  return body.text === moved.text ? offset - body.start + moved.start : undefined;
}
