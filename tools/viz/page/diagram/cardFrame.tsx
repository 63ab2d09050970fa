/** Draws the frame of a role or component. A partitioned component appears as a stack of cards. */
import type { JSX } from "preact";
import type { PlacedCard } from "../../layout/layout.ts";
import { PADDING, STACK } from "../../layout/measures.ts";
import type { SceneCard } from "../../layout/scene.ts";
import type { Mark } from "../palette.ts";
import { Target, type Targeting } from "./target.tsx";

export interface OnCard extends Targeting {
  readonly place: PlacedCard | undefined;
  /** True if the element is unrelated to the selection. */
  readonly dimmed: boolean;
}

interface CardFrameProps extends OnCard {
  readonly card: SceneCard;
  readonly mark: Mark;
}

export function CardFrame({ card, place, mark, ...target }: CardFrameProps): JSX.Element | null {
  if (place === undefined) return null;
  const { width, height, chips } = place;
  const { role, component, partitions, external, provided, heading } = card;
  const kind = external ? "external" : provided ? "provided" : "";
  const name = `${role}, component ${component}${partitions > 1 ? `, ${String(partitions)} partitions` : ""}`;
  const state = chips[0] === undefined ? undefined : chips[0].y - 4;
  return (
    <Target of={{ kind: "card", id: card.id }} name={name} at={place} {...target}>
      {partitions > 1 &&
        [STACK, STACK / 2].map((by) => (
          <rect key={by} class={`frame behind ${mark}`} x={by} y={by} width={width} height={height} rx="7" />
        ))}
      <rect class={`frame ${mark} ${kind}`} width={width} height={height} rx="7" />
      <path
        class={`bar ${mark}`}
        d={`M0,7a7,7 0 0 1 7,-7h${String(width - 14)}a7,7 0 0 1 7,7l-2,-2.5h${String(4 - width)}z`}
      />
      <text class="heading" x={PADDING} y="22">
        {heading}
      </text>
      {partitions > 1 && (
        <text class="heading end dim" x={width - PADDING} y="22">
          ×{partitions}
        </text>
      )}
      {state !== undefined && <line class="divider" x1="0.6" x2={width - 0.6} y1={state} y2={state} />}
    </Target>
  );
}
