/** Everything on the page that has a name, by a part of it. */
import type { JSX } from "preact";
import type { Picture } from "../picture/picture.ts";
import { hrefOf, type Selection } from "./selection.ts";

interface Named {
  readonly name: string;
  readonly what: string;
  readonly selection: Selection;
}

const MOST = 40;

export function SearchResults({ picture, text }: { readonly picture: Picture; readonly text: string }): JSX.Element {
  const found = findNames(picture, text);
  return (
    <section class="found" aria-label="Search results">
      <h2>{found.length === 0 ? `Nothing is called “${text}”` : `“${text}”`}</h2>
      <ul class="names">
        {found.slice(0, MOST).map(({ name, what, selection }) => (
          <li key={hrefOf(selection)}>
            <a href={hrefOf(selection)}>
              <code>{name}</code>
            </a>
            <small>{what}</small>
          </li>
        ))}
      </ul>
    </section>
  );
}

function findNames({ roles, cards, messages }: Picture, text: string): readonly Named[] {
  const all: readonly Named[] = [
    ...cards.map(({ id }): Named => ({ name: id, what: "component", selection: { kind: "card", id } })),
    ...roles.flatMap(({ name: role, handlers, fields }) => [
      ...handlers.map(({ name }): Named => {
        const id = `${role}.${name}`;
        return { name: id, what: "handler", selection: { kind: "handler", id } };
      }),
      ...fields.map(({ name, mutable }): Named => {
        const id = `${role}.${name}`;
        return { name: id, what: mutable ? "state" : "configuration", selection: { kind: "field", id } };
      }),
    ]),
    ...messages.map(({ name, from, to, when }, index): Named => {
      const selection = { kind: "message", id: String(index) } as const;
      return { name, what: `${from} → ${to}${when === "before" ? ", as written" : ""}`, selection };
    }),
  ];
  const wanted = text.toLowerCase();
  const position = ({ name }: Named): number => name.toLowerCase().indexOf(wanted);
  return all.filter((one) => position(one) >= 0).sort((a, b) => position(a) - position(b));
}
