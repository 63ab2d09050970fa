/**
 * Identifies the code that routing keys call or read. Stored entries, and messages from other processes, reach the
 * right partition only while that code is the same.
 */
import { createHash } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import { ts } from "ts-morph";
import { packageOf } from "../../loader/packageOf.ts";
import type { OpenProject } from "../../frontend/project/project.ts";
import { analyseProject } from "../../frontend/read/analyseRoles.ts";
import { isReference, isWrapper, referencedSymbol } from "../../frontend/syntax/references.ts";
import type { Partitioning, RoutingKey } from "../../model/component.ts";
import { printKeySegment } from "../../model/printKeySegment.ts";
import { classRoles, type Protocol } from "../../model/protocol.ts";
import { ModuleGraph, type ModuleItem } from "../source/moduleGraph.ts";
import { ProgramSources } from "../source/sources.ts";

/** Returns the digests for the owners of all entries, and for each message whose key uses a declaration of a module. */
export type KeyCode = (partitioning: Partitioning) => {
  readonly ofState: string | undefined;
  readonly ofMessages: readonly (readonly [name: string, digest: string])[];
  /** The data that the keys read, as `NAME of file`. A digest of code misses a value that comes from the environment. */
  readonly constants: readonly string[];
};

export function keyCodeOf(open: OpenProject, protocol: Protocol): KeyCode {
  let scope: { readonly sources: ProgramSources; readonly graph: ModuleGraph } | undefined;
  const openScope = (): NonNullable<typeof scope> => {
    // Unlike a component, a key also depends on the sources of installed packages.
    const sources = new ProgramSources(open, (specifier) => specifier.split("/")[0] !== "riven");
    const roles = classRoles(protocol).map((role) => sources.classOf(role));
    return { sources, graph: new ModuleGraph(sources, roles, analyseProject(open).loading) };
  };
  const constants = new Set<string>();
  const codeOf = (keys: readonly RoutingKey[]): string | undefined => {
    // The names in a key omit their modules, so each distinct key lists its own declarations.
    const uses = keys.map((key) => {
      const used: (readonly [file: string, name: string])[] = [];
      const declared = (file: string, name: string): string => (used.push([file, name]), name);
      for (const segment of key) printKeySegment(segment, { column: () => "column", declared });
      return used;
    });
    const distinct = [...new Map(uses.map((used) => [used.join(), used])).values()].filter((used) => used.length > 0);
    if (distinct.length === 0) return undefined;
    const { sources, graph } = (scope ??= openScope());
    const exported = ([path, name]: readonly [string, string]): ts.Symbol => {
      const module = sources.checker.getSymbolAtLocation(sources.rangeAt({ file: path, start: 0, end: 0 }).file);
      const symbol = module && (sources.checker.tryGetMemberInModuleExports(name, module) ?? module); // `export =`
      if (symbol === undefined) throw new Error(`${path} is not a module.`);
      return sources.target(symbol);
    };
    const texts = distinct.map((used) => {
      const reached: ModuleItem[] = [];
      const text = JSON.stringify(describeReach(used.map(exported), sources, graph, reached));
      for (const name of reached.flatMap((item) => dataDeclaredBy(item, sources))) constants.add(name);
      return text;
    });
    return digestOf(texts);
  };
  return ({ keys, owners = {}, unknownOwners = [] }) => {
    const all = Object.values(keys);
    constants.clear();
    return {
      // Where no function gives an entry's owner, any key may have placed it, and none can be added safely.
      ofState:
        unknownOwners.length === 0 ? codeOf(Object.values(owners)) : digestOf([codeOf(all) ?? "", ...all.map(textOf)]),
      ofMessages: Object.entries(keys).flatMap(([name, key]) => {
        const code = codeOf([key]);
        return code === undefined ? [] : [[name, code] as const];
      }),
      constants: [...constants].sort(),
    };
  };
}

/** Names the variables of a declarator that hold no function. */
function dataDeclaredBy(node: ts.Node, sources: ProgramSources): readonly string[] {
  if (!ts.isVariableDeclaration(node) && !ts.isBindingElement(node)) return [];
  const { name } = node;
  if (!ts.isIdentifier(name)) return [...name.elements].flatMap((element) => dataDeclaredBy(element, sources));
  const isFunction = sources.checker.getTypeAtLocation(name).getCallSignatures().length > 0;
  return isFunction ? [] : [`${name.text} of ${sources.pathOf(node.getSourceFile())}`];
}

function textOf(key: RoutingKey): string {
  return key.map((segment) => printKeySegment(segment, { column: String, declared: (_, name) => name })).join(";");
}

