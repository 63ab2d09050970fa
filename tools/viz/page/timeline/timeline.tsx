/** Draws a run with a lane per instance, time from left to right, and messages as arrows. */
import type { JSX } from "preact";
import { useEffect, useRef } from "preact/hooks";
import type { Panel, Row } from "../../../verify/counterexample/diagram/diagram.ts";
import { SMALL_TEXT, textWidth } from "../../layout/measures.ts";
import type { Mark } from "../palette.ts";

const LANE = 34;
const MOMENT = 46;
const MARGIN = 24;
/** Leaves room for the labels of the first lane. */
const TOP = 10;

interface TimelineProps {
  readonly panel: Panel;
  /** The selected row. Later rows are dimmed. */
  readonly current: number | undefined;
  readonly markOfLane: (lane: number) => Mark;
  /** Shows activation numbers, to which the remarks refer. */
  readonly numbered: boolean;
  readonly onChoose: (row: number) => void;
}

export function Timeline({ panel, current, markOfLane, numbered, onChoose }: TimelineProps): JSX.Element {
  const { lifelines, rows } = panel;
  const scrolled = useRef<HTMLDivElement>(null);
  const width = rows.length * MOMENT + 2 * MARGIN + 60;
  const height = lifelines.length * LANE + TOP;
  useEffect(() => {
    const area = scrolled.current;
    if (area === null || current === undefined) return;
    const labels = area.firstElementChild?.clientWidth ?? 0;
    const [left, right] = [xOf(current), xOf(current) + labels];
    if (left < area.scrollLeft + MOMENT || right > area.scrollLeft + area.clientWidth - 3 * MOMENT)
      area.scrollTo({ left: left - (area.clientWidth - labels) / 2 });
  }, [current]);
  return (
    <div class="timeline" ref={scrolled}>
      <ul class="lanes">
        {lifelines.map(({ node, instance, external }, lane) => (
          <li key={lane} class={current !== undefined && rows[current]?.at === lane ? "here" : ""}>
            <span class={external ? "dim" : ""}>{node}</span> {instance !== undefined && <b>{instance}</b>}
          </li>
        ))}
      </ul>
      <svg class="diagram" width={width} height={height} role="img" aria-label={panel.heading}>
        {current !== undefined && <rect class="now" x={xOf(current) - MOMENT / 2} width={MOMENT} height={height} />}
        {lifelines.map((_, lane) => (
          <line key={lane} class="lane" x2={width} y1={yOf(lane)} y2={yOf(lane)} />
        ))}
        {rows.map((row, index) => (
          <Moment
            key={index}
            {...{ row, index, mark: markOfLane(row.at), onChoose }}
            name={fitting(nameOf(row, numbered), roomAfter(rows, index))}
            state={current === undefined || index < current ? "past" : index === current ? "present" : "future"}
          />
        ))}
      </svg>
    </div>
  );
}

interface MomentProps {
  readonly row: Row;
  readonly index: number;
  readonly mark: Mark;
  readonly name: string;
  readonly state: "past" | "present" | "future";
  readonly onChoose: (row: number) => void;
}

function Moment({ row, index, mark, name, state, onChoose }: MomentProps): JSX.Element {
  const [x, y] = [xOf(index), yOf(row.at)];
  const wrong = row.mark === undefined ? "" : row.mark === "fault" ? "fault" : "wrong";
  return (
    <g class={`moment ${state} ${wrong}`} onClick={() => onChoose(index)}>
      <title>{row.text}</title>
      <rect class="hit" x={x - MOMENT / 2} y={y - LANE / 2} width={MOMENT} height={LANE} rx="5" />
      {row.arrow?.row !== undefined && row.arrow.lifeline !== row.at && (
        <Arrow
          from={{ x: xOf(row.arrow.row), y: yOf(row.arrow.lifeline) }}
          to={{ x, y }}
          kind={`${mark} ${row.lost ? "internal" : ""}`}
        />
      )}
      {row.lost ? (
        <path class="cross" d={`M${x - 4},${y - 4}l8,8m0,-8l-8,8`} />
      ) : (
        <circle class={`icon full ${mark}`} cx={x} cy={y} r={state === "present" ? 6.5 : 4.5} />
      )}
      <text class="small" x={x + 8} y={y - 5}>
        {name}
      </text>
    </g>
  );
}

interface ArrowProps {
  readonly from: { readonly x: number; readonly y: number };
  readonly to: { readonly x: number; readonly y: number };
  readonly kind: string;
}

/** Draws an arrow that ends just above or below its target dot. */
function Arrow({ from, to, kind }: ArrowProps): JSX.Element {
  const side = from.y < to.y ? -1 : 1;
  const end = to.y + side * 12;
  const bend = Math.min(Math.abs(end - from.y), 48) * side;
  const curve = `M${from.x},${from.y}C${from.x + 10},${from.y - bend * 0.8} ${to.x},${end + bend * 1.2} ${to.x},${end}`;
  return (
    <>
      <path class={`way ${kind}`} d={curve} />
      <path class={`head ${kind}`} d={`M${to.x - 3.5},${end}h7l-3.5,${-side * 6}z`} />
    </>
  );
}

/** Returns a row's label, shortening coordination messages such as `#prepare main`. */
function nameOf({ name, number }: Row, numbered: boolean): string {
  const short = name.replace(/^#(\w+).*$/, "$1");
  return numbered && number !== undefined ? `(${String(number)}) ${short}` : short;
}

/** Returns the width available before the next event on the same lane. */
function roomAfter(rows: readonly Row[], index: number): number {
  const next = rows.findIndex((row, later) => later > index && row.at === rows[index]?.at);
  return (next < 0 ? 4 : next - index) * MOMENT - 16;
}

function fitting(name: string, room: number): string {
  if (textWidth(name, SMALL_TEXT) <= room) return name;
  const length = Math.floor(room / textWidth("m", SMALL_TEXT)) - 1;
  return length < 2 ? "" : `${name.slice(0, length)}…`;
}

function xOf(row: number): number {
  return MARGIN + (row + 0.5) * MOMENT;
}

function yOf(lane: number): number {
  return (lane + 0.5) * LANE + TOP;
}
