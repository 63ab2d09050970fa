/** Lists the legal next steps of the plan as the compiler proves them. */
import type { JSX } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import type { Fix } from "../../../../plugin/diagnostics/diagnostic.ts";
import { Prose } from "../../../../tools/viz/page/prose.tsx";
import type { Engine, Files, LegalRewrite } from "../../engine/api.ts";
import { messageOf } from "../notice.tsx";
import { errorsOf, type Analysis } from "../results/useAnalysis.ts";

interface RewritesProps {
  readonly engine: Engine;
  readonly analysis: Analysis;
  readonly onAdd: (step: Fix, files: Files) => void;
}

export function Rewrites({ engine, analysis, onAdd }: RewritesProps): JSX.Element {
  const [found, setFound] = useState<readonly { readonly step: LegalRewrite; readonly files: Files }[]>([]);
  const [outcome, setOutcome] = useState<string>();
  const list = useRef<HTMLElement>(null);
  const { files, isDone, checked, failure } = analysis;
  useLayoutEffect(() => {
    setFound([]);
    setOutcome(undefined);
    // The compiler answers in order, and the search must not delay the diagnostics.
    if (!isDone) return undefined;
    const controller = new AbortController();
    const { signal } = controller;
    void engine
      .rewrites(files, { signal, onFound: (step) => setFound((before) => [...before, { step, files }]) })
      .then(
        ({ length }) =>
          length === 0 ? "Riven finds no further legal rewrite." : "Click a rewrite to add it to the plan.",
        messageOf,
      )
      .then((text) => {
        if (!signal.aborted) setOutcome(text);
      });
    return () => controller.abort();
  }, [files, isDone]);
  const add = (step: Fix, basis: Files): void => {
    list.current?.focus(); // The button is about to disappear.
    onAdd(step, basis);
  };
  return (
    <section class="rewrites" aria-label="Legal rewrites" tabIndex={-1} ref={list}>
      <p class="dim" role="status">
        {failure ?? outcome ?? "Searching…"}
        {isDone && errorsOf(checked).length > 0 && " Roles with errors are omitted."}
      </p>
      <ul>
        {found.map(({ step, files: basis }, index) => (
          <li key={index}>
            <button type="button" onClick={() => add(step, basis)}>
              <span>
                <b>{step.role}</b> <Prose text={step.title} />
              </span>
              <small>{step.rules.join(", ")}</small>
            </button>
          </li>
        ))}
      </ul>
    </section>
  );
}
