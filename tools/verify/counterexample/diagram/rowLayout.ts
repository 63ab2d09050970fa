/** Converts a sequence of events to rows, and connects each arrow to the row of its send. */
import type { DeployedInstance } from "../../../../runtime/index.ts";
import type { LogicalMessage } from "../../../simulator/index.ts";
import type { Arrow, Row } from "./diagram.ts";
import type { Lifelines } from "./lifelines.ts";

/** A row whose lifeline and arrow are not resolved yet. */
export interface PanelEvent extends Omit<Row, "at" | "arrow"> {
  readonly where: DeployedInstance;
  /** The message that this event consumed, if any. */
  readonly message?: LogicalMessage | undefined;
  /** The earlier event that caused this one, if it is not the event that sent `message`. */
  readonly cause?: PanelEvent | undefined;
  readonly sent: readonly LogicalMessage[];
}

export function layOutRows(events: readonly PanelEvent[], lifelines: Lifelines): readonly Row[] {
  const rowOf = new Map<PanelEvent, number>();
  const sentIn = new Map<LogicalMessage, number>();
  events.forEach((panelEvent, row) => {
    rowOf.set(panelEvent, row);
    for (const message of panelEvent.sent) if (!sentIn.has(message)) sentIn.set(message, row);
  });
  const arrowFrom = (row: number | undefined, message: LogicalMessage | undefined): Arrow | undefined => {
    const from = row === undefined ? undefined : events[row];
    if (from !== undefined) return { lifeline: lifelines.indexOf(from.where), row };
    const lifeline = message && lifelines.ofNode(message.from);
    return lifeline === undefined ? undefined : { lifeline, row: undefined };
  };
  return events.map(({ where, message, cause, sent: _, ...rest }) => {
    const row = cause === undefined ? message && sentIn.get(message) : rowOf.get(cause);
    return { ...rest, at: lifelines.indexOf(where), arrow: arrowFrom(row, message) };
  });
}
