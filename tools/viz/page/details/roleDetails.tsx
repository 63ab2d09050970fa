/** Shows a role's components, state and handlers. */
import type { JSX } from "preact";
import type { Picture, RolePicture } from "../../picture/picture.ts";
import { hrefOf } from "../selection.ts";
import { Heading, Names } from "./elements.tsx";
import { OtherRewrites } from "./steps.tsx";

export function RoleDetails({ picture, role }: { readonly picture: Picture; readonly role: RolePicture }): JSX.Element {
  const { name, external, place, fields, handlers } = role;
  const cards = picture.cards.filter((card) => card.role === name);
  const isRewritten = cards.some(({ proofs }) => proofs.length > 0);
  const state = fields.filter(({ mutable }) => mutable);
  const steps = picture.steps.filter((step) => step.role === name && step.verdict !== "done");
  return (
    <article>
      <Heading of="Role" name={name}>
        {external ? "An external role, such as a client or another system. " : ""}
        {place}
      </Heading>
      {isRewritten && (
        <section>
          <h3>Components</h3>
          <Names
            names={cards.map(({ id, component, partitions, decoupledBy }) => ({
              name: partitions > 1 ? `${component} ×${String(partitions)}` : component,
              href: hrefOf({ kind: "card", id }),
              note: decoupledBy ?? "",
            }))}
          />
        </section>
      )}
      {state.length > 0 && (
        <section>
          <h3>State</h3>
          <Names
            names={state.map((field) => ({
              name: field.name,
              href: hrefOf({ kind: "field", id: `${name}.${field.name}` }),
              note: `${field.type}${field.durable ? ", durable" : ""}`,
            }))}
          />
        </section>
      )}
      <section>
        <h3>Handlers</h3>
        <Names
          names={handlers.map((handler) => ({
            name: handler.name,
            href: hrefOf({ kind: "handler", id: `${name}.${handler.name}` }),
          }))}
        />
      </section>
      <OtherRewrites steps={steps} />
    </article>
  );
}
