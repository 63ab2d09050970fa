/**
 * Caches the analysis of each role while the edits are confined to method bodies that the role does not depend on. For a
 * role in which one handler is edited, it keeps what the core needs to skip the others.
 */
import type { ts } from "ts-morph";
import type { Alone, AnalysedRole, HandlerEdit, Precision, Recording } from "../../core/declarations.ts";
import { LIBRARY_FILE } from "../../core/ir/ir.ts";
import type { Span } from "../../model/span.ts";
import { countCallSites } from "../regions/helpers.ts";
import { methodOf } from "./hiddenBodies.ts";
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
  readonly checker: ts.TypeChecker;
  readonly precision: Precision;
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

export interface EditedMethod extends Pick<HandlerEdit, "earlier"> {
  readonly method: ts.MethodDeclaration;
}

/** An analysis that can be replayed after further edits of one method. */
export interface RecordedEdit {
  readonly method: string;
  readonly recording: Recording;
  /** The results of the other handlers. */
  readonly others: AnalysedRole["handlers"];
}

export class CachedRoles {
  #entries = new Map<string, Entry>();
  #recorded = new Map<string, RecordedEdit & Omit<Entry, "result">>();

  /** Handles a change to visible code, which may affect any role. */
  forget(): void {
    this.#entries.clear();
    this.#recorded.clear();
  }

  /** Runs the analysis of an edit that is then taken back, and keeps nothing of it. */
  tentatively(analyse: () => void): void {
    const [entries, recorded] = [new Map(this.#entries), new Map(this.#recorded)];
    try {
      analyse();
    } finally {
      [this.#entries, this.#recorded] = [entries, recorded];
    }
  }

  /** Returns the result for a role with updated spans, unless a body on which it depends has changed. */
  get(sources: SeenSources, context: RoleContext): CachedRole | undefined {
    const entry = this.#entries.get(nameOf(context));
    if (entry?.inputs !== inputsOf(sources, context)) return undefined;
    const lost: Span[] = [];
    const move = (span: Span): Span => {
      const moved = moveSpan(sources, entry, context, span);
      if (moved === undefined) lost.push(span);
      return moved ?? span;
    };
    const { executed, exposed } = entry.result.alone;
    // The last character of a method lies inside its body, and has no position after an edit there.
    for (const span of [...executed, ...exposed]) move({ ...span, end: span.end - 1 });
    const result = moveSpans(entry.result, move);
    return lost.length === 0 ? result : undefined;
  }

  /** Returns the method that the author is editing, if two versions of the role differ only in its body. */
  editOf(sources: SeenSources, context: RoleContext): EditedMethod | undefined {
    const editedSince = (earlier: SeenSources): ts.MethodDeclaration | undefined => {
      const [only, other] = sources.allChangedSince(earlier);
      const isOwn = only !== undefined && other === undefined && sources.hiddenIn(context.node).includes(only.now);
      return isOwn ? methodOf(context.node.getSourceFile(), only.now) : undefined;
    };
    const recorded = this.#recorded.get(recordingNameOf(context));
    const again = recorded && editedSince(recorded.sources);
    if (recorded && again?.name.getText() === recorded.method && recorded.inputs === recordingInputsOf(context)) {
      const { recording, others } = recorded;
      const move = (span: Span): Span | undefined => moveSpan(sources, recorded, context, span);
      return { method: again, earlier: { recording, move, results: (moveAny) => moveSpans(others, moveAny) } };
    }
    const entry = this.#entries.get(nameOf(context));
    const method = entry && editedSince(entry.sources);
    return method && { method };
  }

  set(sources: SeenSources, context: RoleContext, result: CachedRole): void {
    this.#entries.set(nameOf(context), { inputs: inputsOf(sources, context), result, sources });
  }

  keepRecording(sources: SeenSources, context: RoleContext, recorded: RecordedEdit): void {
    this.#recorded.set(recordingNameOf(context), { ...recorded, sources, inputs: recordingInputsOf(context) });
  }
}

/** Requires a plan whose text is unchanged. */
function moveSpan(
  sources: SeenSources,
  earlier: Pick<Entry, "sources">,
  { plan, root }: RoleContext,
  span: Span,
): Span | undefined {
  const isFixed = span.file === LIBRARY_FILE || span.file === "" || span.file === plan?.file;
  return isFixed ? span : sources.moveSpan(earlier.sources, span, root);
}

/** Two classes in a file may share a name during editing, so the position identifies a class. */
function nameOf({ node }: RoleContext): string {
  const file = node.getSourceFile();
  return `${String(file.statements.indexOf(node))} ${node.name?.text ?? ""} ${file.fileName}`;
}

/** One version of a role may be summarised first, and then analysed precisely. */
function recordingNameOf(context: RoleContext): string {
  return `${context.precision} ${nameOf(context)}`;
}

function recordingInputsOf({ node, checker, plan }: RoleContext): string {
  return [plan?.file, plan?.text, countCallSites(node, checker)].join("\0");
}

function inputsOf(sources: SeenSources, { node, plan }: RoleContext): string {
  return [plan?.file, plan?.text, ...sources.hiddenIn(node).map(({ text }) => text)].join("\0");
}
