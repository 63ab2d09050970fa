/** The sources of a program as one handler sees them: without the bodies of the others. */
import { posix } from "node:path";
import type { ts } from "ts-morph";
import type { Span } from "../../model/span.ts";
import { isNamed, PLAN_FILE } from "../config/protocolFolder.ts";
import { placeIn } from "../syntax/source/spanOf.ts";
import { factsOf, type Body, type FileFacts } from "./hiddenBodies.ts";

/** A file without its syntax tree: a handler that was lowered long ago would keep that alive, and all that it leads to. */
interface SeenFile {
  /** One object for as long as the file is the same. */
  readonly facts: FileFacts;
  readonly hidden: readonly Body[];
}

/** One body, as it was and as it is. */
export interface ChangedBody {
  readonly then: Body;
  readonly now: Body;
}

export class SeenSources {
  /** All text but the hidden bodies, file by file. */
  readonly #visible: readonly string[];
  readonly #files: ReadonlyMap<string, SeenFile>;

  constructor(program: ts.Program) {
    const files = program
      .getSourceFiles()
      .filter((file) => !file.fileName.includes("/node_modules/") && !program.isSourceFileDefaultLibrary(file));
    // A plan is read by its syntax alone, and nothing imports it.
    const isImported = files.some(({ text }) => text.includes("riven.plan"));
    const counted = files.filter(({ fileName }) => isImported || !isNamed(posix.basename(fileName), PLAN_FILE));
    const facts = counted.map(factsOf);
    const variables = union(facts.map((one) => one.variables));
    const global = union(facts.filter(({ isGlobal }) => isGlobal).map((one) => one.variables));
    const extended = union(facts.map((one) => one.extended));
    const hiddenIn = ({ bodies, variables: own, imported, importsAll }: FileFacts): readonly Body[] => {
      // A body that names an object of a module may change it, which is everybody's business.
      const isVariable = (word: string): boolean =>
        own.has(word) || global.has(word) || (variables.has(word) && (importsAll || imported.has(word)));
      return bodies.filter(({ owner, words }) => !extended.has(owner) && ![...words.keys()].some(isVariable));
    };
    this.#files = new Map(facts.map((one) => [one.fileName, { facts: one, hidden: hiddenIn(one) }]));
    this.#visible = [...this.#files.values()].map(visibleText);
  }

  /** Whether nothing is different but hidden bodies. */
  looksLike(other: SeenSources): boolean {
    return (
      this.#visible.length === other.#visible.length && this.#visible.every((text, i) => text === other.#visible[i])
    );
  }

  /** The hidden bodies of a class. */
  hiddenIn(owner: ts.ClassDeclaration): readonly Body[] {
    const file = this.#files.get(owner.getSourceFile().fileName);
    return file?.hidden.filter(({ ownerStart }) => ownerStart === owner.pos) ?? [];
  }

  /** The hidden body that a piece of a file is in. */
  bodyAround(fileName: string, start: number, end: number): Body | undefined {
    const hidden = this.#files.get(fileName)?.hidden ?? [];
    const body = hidden[firstEndingAt(hidden, end)];
    return body !== undefined && body.start <= start ? body : undefined;
  }

  /** A name for a piece of a file that everybody can see, as long as the sources look the same; undefined for others. */
  visiblePlace(fileName: string, start: number, end: number): string | undefined {
    const file = this.#files.get(fileName);
    if (file === undefined) return undefined;
    const next = firstEndingAt(file.hidden, end);
    const [before, after] = [file.hidden[next - 1], file.hidden[next]];
    if ((before?.end ?? 0) > start || (after?.start ?? Infinity) < end) return undefined;
    // From the last hidden body on, whose length may be another one after the next edit.
    const from = before?.end ?? 0;
    return `${fileName} ${String(next)} ${String(start - from)} ${String(end - from)}`;
  }

