/** Reduces a diagram to the rows that explain its violation. */
import { coordinationKind } from "../../../../runtime/index.ts";
import type { Diagram, Panel, Row } from "./diagram.ts";

export interface Excerpt {
  readonly diagram: Diagram;
  /** The number of activations of the rewritten run that have no row in it. */
  readonly omitted: number;
}

/** Keeps the relevant activations with their inputs and outputs, and of the original only those that differ. */
export function excerptOf(diagram: Diagram): Excerpt {
  const { rows } = diagram.rewritten;
  const isRelevant = (row: Row | undefined): boolean =>
    row?.number !== undefined && diagram.relevant.includes(row.number);
  const inputs = new Set(rows.filter(isRelevant).map(({ arrow }) => arrow?.row));
  const isShown = (row: Row, index: number): boolean => {
    if (row.number !== undefined) return isRelevant(row) && !isOnlyCoordination(row);
    const isCrash = row.mark === "fault" && !row.lost;
    return isCrash || row.mark === "difference" || inputs.has(index) || isRelevant(rows[row.arrow?.row ?? -1]);
  };
  const rewritten = withRows(diagram.rewritten, isShown);
  const original = withRows(diagram.original, ({ mark }) => mark === "difference");
  const omitted = countActivations(diagram.rewritten) - countActivations(rewritten);
  return { diagram: { ...diagram, rewritten, original }, omitted };
}

function isOnlyCoordination({ name, details }: Row): boolean {
  return coordinationKind(name) !== undefined && details.length === 0;
}

function countActivations({ rows }: Panel): number {
  return new Set(rows.flatMap(({ number }) => number ?? [])).size;
}

/** Also drops the lifelines that no remaining row or arrow touches. */
function withRows({ heading, lifelines, rows, remarks }: Panel, isShown: (row: Row, index: number) => boolean): Panel {
  const shown = rows.filter(isShown);
  const used = lifelines.flatMap((_, index) =>
    shown.some(({ at, arrow }) => at === index || arrow?.lifeline === index) ? [index] : [],
  );
  const renumber = ({ at, arrow, ...rest }: Row): Row => {
    const source = shown.findIndex((row) => row === rows[arrow?.row ?? -1]);
    const from = arrow && { lifeline: used.indexOf(arrow.lifeline), row: source < 0 ? undefined : source };
    return { ...rest, at: used.indexOf(at), arrow: from };
  };
  return {
    heading,
    lifelines: lifelines.filter((_, index) => used.includes(index)),
    rows: shown.map(renumber),
    remarks,
  };
}
