/** Makes the counterexample renderer's sequence diagram interactive: rows can be selected, and the header stays in view. */
import type { JSX, RefObject } from "preact";
import { useEffect, useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import type { Panel } from "../../../verify/counterexample/diagram/diagram.ts";
import { fit } from "../../../verify/counterexample/render/fit.ts";
import {
  ARROW_HEADS,
  CHARACTER,
  HEADER_BOTTOM,
  renderPanel,
  type RenderedPanel,
} from "../../../verify/counterexample/render/renderSvg.ts";

const MARGIN = 16;
/** The space that stays visible on each side of the selected dot. */
const LABEL_ROOM = 140;
const LONGEST_LABEL = 52;
/** The column of descriptions is shown only if this many of its characters are in view. */
const SHORTEST_DESCRIPTION = 36;

interface TimelineProps {
  readonly panel: Panel;
  /** The selected row. Later rows are dimmed. */
  readonly current: number | undefined;
  readonly onChoose: (row: number) => void;
}

export function Timeline({ panel, current, onChoose }: TimelineProps): JSX.Element {
  const area = useRef<HTMLDivElement>(null);
  const available = useWidth(area);
  // The page shows the remarks outside the scrolling area.
  const render = (hasDescriptions: boolean): RenderedPanel => renderPanel({ ...panel, remarks: [] }, hasDescriptions);
  const full = useMemo(() => render(true), [panel]);
  const hasDescriptions = available >= Math.min(full.width, full.textAt + SHORTEST_DESCRIPTION * CHARACTER) + MARGIN;
  const rendered = useMemo(() => (hasDescriptions ? full : render(false)), [full, hasDescriptions]);
  const { svg, header, bands, height, textAt } = rendered;
  const width = Math.max(rendered.width + (hasDescriptions ? 2 * MARGIN : 0), available);
  const labelsEnd = hasDescriptions ? textAt : width - MARGIN;
  const headerHeight = MARGIN + HEADER_BOTTOM + 2;
  useEffect(() => {
    const band = bands[current ?? -1];
    if (area.current === null || band === undefined) return;
    const { scrollTop, scrollLeft, clientHeight, clientWidth } = area.current;
    // Scrolls only as far as needed to show the row below the header.
    const top = band.top - HEADER_BOTTOM;
    const lowest = headerHeight + top + band.height + MARGIN - clientHeight;
    area.current.scrollTop = Math.min(Math.max(scrollTop, lowest), top);
    area.current.scrollLeft = Math.min(Math.max(scrollLeft, band.x + LABEL_ROOM - clientWidth), band.x - LABEL_ROOM);
  }, [current, bands]);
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
        {bands.map(({ x, y }, row) => (
          <text key={`name ${String(row)}`} class="event" x={x + 13} y={arrivesFromRight(row) ? y + 13 : y - 5}>
            {labelOf(panel, row, labelsEnd - x - 13, hasDescriptions)}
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

function useWidth(element: RefObject<HTMLElement | null>): number {
  const [width, setWidth] = useState(0);
  useLayoutEffect(() => {
    const observer = new ResizeObserver(() => setWidth(element.current?.clientWidth ?? 0));
    if (element.current !== null) observer.observe(element.current);
    return () => observer.disconnect();
  }, []);
  return width;
}

/** Names an event within `room` pixels. That of a client includes the payload, because a failure shows there. */
function labelOf({ rows, lifelines }: Panel, index: number, room: number, hasDescriptions: boolean): string {
  const { at = 0, text = "", name = "" } = rows[index] ?? {};
  const characters = Math.min(Math.floor(room / CHARACTER), LONGEST_LABEL);
  // With less room, the full description is close enough.
  const showsPayload = lifelines[at]?.external === true && (characters === LONGEST_LABEL || !hasDescriptions);
  return fit(showsPayload ? text : name.replace(/^#(\w+).*$/, "$1"), characters);
}
