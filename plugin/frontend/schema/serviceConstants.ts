/**
 * Finds the module state of a service that only computes ahead. Its code need not be analysed, but it runs on another thread
 * than the application, which has its own copy of every module:
 *
 *     export const BANNED = new Set<string>();   // compared, so the application's `BANNED.add(id)` stops the service
 *     export const INDEX = new MiniSearch(…);    // refused, because no freeze stops `INDEX.add(doc)`
 *     const ENCODER = new TextEncoder();         // accepted, because only the service's class names it
 */
import { Node, ts } from "ts-morph";
import type { Span } from "../../model/span.ts";
import { hasLiteralValue, isPlainData } from "../ahead/topLevelValues.ts";
import type { OpenProject } from "../project/project.ts";
import { rivenCall } from "../syntax/riven/rivenName.ts";
import { roleDeclarations } from "../syntax/riven/roleDeclarations.ts";
import { spanOf } from "../syntax/source/spanOf.ts";
import { moduleDeclaration, roleCode } from "../read/roleCode.ts";
import { SearchedCode } from "../read/searchedCode.ts";

export interface ServiceConstants {
  /** The declarations that the runtime must freeze, and compare between the threads. */
  readonly compared: readonly Span[];
  readonly unprotected: readonly Unprotected[];
}

/** A variable or a static field that the application could change, although the runtime can neither prevent nor see that. */
export interface Unprotected {
  readonly name: string;
  readonly span: Span;
}

export function readServiceConstants(open: OpenProject, service: ts.ClassDeclaration): ServiceConstants {
  const file = open.fileAt(service.getSourceFile().fileName);
  const role = roleDeclarations(file === undefined ? [] : [file]).find(({ node }) => node.compilerNode === service);
  if (role === undefined) throw new Error("A service has no declaration.");
  const { units, classes } = roleCode(role, new SearchedCode(open));

  // The author's word covers what only a `pure` function or a sink uses.
  const used = new Set<Node>(classes);
  for (const unit of used)
    for (const other of declarationsNamedIn(unit)) if (!isDeclaredByRiven(other)) used.add(other);
  const contents = (unit: Node): Content => contentOf(open.checker, unit);
  const isRole = (unit: Node): boolean => classes.some((own) => own === unit);
  const compared = units.filter((unit) => !isRole(unit) && ["data", "bytes"].includes(contents(unit)));
  const isUnfreezable = (holder: Node): boolean => ["bytes", "object"].includes(contents(holder));
  const unprotected = [...used]
    .filter((unit) => isUnfreezable(unit) && isReachedByApplication(unit, classes))
    .flatMap((unit) => holdersIn(unit).filter(isUnfreezable));
  return {
    compared: compared.map((unit) => spanOf(unit, open.root)),
    unprotected: unprotected.map((holder) => ({ name: nameOf(holder), span: spanOf(holder, open.root) })),
  };
}

function isDeclaredByRiven(unit: Node): boolean {
  return Node.isVariableDeclaration(unit) && rivenCall(unit.getInitializer()) !== undefined;
}

function declarationsNamedIn(code: Node): readonly Node[] {
  return code.getDescendantsOfKind(ts.SyntaxKind.Identifier).flatMap((name) => moduleDeclaration(name) ?? []);
}

/**
 * Tests for an export, or a declaration that code outside the service's classes names. The application may call
 * `export function ban(id) { INDEX.add(…) }` even if the service calls it too.
 */
function isReachedByApplication(unit: Node, own: readonly Node[]): boolean {
  if (Node.isExportGetable(unit) && unit.isExported()) return true;
  const statements = unit.getSourceFile().getStatements();
  const declarations = statements.flatMap((statement): readonly Node[] =>
    Node.isVariableStatement(statement) ? statement.getDeclarations() : [statement],
  );
  // A statement such as `ajv.addSchema(…)` runs on each thread.
  return declarations
    .filter((other) => !own.includes(other) && !Node.isExpressionStatement(other))
    .some((other) => declarationsNamedIn(other).includes(unit));
}

/** Lists the variables and static fields of a declaration. */
function holdersIn(unit: Node): readonly Node[] {
  if (Node.isClassDeclaration(unit)) return unit.getStaticProperties();
  return Node.isVariableDeclaration(unit) || Node.isClassDeclaration(unit.getParent()) ? [unit] : [];
}

function nameOf(holder: Node): string {
  const names = [holder.getParent(), holder].flatMap((node) => (node && Node.hasName(node) ? node.getName() : []));
  return names.join(".");
}

/** Classifies the value of a declaration. A freeze protects `data`, whereas `bytes` can only be compared. */
type Content = "code" | "data" | "bytes" | "object";

function contentOf(checker: ts.TypeChecker, unit: Node): Content {
  const types = holdersIn(unit)
    .filter((holder) => !Node.isVariableDeclaration(holder) || !hasLiteralValue(holder.compilerNode))
    .map(({ compilerNode }) => checker.getTypeAtLocation(compilerNode))
    .filter((type) => type.getCallSignatures().length + type.getConstructSignatures().length === 0);
  if (types.length === 0) return "code";
  const parts = new Set<ts.Type>();
  if (!types.every((type) => isPlainData(checker, type, parts))) return "object";
  return [...parts].some((part) => part.getProperty("BYTES_PER_ELEMENT") !== undefined) ? "bytes" : "data";
}
