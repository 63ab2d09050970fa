/**
 * Compares the code of an application with that of its threads. A package is shared if the threads' code uses a copy of
 * it. For the objects that a package has made, see packageObjects.ts.
 */
import { posix } from "node:path";
import { ts } from "ts-morph";
import { hasModifier, isAccess, writtenBy } from "../desugar/nodes.ts";
import { isReference, isWrapper } from "../syntax/references.ts";
import { RIVEN } from "../syntax/riven/rivenName.ts";
import { childrenOf, nodesIn } from "../syntax/walk.ts";
import { constructorChangesState } from "./changesState.ts";
import { canConfigure, staysTraceable } from "./escapes.ts";
import { installedWith } from "./installedWith.ts";
import { isDropped, isSetting } from "./isSetting.ts";
import { declarationOf, ofImport, originOf, packageDeclaring, type Origin } from "./origins.ts";
import { findMisuse, holderNamedBy, packageObjectsAmong } from "./packageObjects.ts";

type NodeTest = (node: ts.Node) => boolean;

/** The names of the packages that the threads use. */
type Shared = ReadonlySet<string>;

export interface Setting {
  readonly node: ts.Node;
  readonly package: string;
  /** The node configures the package, hands it to code that may do so, or does either with one of the threads' objects. */
  readonly kind: "setting" | "escape" | "object";
  /** The declaration that holds such an object. */
  readonly holder?: ts.Node;
}

/** Lists the settings that only the application makes. */
export function findSettings(program: ts.Program, threads: ReadonlySet<string>): readonly Setting[] {
  const isOfThreads: NodeTest = (node) => threads.has(node.getSourceFile().fileName);
  const isFunctionOfThreads: NodeTest = (node) => isOfThreads(node) && declaresFunction(node);
  const isCallOf = (node: ts.Node, name: string): boolean =>
    ts.isCallExpression(node) && originOf(program, node.expression)?.path.join() === `${RIVEN},${name}`;
  const isPure: NodeTest = (node) => isCallOf(node, "pure") || isCallOf(node, "injective");
  // No result depends on what a sink wraps.
  const matters: NodeTest = (node) => !isCallOf(node, "sink") && !ts.isDecorator(node) && !isLink(node);

  const files = program
    .getSourceFiles()
    .filter((file) => !file.isDeclarationFile && !file.fileName.includes("/node_modules/"));
  const statements = files
    .filter(isOfThreads)
    .flatMap((file) => file.statements.filter((node) => !declaresFunction(node)));
  const ofThreads = codeOf(program, statements, matters, isFunctionOfThreads);
  const runsLater = ofThreads.filter((node) => ts.isClassLike(node) || ts.isFunctionLike(node));
  const shared = sharedBy(program, codeOf(program, runsLater, matters, isOfThreads));

  const membersOf = resolverOfMembers(
    program,
    ofThreads.filter((node) => ts.isClassElement(node) || ts.isObjectLiteralElement(node)),
  );
  const isHandler: NodeTest = (node) => {
    // The threads also run the constructor of a role.
    const marked = ts.isConstructorDeclaration(node) ? node.parent : ts.isMethodDeclaration(node) && node;
    return marked && ts.getDecorators(marked) !== undefined;
  };
  const handlers = ofThreads.filter((node) => isHandler(node) || isPure(node));
  const calls = codeOf(program, handlers, matters, isFunctionOfThreads, membersOf).filter(ts.isCallExpression);
  let operations: ReadonlySet<string> | undefined;
  const isOperation = (node: ts.Node): boolean => {
    if (!ts.isCallExpression(node)) return false;
    operations ??= new Set(calls.map((call) => nameOperation(program, call)));
    return operations.has(nameOperation(program, node));
  };
  const loading = ofThreads.filter((node) => !isInFunction(node) && isAction(node));
  const repeated = new Set(loading.map((node) => meaningOf(program, node)));
  const isRepeated: NodeTest = (node) => isAction(node) && repeated.has(meaningOf(program, node));

  const application = files.filter((file) => !isOfThreads(file));
  const isHandlerOfThreads: NodeTest = (node) => isOfThreads(node) && isHandler(node);
  const isOwn: NodeTest = (node) => !isPure(node) && !isLink(node) && !isHandlerOfThreads(node);
  const code = codeOf(program, application, isOwn, isFunctionOfThreads, membersOf);
  const settings = code.flatMap((node): readonly Setting[] => {
    const origin = configuredBy(program, shared, node, isOperation);
    return origin === undefined || isRepeated(node) ? [] : [{ node, package: origin.package, kind: "setting" }];
  });
  // The application may also find a package in a constant of the threads, such as `{ Decimal }`.
  const constants = new Set(
    code
      .flatMap((node) => declarationOf(program, node) ?? [])
      .filter(isOfThreads)
      .filter(ts.isVariableDeclaration),
  );
  const held = [...constants].flatMap((constant) =>
    nodesIn(constant, (node) => matters(node) && isOwn(node) && !ts.isFunctionLike(node)),
  );
  const reached = [...new Set([...code, ...held])];
  const isRepeatedAround: NodeTest = (node) => !isOfThreads(node) && ts.findAncestor(node, isRepeated) !== undefined;
  const escapes = reached.flatMap((node): readonly Setting[] => {
    const origin = escapedBy(program, shared, node);
    return origin === undefined || isRepeatedAround(node) ? [] : [{ node, package: origin.package, kind: "escape" }];
  });

  // No result depends on a logger.
  const isLogging: NodeTest = (node) =>
    ts.isCallExpression(node) && isDropped(node) && originOf(program, node.expression)?.madeBy !== undefined;
  const used = codeOf(program, runsLater, (node) => matters(node) && !isLogging(node), isOfThreads);
  const objects = packageObjectsAmong(program, used.filter(isTopLevel));
  const inApplication = new Set(code);
  const misuses = (objects.size === 0 ? [] : reached).flatMap((mention): readonly Setting[] => {
    const holder = holderNamedBy(program, objects, mention);
    const node = holder && findMisuse(program.getTypeChecker(), mention, isOperation);
    // The threads also run the calls in a constant.
    const isLoading = node !== undefined && isAction(node) && !inApplication.has(node);
    if (holder === undefined || node === undefined) return [];
    return isLoading || isRepeatedAround(node)
      ? []
      : [{ node, package: objects.get(holder) ?? "", kind: "object", holder }];
  });
  return [...settings, ...escapes, ...misuses];
}