  /** The hidden bodies of a file that have another text than in earlier sources, which look like these. */
  changedSince(earlier: SeenSources, fileName: string): readonly ChangedBody[] | undefined {
    const [before, now] = [earlier.#files.get(fileName), this.#files.get(fileName)];
    if (before === undefined || now === undefined) return undefined;
    if (before.facts === now.facts) return [];
    return before.hidden.flatMap((then, i) => {
      const body = now.hidden[i];
      return body === undefined || body.text === then.text ? [] : [{ then, now: body }];
    });
  }

  /** The hidden bodies that have the same text as in earlier sources, which look like these, where the file has changed. */
  sameSince(earlier: SeenSources): readonly ChangedBody[] {
    return [...this.#files].flatMap(([fileName, now]) => {
      const before = earlier.#files.get(fileName);
      if (before === undefined || before.facts === now.facts) return [];
      return before.hidden.flatMap((then, i) => {
        const body = now.hidden[i];
        return body?.text === then.text ? [{ then, now: body }] : [];
      });
    });
  }

  /** Where an offset of earlier sources, which look like these, is now; undefined inside of a body that has changed. */
  offset(earlier: SeenSources, fileName: string, offset: number): number | undefined {
    const [before, now] = [earlier.#files.get(fileName), this.#files.get(fileName)];
    if (before === undefined || now === undefined) return undefined;
    return before.facts === now.facts ? offset : offsetIn(before, now, offset);
  }

  /**
   * Where a place of earlier sources, with the same visible text, stands in these; undefined when it is inside of a body that
   * has changed.
   */
  place(earlier: SeenSources, span: Span, root: string): Span | undefined {
    const path = posix.join(root, span.file);
    const [before, now] = [earlier.#files.get(path), this.#files.get(path)];
    if (before === undefined || now === undefined) return undefined;
    if (before.facts === now.facts || span.end <= firstChange(before, now)) return span;
    const [start, end] = [offsetIn(before, now, span.start), offsetIn(before, now, span.end)];
    if (start === undefined || end === undefined) return undefined;
    const place = placeIn(now.facts, start, end, span.file);
    // What has not moved stays the object that it was, and so does all that has it.
    return start === span.start && end === span.end && place.line === span.line && place.column === span.column
      ? span
      : place;
  }
}

/** The first of some bodies that does not end before a place. */
function firstEndingAt(bodies: readonly Body[], place: number): number {
  let [low, high] = [0, bodies.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((bodies[middle]?.end ?? Infinity) < place) low = middle + 1;
    else high = middle;
  }
  return low;
}

function union(sets: readonly ReadonlySet<string>[]): ReadonlySet<string> {
  return new Set(sets.flatMap((set) => [...set]));
}

/** Of files whose bodies are all hidden, as they nearly always are. */
const knownTexts = new WeakMap<FileFacts, string>();

/** A mark stands for each hidden body. */
function visibleText({ facts, hidden }: SeenFile): string {
  const areAllHidden = hidden.length === facts.bodies.length;
  const known = areAllHidden ? knownTexts.get(facts) : undefined;
  if (known !== undefined) return known;
  let [text, from] = [`${facts.fileName}\0`, 0];
  for (const { start, end } of hidden) {
    text += `${facts.text.slice(from, start)}\0`;
    from = end;
  }
  text += facts.text.slice(from);
  if (areAllHidden) knownTexts.set(facts, text);
  return text;
}

/** Up to there both files are the same. */
function firstChange(before: SeenFile, now: SeenFile): number {
  const changed = before.hidden.find(({ text }, i) => text !== now.hidden[i]?.text);
  return changed?.start ?? Infinity;
}

/** Both files have as many hidden bodies, and the same text between them. */
function offsetIn(before: SeenFile, now: SeenFile, offset: number): number | undefined {
  const next = before.hidden.findIndex(({ start }) => start >= offset);
  const last = (next < 0 ? before.hidden.length : next) - 1;
  const [body, moved] = [before.hidden[last], now.hidden[last]];
  if (body === undefined || moved === undefined) return offset;
  if (offset >= body.end) return offset - body.end + moved.end;
  return body.text === moved.text ? offset - body.start + moved.start : undefined;
}
