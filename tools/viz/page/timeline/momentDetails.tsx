/** What happened at a moment of a run, and what every part of every node holds after it. */
import type { JSX } from "preact";
import type { Picture } from "../../picture/picture.ts";
import type { Recording } from "../../run/recording.ts";
import { Prose } from "../prose.tsx";
import { hrefOf } from "../selection.ts";
import { stateAt, type HeldState } from "./stateAt.ts";

interface MomentDetailsProps {
  readonly picture: Picture;
  readonly recording: Recording;
  readonly moment: number;
}

export function MomentDetails({ picture, recording, moment }: MomentDetailsProps): JSX.Element {
  const { run, problem, roles } = recording;
  const row = run.rows[moment];
  const lifeline = run.lifelines[row?.at ?? -1];
  const held = stateAt(recording, run.steps?.[moment] ?? 0);
  const isHere = ({ node, part }: HeldState): boolean => node === lifeline?.node && part === (lifeline.instance ?? null);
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
              <h3>What it did</h3>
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
        <h3>State after it</h3>
        {held.length === 0 && <p class="dim">Nobody keeps anything yet.</p>}
        {[...held.filter(isHere), ...held.filter((one) => !isHere(one))].map((one) => (
          <Held key={`${one.node} ${String(one.part)}`} {...one} here={isHere(one)} />
        ))}
      </section>
    </article>
  );
}

/** Open where something has changed, or happened. */
function Held({ node, part, values, here }: HeldState & { readonly here: boolean }): JSX.Element {
  return (
    <details class="held" open={here || values.some(({ changed }) => changed !== undefined)}>
      <summary>
        {node} <b>{part}</b>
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