/** Tests for code outside all functions and roles, which each thread runs when it loads the module. */
function isTopLevel(node: ts.Node): boolean {
  const isOfRole = ts.isPropertyDeclaration(node) && ts.getDecorators(node.parent) !== undefined;
  return !isInFunction(node) && (!isOfRole || hasModifier(node, ts.SyntaxKind.StaticKeyword));
}

function isAction(node: ts.Node): boolean {
  return ts.isImportDeclaration(node)
    ? node.importClause === undefined
    : ts.isCallOrNewExpression(node) || writtenBy(node) !== undefined;
}

/** Lists the nodes of some code, and of the top-level statements that declare what it names, if those are followed. */
function codeOf(
  program: ts.Program,
  roots: readonly ts.Node[],
  enters: NodeTest,
  follows: NodeTest,
  membersOf?: MemberResolver,
): readonly ts.Node[] {
  const units = new Set(roots);
  const nodes: ts.Node[] = [];
  for (const unit of units)
    for (const node of nodesIn(unit, enters)) {
      nodes.push(node);
      const declaration = declarationOf(program, node);
      const statement = ts.findAncestor(declaration, (part) => !ts.isSourceFile(part) && ts.isSourceFile(part.parent));
      if (statement !== undefined && follows(statement)) units.add(statement);
      for (const member of membersOf?.(node) ?? []) units.add(member);
    }
  return nodes;
}

/** Lists the members of the threads' classes and objects that a node names. */
type MemberResolver = (node: ts.Node) => readonly ts.Node[];

/** The names only spare the checker the members that cannot match. */
function resolverOfMembers(program: ts.Program, members: readonly ts.NamedDeclaration[]): MemberResolver {
  const checker = program.getTypeChecker();
  const names = new Set(members.map(({ name }) => name?.getText()));
  const known = new Set<ts.Node>(members);
  const declarationsOf = (node: ts.Node): readonly ts.Node[] | undefined => {
    if (ts.isNewExpression(node)) return [checker.getResolvedSignature(node)?.declaration ?? node];
    const mayMatch = ts.isPropertyAccessExpression(node) && names.has(node.name.text);
    return mayMatch ? checker.getSymbolAtLocation(node.name)?.declarations : undefined;
  };
  return (node) => declarationsOf(node)?.filter((declaration) => known.has(declaration)) ?? [];
}

function sharedBy(program: ts.Program, code: readonly ts.Node[]): Shared {
  const importers = new Map<string, string>();
  for (const name of code.filter(ts.isIdentifier)) {
    const origin = originOf(program, name);
    if (origin === undefined || origin.package === RIVEN) continue;
    importers.set(origin.package, posix.dirname(name.getSourceFile().fileName));
  }
  return new Set([...importers].flatMap(([name, importer]) => installedWith(name, importer)));
}

