/**
 * Objects that a module writes out once and that nobody changes, wherever they get to: `const NONE = { at: 0, by: "" }`, kept in
 * the state as what an entry begins with. Each place that such an object is kept at may as well have a copy of its own.
 */
import { Node, type SourceFile, type VariableDeclaration } from "ts-morph";
import type { LoweringContext } from "./context.ts";
import { lineageOf } from "../syntax/lineage.ts";
import { literalName, literalOf, type Literal } from "../syntax/literalOf.ts";
import { RIVEN } from "../syntax/riven/rivenName.ts";
import { mutationsIn, type Mutation } from "../syntax/mutations.ts";

/**
 * Whether a constant is a record of scalars, or of such records, and no code that the protocol consists of or imports changes an
 * object that it, or a part of it, could be. Names decide and not types, because an object may be known under another type; only where a name is computed the
 * types have to tell the two apart.
 */
export function isConstantRecord(
  declaration: VariableDeclaration,
  { owner, sources }: Pick<LoweringContext, "owner" | "sources">,
): boolean {
  const initializer = declaration.getInitializer();
  const written = initializer === undefined ? undefined : literalOf(initializer);
  const names = written?.kind === "literal" ? namesOf(written.value) : undefined;
  if (names === undefined) return false;
  const inherited = lineageOf(owner).classes.map((one) => one.getSourceFile());
  const files = withImports([...sources, ...inherited, declaration.getSourceFile()]);
  return files.every((file) => changesIn(file).every((change) => isOfSomethingElse(change, names, declaration)));
}

/** These files and all that they import, however far, but for packages: a helper elsewhere may change what it is given. */
function withImports(files: readonly SourceFile[]): readonly SourceFile[] {
  const reached = new Set(files);
  for (const file of reached) {
    for (const statement of [...file.getImportDeclarations(), ...file.getExportDeclarations()]) {
      const next = statement.getModuleSpecifierValue() === RIVEN ? undefined : statement.getModuleSpecifierSourceFile();
      if (next?.isDeclarationFile() === false) reached.add(next);
    }
  }
  return [...reached];
}

/** The names of all parts, at any depth; undefined when there is anything but records and scalars in it. */
function namesOf(value: Literal): ReadonlySet<string> | undefined {
  if (typeof value !== "object" || value === null || Array.isArray(value)) return undefined;
  const names = new Set<string>();
  for (const [name, part] of Object.entries(value as { readonly [name: string]: Literal })) {
    names.add(name);
    if (typeof part !== "object" || part === null) continue;
    const inner = namesOf(part);
    if (inner === undefined) return undefined;
    for (const one of inner) names.add(one);
  }
  return names;
}

/** What is changed in place in a file, and the tree that it was found in: an edit makes a new one. */
const found = new WeakMap<SourceFile, { readonly tree: object; readonly changes: readonly Mutation[] }>();

function changesIn(source: SourceFile): readonly Mutation[] {
  const known = found.get(source);
  if (known?.tree === source.compilerNode) return known.changes;
  const changes = mutationsIn(source).filter(({ kind }) => kind === "object");
  found.set(source, { tree: source.compilerNode, changes });
  return changes;
}

function isOfSomethingElse(
  { target }: Mutation,
  names: ReadonlySet<string>,
  declaration: VariableDeclaration,
): boolean {
  const access = target.getParent();
  if (Node.isPropertyAccessExpression(access) && !Node.isCallExpression(access.getParent())) {
    return !names.has(access.getName());
  }
  const type = target.getType().getNonNullableType();
  // A list, a map or a set is no record, whatever it is changed by.
  if (type.isArray() || type.isTuple() || ["Map", "Set"].includes(type.getSymbol()?.getName() ?? "")) return true;
  if (Node.isElementAccessExpression(access)) {
    const key = access.getArgumentExpression();
    const name = key === undefined ? undefined : literalName(key);
    if (name !== undefined && !Node.isIdentifier(key)) return !names.has(name);
  }
  return !type.isAny() && !type.isUnknown() && partTypes(declaration).every((part) => !part.isAssignableTo(type));
}

function partTypes(declaration: VariableDeclaration): readonly ReturnType<VariableDeclaration["getType"]>[] {
  const initializer = declaration.getInitializer();
  const inside = initializer?.getDescendants().filter((node) => Node.isObjectLiteralExpression(node)) ?? [];
  return [declaration, ...(initializer === undefined ? [] : [initializer]), ...inside].map((node) => node.getType());
}
