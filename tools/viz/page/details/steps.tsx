/** Rewrites that were done, could be done, or were refused, with why. */
import type { JSX } from "preact";
import type { Picture, Step } from "../../picture/picture.ts";
import { Prose } from "../prose.tsx";
import { hrefOf } from "../selection.ts";

type Reason = Picture["problems"][number];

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

/** Why not: the first few; there may be dozens that say much the same. */
export function Reasons({ reasons }: { readonly reasons: readonly Reason[] }): JSX.Element {
  const rest = reasons.slice(SHOWN);
  return (
    <>
      {reasons.slice(0, SHOWN).map((reason) => (
        <ReasonText key={reason.message} {...reason} />
      ))}
      {rest.length > 0 && (
        <details>
          <summary>{rest.length} more reasons</summary>
          {rest.map((reason) => (
            <ReasonText key={reason.message} {...reason} />
          ))}
        </details>
      )}
    </>
  );
}

function ReasonText({ code, message, place, scenario, help }: Reason): JSX.Element {
  return (
    <div class="reason">
      <p>
        <Prose text={message} />
      </p>
      {scenario.length > 0 && (
        <>
          <h4>What would go wrong</h4>
          <ol>
            {scenario.map((line) => (
              <li key={line}>
                <Prose text={line} />
              </li>
            ))}
          </ol>
        </>
      )}
      {help !== null && (
        <p>
          <b>What to do:</b> <Prose text={help} />
        </p>
      )}
      <p class="place">
        {place} · {code}
      </p>
    </div>
  );
}
