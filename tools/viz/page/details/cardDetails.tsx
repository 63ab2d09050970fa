/** Shows a component's proofs, state and handlers. */
import type { JSX } from "preact";
import type { Card, Picture } from "../../picture/picture.ts";
import { CodeBlock } from "../code.tsx";
import { markOf } from "../palette.ts";
import { Prose } from "../prose.tsx";
import { hrefOf } from "../selection.ts";
import { Heading, Names } from "./elements.tsx";
import { OtherRewrites } from "./steps.tsx";

export function CardDetails({ picture, card }: { readonly picture: Picture; readonly card: Card }): JSX.Element {
  const { role, component, partitions, proofs, rows, provided, decoupledBy, id } = card;
  const fields = (picture.roles.find(({ name }) => name === role)?.fields ?? []).filter(
    ({ mutable, cards }) => mutable && cards.includes(id),
  );
  const steps = picture.steps.filter(({ about, verdict }) => about?.id === id && verdict !== "done");
  return (
    <article>
      <Heading of={role} name={component} mark={markOf(decoupledBy)}>
        {partitions > 1 ? `${String(partitions)} partitions` : "one process"} per {role}
      </Heading>
      {provided && (
        <p>
          Riven provides this coordinator. It orders the messages that every partition must handle, and the partitions
          apply each one at a barrier.
        </p>
      )}
      {proofs.map(({ rule, statement, facts }) => (
        <section key={rule}>
          <h3>{rule}</h3>
          <p>
            <Prose text={statement} />
          </p>
          <ul>
            {facts.map((fact) => (
              <li key={fact}>
                <Prose text={fact} />
              </li>
            ))}
          </ul>
        </section>
      ))}
      {fields.length > 0 && (
        <section>
          <h3>State</h3>
          <Names
            names={fields.map(({ name, type, durable, distribution }) => ({
              name,
              href: hrefOf({ kind: "field", id: `${role}.${name}` }),
              note: [
                type,
                durable ? "durable" : "",
                distribution === "replicated" ? "replicated on each partition" : "",
              ]
                .filter((note) => note !== "")
                .join(", "),
            }))}
          />
        </section>
      )}
      <section>
        <h3>Handlers</h3>
        {rows.map(({ name, handler, key, replicated, code }) => (
          <details key={name} class="runs">
            <summary>
              <code>{name}</code>
              <small>{replicated ? "on all partitions" : key === null ? "" : `by ${key}`}</small>
            </summary>
            {code !== null && <CodeBlock code={code} />}
            <a href={hrefOf({ kind: "handler", id: `${role}.${handler}` })}>
              {name === handler ? "As written" : `Fragment of ${handler}`}
            </a>
          </details>
        ))}
      </section>
      <OtherRewrites steps={steps} />
    </article>
  );
}
