/** Shows the verifier's progress or verdict. Its texts pass through `Prose`, which accepts only strings. */
import type { JSX } from "preact";
import { useLayoutEffect, useMemo, useRef } from "preact/hooks";
import type { Span } from "../../../../plugin/model/span.ts";
import { Prose } from "../../../../tools/viz/page/prose.tsx";
import type { Picture } from "../../../../tools/viz/picture/picture.ts";
import { Run } from "./figure.tsx";
import { parseRecording } from "./parseRecording.ts";
import { Problems } from "./problems.tsx";
import type { Verification } from "./useVerification.ts";

interface VerificationViewProps {
  readonly verification: Verification | undefined;
  readonly picture: Picture | undefined;
  readonly onReveal: (span: Span) => void;
}

export function VerificationView({ verification, picture, onReveal }: VerificationViewProps): JSX.Element {
  const verdict = verification?.kind === "done" ? verification.verdict : undefined;
  const run = verdict?.kind === "counterexample" ? verdict.run : null;
  const gaps = verdict?.kind === "pass" ? verdict.gaps : [];
  const recording = useMemo(() => run && parseRecording(run, "the run"), [run]);
  const outcome = useRef<HTMLDivElement>(null);
  // On a narrow screen, the editors lie between the button and its result.
  useLayoutEffect(() => {
    outcome.current?.scrollIntoView({ block: "nearest" });
  }, [verification?.kind]);
  if (verification === undefined)
    return (
      <p class="empty">
        The verifier simulates the rewritten protocol under many schedules, and compares each run with the original. It
        runs the code only when you click the button above, in a sandbox without network access.
      </p>
    );
  return (
    <>
      <div class="outcome" ref={outcome}>
        <h3>
          <Prose text={headlineOf(verification)} />
        </h3>
        <p>
          <Prose text={explanationOf(verification)} />
        </p>
        {gaps.map((gap, index) => (
          <p key={index} class="dim">
            <Prose text={gap} />
          </p>
        ))}
        {verification.kind === "running" && <progress aria-label="Verifying" />}
      </div>
      {recording !== null && <Run picture={picture} recording={recording} />}
      {recording === null && verdict !== undefined && (
        <Problems diagnostics={verdict.diagnostics} onReveal={onReveal} isExpanded={verdict.kind !== "pass"} />
      )}
    </>
  );
}

export function headlineOf(verification: Verification): string {
  if (verification.kind === "running") return "Looking for a failure…";
  if (verification.kind === "stopped") return "The verifier did not finish";
  const { verdict, forced } = verification;
  switch (verdict.kind) {
    case "pass":
      return forced ? "No failure found" : "Every run matches the original";
    case "counterexample": {
      const failure = forced ? "The forced plan fails" : "The verifier found a failure";
      return verdict.headline === undefined ? failure : `${failure}: ${verdict.headline}`;
    }
    case "inconclusive":
      return forced ? "The failure cannot be shown" : "The verifier reached no verdict";
  }
}

function explanationOf(verification: Verification): string {
  if (verification.kind === "running") return verification.stage;
  if (verification.kind === "stopped") return verification.reason;
  const { verdict, forced } = verification;
  if (verdict.kind !== "pass") return verdict.summary;
  const work = `The verifier compared ${verdict.runs.toLocaleString("en")} simulated runs, of ${verdict.steps.toLocaleString("en")} steps in all, with the original.`;
  return forced
    ? `${work} That does not make the plan safe: the failure may need other inputs or a rarer schedule. The refusal may also be cautious, because Riven accepts only what it can prove.`
    : work;
}
