/**
 * Edits a module without adding or removing a line, so that stack traces keep their line numbers even without a source
 * map. `magic-string` is an ES module, which a user's Jest could not load from here.
 */
import type { Node } from "@babel/types";
import type * as mapping from "@jridgewell/trace-mapping";
import { linesOf, lineStarts } from "../lines.ts";
import { loadMapping } from "../sourceMaps.ts";
import { closest, endOf, startOf, type Path } from "./syntax.ts";

interface Edit {
  readonly start: number;
  readonly end: number;
  readonly text: string;
  /**
   * Orders the edits at one position: the ends of expressions from the inside out, `RANKS`, and the starts from the
   * outside in.
   */
  readonly rank: number;
}

const RANKS = { semicolon: -0.5, afterStatement: -0.25, beforeStatement: 0, replacement: Number.MAX_SAFE_INTEGER };

/** The edits of one module. A node must be edited before its children. */
export class Edits {
  readonly #edits: Edit[] = [];
  readonly #terminated = new Set<Path>();
  readonly source: string;

  constructor(source: string) {
    this.source = source;
  }

  get count(): number {
    return this.#edits.length;
  }

  insert(start: number, text: string): void {
    this.#edits.push({ start, end: start, text, rank: this.count + 1 });
  }

  /** Replaces text within one line. */
  replace(start: number, end: number, text: string): void {
    this.#edits.push({ start, end, text, rank: RANKS.replacement });
  }

  append(node: Node, text: string): void {
    const rank = node.type.endsWith("Statement") ? RANKS.afterStatement : -this.count - 1;
    this.#edits.push({ start: endOf(node), end: endOf(node), text, rank });
  }

  /** Inserts a statement before the first statement of a block, whatever other edits that one has. */
  prependTo(block: Node, text: string): void {
    const [first] = block.type === "SwitchCase" ? block.consequent : (block as { body: Node[] }).body;
    if (first !== undefined)
      this.#edits.push({ start: startOf(first), end: startOf(first), text, rank: RANKS.beforeStatement });
  }

  /**
   * Surrounds an expression, in parentheses. In code without semicolons, these must not join it to a neighbouring line.
   */
  wrap(path: Path, before: string, after = ""): void {
    const { node } = path;
    const statement = closest(path, (ancestor) => /Statement$|^Class.*Property$|Declaration$/.test(ancestor.node.type));
    const isFirst = statement?.node.type === "ExpressionStatement" && statement.node.start === node.start;
    const isLast = statement !== undefined && statement.node.end === node.end && statement.key !== "init";
    this.insert(startOf(node), `${isFirst ? "void 0, " : ""}(${before}`);
    this.append(node, `${after})`);
    if (!isLast || this.#terminated.has(statement)) return;
    this.#terminated.add(statement);
    this.#edits.push({ start: endOf(node), end: endOf(node), text: ";", rank: RANKS.semicolon });
  }

  /**
   * Finds the next token of a kind, or else returns `limit`. Only punctuation, keywords and comments may precede it.
   */
  find(token: string, from: number, limit = this.source.length): number {
    const skipped = /\/\/.*|\/\*[^]*?\*\/|[^]/y;
    skipped.lastIndex = from;
    while (skipped.lastIndex < limit && !this.source.startsWith(token, skipped.lastIndex)) skipped.test(this.source);
    return skipped.lastIndex;
  }

  apply(): string {
    let position = 0;
    const parts = this.#sorted().map(({ start, end, text }) => {
      const kept = this.source.slice(position, start);
      position = end;
      return kept + text;
    });
    return parts.join("") + this.source.slice(position);
  }

  /** Turns a source map of the unedited module into one of the edited module, as JSON. */
  shift(input: mapping.SectionedSourceMapInput, url?: string): string {
    const { AnyMap, decodedMap, encodedMap, presortedDecodedMap } = loadMapping();
    const traced = new AnyMap(input, url);
    const map = decodedMap(traced);
    const lines = lineStarts(this.source);
    const pending = this.#sorted().toReversed();
    const mappings = map.mappings.map((segments, line) => {
      const lineStart = lines[line] ?? Infinity;
      let added = 0;
      return segments.map(([column, ...origin]) => {
        for (let edit; (edit = pending.at(-1)) && edit.start < lineStart + column; pending.pop())
          if (edit.start >= lineStart) added += edit.text.length - (edit.end - edit.start);
        return [Math.max(0, column + added), ...origin] as mapping.SourceMapSegment;
      });
    });
    return JSON.stringify(
      encodedMap(presortedDecodedMap({ ...map, sourceRoot: "", sources: traced.resolvedSources, mappings })),
    );
  }

  #sorted(): readonly Edit[] {
    return this.#edits.sort((a, b) => a.start - b.start || a.rank - b.rank);
  }
}

/** Maps each word and each other character of a text to itself. */
export function identityMap(source: string, name: string): mapping.DecodedSourceMap {
  const mappings = linesOf(source).map((text, line) =>
    Array.from(text.matchAll(/[\w$]+|\S/g), ({ index }): mapping.SourceMapSegment => [index, 0, line, index]),
  );
  return { version: 3, names: [], sources: [name], sourcesContent: [source], mappings };
}
