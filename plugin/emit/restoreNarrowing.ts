/**
 * A moved statement may rely on a test that stays upstream, as `m.user.nick` does after
 * `if (m.user.nick === undefined) return`. The value is the same, but TypeScript no longer knows its type. This pass
 * asserts the type that the expression has in the author's source, and repeats the author's directives that suppress an
 * error. It runs only on files that do not type-check, and the result is checked again.
 */
import { decodedMappings, encodedMappings, originalPositionFor, TraceMap } from "@jridgewell/trace-mapping";
import { posix } from "node:path";
import { ts } from "ts-morph";
import { isNonPublic } from "../frontend/desugar/nodes.ts";
import { contains } from "../frontend/syntax/contains.ts";
import { childrenOf } from "../frontend/syntax/walk.ts";
import { linesOf } from "../loader/lines.ts";
import type { OpenProject } from "../frontend/project/project.ts";
import { FORMAT } from "../frontend/regions/types.ts";
import { isAssigned, isWrapper } from "../frontend/syntax/references.ts";
import { isScalar } from "../frontend/types/typeKinds.ts";
import type { EmittedError } from "./checkEmitted.ts";
import type { EmittedFile } from "./text/emittedFile.ts";
import { largestNodes } from "./text/ranges.ts";
import { parseType, rewriteType } from "./text/typeSyntax.ts";

/** Text to insert. `line` and `character` count from 0. */
interface Insertion extends ts.LineAndCharacter {
  readonly at: number;
  readonly text: string;
}

function insert(file: ts.SourceFile, at: number, text: string): Insertion {
  return { at, text, ...file.getLineAndCharacterOfPosition(at) };
}

/** Returns the changed files, or undefined if no error is due to a lost narrowing or directive. */
export function restoreNarrowing(
  open: OpenProject,
  files: readonly EmittedFile[],
  errors: readonly EmittedError[],
): readonly EmittedFile[] | undefined {
  const sources = files.filter(({ path }) => !path.endsWith(".map"));
  const texts = new Map(sources.map(({ path, text }) => [posix.join(open.root, path), text]));
  const { program } = open.withTexts(texts);
  const changed = sources.flatMap(({ path, text }) => {
    const file = program.getSourceFile(posix.join(open.root, path));
    const map = files.find((emitted) => emitted.path === `${path}.map`);
    const own = errors.filter(({ emitted }) => emitted.file === path);
    if (file === undefined || own.length === 0) return [];
    const errorOffsets = own.map(({ emitted }) => emitted.start);
    const insertions = (
      map === undefined
        ? narrowKeyArguments(program, file, own)
        : [
            ...restoreDirectives(program, open.root, file, own),
            ...findInsertions(program, file, new TraceMap(map.text), errorOffsets),
          ]
    ).toSorted((a, b) => b.at - a.at);
    const restored = insertions.reduce(
      (all, insertion) => all.slice(0, insertion.at) + insertion.text + all.slice(insertion.at),
      text,
    );
    // Inserted text could join a neighbouring token or statement, and the errors must then stand.
    if (insertions.length === 0 || behaviourOf(restored) !== behaviourOf(text)) return [];
    return [
      { path, text: restored },
      ...(map === undefined ? [] : [{ path: map.path, text: shiftMap(map.text, insertions) }]),
    ];
  });
  if (changed.length === 0) return undefined;
  return files.map((file) => ({ ...file, ...changed.find(({ path }) => path === file.path) }));
}

/** Describes the syntax tree of a file without its assertions, annotations with `any`, parentheses and comments. */
function behaviourOf(text: string): string {
  const describe = (node: ts.Node): unknown => {
    if (isWrapper(node)) return describe(node.expression);
    if (ts.isShorthandPropertyAssignment(node))
      return describe(ts.factory.createPropertyAssignment(node.name, node.name));
    const { text: own, operator } = node as { readonly text?: string; readonly operator?: ts.SyntaxKind };
    const parts = childrenOf(node).filter(({ kind }) => kind !== ts.SyntaxKind.AnyKeyword);
    return [node.kind, own, operator, ts.isOptionalChain(node), ...parts.map(describe)];
  };
  return JSON.stringify(ts.createSourceFile("restored.ts", text, ts.ScriptTarget.Latest).statements.map(describe));
}

/**
 * The routing table declares keys by their primitive types, and a key function may accept fewer values, such as a union
 * of literals, or those that a test in the handler admits. The runtime tolerates an exception for the others.
 */
