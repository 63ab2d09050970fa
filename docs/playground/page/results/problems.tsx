/** Lists diagnostics in the terminal's layout: the message, the labelled places, the notes, the help and the fixes. */
import type { JSX } from "preact";
import { catalog } from "../../../../plugin/diagnostics/catalog.ts";
import { helpOf, placesOf, type Diagnostic, type Fix } from "../../../../plugin/diagnostics/diagnostic.ts";
import { printPlace, type Span } from "../../../../plugin/model/span.ts";
import { NotesAndHelp } from "../../../../tools/viz/page/details/steps.tsx";
import { Prose } from "../../../../tools/viz/page/prose.tsx";

interface ListOptions {
  readonly onReveal: (span: Span) => void;
  /** If omitted, no fix is offered. */
  readonly onFix?: (fix: Fix) => void;
  /** Opens the warnings too. */
  readonly isExpanded?: boolean;
}

export function Problems({
  diagnostics,
  ...options
}: ListOptions & { readonly diagnostics: readonly Diagnostic[] }): JSX.Element {
  return (
    <ul class="diagnostics" aria-label="Problems">
      {diagnostics.map((diagnostic, index) => (
        <li key={index} class={diagnostic.severity}>
          <Problem diagnostic={diagnostic} {...options} />
        </li>
      ))}
    </ul>
  );
}

function Problem({
  diagnostic,
  onFix,
  onReveal,
  isExpanded,
}: ListOptions & { readonly diagnostic: Diagnostic }): JSX.Element {
  const { code, severity, message, scenario, fixes } = diagnostic;
  return (
    <details open={isExpanded === true || severity === "error"}>
      <summary>
        <b>{`${severity} ${code}`}</b> <Prose text={message} />
      </summary>
      <ul>
        {placesOf(diagnostic).map((place, index) => (
          <li key={index} class={place.isMarked && place.step !== undefined ? "marked" : undefined}>
            <button type="button" class="link" onClick={() => onReveal(place.span)}>
              <code>{printPlace(place.span)}</code>
            </button>{" "}
            <Prose text={place.message} />
          </li>
        ))}
      </ul>
      <NotesAndHelp scenario={scenario} help={helpOf(diagnostic)} />
      <div class="fixes">
        {onFix !== undefined &&
          fixes.map((fix) => (
            <button key={fix.title} type="button" class="button" onClick={() => onFix(fix)}>
              Fix: <Prose text={fix.title} />
              {fix.addsAssumption && <small> (an assumption that the compiler cannot check)</small>}
              {fix.revealsOrder && <small> (the order of messages then needs a second fix)</small>}
            </button>
          ))}
        <a href={`../docs/diagnostics/${code}.html`} target="_blank">
          Read about {catalog[code].name}
        </a>
      </div>
    </details>
  );
}
