/** Shows one event of a run and the state of every instance after it. */
import type { JSX } from "preact";
import type { Picture } from "../../picture/picture.ts";
import type { Recording } from "../../run/recording.ts";
import { Prose } from "../prose.tsx";
import { hrefOf } from "../selection.ts";
import { stateAt, type InstanceState } from "./stateAt.ts";

interface MomentDetailsProps {
  readonly picture: Picture;
  readonly recording: Recording;
  readonly moment: number;
}

export function MomentDetails({ picture, recording, moment }: MomentDetailsProps): JSX.Element {
  const { run, headline, problem, roles } = recording;
  const row = run.rows[moment];
  const lifeline = run.lifelines[row?.at ?? -1];
  const held = stateAt(recording, run.steps?.[moment] ?? 0);
  const isHere = ({ node, instance }: InstanceState): boolean =>
    node === lifeline?.node && instance === (lifeline.instance ?? null);
  const role = roles[lifeline?.node ?? ""] ?? "";
  const handler = picture.cards
    .filter((card) => card.role === role && !card.provided)
    .flatMap(({ rows }) => rows)
    .find(({ name }) => name === row?.name)?.handler;
  return (
    <article>
      {problem !== null && (
        <section class="problems">
          <h2>{problem.kind}</h2>
          {headline !== undefined && (
            <p>
              <Prose text={headline} />
            </p>
          )}
          <p>
            <Prose text={problem.summary} />
          </p>
        </section>
      )}
      {row !== undefined && (
        <>
          <header class="thing">
            <h2>
              <span class="of">{lifeline?.node}</span> {lifeline?.instance}
            </h2>
            <p>
              <code>{row.text}</code>
            </p>
            {handler !== undefined && (
              <a href={hrefOf({ kind: "handler", id: `${role}.${handler}` })}>
                {role}.{handler}
              </a>
            )}
          </header>
          {row.full.length > 1 && (
            <section>
              <h3>Effects</h3>
              <ul class="did">
                {row.full.slice(1).map((line, index) => (
                  <li key={index}>
                    <code>{line}</code>
                  </li>
                ))}
              </ul>
            </section>
          )}
          {row.details.map(({ text }) => (
            <p key={text} class="wrong">
              {text}
            </p>
          ))}
        </>
      )}
      <section>
        <h3>State after this event</h3>
        {held.length === 0 && <p class="dim">No instance has state yet.</p>}
        {/* The key remounts an instance that moves to the top. Chromium paints a moved details element as closed. */}
        {[...held.filter(isHere), ...held.filter((one) => !isHere(one))].map((one) => (
          <InstanceStateView
            key={`${one.node} ${String(one.instance)} ${String(isHere(one))}`}
            {...one}
            here={isHere(one)}
          />
        ))}
      </section>
    </article>
  );
}

/** Starts expanded if the event ran on this instance or changed its state. */
function InstanceStateView({ node, instance, values, here }: InstanceState & { readonly here: boolean }): JSX.Element {
  return (
    <details class="held" open={here || values.some(({ changed }) => changed !== undefined)}>
      <summary>
        {node} <b>{instance}</b>
      </summary>
      <dl>
        {values.map(({ path, value, changed }) => (
          <div key={path} class={changed === undefined ? "" : "changed"}>
            <dt>{path}</dt>
            <dd>
              {changed?.from != null && <del>{changed.from}</del>} {value}
            </dd>
          </div>
        ))}
      </dl>
    </details>
  );
}
