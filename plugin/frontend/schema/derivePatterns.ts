/**
 * Turns the tests of strings in a protocol's source into patterns, so that generated clients reach the code behind them.
 * A parser or a verifier usually stands behind several, and no random string passes those:
 *
 *     const parts = token.split(".");
 *     if (!token.startsWith(PREFIX) || parts.length !== 3) return undefined;
 *     return verify(token); // may throw
 *
 * This file goes by names alone, because a wrong guess costs only a few generated values.
 */
import { ts } from "ts-morph";
import type { StringPattern } from "../../../decorators/schema.ts";
import { cached } from "../../model/lookUp.ts";
import { unwrapped } from "../syntax/references.ts";

/** A test that is no regular expression. `subject` is the string that it tests. */
type Test = { readonly subject: ts.Expression } & (
  | { readonly kind: "startsWith" | "endsWith" | "includes"; readonly text: string }
  | { readonly kind: "length"; readonly count: number }
  | { readonly kind: "parts"; readonly separator: string; readonly count: number }
);

/** The expressions that each variable or parameter may hold, by its name. */
type Sources = ReadonlyMap<string, readonly ts.Expression[]>;

/** Ordinary values are often shorter than the least length, and a run has no room for more than the greatest. */
const LENGTHS = { min: 3, max: 999 };
const MAX_PARTS = 16;
const FREE = "[a-z]+";

const JSON_VALUE = String.raw`(?:[12]|"a"|null|\[1\]|\{"a":1\})`;
/** Some of these dates have a month that does not exist. */
const DATE_TEXT = String.raw`2027-[01][1-4]-[01]1`;
/** By parser, texts whose values may contradict the type that code assumes. Few ordinary strings would parse at all. */
const PARSED_TEXTS: ReadonlyMap<string, string> = new Map([
  ["JSON.parse", String.raw`\{"a":${JSON_VALUE},"b":${JSON_VALUE}\}|\[${JSON_VALUE},${JSON_VALUE}\]|${JSON_VALUE}`],
  ["Date", DATE_TEXT],
  ["Date.parse", DATE_TEXT],
]);

/** @param syntax All nodes of the protocol's modules that a handler may evaluate. */
export function derivePatterns(syntax: readonly ts.Node[]): readonly StringPattern[] {
  const sources = findSources(syntax);
  const tests = syntax.flatMap((node) => testOf(node, sources) ?? []);
  const byProperty = new Map<string, Test[]>();
  for (const test of tests) {
    for (const name of namesOf(test.subject, sources)) cached(byProperty, name, () => []).push(test);
  }
  const unwritten = (source: string, words: readonly string[]): StringPattern => {
    return { source, flags: "", words, isWritten: false };
  };
  const combinations = [...byProperty].filter(([, applied]) => applied.length > 1);
  return [
    ...syntax.flatMap((node) => writtenPattern(node, sources) ?? []),
    ...syntax.filter(ts.isCallOrNewExpression).flatMap(({ expression, arguments: args }) => {
      const [source, text] = [PARSED_TEXTS.get(expression.getText()), args?.[0]];
      if (source === undefined || text === undefined || ts.isStringLiteralLike(text)) return [];
      return [unwritten(source, wordsOf(text.getText(), namesOf(text, sources)))];
    }),
    ...tests.map((test) => unwritten(passOne(test), wordsOf(test.subject.getText(), namesOf(test.subject, sources)))),
    ...combinations.map(([name, applied]) => unwritten(passAll(applied), [name.toLowerCase()])),
  ];
}

function findSources(syntax: readonly ts.Node[]): Sources {
  const sources = new Map<string, ts.Expression[]>();
  const parameters = new Map<string, readonly ts.ParameterDeclaration[]>();
  const add = (name: ts.Node | undefined, value: ts.Expression | undefined): void => {
    if (name && value && ts.isMemberName(name)) cached(sources, name.text, () => []).push(unwrapped(value));
  };
  for (const node of syntax) {
    if (ts.isVariableDeclaration(node) || ts.isPropertyDeclaration(node)) add(node.name, node.initializer);
    if (ts.isFunctionLike(node)) parameters.set(nameOfFunction(node), node.parameters);
  }
  for (const { expression, arguments: args } of syntax.filter(ts.isCallExpression)) {
    const declared = parameters.get(lastName(expression) ?? "?") ?? [];
    for (const [i, parameter] of declared.entries()) add(parameter.name, args[i]);
  }
  return sources;
}

/** In `const open = pure((text) => …)`, the variable names the function. */
function nameOfFunction(node: ts.SignatureDeclaration): string {
  const isWrapped = ts.isCallExpression(node.parent) && ts.isIdentifier(node.parent.expression);
  const owner = isWrapped ? node.parent.parent : node.parent;
  const name = ts.isVariableDeclaration(owner) ? owner.name : node.name;
  return name && ts.isMemberName(name) ? name.text : "";
}

function lastName(node: ts.Expression): string | undefined {
  if (ts.isPropertyAccessExpression(node)) return node.name.text;
  return ts.isIdentifier(node) ? node.text : undefined;
}

/** Lists an expression and those from which it may have got its value, such as `m.voucher` for a parameter `text`. */
function originsOf(start: ts.Expression, sources: Sources): readonly ts.Expression[] {
  const found = new Set([unwrapped(start)]);
  for (const node of found) for (const source of sources.get(lastName(node) ?? "") ?? []) found.add(source);
  return [...found];
}

