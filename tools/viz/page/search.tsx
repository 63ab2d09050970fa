/** Searches the names of components, handlers, fields and messages by substring. */
import type { JSX } from "preact";
import type { Picture } from "../picture/picture.ts";
import { hrefOf, type Selection } from "./selection.ts";

interface Named {
  readonly name: string;
  readonly description: string;
  readonly selection: Selection;
}

const MAX_RESULTS = 40;

export function SearchResults({ picture, text }: { readonly picture: Picture; readonly text: string }): JSX.Element {
  const found = findNames(picture, text);
  return (
    <section class="found" aria-label="Search results">
      <h2>{found.length === 0 ? `No results for “${text}”` : `“${text}”`}</h2>
      <ul class="names">
        {found.slice(0, MAX_RESULTS).map(({ name, description, selection }) => (
          <li key={hrefOf(selection)}>
            <a href={hrefOf(selection)}>
              <code>{name}</code>
            </a>
            <small>{description}</small>
          </li>
        ))}
      </ul>
    </section>
  );
}

function findNames({ roles, cards, messages }: Picture, text: string): readonly Named[] {
  const all: readonly Named[] = [
    ...cards.map(({ id }): Named => ({ name: id, description: "component", selection: { kind: "card", id } })),
    ...roles.flatMap(({ name: role, handlers, fields }) => [
      ...handlers.map(({ name }): Named => {
        const id = `${role}.${name}`;
        return { name: id, description: "handler", selection: { kind: "handler", id } };
      }),
      ...fields.map(({ name, mutable }): Named => {
        const id = `${role}.${name}`;
        return { name: id, description: mutable ? "state" : "configuration", selection: { kind: "field", id } };
      }),
    ]),
    ...messages.map(({ name, from, to, when }, index): Named => {
      const selection = { kind: "message", id: String(index) } as const;
      return { name, description: `${from} → ${to}${when === "before" ? ", as written" : ""}`, selection };
    }),
  ];
  const query = text.toLowerCase();
  const position = ({ name }: Named): number => name.toLowerCase().indexOf(query);
  return all.filter((one) => position(one) >= 0).sort((a, b) => position(a) - position(b));
}