function digestOf(texts: readonly string[]): string {
  return createHash("sha256")
    .update([...new Set(texts)].sort().join())
    .digest("hex")
    .slice(0, 16);
}

/**
 * Describes declarations and all that they reach, without comments, formatting, types and file names.
 *
 * @param reached Receives those declarations.
 */
function describeReach(
  roots: readonly ts.Symbol[],
  sources: ProgramSources,
  graph: ModuleGraph,
  reached: ModuleItem[],
): readonly unknown[] {
  const numberOf = (item: ModuleItem): number =>
    reached.includes(item) ? reached.indexOf(item) : reached.push(item) - 1;
  const targetsOf = (symbol: ts.Symbol | undefined, items: readonly ModuleItem[]): readonly unknown[] => [
    ...items.filter((item) => !isErased(item)).map(numberOf),
    ...(symbol?.declarations ?? [])
      .slice(0, 1)
      .flatMap((declaration) => describeForeign(declaration.getSourceFile(), symbol?.name)),
  ];
  const describe = (node: ts.Node): unknown => {
    if (isWrapper(node)) return describe(node.expression);
    if (ts.isIdentifier(node)) {
      const symbol = isReference(node) ? referencedSymbol(node, sources.checker) : undefined;
      const isImported = symbol !== undefined && sources.target(symbol) !== symbol;
      const items = graph.edgesAt(node).map(({ target }) => target);
      return [node.text, ...targetsOf(isImported ? sources.target(symbol) : undefined, items)];
    }
    const { text, operator } = node as { readonly text?: string; readonly operator?: ts.SyntaxKind };
    const parts: unknown[] = [ts.SyntaxKind[node.kind], text, operator && ts.tokenToString(operator)];
    if (ts.isVariableDeclarationList(node)) parts.push((node.flags & ts.NodeFlags.BlockScoped) === 0);
    if (ts.isForStatement(node)) parts.push([node.initializer, node.condition].map(Boolean));
    if (ts.isBindingElement(node)) parts.push(Boolean(node.propertyName));
    ts.forEachChild(node, (child) => {
      if (!isErased(child)) parts.push(describe(child));
    });
    return parts;
  };
  const described: unknown[] = [];
  const entries = roots.map((root) => targetsOf(root, graph.itemsOf(root)));
  while (described.length < reached.length) {
    for (const item of reached.slice(described.length)) described.push(describe(item));
    // The initialisation of a module may fill an object that a key reads.
    const changers = new Set(
      described.length === reached.length ? reached.flatMap((item) => graph.changersOf(item)) : [],
    );
    graph.items.filter((item) => changers.has(item)).map(numberOf);
  }
  return [entries, described];
}

function isErased(node: ts.Node): boolean {
  const isOptionalToken = node.kind === ts.SyntaxKind.QuestionToken && !ts.isConditionalExpression(node.parent);
  if (isOptionalToken || ERASED.has(node.kind)) return true;
  const isType =
    ts.isTypeNode(node) && !ts.isExpressionWithTypeArguments(node) && node.kind !== ts.SyntaxKind.NullKeyword;
  const isSignature = ts.isFunctionDeclaration(node) && node.body === undefined;
  return isType || isSignature;
}

const ERASED: ReadonlySet<ts.SyntaxKind> = new Set([
  ts.SyntaxKind.TypeParameter,
  ts.SyntaxKind.InterfaceDeclaration,
  ts.SyntaxKind.TypeAliasDeclaration,
  ts.SyntaxKind.ExportKeyword,
]);

/** The packages that describe the language, Node or Riven, whose functions do not change their results. */
const PLATFORM = /^(typescript|@types\/node|riven)$/;

/** Describes an import that has no TypeScript source: by its JSON, its JavaScript and the version of its package. */
function describeForeign({ fileName, flags, isDeclarationFile, text }: ts.SourceFile, name = ""): readonly unknown[] {
  if ((flags & ts.NodeFlags.JsonFile) !== 0) return [text.replaceAll(/("(?:\\.|[^"\\])*")|\s+/g, "$1")];
  if (!isDeclarationFile) return [];
  const read = (path: string): string => (existsSync(path) ? readFileSync(path, "utf8").replaceAll("\r\n", "\n") : "");
  // The name of a module's symbol is its path, which differs between machines.
  const member = name.startsWith('"') ? "" : name;
  if (PLATFORM.test(packageOf(fileName).name ?? "")) return [member];
  const code = fileName.replace("/node_modules/@types/", "/node_modules/").replace(/\.d\.([cm]?)ts$/, ".$1js");
  return [member, read(code), code.includes("/node_modules/") ? packageOf(code).version : undefined];
}
