/** Excludes the wording of diagnostics and proofs from mutation, because no verdict depends on it. */
import type { Ignorer, NodePath } from "@stryker-mutator/api/ignore";

/** The members of a Babel node path that this plugin reads. */
interface Place {
  readonly key?: string | number | null;
  readonly listKey?: string | null;
  readonly parent?: { readonly type: string; readonly callee?: { readonly name?: string } };
  readonly node?: {
    readonly type: string;
    readonly key?: { readonly name?: string };
  };
}

/** The properties that hold the text of diagnostics and proofs. */
const WORDS: ReadonlySet<string> = new Set(["message", "related", "scenario", "help", "statement", "facts"]);

export class IgnoreWords implements Ignorer {
  shouldIgnore(path: NodePath): string | undefined {
    const { key, listKey, parent, node }: Place = path;
    const isDiagnosticArgument =
      parent?.type === "CallExpression" && parent.callee?.name === "createDiagnostic" && listKey === "arguments";
    if (isDiagnosticArgument && (key === 1 || key === 3)) return "the text of a diagnostic";
    if (node?.type === "ObjectProperty" && WORDS.has(node.key?.name ?? ""))
      return "the text of a diagnostic or a proof";
    return undefined;
  }
}
