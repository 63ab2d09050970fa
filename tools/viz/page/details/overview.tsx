/** Lists the applied, possible and refused rewrites. */
import type { JSX } from "preact";
import type { Card, Picture } from "../../picture/picture.ts";
import { markOf } from "../palette.ts";
import { Prose } from "../prose.tsx";
import { hrefOf } from "../selection.ts";
import { ForecastSection } from "./forecast.tsx";
import { Reasons, StepList } from "./steps.tsx";

export function Overview({ picture }: { readonly picture: Picture }): JSX.Element {
  const { cards, steps, problems } = picture;
  const changed = cards.filter(({ proofs }) => proofs.length > 0);
  const possible = steps.filter(({ verdict }) => verdict === "possible");
  const refused = steps.filter(({ verdict }) => verdict === "refused");
  return (
    <>
      {problems.length > 0 && (
        <section class="problems">
          <h2>The plan was not applied</h2>
          <Reasons reasons={problems} />
        </section>
      )}
      {picture.forecast !== undefined && <ForecastSection forecast={picture.forecast} />}
      <section>
        <h2>Applied rewrites</h2>
        {changed.length === 0 ? (
          <p class="dim">None yet. Add a plan to apply rewrites.</p>
        ) : (
          <ul class="changes">
            {changed.map((card) => (
              <Change key={card.id} card={card} />
            ))}
          </ul>
        )}
      </section>
      {possible.length > 0 && (
        <section>
          <details>
            <summary class="heading">
              <h2>Possible rewrites</h2> <span class="count">{possible.length}</span>
            </summary>
            <StepList steps={possible} />
          </details>
        </section>
      )}
      {refused.length > 0 && (
        <section>
          <details>
            <summary class="heading">
              <h2>Refused rewrites</h2> <span class="count">{refused.length}</span>
            </summary>
            <StepList steps={refused} />
          </details>
        </section>
      )}
    </>
  );
}

function Change({
  card: { id, role, component, partitions, proofs, decoupledBy },
}: {
  readonly card: Card;
}): JSX.Element {
  return (
    <li class={`change ${markOf(decoupledBy)}`}>
      <a href={hrefOf({ kind: "card", id })}>
        <span class="of">{role}</span> {component}
        {partitions > 1 && <span class="times"> ×{partitions}</span>}
      </a>
      <dl>
        {proofs.map(({ rule, statement }) => (
          <div key={rule}>
            <dt>{rule}</dt>
            <dd>
              <Prose text={statement} />
            </dd>
          </div>
        ))}
      </dl>
    </li>
  );
}
