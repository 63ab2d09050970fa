/** Lets comments in the protocol suppress its diagnostics. */
import { withLineEndings } from "./diagnostics/applyEdits.ts";
import { applyDisablingComments } from "./diagnostics/disabling/applyDisablingComments.ts";
import type { Diagnostic } from "./diagnostics/diagnostic.ts";
import { offerDisabling } from "./frontend/disabling/offerDisabling.ts";
import { readDisablingComments } from "./frontend/disabling/readDisablingComments.ts";
import type { OpenProject } from "./frontend/project/openProject.ts";
import { textsOf } from "./frontend/project/withEdits.ts";

/**
 * Applies suppression comments, and offers one where it is allowed. No comment disables an error of emission, so that can
 * run later.
 *
 * @param options.mayBeUnused True if a comment may concern a pass that has not run.
 */
export function applySuppressions(
  open: OpenProject,
  diagnostics: readonly Diagnostic[],
  { mayBeUnused = false } = {},
): readonly Diagnostic[] {
  const offered = diagnostics.map((diagnostic) => offerDisabling(open, diagnostic));
  const texts = textsOf(open);
  const comments = readDisablingComments(open, diagnostics).map((comment) => ({
    ...comment,
    own: comment.own && !mayBeUnused,
  }));
  return applyDisablingComments(offered, comments).map((diagnostic) => ({
    ...diagnostic,
    fixes: diagnostic.fixes.map((fix) => withLineEndings(fix, texts)),
  }));
}
