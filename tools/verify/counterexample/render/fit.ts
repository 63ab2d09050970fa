import type { Detail, Row } from "../diagram/diagram.ts";

/** Returns a row's text, followed by the number of the sending activation if it has one. */
export function textOf({ text, arrow, number }: Row, rows: readonly Row[], width: number): string {
  const sender = arrow?.row === undefined ? undefined : rows[arrow.row]?.number;
  const from = sender === undefined || sender === number ? "" : ` from (${String(sender)})`;
  return `${fit(text, width - from.length)}${from}`;
}

export function linesOf({ text }: Detail, width: number): readonly string[] {
  return fold(text, width - 2).map((line, i) => `${i === 0 ? "→" : " "} ${line}`);
}

/** Truncates text to `width` characters, ending in an ellipsis if necessary. */
export function fit(text: string, width: number): string {
  const characters = Array.from(oneLine(text));
  return characters.length <= width ? characters.join("") : `${characters.slice(0, Math.max(width - 1, 0)).join("")}…`;
}

/** Wraps text to `width` (at least 1), breaking between words where possible. */
export function fold(text: string, width: number): readonly string[] {
  const lines: string[] = [];
  let line = "";
  for (const word of oneLine(text).split(" ")) {
    const longer = line === "" ? word : `${line} ${word}`;
    if (longer.length <= width) {
      line = longer;
      continue;
    }
    if (line !== "") lines.push(line);
    let rest = word;
    for (; rest.length > width; rest = rest.slice(width)) lines.push(rest.slice(0, width));
    line = rest;
  }
  return [...lines, line];
}

/** Replaces control characters, which a payload may contain and which would corrupt the layout. */
function oneLine(text: string): string {
  return text.replace(/[\p{Cc}\u2028\u2029]/gu, "·");
}