function namesOf(subject: ts.Expression, sources: Sources): readonly string[] {
  return [...new Set(originsOf(subject, sources).flatMap((origin) => lastName(origin) ?? []))];
}

function textOf(node: ts.Expression | undefined, sources: Sources): string | undefined {
  return node && originsOf(node, sources).find(ts.isStringLiteralLike)?.text;
}

function testOf(node: ts.Node, sources: Sources): Test | undefined {
  if (ts.isBinaryExpression(node))
    return lengthTest(node.left, node.right, sources) ?? lengthTest(node.right, node.left, sources);
  if (ts.isVariableDeclaration(node) && ts.isArrayBindingPattern(node.name) && node.initializer !== undefined)
    return partsTest(node.initializer, node.name.elements.length, sources);
  if (!ts.isCallExpression(node) || !ts.isPropertyAccessExpression(node.expression)) return undefined;
  const { expression: subject, name } = node.expression;
  const kind = (["startsWith", "endsWith", "includes"] as const).find((method) => method === name.text);
  const text = kind && textOf(node.arguments[0], sources);
  return kind === undefined || text === undefined ? undefined : { kind, subject, text };
}

function lengthTest(length: ts.Expression, limit: ts.Expression, sources: Sources): Test | undefined {
  if (!ts.isPropertyAccessExpression(length) || length.name.text !== "length") return undefined;
  const count = Number(originsOf(limit, sources).find(ts.isNumericLiteral)?.text);
  if (!Number.isInteger(count)) return undefined;
  const subject = length.expression;
  const isLimit = count >= LENGTHS.min && count <= LENGTHS.max;
  return partsTest(subject, count, sources) ?? (isLimit ? { kind: "length", subject, count } : undefined);
}

function partsTest(list: ts.Expression, count: number, sources: Sources): Test | undefined {
  if (count < 2 || count > MAX_PARTS) return undefined;
  for (const { expression: callee, arguments: args } of originsOf(list, sources).filter(ts.isCallExpression)) {
    if (!ts.isPropertyAccessExpression(callee) || callee.name.text !== "split") continue;
    const separator = textOf(args[0], sources);
    if (separator !== undefined) return { kind: "parts", subject: callee.expression, separator, count };
  }
  return undefined;
}

function passOne(test: Test): string {
  switch (test.kind) {
    case "startsWith":
      return escape(test.text) + FREE;
    case "endsWith":
      return FREE + escape(test.text);
    case "includes":
      return FREE + escape(test.text) + FREE;
    case "length":
      return `\\w{${String(test.count)}}\\w?`;
    case "parts":
      return Array.from({ length: test.count }, () => FREE).join(escape(test.separator));
  }
}

/** Passes the first test of each kind. The filling is valid as hexadecimal and as Base64. */
function passAll(tests: readonly Test[]): string {
  const textFor = (kind: Test["kind"]): string => {
    const test = tests.find((candidate) => candidate.kind === kind);
    return test !== undefined && "text" in test ? test.text : "";
  };
  const [prefix, infix, suffix] = [textFor("startsWith"), textFor("includes"), textFor("endsWith")];
  const parts = tests.find((test) => test.kind === "parts");
  const missingParts = parts === undefined ? 0 : parts.count - (prefix + infix + suffix).split(parts.separator).length;
  const end = `${parts?.separator ?? ""}a`.repeat(Math.max(0, missingParts)) + (infix && `${infix}a`) + suffix;
  const length = tests.find((test) => test.kind === "length")?.count ?? 0;
  const filling = Math.max(1, length - prefix.length - end.length);
  return `${escape(prefix)}[0-9a-f]{${String(filling)}}[0-9a-f]?${escape(end)}`;
}

function escape(text: string): string {
  return text.replaceAll(/\W/g, "\\$&");
}

function writtenPattern(node: ts.Node, sources: Sources): StringPattern | undefined {
  const create = (source: string, flags: string, near: ts.Node): StringPattern => {
    const text = near.getText().replace(source, "");
    return { source, flags, words: wordsOf(text, subjectsOf(node, near, sources)), isWritten: true };
  };
  if (ts.isRegularExpressionLiteral(node)) {
    const end = node.text.lastIndexOf("/");
    return create(node.text.slice(1, end), node.text.slice(end + 1), node.parent.parent);
  }
  if (!ts.isCallOrNewExpression(node) || node.expression.getText() !== "RegExp") return undefined;
  const argument = node.arguments?.[0];
  return argument && ts.isStringLiteralLike(argument) ? create(argument.text, "", node.parent) : undefined;
}

/** Names what `/…/.test(text)` may test. */
function subjectsOf(pattern: ts.Node, near: ts.Node, sources: Sources): readonly string[] {
  const [subject] = ts.isCallExpression(near) && near.expression === pattern.parent ? near.arguments : [];
  return subject === undefined ? [] : namesOf(subject, sources);
}

function wordsOf(code: string, otherNames: readonly string[]): readonly string[] {
  const names = [...(code.match(/\w+/g) ?? []), ...otherNames];
  const words = names.flatMap((name) => [name, ...name.split(/_|(?<=[a-z])(?=[A-Z])/)]);
  return [...new Set(words.map((word) => word.toLowerCase()))];
}
