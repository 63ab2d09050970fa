/**
 * Explains a folder whose only roles lack their import, as after pasting a snippet.
 *
 *     @Service() export class Visits {}      // reported: nothing declares `Service`
 *     @Injectable() export class Visits {}   // not reported: Riven has no such decorator
 */
import { ts, type SourceFile } from "ts-morph";
import { names } from "../../analysis/quote.ts";
import { createDiagnostic } from "../../diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { RIVEN } from "../syntax/riven/rivenName.ts";
import { spanBetween, spanOf } from "../syntax/source/spanOf.ts";
import { visitTree } from "../syntax/walk.ts";
import { isReference } from "../syntax/references.ts";
import type { OpenProject } from "./project.ts";

export function findMissingImport(open: OpenProject): Diagnostic | undefined {
  for (const source of open.sources) {
    const undeclared = undeclaredIn(source, open.checker);
    if (!undeclared.some(isDecoratorName)) continue;
    const exported = exportsOfRiven(open, source);
    const missing = undeclared.filter(({ text }) => exported.has(text));
    const decorator = missing.find(isDecoratorName);
    if (decorator === undefined) continue;
    const all = [...new Set(missing.map(({ text }) => text))];
    const specifiers = all.toSorted().map((name) => (exported.get(name) === "type" ? `type ${name}` : name));
    const start = ts.getShebang(source.getFullText()) === undefined ? 0 : source.getFullText().indexOf("\n") + 1;
    const newText = `import { ${specifiers.join(", ")} } from "${RIVEN}";\n`;
    return createDiagnostic("RVN403", `\`@${decorator.text}\` is not imported`, spanOf(decorator, open.root), {
      label: "nothing declares this name",
      help: `import ${names(all)} from "${RIVEN}".`,
      fixes: [{ title: "Add the import", edits: [{ span: spanBetween(source, start, start, open.root), newText }] }],
    });
  }
  return undefined;
}

function undeclaredIn({ compilerNode: file }: SourceFile, checker: ts.TypeChecker): readonly ts.Identifier[] {
  const found: ts.Identifier[] = [];
  visitTree(file, (node) => {
    if (!ts.isIdentifier(node) || !isReference(node)) return;
    if (checker.resolveName(node.text, node, ts.SymbolFlags.All, false) === undefined) found.push(node);
  });
  return found;
}

function isDecoratorName(name: ts.Identifier): boolean {
  const { parent } = name;
  return ts.isCallExpression(parent) && parent.expression === name && ts.isDecorator(parent.parent);
}

/** The program lacks the package unless some module imports it. The result is empty if it is not installed. */
function exportsOfRiven(open: OpenProject, source: SourceFile): ReadonlyMap<string, "type" | "value"> {
  const path = source.getFilePath();
  const { program, checker } = open.withTexts(new Map([[path, `export * from "${RIVEN}";`]]));
  const file = program.getSourceFile(path);
  const module = file && checker.getSymbolAtLocation(file);
  return new Map(
    (module === undefined ? [] : checker.getExportsOfModule(module)).map((symbol) => {
      const { flags } = (symbol.flags & ts.SymbolFlags.Alias) === 0 ? symbol : checker.getAliasedSymbol(symbol);
      return [symbol.name, (flags & ts.SymbolFlags.Value) === 0 ? "type" : "value"];
    }),
  );
}
