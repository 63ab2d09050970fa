/**
 * Renders rows of equal length. The first `texts` columns are left-aligned; the others hold numbers and are
 * right-aligned.
 */
export function renderTable(rows: readonly (readonly string[])[], indent = "", texts = 1): string {
  const widths = (rows[0] ?? []).map((_, column) => Math.max(...rows.map((row) => (row[column] ?? "").length)));
  return rows
    .map((row) => {
      const cells = row.map((cell, column) =>
        column < texts ? cell.padEnd(widths[column] ?? 0) : cell.padStart(widths[column] ?? 0),
      );
      return `${indent}${cells.join("   ")}`.trimEnd();
    })
    .join("\n");
}
