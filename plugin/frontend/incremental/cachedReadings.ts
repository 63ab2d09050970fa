/**
 * Caches TypeScript's errors, type queries and analysed roles between readings of a protocol. Most edits fall inside
 * one handler.
 */
import type { Node, ts } from "ts-morph";
import type { Column } from "../../model/protocol.ts";
import type { Ask, Search } from "../syntax/ask.ts";
import { CachedErrors, type TypeError } from "./cachedErrors.ts";
import { CachedRoles, type CachedRole, type EditedMethod, type RecordedEdit, type RoleContext } from "./cachedRoles.ts";
import { nodesAt, positionsOf, type NodePosition } from "./nodePositions.ts";
import { PieceFacts } from "./pieceFacts.ts";
import { SeenSources } from "./seenSources.ts";
import { VisibleFacts } from "./visibleFacts.ts";

export class CachedReadings {
  #sources: SeenSources | undefined;
  readonly #roles = new CachedRoles();
  readonly #errors = new CachedErrors();
  readonly #answers = new PieceFacts<boolean>();
  readonly #positions = new PieceFacts<readonly NodePosition[]>();
  readonly columns = new VisibleFacts<readonly Column[]>();
  readonly typeTexts = new VisibleFacts<string>();
  readonly filesReached = new VisibleFacts<ReadonlySet<string> | undefined>();

  /** Registers the current program. Call it before any query. */
  look(program: ts.Program): void {
    const sources = new SeenSources(program);
    if (this.#sources !== undefined && sources.looksLike(this.#sources)) {
      const same = sources.sameSince(this.#sources);
      for (const facts of [this.#answers, this.#positions]) facts.keep(same);
    } else {
      this.#roles.forget();
      this.#errors.forget();
      for (const facts of [this.#answers, this.#positions]) facts.forget();
      for (const facts of [this.columns, this.typeTexts, this.filesReached]) facts.forget();
    }
    this.#sources = sources;
  }

  role(context: RoleContext): CachedRole | undefined {
    return this.#sources && this.#roles.get(this.#sources, context);
  }

  keepRole(context: RoleContext, result: CachedRole): void {
    if (this.#sources !== undefined) this.#roles.set(this.#sources, context, result);
  }

  editOf(context: RoleContext): EditedMethod | undefined {
    return this.#sources && this.#roles.editOf(this.#sources, context);
  }

  keepRecording(context: RoleContext, recorded: RecordedEdit): void {
    if (this.#sources !== undefined) this.#roles.keepRecording(this.#sources, context, recorded);
  }

  /** See `CachedRoles.tentatively`. The edit must lie inside a method. */
  tentatively(analyse: () => void): void {
    this.#roles.tentatively(analyse);
  }

  /** Lists TypeScript's errors in a file, except syntax errors. */
  errorsIn(file: ts.SourceFile, program: ts.Program): readonly TypeError[] | undefined {
    return this.#sources === undefined ? undefined : this.#errors.in(file, program, this.#sources);
  }

  readonly ask: Ask = (node, question, find) =>
    this.#answers.get(this.#sources, node, question, () => find() === undefined) ? undefined : find();

  readonly search: Search = (root, question, find) => {
    const found: (readonly Node[])[] = [];
    const positions = this.#positions.get(this.#sources, root, question, () => {
      const nodes = find();
      found.push(nodes);
      return positionsOf(root, nodes);
    });
    return found[0] ?? nodesAt(root, positions);
  };
}
