/**
 * Makes a module record its top-level variables, so that a rewritten system can later freeze those on which it relies.
 * The loader freezes nothing itself: it does not know the plan, and a test of the plain class may stub what it likes.
 * It copies the content of each constant instead, by which runtime/state/constants finds a change that came before the
 * start.
 */
import type { Node } from "@babel/types";
import type { Edits } from "./edits.ts";
import type { WrittenName } from "./renamedVariables.ts";
import {
  closest,
  endOf,
  isFunction,
  isVariable,
  isWritten,
  keyName,
  resolverOf,
  startOf,
  type Path,
} from "./syntax.ts";

const DEFAULT_EXPORT = "$rivenDefault";

export interface ConstantsPass {
  readonly edit: (path: Path) => void;
  /** The names that the top level declares, without those that it only imports or exports again. */
  readonly names: readonly string[];
  /** False if the module declares nothing but primitives and functions. */
  readonly hasObjects: boolean;
  /** Adds the statements with which the module ends, or returns them if they must follow its text. */
  readonly finish: () => string;
}

export function recordConstants(
  program: Path,
  paths: readonly Path[],
  edits: Edits,
  writtenName: WrittenName,
): ConstantsPass {
  const resolve = resolverOf(paths);
  const top = wrapperOf(program, paths) ?? program;
  const atTop = (name: string): Path | undefined => resolve(name, { ...top, parent: top, key: "body" });
  const isTopLevel = (name: string, from: Path): boolean =>
    atTop(name) !== undefined && atTop(name) === resolve(name, from);
  const required = new Set(paths.filter(isRequire).map(declaratorOf));
  const declared = paths.filter((path) => atTop(variableAt(path) ?? "") === path && !isImported(path, required));
  // In CommonJS, TypeScript compiles `export const LIMITS = {}` to `exports.LIMITS = {}`, without a variable.
  const usesExports = paths.some((path) => variableAt(path) === "exports" && resolve("exports", path) === undefined);
  const printReader = (name: string, variable = name): string => `[${JSON.stringify(name)}, () => ${variable}]`;
  const readers = [
    ...declared.flatMap(({ node }) => (node.type === "Identifier" ? printReader(writtenName(node), node.name) : [])),
    ...(usesExports ? [printReader("exports")] : []),
    printReader(DEFAULT_EXPORT),
  ];
  return {
    edit(path) {
      const { node } = path;
      if (node.type === "ClassBody") edits.insert(startOf(node) + 1, " static { $riven().define(this); }");
      else if (isDefaultData(path)) edits.wrap(path, `${DEFAULT_EXPORT} = `);
      // V8's own error for `LIMITS.perUser = 0` would not name the constant, and sloppy code would get none.
      else if (isWrittenConstant(path, isTopLevel)) edits.wrap(path, "$riven().writable((", "))");
    },
    names: [
      ...declared.flatMap(({ node }) => (node.type === "Identifier" ? writtenName(node) : [])),
      ...paths.flatMap(({ node }) => definedExport(node) ?? []),
    ],
    hasObjects: usesExports || declared.some(mayHoldObject),
    finish() {
      const epilogue = `;var ${DEFAULT_EXPORT}; $riven().end([${readers.join(", ")}]);`;
      if (top === program) return epilogue;
      edits.insert(endOf(top.node) - 1, epilogue);
      return "";
    },
  };
}

/** Returns `save` for `exports.save = debounce(…)`, but nothing for `exports.save = other.save` or `= void 0`. */
function definedExport(node: Node): string | undefined {
  if (node.type !== "AssignmentExpression" || node.left.type !== "MemberExpression") return undefined;
  const { object, property, computed } = node.left;
  const isExport = object.type === "Identifier" && object.name === "exports";
  const isDefinition = !["MemberExpression", "UnaryExpression", "AssignmentExpression"].includes(node.right.type);
  return isExport && isDefinition ? keyName(property, computed) : undefined;
}

function variableAt(path: Path): string | undefined {
  return path.node.type === "Identifier" && isVariable(path) ? path.node.name : undefined;
}

/** Finds the body in `__filename = "…"; (() => { … })()`, which is how tsx compiles a CommonJS module. */
function wrapperOf({ node }: Path, paths: readonly Path[]): Path | undefined {
  const statements = node.type === "Program" ? node.body : [];
  if (!statements.every((statement) => statement.type === "ExpressionStatement")) return undefined;
  const last = statements.at(-1)?.expression;
  if (last?.type !== "CallExpression" || last.callee.type !== "ArrowFunctionExpression") return undefined;
  const { async, body } = last.callee;
  return async || body.type !== "BlockStatement" ? undefined : paths.find((path) => path.node === body);
}

function declaratorOf(path: Path): Path | undefined {
  return closest(
    path,
    ({ node }) => node.type === "VariableDeclarator" || isFunction(node) || node.type === "ObjectExpression",
  );
}

function isRequire(path: Path): boolean {
  return path.key === "callee" && variableAt(path) === "require";
}

/** @param required The declarators that call `require`. */
function isImported(path: Path, required: ReadonlySet<Path | undefined>): boolean {
  const declarator = declaratorOf(path);
  return declarator?.node.type === "VariableDeclarator" && required.has(declarator);
}

function mayHoldObject({ parent }: Path): boolean {
  const value = parent?.node.type === "VariableDeclarator" ? parent.node.init : parent?.node;
  return !value || !(isFunction(value) || value.type.endsWith("Literal"));
}

/** An assignment would give an anonymous function or class another name. */
function isDefaultData({ node, parent, key }: Path): boolean {
  const isDefault = parent?.node.type === "ExportDefaultDeclaration" && key === "declaration";
  const isCode = isFunction(node) || node.type.startsWith("Class");
  return isDefault && node.type !== "Identifier" && !isCode;
}

/**
 * Tests for the object in a write such as `LIMITS.plans.free = 0`, whose path begins with a top-level variable or an
 * import.
 */
function isWrittenConstant(path: Path, isTopLevel: (name: string, from: Path) => boolean): boolean {
  const { parent, key } = path;
  if (key !== "object" || parent?.node.type !== "MemberExpression" || !isWritten(parent)) return false;
  // The loops over typed arrays in an application must stay fast.
  if (parent.node.computed) return false;
  const root = rootOf(path.node);
  return root.type === "Identifier" && isTopLevel(root.name, path);
}

function rootOf(node: Node): Node {
  return node.type === "MemberExpression" ? rootOf(node.object) : node;
}
