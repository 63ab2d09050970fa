import { catalog } from "../../../../plugin/diagnostics/catalog.ts";
import { isComponent } from "./generatedFiles.tsx";
import { errorsOf, type Analysis } from "./useAnalysis.ts";

export interface Status {
  readonly kind: "waiting" | "failed" | "invalid" | "refused" | "unchanged" | "accepted";
  readonly title: string;
  readonly detail: string;
}

/** Sums up what is known about the text in the editors. */
export function statusOf({ files, checked, generated, failure }: Analysis): Status {
  if (failure !== undefined) return { kind: "failed", title: "The compiler stopped", detail: failure };
  const waiting: Status = {
    kind: "waiting",
    title: checked === undefined ? "Compiling…" : "Checking…",
    detail: "The compiler runs in your browser.",
  };
  if (checked?.files !== files) return waiting;
  const errors = errorsOf(checked);
  if (errors.some(({ code }) => ["decoupling", "partitioning"].includes(catalog[code].group)))
    return {
      kind: "refused",
      title: "Plan refused",
      detail: "Clients might be able to tell this rewrite from the original.",
    };
  if (errors.length > 0)
    return { kind: "invalid", title: "The code has errors", detail: "Fix them to see the rewrite." };
  // The check of the output can still refuse the plan.
  if (generated?.files !== files) return waiting;
  return generated.output.some(isComponent)
    ? {
        kind: "accepted",
        title: "Plan accepted",
        detail: "A rule proves each step. The verifier tests the result independently.",
      }
    : {
        kind: "unchanged",
        title: "Nothing to rewrite yet",
        detail: "List the legal rewrites, and add one to the plan.",
      };
}
