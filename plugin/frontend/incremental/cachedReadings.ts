/**
 * Caches lowered handlers, TypeScript's errors and type queries between readings of a protocol. Most edits fall inside
 * one handler. A lowered handler depends on its own text, the members that it uses, the facts about the fields, and the
 * rest of the program except other hidden bodies.
 */
import type { ClassDeclaration, Node, ts } from "ts-morph";
import type { HandlerBody } from "../../model/effect.ts";
import type { Column } from "../../model/protocol.ts";
import type { Span } from "../../model/span.ts";
import type { HandlerSource, HandlerWrites } from "../lower/lowerHandler.ts";
import type { FieldFacts } from "../lower/fieldFacts.ts";
import type { Ask, AskNames, Search } from "../syntax/ask.ts";
import { CachedErrors, type TypeError } from "./cachedErrors.ts";
import { moveSpans } from "./moveSpans.ts";
import { nodesAt, placesOf, type NodePlace } from "./nodePlaces.ts";
import { PieceFacts } from "./pieceFacts.ts";
import { SeenSources } from "./seenSources.ts";
import { VisibleFacts } from "./visibleFacts.ts";

interface CacheEntry {
  readonly key: string;
  readonly body: HandlerBody;
  /** The sources to which the spans in the body refer. */
  readonly sources: SeenSources;
}

export class CachedReadings {
  #sources: SeenSources | undefined;
  readonly #bodies = new Map<string, CacheEntry>();
  readonly #writes = new Map<string, { readonly key: string; readonly writes: HandlerWrites }>();
  readonly #errors = new CachedErrors();
  readonly #answers = new PieceFacts<boolean>();
  readonly #names = new PieceFacts<readonly string[]>();
  readonly #places = new PieceFacts<readonly NodePlace[]>();
  readonly columns = new VisibleFacts<readonly Column[]>();
  readonly typeTexts = new VisibleFacts<string>();
  readonly fields = new VisibleFacts<FieldFacts>();
  readonly filesReached = new VisibleFacts<ReadonlySet<string> | undefined>();

  /** Registers the current program. Call it before lowering the program's handlers. */
  look(program: ts.Program): void {
    const sources = new SeenSources(program);
    if (this.#sources !== undefined && sources.looksLike(this.#sources)) {
      const same = sources.sameSince(this.#sources);
      for (const facts of [this.#answers, this.#names, this.#places]) facts.keep(same);
    } else {
      this.#bodies.clear();
      this.#writes.clear();
      this.#errors.forget();
      for (const facts of [this.#answers, this.#names, this.#places]) facts.forget();
      for (const facts of [this.columns, this.typeTexts, this.fields, this.filesReached]) facts.forget();
    }
    this.#sources = sources;
  }

  /** Lists TypeScript's errors in a file, except syntax errors. */
  errorsIn(file: ts.SourceFile, program: ts.Program): readonly TypeError[] | undefined {
    return this.#sources === undefined ? undefined : this.#errors.in(file, program, this.#sources);
  }

  readonly ask: Ask = (node, question, find) => this.#answers.get(this.#sources, node, question, find);

  readonly askNames: AskNames = (node, question, find) => this.#names.get(this.#sources, node, question, find);

  readonly search: Search = (root, question, find) => {
    const found: (readonly Node[])[] = [];
    const places = this.#places.get(this.#sources, root, question, () => {
      const nodes = find();
      found.push(nodes);
      return placesOf(root, nodes);
    });
    return found[0] ?? nodesAt(root, places);
  };

  /** Lowers a handler, or reuses the cached result if only positions have changed. */
  lower(source: HandlerSource, root: string, lower: () => HandlerBody): HandlerBody {
    const sources = this.#sources;
    if (sources === undefined) return lower();
    const [name, key] = [nameOf(source), keyOf(source, sources)];
    const cached = this.#bodies.get(name);
    const body = (cached?.key === key ? moved(cached, sources, root) : undefined) ?? lower();
    this.#bodies.set(name, { key, body, sources });
    return body;
  }

  /** Like {@link lower}, for results that contain no spans. */
  lowerWrites(source: HandlerSource, lower: () => HandlerWrites): HandlerWrites {
    const sources = this.#sources;
    if (sources === undefined) return lower();
    const [name, key] = [nameOf(source), keyOf(source, sources)];
    const cached = this.#writes.get(name);
    const writes = cached?.key === key ? cached.writes : lower();
    this.#writes.set(name, { key, writes });
    return writes;
  }
}

function nameOf({ owner, method }: HandlerSource): string {
  return [owner.getSourceFile().getFilePath(), owner.getName(), method.getName()].join("\0");
}

/** Returns the body with updated spans, or undefined if one of them no longer exists. */
function moved({ body, sources: earlier }: CacheEntry, sources: SeenSources, root: string): HandlerBody | undefined {
  if (earlier === sources) return body;
  const lost: Span[] = [];
  const result = moveSpans(body, (span) => {
    const place = sources.place(earlier, span, root);
    if (place === undefined) lost.push(span);
    return place ?? span;
  });
  return lost.length === 0 ? result : undefined;
}

function keyOf({ owner, method, fields, senderRoles, first, members }: HandlerSource, sources: SeenSources): string {
  const hidden = sources.hiddenIn(owner.compilerNode);
  const used = new Set([method.getName(), ...members]);
  return JSON.stringify([
    classPlace(owner),
    hidden.filter(({ member }) => used.has(member)).map(({ text }) => text),
    // The lowered body records how often the class calls each helper.
    [...used].map((name) => hidden.reduce((count, { words }) => count + (words.get(name) ?? 0), 0)),
    printFields(fields),
    senderRoles,
    first,
  ]);
}

/** Two classes in a file may share a name during editing. */
function classPlace(owner: ClassDeclaration): number {
  return owner.getSourceFile().getClasses().indexOf(owner);
}

const printed = new WeakMap<HandlerSource["fields"], string>();

/** The handlers of a role share one object of field facts. */
function printFields(fields: HandlerSource["fields"]): string {
  const text = printed.get(fields) ?? JSON.stringify([...fields].map(([name, facts]) => [name, printFacts(facts)]));
  printed.set(fields, text);
  return text;
}

function printFacts(facts: FieldFacts): unknown {
  if (facts.kind !== "state") return facts;
  const { fixed, depths, ...rest } = facts;
  return { ...rest, fixed: [...fixed], depths: depths === undefined ? null : [...depths].map(String) };
}
