/** Draws the line between two cards, labelled with the name and direction of each message. */
import type { JSX } from "preact";
import type { Box, Layout, Line } from "../../layout/layout.ts";
import { LABEL_ROW } from "../../layout/measures.ts";
import type { Message, Picture } from "../../picture/picture.ts";
import { markOf, type Mark } from "../palette.ts";
import { Target, type Targeting } from "./target.tsx";

interface LineShapeProps extends Targeting {
  readonly picture: Picture;
  readonly layout: Layout;
  readonly line: Line;
  readonly related: ReadonlySet<Message> | undefined;
}

export function LineShape({ picture, layout, line, related, ...target }: LineShapeProps): JSX.Element {
  const { ends, internal, label, segments } = line;
  const shown = line.messages.flatMap((index) => {
    const message = picture.messages[index];
    return message === undefined ? [] : [{ message, index, mark: markOf(ruleFor(picture, message)) }];
  });
  const isDimmed = related !== undefined && !shown.some(({ message }) => related.has(message));
  const mark = shown.every((one) => one.mark === shown[0]?.mark) ? (shown[0]?.mark ?? "plain") : "plain";
  /** Returns the index of the end that receives a message. An end is a card or the card's role. */
  const endOf = ({ to }: Message): number => (ends[1] === to || to.startsWith(`${ends[1]}.`) ? 1 : 0);
  const marker = (end: number): string | undefined =>
    shown.some(({ message }) => endOf(message) === end) ? `url(#head-${mark})` : undefined;
  const angle = angleBetween(layout.cards[ends[0]], layout.cards[ends[1]]);
  const way = `way ${mark} ${internal ? "internal" : ""}`;
  return (
    <g class={`line ${isDimmed ? "dimmed" : ""}`}>
      <path class={way} d={segments[0]} marker-start={marker(0)} />
      <path class={way} d={segments[1]} marker-end={marker(1)} />
      {shown.map(({ message, index, mark: own }, row) => (
        <Target
          key={index}
          of={{ kind: "message", id: String(index) }}
          name={`message ${message.name} from ${message.from} to ${message.to}`}
          dimmed={!isDimmed && related?.has(message) === false}
          at={{ x: label.x, y: label.y + 2 + row * LABEL_ROW }}
          {...target}
        >
          <rect class="hit" width={label.width} height={LABEL_ROW} rx="4" />
          <Pointer angle={endOf(message) === 1 ? angle : angle + 180} mark={own} />
          <text class="small" x="20" y="12.5">
            {message.name}
          </text>
        </Target>
      ))}
    </g>
  );
}

/** Returns the rule that reroutes a message, if any. */
function ruleFor({ cards, messages }: Picture, { from, to, when, name, receiver, kind }: Message): string | null {
  const later = messages.find(
    (one) => one.when === "after" && one.kind === kind && one.name === name && one.receiver === receiver,
  );
  const ends = when === "before" && later !== undefined ? [later.from, later.to] : [from, to];
  return (
    ends.map((end) => cards.find(({ id }) => id === end)?.decoupledBy ?? null).find((rule) => rule !== null) ?? null
  );
}

function Pointer({ angle, mark }: { readonly angle: number; readonly mark: Mark }): JSX.Element {
  return (
    <path
      class={`head ${mark}`}
      d="M-3.5,-3.5L4,0L-3.5,3.5Z"
      transform={`translate(11,8.5) rotate(${String(angle)})`}
    />
  );
}

/** Returns the direction between two boxes, rounded to a multiple of 90 degrees. */
function angleBetween(from: Box | undefined, to: Box | undefined): number {
  if (from === undefined || to === undefined) return 0;
  const dx = to.x + to.width / 2 - (from.x + from.width / 2);
  const dy = to.y + to.height / 2 - (from.y + from.height / 2);
  return Math.round((Math.atan2(dy, dx) * 2) / Math.PI) * 90;
}
