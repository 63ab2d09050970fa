import type { Operation } from "../history.ts";
import { layOut, type Describe } from "./timeline.ts";

/**
 * Renders a history as text, with a line per process. An open operation has no closing bracket.
 *
 * ```text
 * 0  [write 1  ]
 * 1             [read → 1  ]
 * ```
 */
export function renderHistory<Input, Output>(
  operations: readonly Operation<Input, Output>[],
  describe: Describe<Input, Output>,
): string {
  const { rows, columns, drawn } = layOut(operations, describe);
  const width = Math.max(0, ...rows.map((row) => row.length));
  const lines = rows.map((row) => ({ name: row.padStart(width), cells: Array.from({ length: columns }, () => " ") }));
  for (const { row, from, to, label, isOpen } of drawn) {
    const cells = lines[row]?.cells;
    if (cells === undefined) continue;
    const inside = label.padEnd(to - from - 1, isOpen ? "·" : " ");
    const text = `[${inside}${isOpen ? "·" : "]"}`;
    for (let i = 0; i < text.length; i++) cells[from + i] = text.charAt(i);
  }
  return lines.map(({ name, cells }) => `${name}  ${cells.join("")}`.trimEnd()).join("\n");
}