function narrowKeyArguments(
  program: ts.Program,
  file: ts.SourceFile,
  errors: readonly EmittedError[],
): readonly Insertion[] {
  const checker = program.getTypeChecker();
  const isTooWide = (argument: ts.Expression): boolean => {
    const [actual, expected] = [checker.getTypeAtLocation(argument), checker.getContextualType(argument)];
    return expected !== undefined && !checker.isTypeAssignableTo(actual, expected);
  };
  const assert = (node: ts.Node): readonly Insertion[] =>
    isReference(node)
      ? [insert(file, node.end, " as never")]
      : [insert(file, node.getStart(), "("), insert(file, node.end, ") as never")];
  return errors
    .flatMap(({ emitted }) => largestNodes({ ...emitted, file }))
    .flatMap((node) => {
      const { parent } = node;
      if (ts.isCallExpression(parent)) return parent.arguments.filter(isTooWide).flatMap(assert);
      if (ts.isArrayLiteralExpression(parent)) return ts.isExpression(node) && isTooWide(node) ? assert(node) : [];
      // The result of a function may be missing, or of another type, where the handler would not use it.
      const result = ts.isPropertyAccessExpression(parent) ? parent.expression : node;
      const isOperand = result !== node || !ts.isArrowFunction(parent);
      return ts.isCallExpression(result) && isOperand
        ? [insert(file, result.getStart(), "("), insert(file, result.end, " as any)")]
        : [];
    });
}

function isHidden(name: ts.MemberName, checker: ts.TypeChecker): boolean {
  return isNonPublic(checker.getSymbolAtLocation(name)?.valueDeclaration);
}

/** Finds the narrowed references in the members that contain the errors. */
function findInsertions(
  program: ts.Program,
  file: ts.SourceFile,
  map: TraceMap,
  errors: readonly number[],
): readonly Insertion[] {
  const checker = program.getTypeChecker();
  const visit = (node: ts.Node): readonly Insertion[] => {
    if (ts.isTypeNode(node) || (ts.isClassElement(node) && !errors.some((at) => node.pos <= at && at < node.end)))
      return [];
    // A value that has the type of the role is `this`, but the component is another class, and may not see the role's
    // members.
    if (ts.isPropertyAccessExpression(node) && errors.includes(node.name.getStart()) && isHidden(node.name, checker))
      return [
        insert(file, node.getStart(), "("),
        ...visit(node.expression),
        insert(file, node.expression.end, " as any)"),
      ];
    if (errors.includes(node.getStart())) {
      // A callback of a value that has become `any` has no types to infer.
      const isUntypedParameter = ts.isParameter(node) && node.type === undefined;
      if (
        isUntypedParameter &&
        checker.getTypeAtLocation(node).flags & ts.TypeFlags.Any &&
        hasAssertedReceiver(node.parent)
      )
        return node.pos === node.parent.pos
          ? [insert(file, node.getStart(), "("), insert(file, node.end, ": any)")]
          : [insert(file, node.name.end, ": any")];
      if (ts.isShorthandPropertyAssignment(node) && isMistyped(node.name, checker))
        return [insert(file, node.end, `: ${node.name.text}! as never`)];
      if (ts.isPropertyAssignment(node) && isMistyped(node.initializer, checker))
        return [insert(file, node.initializer.getStart(), "("), insert(file, node.end, ") as never")];
    }
    const inner = childrenOf(node).flatMap(visit);
    const original = inner.length === 0 && isReference(node) ? originalOf(node, map, program) : undefined;
    if (original === undefined) return inner;
    const assertion = assertionFor(node, original, checker);
    if (assertion === undefined) return [];
    const [opening, closing] =
      assertion === "!" ? ["", file.text[node.end] === "=" ? "! " : "!"] : ["(", ` ${assertion})`];
    if (ts.isShorthandPropertyAssignment(node.parent))
      return [insert(file, node.end, `: ${opening}${node.getText()}${closing}`)];
    if (opening === "") return [insert(file, node.end, closing)];
    const start = insert(file, node.getStart(), followsOpenStatement(node) ? ";(" : opening);
    if (!ts.isOptionalChain(node) || !ts.isOptionalChain(node.parent)) return [start, insert(file, node.end, closing)];
    return [
      start,
      assertRoot(node, printInScope(checker.getTypeAtLocation(original).getNonNullableType(), node, checker)),
    ];
  };
  return visit(file);
}

