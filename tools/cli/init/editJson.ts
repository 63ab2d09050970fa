/** Changes in JSON files that people write: comments, order and layout stay as they are. */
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
 * The value of a JSON text, which may have comments and trailing commas.
 *
 * @param name How the file is called in front of people.
 * @throws Mistake when it does not parse, or is no object.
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

/** The text with a value at a path. A new key comes last, or where the alphabet wants it if it has ordered the others. */
export function withValue(text: string, path: JSONPath, value: unknown): string {
  if (BYTE_ORDER_MARK.test(text)) return text.charAt(0) + withValue(text.slice(1), path, value);
  const indent = /^[ \t]+/m.exec(text)?.[0] ?? "  ";
  const edits = modify(text, path, value, {
    formattingOptions: {
      insertSpaces: !indent.startsWith("\t"),
      tabSize: indent.length,
      eol: text.includes("\r\n") ? "\r\n" : "\n",
    },
    getInsertionIndex: (keys) => placeAmong(keys, text, path),
  });
  return applyEdits(text, edits);
}

/** A key is put right behind the value before it: not where a comment follows that value, which would change its place. */
function placeAmong(keys: readonly string[], text: string, path: JSONPath): number {
  const isSorted = keys.every((key, i) => i === 0 || (keys[i - 1] ?? "") <= key);
  const next = keys.findIndex((key) => key > String(path.at(-1)));
  const hasComments = /\/[/*]/.test(text);
  const wanted = isSorted && next >= (hasComments ? 1 : 0) ? next : keys.length;
  const root = parseTree(text, [], { allowTrailingComma: true });
  const parent = root && findNodeAtLocation(root, path.slice(0, -1));
  const present = parent?.children ?? [];
  const isFree = ({ offset, length }: Node): boolean => /^\s*,?[ \t]*(?:[\r\n}]|$)/.test(text.slice(offset + length));
  const before = present.slice(0, wanted).findLastIndex(isFree);
  if (before >= 0) return before + 1;
  const leading = text.slice((parent?.offset ?? 0) + 1, present[0]?.offset);
  return leading.trim() === "" ? 0 : wanted;
}
