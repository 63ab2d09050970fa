/** Elements shared by the detail panels. */
import type { ComponentChildren, JSX } from "preact";
import type { Mark } from "../palette.ts";

interface HeadingProps {
  /** The role that owns the item. */
  readonly of: string;
  readonly name: string;
  readonly mark?: Mark;
  readonly children?: ComponentChildren;
}

export function Heading({ of, name, mark = "plain", children }: HeadingProps): JSX.Element {
  return (
    <header class={`thing ${mark}`}>
      <a class="back" href="#">
        Overview
      </a>
      <h2>
        <span class="of">{of}</span> {name}
      </h2>
      {children !== undefined && <p class="dim">{children}</p>}
    </header>
  );
}

interface Name {
  readonly name: string;
  readonly href?: string | undefined;
  readonly note?: string | undefined;
}

/** Lists names, each with an optional link and note. */
export function Names({ names }: { readonly names: readonly Name[] }): JSX.Element {
  return (
    <ul class="names">
      {names.map(({ name, href, note }) => (
        <li key={name}>
          <code>{href === undefined ? name : <a href={href}>{name}</a>}</code>
          {note !== undefined && note !== "" && <small>{note}</small>}
        </li>
      ))}
    </ul>
  );
}
