/** Prints the modules of a slice as TypeScript. What is kept has the author's text, with its comments. */
import MagicString from "magic-string";
import { ts } from "ts-morph";
import { hasLineBreak } from "../../loader/lines.ts";
import type { ResolvedImport } from "../../loader/importsOfNode.ts";
import { isCallee, nameOf } from "../../frontend/ahead/callGraph.ts";
import { hasModifier, isDynamicImport, isErased, isStatic } from "../../frontend/desugar/nodes.ts";
import { ownModuleOf, specifierAround } from "../../frontend/inPlace/foreignNames.ts";
import { membersOf, ownerIn, type OwnedMember, type PureSlice } from "../../frontend/inPlace/slice.ts";
import { nodesIn } from "../../frontend/syntax/walk.ts";

/** Returns the text of each module, by its absolute path. */
export function printSlice(slice: PureSlice): ReadonlyMap<string, string> {
  return new Map([...slice.files].map((file) => [file.fileName, `${printBlock(slice, file).trim()}\n`]));
}

/** Lists the imports among the modules, as TypeScript resolves them. */
export function importsOfSlice({ files, graph }: PureSlice): readonly ResolvedImport[] {
  const isImport = (node: ts.Node): node is ts.StringLiteralLike =>
    ts.isStringLiteralLike(node) && (isSpecifier(node) || "moduleSpecifier" in node.parent);
  return [...files].flatMap((importer) =>
    [...nodesIn(importer)].filter(isImport).flatMap((specifier) => {
      const module = ownModuleOf(graph, specifier);
      if (module === undefined || !files.has(module)) return [];
      return { importer: importer.fileName, specifier: specifier.text, file: module.fileName };
    }),
  );
}

function printBlock(slice: PureSlice, block: ts.SourceFile | ts.ModuleBlock): string {
  return block.statements.map((statement) => printStatement(slice, statement)).join("");
}

