import { styleText } from "node:util";

const STYLES = ["bold", "dim", "red", "green", "yellow", "blue", "cyan"] as const;

export type Colours = Readonly<Record<(typeof STYLES)[number], (text: string) => string>> & {
  readonly isColorSupported: boolean;
};

/** Returns the colour functions. If `enabled` is false, they return their input unchanged. */
export function coloursFor(enabled: boolean): Colours {
  const paints = STYLES.map((style) => [
    style,
    (text: string): string => (enabled ? styleText(style, text, { validateStream: false }) : text),
  ]);
  return { ...Object.fromEntries(paints), isColorSupported: enabled } as Colours;
}

/** The width of terminal output, in columns. */
export const WIDTH = 100;

/**
 * Wraps prose at `width` columns, and preserves existing line breaks.
 *
 * @param following The indentation of continuation lines.
 */
export function wrap(text: string, indent = "", following = indent, width = WIDTH): string {
  return text
    .split("\n")
    .map((line) => wrapLine(line, indent, following, width))
    .join("\n");
}

function wrapLine(line: string, indent: string, following: string, width: number): string {
  const [first = "", ...words] = line.split(" ");
  const lines: string[] = [];
  let current = indent + first;
  for (const word of words) {
    const longer = `${current} ${word}`;
    if (longer.length > width) {
      lines.push(current);
      current = following + word;
    } else {
      current = longer;
    }
  }
  return [...lines, current].join("\n").trimEnd();
}

/** Indents every non-empty line. */
export function indented(text: string, by: string): string {
  return text.replace(/^(?=.)/gm, by);
}

/** Prints a number with its noun, as in `1 error` or `2 errors`. */
export function count(n: number, singular: string, many = `${singular}s`): string {
  return `${String(n)} ${n === 1 ? singular : many}`;
}
