/** Makes the counterexample renderer's sequence diagram interactive: rows can be selected, and the header stays in view. */
import type { JSX } from "preact";
import { useEffect, useMemo, useRef } from "preact/hooks";
import type { Panel } from "../../../verify/counterexample/diagram/diagram.ts";
import { fit } from "../../../verify/counterexample/render/fit.ts";
import { ARROW_HEADS, CHARACTER, HEADER_BOTTOM, renderPanel } from "../../../verify/counterexample/render/renderSvg.ts";

const MARGIN = 16;
/** The space that stays visible on each side of the selected dot. */
const LABEL_ROOM = 140;
const LONGEST_LABEL = 52;

interface TimelineProps {
  readonly panel: Panel;
  /** The selected row. Later rows are dimmed. */
  readonly current: number | undefined;
  readonly onChoose: (row: number) => void;
}

export function Timeline({ panel, current, onChoose }: TimelineProps): JSX.Element {
  // The page shows the remarks outside the scrolling area.
  const { svg, header, bands, height, ...rendered } = useMemo(() => renderPanel({ ...panel, remarks: [] }), [panel]);
  const width = rendered.width + 2 * MARGIN;
  const headerHeight = MARGIN + HEADER_BOTTOM + 2;
  const area = useRef<HTMLDivElement>(null);
  useEffect(() => {
    const band = bands[current ?? -1];
    if (area.current === null || band === undefined) return;
    const { scrollTop, scrollLeft, clientHeight, clientWidth } = area.current;
    // Scrolls only as far as needed to show the row below the header.
    const top = band.top - HEADER_BOTTOM;
    const lowest = headerHeight + top + band.height + MARGIN - clientHeight;
    area.current.scrollTop = Math.min(Math.max(scrollTop, lowest), top);
    area.current.scrollLeft = Math.min(Math.max(scrollLeft, band.x + LABEL_ROOM - clientWidth), band.x - LABEL_ROOM);
  }, [current]);
  const stateOf = (row: number): string =>
    current === undefined || row < current ? "past" : row === current ? "present" : "future";
  const arrivesFromRight = (row: number): boolean => {
    const { arrow, at = 0 } = panel.rows[row] ?? {};
    return arrow !== undefined && arrow.lifeline > at;
  };
  const viewport = (top: number, size: number): { viewBox: string; width: number; height: number } => ({
    viewBox: [-MARGIN, top, width, size].join(" "),
    width,
    height: size,
  });
  // The renderer escapes all text, so its markup is safe to insert.
  return (
    <div class="timeline" ref={area}>
      <svg class="lifelines" {...viewport(-MARGIN, headerHeight)} dangerouslySetInnerHTML={{ __html: header }} />
      <svg {...viewport(HEADER_BOTTOM + 2, height - HEADER_BOTTOM)} role="img" aria-label={panel.heading}>
        <g dangerouslySetInnerHTML={{ __html: ARROW_HEADS + svg }} />
        {/* The full descriptions are to the right of all lifelines, which is often out of view. */}
        {bands.map(({ x, y }, row) => (
          <text key={`name ${String(row)}`} class="event" x={x + 13} y={arrivesFromRight(row) ? y + 13 : y - 5}>
            {labelOf(panel, row, rendered.textAt - x - 13)}
          </text>
        ))}
        {bands.map((band, row) => (
          <rect
            key={row}
            class={`moment ${stateOf(row)}`}
            {...{ x: -MARGIN, y: band.top, width, height: band.height }}
            onClick={() => onChoose(row)}
          >
            <title>{panel.rows[row]?.full.join("\n")}</title>
          </rect>
        ))}
      </svg>
    </div>
  );
}

/** Names an event within `room` pixels. That of a client includes the payload, because a failure shows there. */
function labelOf({ rows, lifelines }: Panel, index: number, room: number): string {
  const { at = 0, text = "", name = "" } = rows[index] ?? {};
  const characters = Math.min(Math.floor(room / CHARACTER), LONGEST_LABEL);
  // With less room, the full description is close enough.
  const showsPayload = lifelines[at]?.external === true && characters === LONGEST_LABEL;
  return fit(showsPayload ? text : name.replace(/^#(\w+).*$/, "$1"), characters);
}