function sharedOrigin(program: ts.Program, shared: Shared, node: ts.Node | undefined): Origin | undefined {
  if (node === undefined) return undefined;
  const origin = originOf(program, node);
  if (origin === undefined || origin.madeBy !== undefined) return undefined;
  if (shared.has(origin.package)) return origin;
  if (isAccess(node)) return sharedOrigin(program, shared, node.expression);
  // A plugin such as `moment-timezone` exports the package that it extends.
  const declaring = packageDeclaring(declarationOf(program, node)) ?? "";
  return shared.has(declaring) ? { ...origin, package: declaring } : undefined;
}

/** Returns the origin of the shared value that a node changes. */
function configuredBy(program: ts.Program, shared: Shared, node: ts.Node, isOperation: NodeTest): Origin | undefined {
  if (ts.isImportDeclaration(node)) {
    const origin = node.importClause === undefined ? ofImport(program, node.moduleSpecifier) : undefined;
    return shared.has(origin?.package ?? "") ? origin : undefined;
  }
  const target = writtenBy(node);
  if (target !== undefined) return isAccess(target) ? sharedOrigin(program, shared, target.expression) : undefined;
  if (!ts.isCallOrNewExpression(node)) return undefined;
  const called = sharedOrigin(program, shared, node.expression);
  if (ts.isNewExpression(node))
    return called && node.arguments?.[0] && constructorChangesState(called) ? called : undefined;
  return called && !isOperation(node) && isSetting(program.getTypeChecker(), node, called) ? called : undefined;
}

/** Returns the origin of a package's own object, if it flows to where {@link originOf} cannot trace it. */
function escapedBy(program: ts.Program, shared: Shared, node: ts.Node): Origin | undefined {
  const isValue = ts.isIdentifier(node) || isAccess(node) || ts.isCallExpression(node);
  if (!isValue || staysTraceable(node)) return undefined;
  const origin = sharedOrigin(program, shared, node);
  if (origin === undefined) return undefined;
  // The package's own call is checked as a whole: `format(date, { locale: de })` changes no setting.
  const call = ts.findAncestor(node.parent, (outer) => !isData(outer));
  if (call && ts.isCallOrNewExpression(call) && sharedOrigin(program, shared, call.expression)) return undefined;
  return canConfigure(program.getTypeChecker(), node, origin) ? origin : undefined;
}

function isData(node: ts.Node): boolean {
  const isLiteral = ts.isObjectLiteralExpression(node) || ts.isArrayLiteralExpression(node);
  const isProperty = ts.isPropertyAssignment(node) || ts.isShorthandPropertyAssignment(node);
  return isLiteral || isProperty || isWrapper(node);
}

/**
 * Names what a call does by the type of its function, which the levels of a logger have in common. An argument tells the
 * setter `dayjs.locale("de")` from the getter.
 */
function nameOperation(program: ts.Program, { expression, arguments: passed }: ts.CallExpression): string {
  const [declaration] = program.getTypeChecker().getTypeAtLocation(expression).getSymbol()?.declarations ?? [];
  return `${declaration === undefined ? meaningOf(program, expression) : placeOf(declaration)} ${String(passed.length > 0)}`;
}

/** Is equal for two statements that do the same to the same values, whatever names their modules give to those. */
function meaningOf(program: ts.Program, node: ts.Node): string {
  if (ts.isLiteralExpression(node)) return JSON.stringify([node.kind, node.text]);
  const origin = ts.isIdentifier(node) ? originOf(program, node) : undefined;
  if (origin !== undefined) return origin.madeBy === undefined ? origin.path.join() : placeOf(origin.madeBy);
  if (ts.isIdentifier(node)) {
    const declaration = isReference(node) ? declarationOf(program, node) : undefined;
    return declaration === undefined ? node.text : placeOf(declaration);
  }
  const parts = childrenOf(node).map((child) => meaningOf(program, child));
  if (parts.length === 0 || ts.isPrefixUnaryExpression(node)) parts.push(node.getText());
  return `${String(node.kind)}(${parts.join()})`;
}

function placeOf(node: ts.Node): string {
  return `${node.getSourceFile().fileName}:${String(node.pos)}`;
}

/** Tests for a statement whose code runs only if other code names it. */
function declaresFunction(statement: ts.Node): boolean {
  if (!ts.isVariableStatement(statement)) return ts.isFunctionDeclaration(statement);
  return statement.declarationList.declarations.every(
    ({ initializer }) => initializer && ts.isFunctionLike(initializer),
  );
}

/** Tests for the names of an import or an export, which use nothing. */
function isLink(node: ts.Node): boolean {
  return ts.isImportClause(node) || ts.isExportDeclaration(node);
}

function isInFunction(node: ts.Node): boolean {
  return ts.findAncestor(node, ts.isFunctionLike) !== undefined;
}
