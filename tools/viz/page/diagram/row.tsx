/** Draws a handler or fragment on a card, with its partition key. */
import type { JSX } from "preact";
import { HEADER, ICON, noteOf, PADDING, ROW } from "../../layout/measures.ts";
import type { SceneCard } from "../../layout/scene.ts";
import type { CardRow } from "../../picture/picture.ts";
import type { Mark } from "../palette.ts";
import type { OnCard } from "./cardFrame.tsx";
import { Target } from "./target.tsx";

interface RowProps extends OnCard {
  readonly card: SceneCard;
  readonly row: CardRow;
  readonly index: number;
  readonly mark: Mark;
}

export function Row({ card, row, index, place, mark, ...target }: RowProps): JSX.Element | null {
  if (place === undefined) return null;
  const at = { x: place.x, y: place.y + HEADER + index * ROW };
  const note = noteOf(row);
  return (
    <Target of={{ kind: "handler", id: `${card.role}.${row.handler}` }} name={row.name} at={at} {...target}>
      <rect class="hit" x="4" width={place.width - 8} height={ROW} rx="4" />
      <Icon kind={row.kind} mark={mark} />
      <text x={PADDING + ICON} y="14">
        {row.name}
      </text>
      {note !== "" && (
        <text class="small dim end" x={place.width - PADDING} y="14">
          {note}
        </text>
      )}
    </Target>
  );
}

/** Draws a dot for a message handler, a clock for a timer, a square for a stage and a half-filled dot for a fragment. */
function Icon({ kind, mark }: Pick<CardRow, "kind"> & { readonly mark: Mark }): JSX.Element {
  switch (kind) {
    case "message":
      return <circle class={`icon full ${mark}`} cx={PADDING + 4} cy="10" r="3.2" />;
    case "timer":
      return <path class={`icon ${mark}`} d="M12,10a4,4 0 1 0 8,0a4,4 0 1 0 -8,0M16,7.6v2.4h2" />;
    case "stage":
      return <path class={`icon full ${mark}`} d="M13,7h6v6h-6z" />;
    case "fragment":
      return (
        <g>
          <circle class={`icon ${mark}`} cx={PADDING + 4} cy="10" r="3.2" />
          <path class={`icon full ${mark}`} d="M16,6.8a3.2,3.2 0 0 1 0,6.4z" />
        </g>
      );
  }
}