/** Tests whether the call that receives a callback has been given `any`, and does not merely await an assertion. */
function hasAssertedReceiver({ parent }: ts.Node): boolean {
  return contains(ts.findAncestor(parent, ts.isStatement) ?? parent, ({ kind }) => kind === ts.SyntaxKind.AnyKeyword);
}

/** Parentheses would end an optional chain, so the object before its first `?.` gets a type that leads to `type`. */
function assertRoot(node: ts.Node, type: string): Insertion {
  if (!ts.isOptionalChain(node)) return insert(node.getSourceFile(), node.end, ` as unknown as ${type})`);
  return assertRoot(node.expression, ts.isPropertyAccessExpression(node) ? `{ ${node.name.text}: ${type} }` : "any");
}

/** Tests whether an expression begins a statement whose predecessor has no semicolon, and would take `(` for a call. */
function followsOpenStatement(node: ts.Node): boolean {
  const statement = ts.findAncestor(node, ts.isExpressionStatement);
  const isListed = statement?.pos === node.pos && "statements" in statement.parent;
  return isListed && !";{:".includes(node.getSourceFile().text.charAt(node.pos - 1));
}

/** Returns the assertion that gives a reference the type of its original, unless it needs none. */
function assertionFor(node: ts.Node, original: ts.Node, checker: ts.TypeChecker): string | undefined {
  const [now, before] = [checker.getTypeAtLocation(node), checker.getTypeAtLocation(original)];
  const as = (type: ts.Type): string => `as ${printInScope(type, node, checker)}`;
  // An earlier round has added the assertion.
  if (isWrapper(node.parent) && node.parent.kind !== original.parent.kind) return undefined;
  const symbol = checker.getSymbolAtLocation(
    ts.isElementAccessExpression(original) && ts.isLiteralExpression(original.argumentExpression)
      ? original.argumentExpression
      : original,
  );
  if (checker.isTypeAssignableTo(now, before)) {
    // The literals of a constant without an annotation widen where it is used, but those of a parameter do not.
    const widened = checker.getBaseTypeOfLiteralType(before);
    const expected = ts.isExpression(original) ? checker.getContextualType(original) : undefined;
    const declared = symbol?.valueDeclaration;
    const isInferred = declared !== undefined && ts.isVariableDeclaration(declared) && declared.type === undefined;
    const widens =
      expected === undefined ? ts.isArrayLiteralExpression(node.parent) : checker.isTypeAssignableTo(widened, expected);
    const hasWidenedInSource = widens && isInferred && isScalar(before);
    return hasWidenedInSource && !checker.isTypeAssignableTo(widened, now) ? as(widened) : undefined;
  }
  // An object type may also be wider because the forward omits columns, which needs no assertion.
  const wasNarrowed = symbol !== undefined && !checker.isTypeAssignableTo(checker.getTypeOfSymbol(symbol), before);
  if (!wasNarrowed && !now.isUnion() && (now.flags & ts.TypeFlags.Unknown) === 0) return undefined;
  // The forward declares the type of the first use, and another use may be narrowed differently.
  if (!checker.isTypeAssignableTo(before, now)) return wasNarrowed ? `as unknown ${as(before)}` : undefined;
  return checker.isTypeAssignableTo(now.getNonNullableType(), before) ? "!" : as(before);
}

/**
 * Prints a type with the names that are in scope at a node. A component copies only the private types that its code
 * names, and a guard upstream may have been the only use of one. An alias is then expanded, and any other such type
 * becomes `any`.
 */
function printInScope(type: ts.Type, node: ts.Node, checker: ts.TypeChecker): string {
  const isMissing = (part: ts.Node): boolean =>
    ts.isTypeReferenceNode(part) &&
    checker.resolveName(
      part.getFirstToken()?.getText() ?? "",
      node,
      ts.SymbolFlags.Type | ts.SymbolFlags.Namespace,
      false,
    ) === undefined;
  const named = checker.typeToString(type, node, FORMAT);
  const text = isMissing(parseType(named))
    ? checker.typeToString(type, node, FORMAT | ts.TypeFormatFlags.InTypeAlias)
    : named;
  return rewriteType(text, (part) => (isMissing(part) ? "any" : undefined));
}

/**
 * Lets a directive of the author cover the parts of its line, which hoisting may have put on other lines and in two
 * files.
 */
