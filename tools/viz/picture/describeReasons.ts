import { helpOf, labelOf, type Diagnostic } from "../../../plugin/diagnostics/index.ts";
import { refusalsOf } from "../../../plugin/internal.ts";
import type { NameOfFile } from "./excerpts.ts";
import type { Reason } from "./picture.ts";

/** Converts diagnostics to JSON, with the label and help that `riven check` prints. */
export function describeReasons(diagnostics: readonly Diagnostic[], name: NameOfFile): readonly Reason[] {
  return diagnostics.flatMap((diagnostic) =>
    refusalsOf([diagnostic], name).map((refusal) => ({
      ...refusal,
      label: labelOf(diagnostic),
      help: helpOf(diagnostic),
    })),
  );
}
