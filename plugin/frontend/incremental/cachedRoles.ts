/** Caches the analysis of each role while the edits are confined to method bodies that the role does not depend on. */
import type { ts } from "ts-morph";
import type { Alone, AnalysedRole } from "../../core/declarations.ts";
import { LIBRARY_FILE } from "../../core/ir/ir.ts";
import type { Span } from "../../model/span.ts";
import { moveSpans } from "./moveSpans.ts";
import type { SeenSources } from "./seenSources.ts";

/** Plain data, which retains neither the IR nor a syntax tree. */
export interface CachedRole {
  readonly role: AnalysedRole;
  readonly alone: Alone;
}

/** The context in which a role is looked up or stored. */
export interface RoleContext {
  readonly node: ts.ClassDeclaration;
  /** The absolute path of the project, to which spans are relative. */
  readonly root: string;
  /** The plan is evaluated with the modules, but is not among the seen sources. `file` is relative to the root. */
  readonly plan: { readonly file: string; readonly text: string } | undefined;
}

interface Entry {
  readonly inputs: string;
  readonly result: CachedRole;
  /** The sources to which the spans refer. */
  readonly sources: SeenSources;
}

export class CachedRoles {
  readonly #entries = new Map<string, Entry>();

  /** Handles a change to visible code, which may affect any role. */
  forget(): void {
    this.#entries.clear();
  }

  /** Returns the result for a role with updated spans, unless a body on which it depends has changed. */
  get(sources: SeenSources, context: RoleContext): CachedRole | undefined {
    const entry = this.#entries.get(nameOf(context));
    if (entry?.inputs !== inputsOf(sources, context)) return undefined;
    const lost: Span[] = [];
    const move = (span: Span): Span => {
      // The text of the plan is among the inputs, so it is unchanged.
      const isFixed = [LIBRARY_FILE, "", context.plan?.file].includes(span.file);
      const moved = isFixed ? span : sources.moveSpan(entry.sources, span, context.root);
      if (moved === undefined) lost.push(span);
      return moved ?? span;
    };
    const { executed, exposed } = entry.result.alone;
    // The last character of a method lies inside its body, and has no position after an edit there.
    for (const span of [...executed, ...exposed]) move({ ...span, end: span.end - 1 });
    const result = moveSpans(entry.result, move);
    return lost.length === 0 ? result : undefined;
  }

  set(sources: SeenSources, context: RoleContext, result: CachedRole): void {
    this.#entries.set(nameOf(context), { inputs: inputsOf(sources, context), result, sources });
  }
}

/** Two classes in a file may share a name during editing, so the position identifies a class. */
function nameOf({ node }: RoleContext): string {
  const file = node.getSourceFile();
  return `${String(file.statements.indexOf(node))} ${node.name?.text ?? ""} ${file.fileName}`;
}

function inputsOf(sources: SeenSources, { node, plan }: RoleContext): string {
  return [plan?.file, plan?.text, ...sources.hiddenIn(node).map(({ text }) => text)].join("\0");
}
