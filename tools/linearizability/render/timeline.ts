/**
 * Lays out a history with processes from top to bottom and time from left to right. Time is not to scale: each
 * invocation and response takes the next column that leaves room for the label.
 */
import { isOpen, type Operation } from "../history.ts";

export interface OperationBar {
  readonly label: string;
  readonly row: number;
  /** The first column, in characters. An open operation extends to the last column of the timeline. */
  readonly from: number;
  readonly to: number;
  readonly isOpen: boolean;
}

export interface Timeline {
  /** The process of each row. A process with concurrent operations has several rows. */
  readonly rows: readonly string[];
  readonly columns: number;
  readonly drawn: readonly OperationBar[];
}

/** Returns the label of an operation. */
export type Describe<Input, Output> = (input: Input, output: Output | undefined) => string;

interface Edge {
  readonly index: number;
  readonly time: number;
  readonly isCall: boolean;
}

export function layOut<Input, Output>(
  operations: readonly Operation<Input, Output>[],
  describe: Describe<Input, Output>,
): Timeline {
  const labels = operations.map(({ input, output }) => printable(describe(input, output)));
  const edges = edgesOf(operations);
  const { rows, rowOf } = rowsOf(operations, edges);
  const from = new Map<number, number>();
  const to = new Map<number, number>();
  const freeFrom = rows.map(() => 0);
  let column = -1;
  for (const { index, isCall } of edges) {
    const row = rowOf[index] ?? 0;
    const room = (labels[index]?.length ?? 0) + PADDING;
    if (isCall) {
      column = Math.max(column + 1, freeFrom[row] ?? 0);
      from.set(index, column);
    } else {
      column = Math.max(column + 1, (from.get(index) ?? 0) + room);
      to.set(index, column);
      freeFrom[row] = column + 1;
    }
  }
  const open = [...from].filter(([index]) => !to.has(index));
  const end = Math.max(column + 2, ...open.map(([index, start]) => start + (labels[index]?.length ?? 0) + PADDING));
  return {
    rows,
    columns: end + 1,
    drawn: operations.map((operation, index) => ({
      label: labels[index] ?? "",
      row: rowOf[index] ?? 0,
      from: from.get(index) ?? 0,
      to: to.get(index) ?? end,
      isOpen: isOpen(operation),
    })),
  };
}

/** The columns around a label, including the brackets. */
const PADDING = 3;

function edgesOf(operations: readonly Operation[]): readonly Edge[] {
  const edges = operations.flatMap((operation, index): Edge[] => [
    { index, time: operation.invoked, isCall: true },
    ...(isOpen(operation) ? [] : [{ index, time: operation.returned, isCall: false }]),
  ]);
  return edges.sort((a, b) => a.time - b.time || Number(b.isCall) - Number(a.isCall) || a.index - b.index);
}

function rowsOf(
  operations: readonly Operation[],
  edges: readonly Edge[],
): { readonly rows: readonly string[]; readonly rowOf: readonly number[] } {
  const lanes: { readonly process: string; busy: boolean; readonly taken: number[] }[] = [];
  for (const { index, isCall } of edges) {
    const process = printable(String(operations[index]?.process));
    const mine = lanes.filter((lane) => lane.process === process);
    if (isCall) {
      const free = mine.find(({ busy }) => !busy);
      if (free === undefined) lanes.push({ process, busy: true, taken: [index] });
      else {
        free.busy = true;
        free.taken.push(index);
      }
    } else {
      const own = mine.find(({ taken }) => taken.at(-1) === index);
      if (own !== undefined) own.busy = false;
    }
  }
  lanes.sort((a, b) => a.process.localeCompare(b.process, "en", { numeric: true }));
  const rowOf: number[] = [];
  for (const [row, { taken }] of lanes.entries()) for (const index of taken) rowOf[index] = row;
  return { rows: lanes.map(({ process }) => process), rowOf };
}

/** Replaces characters that would break a line or change its direction. */
function printable(text: string): string {
  return text.replace(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}\p{Cs}]/gu, "\uFFFD");
}
