/** One open protocol: its editors on the left, and the compiler's results on the right. */
import type { JSX } from "preact";
import { useLayoutEffect, useState } from "preact/hooks";
import type { Fix } from "../../../plugin/diagnostics/diagnostic.ts";
import type { Span } from "../../../plugin/model/span.ts";
import { Tabs } from "../../../tools/viz/page/tabs.tsx";
import type { Engine, Files } from "../engine/api.ts";
import { CodeView } from "./editor/codeView.tsx";
import { Editors } from "./editor/editors.ts";
import { describeOnHover } from "./editor/hover.ts";
import { Rewrites } from "./editor/rewrites.tsx";
import { ErrorBoundary, type Notify } from "./notice.tsx";
import { Results } from "./results/results.tsx";
import { errorsOf, useAnalysis } from "./results/useAnalysis.ts";
import { PLAN, PROTOCOL } from "./session/example.ts";

interface WorkbenchProps {
  readonly engine: Engine;
  readonly initial: Files;
  /** Must cause a render. */
  readonly onEdit: (files: Files) => void;
  readonly notify: Notify;
}

const HEADINGS = { protocol: "Protocol", service: "Service", inPlace: "Code in place" };

export function Workbench({ engine, initial, onEdit, notify }: WorkbenchProps): JSX.Element {
  const [editors] = useState<Editors>((): Editors => {
    const edited = (files: Files): void => {
      notify(undefined);
      onEdit(files);
    };
    return new Editors(initial, edited, (name) => describeOnHover(engine, name, () => editors.files));
  });
  useLayoutEffect(() => () => editors.destroy(), []);
  const [unedited] = useState(editors.files);
  const analysis = useAnalysis(engine, editors.files);
  const [chosen, setShown] = useState(PROTOCOL);
  const [listsRewrites, setListsRewrites] = useState(false);

  const applyFix = (fix: Fix, files: Files): void => {
    const undo = editors.apply(fix, files);
    if (undo === undefined)
      notify({ isError: true, text: "This change no longer fits the code, so it was not applied." });
    else notify({ text: `Applied: ${fix.title}`, undo });
  };
  const reveal = (span: Span): void => {
    if (span.file !== PLAN && editors.views.has(span.file)) setShown(span.file);
    // A hidden editor cannot take the focus.
    requestAnimationFrame(() => editors.select(span));
  };

  const { checked } = analysis;
  useLayoutEffect(() => {
    if (checked !== undefined) editors.underline(checked, applyFix);
  }, [checked]);
  useLayoutEffect(() => {
    const [first] = errorsOf(checked);
    if (first !== undefined && checked?.files === unedited) editors.scrollTo(first.span);
  }, [checked?.files]);

  const { kind = "protocol", ignored = [] } = checked?.subject ?? {};
  const sources = [...editors.views].filter(([name]) => name !== PLAN && !ignored.includes(name));
  const shown = ignored.includes(chosen) ? PROTOCOL : chosen;
  const plan = editors.views.get(PLAN);
  return (
    <main>
      <div class="sources">
        <section class="pane protocol" aria-label="Protocol">
          <header>
            <h2>{HEADINGS[kind]}</h2>
            <Tabs
              label="File"
              tabs={sources.map(([name]) => ({ tab: name, name }))}
              current={shown}
              onChoose={setShown}
            />
          </header>
          {sources.map(([name, view]) => (
            <CodeView key={name} view={view} hidden={name !== shown} />
          ))}
        </section>
        <section class="pane plan" aria-label="Plan" hidden={kind !== "protocol"}>
          <header>
            <h2>
              Plan <span class="of">{PLAN}</span>
            </h2>
            <button
              type="button"
              class="button"
              aria-expanded={listsRewrites}
              onClick={() => setListsRewrites(!listsRewrites)}
            >
              {listsRewrites ? "Hide legal rewrites" : "List legal rewrites"}
            </button>
          </header>
          {listsRewrites && kind === "protocol" && (
            <ErrorBoundary result={checked}>
              <Rewrites engine={engine} analysis={analysis} onAdd={applyFix} />
            </ErrorBoundary>
          )}
          {plan !== undefined && <CodeView view={plan} />}
        </section>
      </div>
      <ErrorBoundary result={checked}>
        <Results engine={engine} analysis={analysis} onFix={applyFix} onReveal={reveal} />
      </ErrorBoundary>
    </main>
  );
}
