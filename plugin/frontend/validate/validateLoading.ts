/** Checks that a running program has the modules that the analysis has read, and that a loader can bind them. */
import { posix } from "node:path";
import { Node, ts } from "ts-morph";
import { folderWith } from "../../../decorators/manifest.ts";
import { CONTINUATION_ROWS } from "../../core/library/continuationModels.ts";
import { canonicalName, findRow } from "../../core/library/table.ts";
import { dependsOnRiven, readPackage } from "../../loader/packageOf.ts";
import { isByPath, listLoads, type Load } from "../project/loads.ts";
import { externalName } from "../syntax/externalName.ts";
import { relativePath } from "../syntax/source/relativePath.ts";
import { spanOf } from "../syntax/source/spanOf.ts";
import { nodesIn } from "../syntax/walk.ts";
import type { Check, LanguageCheck } from "./check.ts";

export const validateLoading: LanguageCheck = (check) => {
  const loads = listLoads(check.open);
  checkLinks(loads, check);
  checkPackages(loads, check);
  checkReservedNames(loads, check);
};

/** The code that the loader adds to a module declares `$riven…`, and reads `globalThis` (RVN133). */
function checkReservedNames(loads: readonly Load[], { open, roles, report }: Check): void {
  const files = [...loads.map(({ file }) => file), ...roles.map(({ role }) => role.node.getSourceFile().compilerNode)];
  for (const file of new Set(files)) {
    if (file.isDeclarationFile || !/\$riven|globalThis/.test(file.text)) continue;
    for (const name of nodesIn(file).filter(ts.isIdentifier).filter(declaresReservedName)) {
      report("RVN133", `Riven's loader needs the name \`${name.text}\``, spanOf(name, open.root), {
        label: "this would hide it",
        scenario: ["the module would fail when it is loaded."],
        help: "choose another name.",
      });
    }
  }
}

function declaresReservedName(name: ts.Identifier): boolean {
  if (name.text !== "globalThis" && !name.text.startsWith("$riven")) return false;
  const declaration = name.parent as ts.Declaration;
  if (!BINDINGS.has(declaration.kind) || ts.getNameOfDeclaration(declaration) !== name) return false;
  // `declare const globalThis: { db?: Client }` only gives it a type.
  return (ts.getCombinedModifierFlags(declaration) & ts.ModifierFlags.Ambient) === 0;
}

const BINDINGS: ReadonlySet<ts.SyntaxKind> = new Set([
  ...[ts.SyntaxKind.VariableDeclaration, ts.SyntaxKind.BindingElement, ts.SyntaxKind.Parameter],
  ...[ts.SyntaxKind.FunctionDeclaration, ts.SyntaxKind.ClassDeclaration, ts.SyntaxKind.EnumDeclaration],
  ...[ts.SyntaxKind.FunctionExpression, ts.SyntaxKind.ClassExpression],
  ...[ts.SyntaxKind.ImportClause, ts.SyntaxKind.ImportSpecifier, ts.SyntaxKind.NamespaceImport],
]);

/** Node identifies a module by its real path, whereas TypeScript follows a symbolic link only to a package (RVN128). */
function checkLinks(loads: readonly Load[], { open, roles, report }: Check): void {
  const real = (path: string): string => ts.sys.realpath?.(path).replaceAll("\\", "/") ?? path;
  const files = [...loads.map(({ file }) => file), ...roles.map(({ role }) => role.node.getSourceFile().compilerNode)];
  const paths = [...new Set(files)].map(({ fileName }) => real(fileName));
  for (const load of loads) {
    const { importer, literal, file } = load;
    const path = real(file.fileName);
    const step = posix.relative(importer.fileName, file.fileName);
    const isElsewhere = isByPath(load) && real(posix.join(real(importer.fileName), step)) !== path;
    if (!isElsewhere && paths.indexOf(path) === paths.lastIndexOf(path)) continue;
    report("RVN128", "a symbolic link makes this import ambiguous", spanOf(literal, open.root), {
      label: isElsewhere ? "Node resolves this from the real folder" : "the protocol also loads this by another path",
      scenario: ["the compiler would analyse other modules than those that Node runs."],
      help: `import \`${relativePath(open.root, isElsewhere ? real(importer.fileName) : path)}\` only by its real path.`,
    });
  }
}

/**
 * The loaders skip an installed package unless it depends on Riven, and a deployment may install those of a workspace
 * (RVN192).
 */
function checkPackages(loads: readonly Load[], { open, roles, find, report }: Check): void {
  const packageOf = (path: string): string | undefined => folderWith("package.json", posix.dirname(path));
  const unbound = new Set(loads.filter((load) => !isByPath(load)).map(({ file }) => packageOf(file.fileName)));
  for (const { role } of roles) unbound.delete(packageOf(role.node.getSourceFile().getFilePath()));
  for (const folder of unbound) {
    if (folder === undefined || dependsOnRiven(readPackage(folder))) continue;
    const use = find("needs a loader", needsLoader).find(
      (node) => packageOf(node.getSourceFile().getFilePath()) === folder,
    );
    if (use === undefined) continue;
    report("RVN192", "this code would fail if its package were installed in `node_modules`", use, {
      help: `list \`riven\` among the \`peerDependencies\` in \`${relativePath(open.root, posix.join(folder, "package.json"))}\`.`,
    });
  }
}

function needsLoader(node: Node): boolean {
  if (Node.isAsyncable(node)) return node.isAsync();
  const { module, path: [first = "", ...rest] = [] } = externalName(node) ?? {};
  const name = [module === undefined ? first : canonicalName(`${module}#${first}`), ...rest].join(".");
  return findRow(name)?.class === "input" || HOSTED.has(name);
}

const HOSTED: ReadonlySet<string> = new Set(["structuredClone", ...CONTINUATION_ROWS.map(([name]) => name)]);
