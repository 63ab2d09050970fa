/** Draws a protocol as cards and lines. Elements that exist in both views animate between their positions. */
import type { JSX } from "preact";
import type { Layout } from "../../layout/layout.ts";
import { sceneOf, type View } from "../../layout/scene.ts";
import type { Message, Picture } from "../../picture/picture.ts";
import { markOf, type Mark } from "../palette.ts";
import type { Selection } from "../selection.ts";
import { CardFrame } from "./cardFrame.tsx";
import { LineShape } from "./lineShape.tsx";
import { relatedMessages } from "./related.ts";
import { Row } from "./row.tsx";
import { StateName } from "./stateName.tsx";
import type { Targeting } from "./target.tsx";

interface DiagramProps extends Targeting {
  readonly picture: Picture;
  readonly layout: Layout;
  readonly view: View;
}

const MARKS: readonly Mark[] = ["plain", "independent", "functional", "monotonic", "machine", "asymmetric"];

export function Diagram({ picture, layout, view, selection, onPoint }: DiagramProps): JSX.Element {
  const { cards, messages } = sceneOf(picture, view);
  const related = relatedMessages(picture, selection);
  const target = { selection, onPoint };
  const isDimmed = (card: string): boolean =>
    related !== undefined &&
    !isAbout(selection, card, picture) &&
    !messages.some(
      ({ index, from, to }) => isOneOf(related, picture.messages[index]) && (from === card || to === card),
    );
  const rules = new Map(picture.cards.map((card) => [card.id, card.decoupledBy]));
  return (
    <svg
      xmlns="http://www.w3.org/2000/svg"
      class={`diagram ${view}`}
      viewBox={`0 0 ${layout.width} ${layout.height}`}
      width={layout.width}
      height={layout.height}
      role="group"
      aria-label={`${picture.name}, ${view === "before" ? "as written" : "rewritten"}`}
    >
      <defs>
        {MARKS.map((mark) => (
          <marker
            {...{ key: mark, id: `head-${mark}`, viewBox: "0 0 8 8", refX: "7.5", refY: "4" }}
            {...{ markerWidth: "8", markerHeight: "8", markerUnits: "userSpaceOnUse", orient: "auto-start-reverse" }}
          >
            <path class={`head ${mark}`} d="M0,0.6L8,4L0,7.4Z" />
          </marker>
        ))}
      </defs>
      {Object.entries(layout.roles).map(([role, { x, y, width, height }]) => (
        <g key={role} class="role">
          <rect {...{ x, y, width, height }} rx="10" />
          <text class="heading dim" x={x + 14} y={y + 22}>
            {role}
          </text>
        </g>
      ))}
      {layout.lines.map((line) => (
        <LineShape
          key={`${view} ${line.ends.join()} ${String(line.internal)}`}
          {...{ ...target, line, related, layout, picture }}
        />
      ))}
      {cards.map((card) => (
        <CardFrame
          key={`${view} ${card.id}`}
          {...{
            ...target,
            card,
            place: layout.cards[card.id],
            mark: markOf(card.decoupledBy),
            dimmed: isDimmed(card.id),
          }}
        />
      ))}
      {cards.flatMap((card) =>
        card.rows.map((row, index) => (
          <Row
            key={`${card.role}.${row.name} ${String(card.provided)}`}
            {...{ ...target, card, row, index, place: layout.cards[card.id], dimmed: isDimmed(card.id) }}
            mark={markOf(rules.get(placeAfter(picture, card.role, row.name)) ?? null)}
          />
        )),
      )}
      {cards.flatMap((card) =>
        (layout.cards[card.id]?.chips ?? []).map((chip) => (
          <StateName
            key={`${card.role}.${chip.field}`}
            {...{ ...target, role: card.role, chip, place: layout.cards[card.id], dimmed: isDimmed(card.id) }}
          />
        )),
      )}
    </svg>
  );
}

/**
 * Returns the card that runs a row after the rewrite. The original view uses that card's colour to show which rows will
 * move.
 */
function placeAfter({ cards }: Picture, role: string, name: string): string {
  return (
    cards.find((card) => card.role === role && !card.provided && card.rows.some((row) => row.name === name))?.id ?? ""
  );
}

function isAbout({ kind, ...selection }: Selection, card: string, { cards }: Picture): boolean {
  if (kind !== "card" || !("id" in selection)) return false;
  return selection.id === card || cards.find(({ id }) => id === selection.id)?.role === card;
}

function isOneOf(messages: ReadonlySet<Message>, message: Message | undefined): boolean {
  return message !== undefined && messages.has(message);
}
