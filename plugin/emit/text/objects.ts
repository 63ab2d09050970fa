import { LINE_WIDTH } from "./emittedFile.ts";

/** The maximum width of a one-line literal. The rest of the line is reserved for indentation and a property name. */
const OBJECT_WIDTH = LINE_WIDTH - 60;

/** Prints an object literal, on one line if it is short. */
export function printObject(properties: readonly string[]): string {
  const line = `{ ${properties.join(", ")} }`;
  if (line.length <= OBJECT_WIDTH && !line.includes("\n")) return line;
  return ["{", ...properties.flatMap((property) => indented(`${property},`)), "}"].join("\n");
}

/** Prints an array literal, on one line if it is short. */
export function printList(elements: readonly string[]): string {
  const line = `[${elements.join(", ")}]`;
  if (line.length <= OBJECT_WIDTH && !line.includes("\n")) return line;
  return ["[", ...elements.flatMap((element) => indented(`${element},`)), "]"].join("\n");
}

/** Splits text into lines and indents each by one level. */
export function indented(text: string): readonly string[] {
  return text.split("\n").map((line) => `  ${line}`);
}

/** Prints an array of strings on one line. */
export function printStrings(strings: Iterable<string>): string {
  return `[${[...strings].map((text) => JSON.stringify(text)).join(", ")}]`;
}
