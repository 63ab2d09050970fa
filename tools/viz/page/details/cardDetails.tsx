/** A component: why it may be one, what runs there, and what it keeps. */
import type { JSX } from "preact";
import type { Card, Picture } from "../../picture/picture.ts";
import { CodeBlock } from "../code.tsx";
import { markOf } from "../palette.ts";
import { Prose } from "../prose.tsx";
import { hrefOf } from "../selection.ts";
import { Heading, Names } from "./parts.tsx";
import { StepList } from "./steps.tsx";

export function CardDetails({ picture, card }: { readonly picture: Picture; readonly card: Card }): JSX.Element {
  const { role, component, partitions, proofs, rows, provided, decoupledBy, id } = card;
  const fields = (picture.roles.find(({ name }) => name === role)?.fields ?? []).filter(
    ({ mutable, cards }) => mutable && cards.includes(id),
  );
  const steps = picture.steps.filter(({ about, verdict }) => about?.id === id && verdict !== "done");
  return (
    <article>
      <Heading of={role} name={component} mark={markOf(decoupledBy)}>
        {partitions > 1 ? `${String(partitions)} partitions` : "one process"} of each {role}
      </Heading>
      {provided && (
        <p>
          Riven provides it. What every partition has to do goes through it, so that all do it in the same order, while
          they stand still.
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
          <h3>Keeps</h3>
          <Names
            names={fields.map(({ name, type, durable, spread }) => ({
              name,
              href: hrefOf({ kind: "field", id: `${role}.${name}` }),
              note: [type, durable ? "durable" : "", spread === "copies" ? "a copy on each partition" : ""]
                .filter((part) => part !== "")
                .join(", "),
            }))}
          />
        </section>
      )}
      <section>
        <h3>Runs</h3>
        {rows.map(({ name, handler, key, together, code }) => (
          <details key={name} class="runs">
            <summary>
              <code>{name}</code>
              <small>{together ? "on all partitions" : key === null ? "" : `by ${key}`}</small>
            </summary>
            {code !== null && <CodeBlock code={code} />}
            <a href={hrefOf({ kind: "handler", id: `${role}.${handler}` })}>
              {name === handler ? "As written" : `Part of ${handler}`}
            </a>
          </details>
        ))}
      </section>
      {steps.length > 0 && (
        <section>
          <h3>Other rewrites</h3>
          <StepList steps={steps} />
        </section>
      )}
    </article>
  );
}
