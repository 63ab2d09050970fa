import { catalog } from "../../../../plugin/diagnostics/catalog.ts";
import { isComponent } from "./generatedFiles.tsx";
import { errorsOf, type Analysis } from "./useAnalysis.ts";

export interface Status {
  readonly kind: "waiting" | "failed" | "invalid" | "refused" | "unchanged" | "accepted";
  readonly title: string;
  readonly detail: string;
  /** The verifier has something to run. For a refusal, that is the forced plan. */
  readonly canVerify?: boolean;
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
  const { kind } = checked.subject;
  // Code in place has no simulator that could show a failure.
  if (kind !== "inPlace" && errors.some(({ code }) => ["decoupling", "partitioning"].includes(catalog[code].group)))
    return {
      kind: "refused",
      title: kind === "service" ? "Service refused" : "Plan refused",
      detail: "Clients might be able to tell this rewrite from the original.",
      canVerify: true,
    };
  if (errors.length > 0)
    return { kind: "invalid", title: "The code has errors", detail: "Fix them to see the rewrite." };
  // The check of the output can still refuse the plan.
  if (generated?.files !== files) return waiting;
  const [canVerify, detail] = [generated.output.some(isComponent), generated.summary.join(" ")];
  if (kind === "service") return { kind: "accepted", title: "Service accepted", detail, canVerify };
  if (kind === "inPlace")
    return detail === ""
      ? { kind: "unchanged", title: "Nothing to rewrite yet", detail: "Put `@Ahead` before a method." }
      : { kind: "accepted", title: "Code in place accepted", detail };
  return canVerify
    ? {
        kind: "accepted",
        title: "Plan accepted",
        detail: "A rule proves each step. The verifier tests the result independently.",
        canVerify,
      }
    : {
        kind: "unchanged",
        title: "Nothing to rewrite yet",
        detail: "List the legal rewrites, and add one to the plan.",
      };
}