function restoreDirectives(
  program: ts.Program,
  root: string,
  file: ts.SourceFile,
  errors: readonly EmittedError[],
): readonly Insertion[] {
  const insertions = errors.flatMap(({ code, emitted, original }) => {
    if (code === UNUSED_DIRECTIVE) return [insert(file, file.text.indexOf("@", emitted.start), "@ts-ignore ")];
    const source = original && program.getSourceFile(posix.join(root, original.file));
    const isSuppressed = DIRECTIVE.test(linesOf(source?.text ?? "")[(original?.line ?? 0) - 2] ?? "");
    const previousLineEnd = emitted.start - emitted.column;
    // A comment inside a template would become a part of its text.
    return isSuppressed && !isInsideToken(file, previousLineEnd)
      ? [insert(file, previousLineEnd, " // @ts-ignore")]
      : [];
  });
  return [...new Map(insertions.map((insertion) => [insertion.at, insertion])).values()];
}

function isInsideToken(node: ts.Node, at: number): boolean {
  if (at <= node.getStart() || node.end <= at) return false;
  return ts.isToken(node) || node.forEachChild((child) => isInsideToken(child, at)) === true;
}

/**
 * A directive may follow code on its line. A match inside a string is harmless, because it only suppresses a type
 * error.
 */
const DIRECTIVE = /\/[/*]\s*@ts-(?:ignore|expect-error)/;
const UNUSED_DIRECTIVE = 2578;

/**
 * Tests for a forwarded value that has the receiver's type wherever the receiver uses it. The moved statement may be
 * the one that narrows the value, or knows that it is assigned. Two copies of an unexported nominal type, such as a
 * brand, are also unrelated.
 */
function isMistyped(value: ts.Expression, checker: ts.TypeChecker): boolean {
  const [actual, expected] = [checker.getTypeAtLocation(value), checker.getContextualType(value)];
  return (
    expected !== undefined &&
    (checker.isTypeAssignableTo(expected, actual) || checker.typeToString(actual) === checker.typeToString(expected))
  );
}

/** Tests for an expression that control flow can narrow, and that is read. */
function isReference(node: ts.Node): boolean {
  if (ts.isIdentifier(node) && "name" in node.parent && node.parent.name === node)
    return ts.isShorthandPropertyAssignment(node.parent);
  const isPath = ts.isIdentifier(node) || ts.isPropertyAccessExpression(node) || ts.isElementAccessExpression(node);
  return isPath && !isAssigned(node);
}

/** Finds the expression of the author's source that an expression is a copy of. */
function originalOf(node: ts.Node, map: TraceMap, program: ts.Program): ts.Node | undefined {
  const file = node.getSourceFile();
  const { line, character } = file.getLineAndCharacterOfPosition(stepsOf(node)[0].getStart());
  const found = originalPositionFor(map, { line: line + 1, column: character });
  if (found.source === null) return undefined;
  const origin = program.getSourceFile(posix.join(posix.dirname(file.fileName), found.source));
  const start = origin?.getPositionOfLineAndCharacter(found.line - 1, found.column) ?? 0;
  const textOf = (path: ts.Node): string =>
    stepsOf(path)
      .map((step) => step.getText())
      .join(" ");
  const search = (candidate: ts.Node): ts.Node | undefined => {
    if (candidate.pos > start || candidate.end <= start) return undefined;
    const isCopy =
      candidate.kind === node.kind && stepsOf(candidate)[0].getStart() === start && textOf(candidate) === textOf(node);
    return isCopy ? candidate : candidate.forEachChild(search);
  };
  return origin && search(origin);
}

/** Lists the root and the keys of a path, without the assertions in it. */
function stepsOf(node: ts.Node): readonly [ts.Node, ...ts.Node[]] {
  if (isWrapper(node)) return stepsOf(node.expression);
  if (ts.isElementAccessExpression(node)) return [...stepsOf(node.expression), ...stepsOf(node.argumentExpression)];
  return ts.isPropertyAccessExpression(node) ? [...stepsOf(node.expression), node.name] : [node];
}

function shiftMap(text: string, insertions: readonly Insertion[]): string {
  const map = JSON.parse(text) as { readonly version: 3; readonly sources: string[]; readonly names: string[] };
  const mappings = decodedMappings(new TraceMap(text)).map((segments, line) =>
    segments.map((segment) => {
      const before = insertions.filter((insertion) => insertion.line === line && insertion.character <= segment[0]);
      const column = before.reduce((sum, insertion) => sum + insertion.text.length, segment[0]);
      return segment.with(0, column) as typeof segment;
    }),
  );
  return `${JSON.stringify({ ...map, mappings: encodedMappings(new TraceMap({ ...map, mappings })) })}\n`;
}
