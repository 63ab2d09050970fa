/** Prints data as a literal. */
import { LINE_WIDTH } from "./emittedFile.ts";

/** An expression among the data. No text of an author can be mistaken for one. */
export class Expression {
  constructor(readonly code: string) {}
}

type PrintKey = (name: string) => string;

/** Prints JSON with every value on one line if it fits in `width` columns. */
export function printJson(value: unknown, indent: string, width: number, printKey: PrintKey = JSON.stringify): string {
  if (value instanceof Expression) return value.code;
  if (typeof value !== "object" || value === null) return JSON.stringify(value);
  const inner = `${indent}  `;
  const items = printItems(value, inner, printKey);
  const [open, close] = Array.isArray(value) ? (["[", "]"] as const) : (["{", "}"] as const);
  const line = `${open}${items.join(", ")}${close}`;
  if (items.length === 0 || (line.length <= width && !line.includes("\n"))) return line;
  return `${open}\n${inner}${items.join(`,\n${inner}`)}\n${indent}${close}`;
}

export function printItems(value: object, indent: string, printKey: PrintKey = JSON.stringify): readonly string[] {
  return Object.entries(value).flatMap(([name, item]) => {
    const label = Array.isArray(value) ? "" : `${printKey(name)}: `;
    const width = LINE_WIDTH - indent.length - label.length - 1;
    return item === undefined ? [] : [label + printJson(item, indent, width, printKey)];
  });
}
