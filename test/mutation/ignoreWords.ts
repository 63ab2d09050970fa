/**
 * Leaves out what only words messages and proofs: which of two words stands in a sentence is a matter of reading it. Nobody
 * decides anything by it.
 */
import type { Ignorer, NodePath } from "@stryker-mutator/api/ignore";

/** As much as is asked here of a place in Babel's tree. */
interface Place {
  readonly key?: string | number | null;
  readonly listKey?: string | null;
  readonly parent?: { readonly type: string; readonly callee?: { readonly name?: string } };
  readonly node?: {
    readonly type: string;
    readonly key?: { readonly name?: string };
  };
}

/** Of diagnostics and of proofs. */
const WORDS: ReadonlySet<string> = new Set([
  "message",
  "related",
  "scenario",
  "help",
  "statement",
  "facts",
  "mechanism",
]);

export class IgnoreWords implements Ignorer {
  shouldIgnore(path: NodePath): string | undefined {
    const { key, listKey, parent, node }: Place = path;
    const isTold =
      parent?.type === "CallExpression" && parent.callee?.name === "createDiagnostic" && listKey === "arguments";
    if (isTold && (key === 1 || key === 3)) return "the words of a diagnostic";
    if (node?.type === "ObjectProperty" && WORDS.has(node.key?.name ?? ""))
      return "the words of a diagnostic or a proof";
    return undefined;
  }
}
