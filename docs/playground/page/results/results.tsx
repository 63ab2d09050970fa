/** The compiler's verdict with the action that follows from it, above the problems, diagram, output or run. */
import type { JSX } from "preact";
import { useLayoutEffect, useState } from "preact/hooks";
import type { Fix } from "../../../../plugin/diagnostics/diagnostic.ts";
import type { Span } from "../../../../plugin/model/span.ts";
import { Prose } from "../../../../tools/viz/page/prose.tsx";
import { Tabs } from "../../../../tools/viz/page/tabs.tsx";
import type { Engine, Files } from "../../engine/api.ts";
import { ErrorBoundary } from "../notice.tsx";
import { Figure } from "./figure.tsx";
import { GeneratedFiles } from "./generatedFiles.tsx";
import { Problems } from "./problems.tsx";
import { statusOf } from "./status.ts";
import type { Analysis } from "./useAnalysis.ts";
import { useVerification } from "./useVerification.ts";
import { headlineOf, VerificationView } from "./verificationView.tsx";

interface ResultsProps {
  readonly engine: Engine;
  readonly analysis: Analysis;
  readonly onFix: (fix: Fix, files: Files) => void;
  readonly onReveal: (span: Span) => void;
}

const TABS = [
  { tab: "overview", name: "Overview" },
  { tab: "generated", name: "Generated code" },
  { tab: "verifier", name: "Verifier" },
] as const;

const ABOUT_IN_PLACE =
  "The class keeps its thread. Calls wait in one queue while workers compute their `pure` calls, and then run in order. " +
  "The generated code shows what the workers load. Riven has checked this code, but does not read packages, so `pure` " +
  "remains your claim. In a project, `riven verify -- npm test` tests it with your calls.";

export function Results({ engine, analysis, onFix, onReveal }: ResultsProps): JSX.Element {
  const { files, checked, drawn, generated } = analysis;
  const [tab, setTab] = useState<(typeof TABS)[number]["tab"]>("overview");
  const { verification, start, stop } = useVerification(engine, files);
  useLayoutEffect(() => {
    if (tab === "verifier") setTab("overview");
  }, [files]);
  const status = statusOf(analysis);
  const isInPlace = checked?.subject.kind === "inPlace";
  const verify = (): void => {
    start(status.kind === "refused");
    setTab("verifier");
  };
  const actionOf = (): { readonly name: string; readonly run: () => void } | undefined => {
    if (verification?.kind === "running") return { name: "Stop", run: stop };
    if (status.kind === "failed") return { name: "Try again", run: analysis.retry };
    if (status.canVerify !== true) return undefined;
    return { name: status.kind === "refused" ? "Show me the failure" : "Verify", run: verify };
  };
  const action = actionOf();
  return (
    <>
      <section class={`verdict ${status.kind}`} aria-label="Verdict">
        <div role="status">
          <h2>{status.title}</h2>
          <p>
            <Prose text={status.detail} />
          </p>
          <p class="announced">{verification && <Prose text={headlineOf(verification)} />}</p>
        </div>
        {action !== undefined && (
          <button type="button" class="button primary" onClick={action.run}>
            {action.name}
          </button>
        )}
      </section>
      <section class="pane results" aria-label="Results" aria-busy={!analysis.isDone && status.kind !== "failed"}>
        <header>
          <Tabs
            label="Result"
            tabs={isInPlace ? TABS.filter((one) => one.tab !== "verifier") : TABS}
            current={tab}
            onChoose={setTab}
          />
        </header>
        {tab === "overview" && (
          <div class="scroll">
            {checked !== undefined && (
              <div inert={checked.files !== files}>
                <Problems
                  diagnostics={checked.diagnostics}
                  onFix={(fix) => onFix(fix, checked.files)}
                  onReveal={onReveal}
                />
              </div>
            )}
            {isInPlace && status.kind === "accepted" && (
              <p class="empty">
                <Prose text={ABOUT_IN_PLACE} />
              </p>
            )}
            {drawn !== undefined && (
              <div inert={drawn.files !== files}>
                <ErrorBoundary result={drawn}>
                  <Figure {...drawn.drawing} />
                </ErrorBoundary>
              </div>
            )}
          </div>
        )}
        {tab === "generated" && generated !== undefined && (
          <div class="generated" inert={generated.files !== files}>
            <GeneratedFiles files={generated.output} />
          </div>
        )}
        {tab === "verifier" && (
          <div class="scroll">
            <ErrorBoundary result={verification}>
              <VerificationView verification={verification} picture={drawn?.drawing.picture} onReveal={onReveal} />
            </ErrorBoundary>
          </div>
        )}
      </section>
    </>
  );
}
