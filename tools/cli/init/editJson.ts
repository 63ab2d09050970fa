/** Edits hand-written JSON files, preserving their comments, key order and layout. */
import {
  applyEdits,
  findNodeAtLocation,
  modify,
  parse,
  parseTree,
  printParseErrorCode,
  type JSONPath,
  type Node,
  type ParseError,
} from "jsonc-parser";
import { UsageError } from "../../usageError.ts";

const BYTE_ORDER_MARK = /^\uFEFF/;

/**
 * Parses a JSON object that may contain comments and trailing commas.
 *
 * @param name The file name to use in error messages.
 * @throws UsageError if the text does not parse or is not an object.
 */
export function parseObject(text: string, name: string): { readonly [key: string]: unknown } {
  const errors: ParseError[] = [];
  const value: unknown = parse(text.replace(BYTE_ORDER_MARK, " "), errors, { allowTrailingComma: true });
  const [error] = errors;
  if (error !== undefined) {
    const line = text.slice(0, error.offset).split("\n").length;
    throw new UsageError(
      `${name}:${String(line)} is not valid JSON (${printParseErrorCode(error.error)}). Nothing was changed.`,
    );
  }
  if (!isObject(value)) throw new UsageError(`${name} does not contain a JSON object. Nothing was changed.`);
  return value;
}

export function isObject(value: unknown): value is { readonly [key: string]: unknown } {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

/** Sets the value at `path`. A new key is inserted alphabetically if its siblings are sorted, and otherwise last. */
export function withValue(text: string, path: JSONPath, value: unknown): string {
  if (BYTE_ORDER_MARK.test(text)) return text.charAt(0) + withValue(text.slice(1), path, value);
  const indent = /^[ \t]+/m.exec(text)?.[0] ?? "  ";
  const getInsertionIndex = (keys: string[]): number => placeAmong(keys, text, path);
  // The formatter would break up each line that the edit touches.
  if (hasCrowdedLine(text, path)) {
    const inline = modify(text, path, value, { getInsertionIndex });
    return applyEdits(
      text,
      inline.map((edit) => ({ ...edit, content: edit.content.replace(/^,|,$/, ", ") })),
    );
  }
  const edits = modify(text, path, value, {
    formattingOptions: {
      insertSpaces: !indent.startsWith("\t"),
      tabSize: indent.length,
      eol: text.includes("\r\n") ? "\r\n" : "\n",
    },
    getInsertionIndex,
  });
  return applyEdits(text, edits);
}

/** Tests whether an object on a path, in a file of several lines, has a member that does not begin its line. */
function hasCrowdedLine(text: string, path: JSONPath): boolean {
  const root = text.trim().includes("\n") ? parseTree(text, [], { allowTrailingComma: true }) : undefined;
  const members = path.flatMap((_, depth) => (root && findNodeAtLocation(root, path.slice(0, depth))?.children) ?? []);
  return members.some(({ offset }) => text.slice(text.lastIndexOf("\n", offset) + 1, offset).trim() !== "");
}

/**
 * Chooses the index of a new key. The key is inserted directly after the preceding value, so this skips values with a
 * trailing comment, which the insertion would displace.
 */
function placeAmong(keys: readonly string[], text: string, path: JSONPath): number {
  const isSorted = keys.every((key, i) => i === 0 || (keys[i - 1] ?? "") <= key);
  const next = keys.findIndex((key) => key > String(path.at(-1)));
  const hasComments = /\/[/*]/.test(text);
  const preferred = isSorted && next >= (hasComments ? 1 : 0) ? next : keys.length;
  const root = parseTree(text, [], { allowTrailingComma: true });
  const parent = root && findNodeAtLocation(root, path.slice(0, -1));
  const present = parent?.children ?? [];
  const isFree = ({ offset, length }: Node): boolean => /^\s*,?[ \t]*(?:[\r\n}]|$)/.test(text.slice(offset + length));
  const before = present.slice(0, preferred).findLastIndex(isFree);
  if (before >= 0) return before + 1;
  const leading = text.slice((parent?.offset ?? 0) + 1, present[0]?.offset);
  return leading.trim() === "" ? 0 : preferred;
}