function printStatement(slice: PureSlice, statement: ts.Statement): string {
  const { parts } = slice;
  if (ts.isImportDeclaration(statement)) return printImport(slice, statement);
  if (ts.isExportDeclaration(statement)) return printExport(slice, statement);
  if (ts.isModuleDeclaration(statement)) return parts.has(statement) ? printNamespace(slice, statement) : "";
  const declarations = ts.isVariableStatement(statement) ? statement.declarationList.declarations : [statement];
  const kept = declarations.filter((declaration) => parts.has(declaration));
  if (kept.length === 0 || isErased(statement)) return "";
  const code = new MagicString(statement.getSourceFile().text);
  for (const part of kept) editPart(slice, part, code);
  const start = declarations[0]?.getStart() ?? statement.pos;
  // A comment on the line of the previous statement belongs to that.
  const head = code.slice(statement.pos, start).replace(statement.pos === 0 ? /^#!.*/ : /^[ \t]*\/\/.*/, "");
  const text = kept.map((part) => code.slice(part.getStart(), part.end)).join(", ");
  const lineBreak = hasLineBreak(head) ? "" : "\n";
  return `${lineBreak}${head}${withSemicolon(statement, text)}`;
}

/** Ends a statement, because the next one that is kept may begin with a parenthesis. */
function withSemicolon(statement: ts.Statement, text: string): string {
  if (text.endsWith(";")) return text;
  const endsInExpression = ts.isVariableStatement(statement) || ts.isExportAssignment(statement);
  const endsInBlock = text.endsWith("}") && !endsInExpression;
  return endsInBlock ? text : `${text};`;
}

function editPart(slice: PureSlice, part: ts.Node, code: MagicString): void {
  const marker = slice.graph.pure.has(part) ? (part as ts.VariableDeclaration).initializer : undefined;
  if (marker !== undefined && ts.isCallExpression(marker)) {
    code.remove(marker.getStart(), marker.arguments.pos - 1);
    if (marker.arguments.hasTrailingComma) code.remove(marker.arguments.end - 1, marker.arguments.end);
  }
  const owner = ownerIn(part);
  const omitted = owner === undefined ? [] : membersOf(owner).filter((member) => !slice.parts.has(member));
  for (const member of omitted) code.overwrite(member.pos, member.end, printOmitted(member));
  const isKept = (node: ts.Node): boolean =>
    !omitted.includes(node as OwnedMember) && !slice.isRivenDecorator(node.parent);
  for (const node of nodesIn(part, isKept)) {
    if (slice.isRivenDecorator(node)) code.remove(node.getStart(), node.end);
    if (ts.isStringLiteralLike(node) && isSpecifier(node))
      code.overwrite(node.getStart(), node.end, JSON.stringify(node.text));
  }
}

function isSpecifier({ parent }: ts.Node): boolean {
  return ts.isExternalModuleReference(parent) || isDynamicImport(parent);
}

/** The member still exists, so that no test for it gives another answer. */
function printOmitted(member: OwnedMember): string {
  const name = member.name?.getText() ?? "constructor";
  const owner = nameOf(member.parent);
  const body = `{ return $omitted(${JSON.stringify(owner === "" ? name : `${owner}.${name}`)}); }`;
  const prefix = `\n  ${isStatic(member) ? "static " : ""}`;
  if (ts.isSetAccessor(member)) return `${prefix}set ${name}(_) ${body}`;
  if (isCallee(member) && !ts.isGetAccessor(member)) return `${prefix}${name}() ${body}`;
  if (!ts.isPropertyDeclaration(member) || isStatic(member)) return `${prefix}get ${name}() ${body}`;
  const isFunction = member.initializer !== undefined && isCallee(member.initializer);
  return `${prefix}${name}${isFunction ? ` = () => ${body}` : ""};`;
}

function printNamespace(slice: PureSlice, namespace: ts.ModuleDeclaration): string {
  let inner = namespace;
  while (inner.body !== undefined && ts.isModuleDeclaration(inner.body)) inner = inner.body;
  if (inner.body === undefined || !ts.isModuleBlock(inner.body) || hasModifier(namespace, ts.SyntaxKind.DeclareKeyword))
    return "";
  const head = namespace.getSourceFile().text.slice(namespace.getStart(), inner.body.getStart());
  return `\n${head}{${printBlock(slice, inner.body)}\n}`;
}

function printImport(slice: PureSlice, statement: ts.ImportDeclaration): string {
  const { importClause: clause, attributes } = statement;
  const specifier = JSON.stringify(specifierAround(statement)?.text ?? "");
  const from = attributes === undefined ? specifier : `${specifier} ${attributes.getText()}`;
  if (clause === undefined) return `\nimport ${from};`;
  const bindings = [
    slice.parts.has(clause) ? (clause.name?.text ?? "") : "",
    printBindings(slice, clause.namedBindings),
  ];
  const list = bindings.filter((binding) => binding !== "").join(", ");
  return list === "" ? "" : `\nimport ${list} from ${from};`;
}

function printExport(slice: PureSlice, statement: ts.ExportDeclaration): string {
  const specifier = specifierAround(statement);
  const star = slice.parts.has(statement) ? "*" : "";
  const list = statement.exportClause === undefined ? star : printBindings(slice, statement.exportClause);
  if (list === "") return "";
  if (specifier === undefined) return `\nexport ${list};`;
  return `\nexport ${list} from ${JSON.stringify(specifier.text)};`;
}

function printBindings(
  { parts }: PureSlice,
  bindings: ts.NamedImportBindings | ts.NamedExportBindings | undefined,
): string {
  if (bindings === undefined) return "";
  if (ts.isNamespaceImport(bindings) || ts.isNamespaceExport(bindings))
    return parts.has(bindings) ? bindings.getText() : "";
  const elements: readonly ts.Node[] = bindings.elements;
  const kept = elements.filter((element) => parts.has(element));
  return kept.length === 0 ? "" : `{ ${kept.map((element) => element.getText()).join(", ")} }`;
}
