/** Lets comments in the protocol suppress its warnings and hints. */
import { withLineEndings } from "./diagnostics/applyEdits.ts";
import { applyDisablingComments } from "./diagnostics/disabling/applyDisablingComments.ts";
import type { Diagnostic } from "./diagnostics/diagnostic.ts";
import { offerDisabling } from "./frontend/disabling/offerDisabling.ts";
import { readDisablingComments } from "./frontend/disabling/readDisablingComments.ts";
import type { OpenProject } from "./frontend/project/openProject.ts";
import { textsOf } from "./frontend/project/withEdits.ts";

/**
 * Applies suppression comments, and offers one for each warning and hint. Emission reports only errors, so it can run
 * later.
 */
export function applySuppressions(open: OpenProject, diagnostics: readonly Diagnostic[]): readonly Diagnostic[] {
  const offered = diagnostics.map((diagnostic) => offerDisabling(open, diagnostic));
  const texts = textsOf(open);
  return applyDisablingComments(offered, readDisablingComments(open, diagnostics)).map((diagnostic) => ({
    ...diagnostic,
    fixes: diagnostic.fixes.map((fix) => withLineEndings(fix, texts)),
  }));
}
