/** Shows a handler's source, generated code and footprint. */
import type { JSX } from "preact";
import type { HandlerPicture, Picture } from "../../picture/picture.ts";
import { CodeBlock } from "../code.tsx";
import { markOf, type Mark } from "../palette.ts";
import { hrefOf } from "../selection.ts";
import { Heading, Names } from "./elements.tsx";
import { OtherRewrites } from "./steps.tsx";

interface HandlerDetailsProps {
  readonly picture: Picture;
  readonly role: string;
  readonly handler: HandlerPicture;
}

export function HandlerDetails({ picture, role, handler }: HandlerDetailsProps): JSX.Element {
  const { name, signature, code, moved, reads, writes, sends, stages = [], opaque, mayThrow } = handler;
  const cards = picture.cards.filter((card) => card.role === role && !card.provided);
  const markOfCard = (id: string): Mark => markOf(cards.find((card) => card.id === id)?.decoupledBy ?? null);
  const runs = cards.flatMap((card) => card.rows.filter((row) => row.handler === name).map((row) => ({ card, row })));
  const isRewritten = runs.some(({ row }) => row.code !== null);
  const steps = picture.steps.filter(({ about }) => about?.kind === "handler" && about.id === `${role}.${name}`);
  return (
    <article>
      <Heading of={role} name={name} mark={markOfCard(handler.card)}>
        {signature}
      </Heading>
      {code !== null && (
        <CodeBlock
          code={code}
          marked={moved.map(({ card, from, to }) => ({
            from,
            to,
            mark: markOfCard(card),
            note: `runs in ${card.split(".")[1] ?? card}`,
          }))}
        />
      )}
      {isRewritten && (
        <section>
          <h3>After the rewrite</h3>
          {runs.map(({ card, row }) => (
            <details key={`${card.id} ${row.name}`} class="runs" open={runs.length < 3}>
              <summary>
                <a href={hrefOf({ kind: "card", id: card.id })}>{card.component}</a> <code>{row.name}</code>
                <small>{row.replicated ? "on all partitions" : row.key === null ? "" : `by ${row.key}`}</small>
              </summary>
              {row.code !== null && <CodeBlock code={row.code} />}
            </details>
          ))}
        </section>
      )}
      <AccessList title="Reads" lines={reads} />
      <AccessList title="Writes" lines={writes} />
      <AccessList title="Sends" lines={sends} />
      <AccessList title="Calls stages" lines={stages} />
      <AccessList title="Opaque code" lines={opaque} />
      <AccessList title="May throw" lines={mayThrow} />
      <OtherRewrites steps={steps} />
    </article>
  );
}

function AccessList({
  title,
  lines,
}: {
  readonly title: string;
  readonly lines: readonly string[];
}): JSX.Element | null {
  if (lines.length === 0) return null;
  return (
    <section>
      <h3>{title}</h3>
      <Names names={lines.map((name) => ({ name }))} />
    </section>
  );
}
