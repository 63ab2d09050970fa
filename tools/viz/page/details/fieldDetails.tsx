/** Shows the components that store a field and the handlers that access it. */
import type { JSX } from "preact";
import type { FieldPicture, Picture } from "../../picture/picture.ts";
import { mentions } from "../diagram/related.ts";
import { hrefOf } from "../selection.ts";
import { Heading, Names } from "./elements.tsx";
import { OtherRewrites } from "./steps.tsx";

interface FieldDetailsProps {
  readonly picture: Picture;
  readonly role: string;
  readonly field: FieldPicture;
}

export function FieldDetails({ picture, role, field }: FieldDetailsProps): JSX.Element {
  const { name, type, durable, cards, distribution } = field;
  const users = picture.roles.find((one) => one.name === role)?.handlers ?? [];
  const uses = users.flatMap((handler) => {
    const lines = [...handler.reads.map((read) => `reads ${read}`), ...handler.writes].filter((line) =>
      mentions(line.replace(/^reads /, ""), name),
    );
    return lines.length === 0 ? [] : [{ handler: handler.name, lines }];
  });
  const steps = picture.steps.filter(({ about }) => about?.kind === "field" && about.id === `${role}.${name}`);
  return (
    <article>
      <Heading of={role} name={name}>
        <code>{type}</code>
        {durable && ", durable"}
      </Heading>
      <section>
        <h3>Stored in</h3>
        <Names
          names={cards.map((id) => ({
            name: id,
            href: hrefOf({ kind: "card", id }),
            note:
              distribution === "replicated"
                ? "replicated on each partition"
                : distribution === "partitioned"
                  ? "each partition has its own entries"
                  : "",
          }))}
        />
      </section>
      {uses.map(({ handler, lines }) => (
        <section key={handler}>
          <h3>
            <a href={hrefOf({ kind: "handler", id: `${role}.${handler}` })}>{handler}</a>
          </h3>
          <Names names={lines.map((line) => ({ name: line }))} />
        </section>
      ))}
      <OtherRewrites steps={steps} />
    </article>
  );
}
