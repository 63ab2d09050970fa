/** Lists rewrites with their proofs or diagnostics. */
import type { JSX } from "preact";
import type { Reason, Step } from "../../picture/picture.ts";
import { Prose } from "../prose.tsx";
import { hrefOf } from "../selection.ts";

export function StepList({ steps }: { readonly steps: readonly Step[] }): JSX.Element {
  return (
    <ul class="steps">
      {steps.map((step) => (
        <li key={`${step.role} ${step.title}`}>
          <details>
            <summary>
              <span class="of">{step.role}</span> <Prose text={step.title} />
              <small>{step.rule ?? [...new Set(step.reasons.map(({ code }) => code))].join(", ")}</small>
            </summary>
            {step.statement !== null && (
              <p>
                <Prose text={step.statement} />
              </p>
            )}
            <Reasons reasons={step.reasons} />
            {step.about !== null && <a href={hrefOf(step.about)}>Show {step.about.id}</a>}
          </details>
        </li>
      ))}
    </ul>
  );
}

const SHOWN = 4;

/** Shows the first few diagnostics and collapses the rest, because dozens may be nearly identical. */
export function Reasons({ reasons }: { readonly reasons: readonly Reason[] }): JSX.Element {
  const rest = reasons.slice(SHOWN);
  return (
    <>
      {reasons.slice(0, SHOWN).map((reason) => (
        <ReasonText key={reason.message} {...reason} />
      ))}
      {rest.length > 0 && (
        <details>
          <summary>{rest.length} more</summary>
          {rest.map((reason) => (
            <ReasonText key={reason.message} {...reason} />
          ))}
        </details>
      )}
    </>
  );
}

/** Mirrors the terminal's layout: the message, the labelled location, the notes and the help. */
function ReasonText({ code, message, place, label, scenario, help }: Reason): JSX.Element {
  return (
    <div class="reason">
      <p>
        <Prose text={message} />
      </p>
      <p class="place">
        {code} · {place}: <Prose text={label} />
      </p>
      <NotesAndHelp scenario={scenario} help={help} />
    </div>
  );
}

export function NotesAndHelp({ scenario, help }: Pick<Reason, "scenario" | "help">): JSX.Element {
  return (
    <>
      {scenario.map((note) => (
        <p key={note}>
          <b>note:</b> <Prose text={note} />
        </p>
      ))}
      {help !== null && (
        <p>
          <b>help:</b> <Prose text={help} />
        </p>
      )}
    </>
  );
}

/** Lists the rewrites of one element that the plan does not apply, if there are any. */
export function OtherRewrites({ steps }: { readonly steps: readonly Step[] }): JSX.Element | null {
  if (steps.length === 0) return null;
  return (
    <section>
      <h3>Other rewrites</h3>
      <StepList steps={steps} />
    </section>
  );
}
