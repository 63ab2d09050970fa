/** Explains the symbols that occur in the diagram. */
import type { JSX } from "preact";
import type { Picture } from "../picture/picture.ts";
import { markOf } from "./palette.ts";

export function Legend({ picture: { cards, messages } }: { readonly picture: Picture }): JSX.Element {
  const rules = [...new Set(cards.flatMap(({ decoupledBy }) => decoupledBy ?? []))];
  const has = (kind: string): boolean => cards.some(({ rows }) => rows.some((row) => row.kind === kind));
  return (
    <ul class="legend" aria-label="Legend">
      {rules.map((rule) => (
        <li key={rule}>
          <span class={`swatch ${markOf(rule)}`} /> {rule}
        </li>
      ))}
      <li>
        <Sign d="M8,8m-3.2,0a3.2,3.2 0 1 0 6.4,0a3.2,3.2 0 1 0 -6.4,0" full /> message
      </li>
      {has("timer") && (
        <li>
          <Sign d="M4,8a4,4 0 1 0 8,0a4,4 0 1 0 -8,0M8,5.6v2.4h2" /> timer or start
        </li>
      )}
      {has("stage") && (
        <li>
          <Sign d="M5,5h6v6h-6z" full /> stage
        </li>
      )}
      {has("fragment") && (
        <li>
          <Sign d="M4.8,8a3.2,3.2 0 1 0 6.4,0a3.2,3.2 0 1 0 -6.4,0M8,4.8v6.4M9.6,5.5v5" /> handler fragment
        </li>
      )}
      {messages.some(({ kind }) => kind === "internal") && (
        <li>
          <Sign d="M0,8h5M8,8h5" wide /> within one node
        </li>
      )}
    </ul>
  );
}

interface SignProps {
  readonly d: string;
  readonly full?: boolean;
  readonly wide?: boolean;
}

function Sign({ d, full = false, wide = false }: SignProps): JSX.Element {
  return (
    <svg width={wide ? 14 : 16} height="16" aria-hidden="true">
      <path class={`icon ${full ? "full" : ""}`} d={d} />
    </svg>
  );
}
