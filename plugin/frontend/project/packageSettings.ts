/**
 * Finds the statements by which an application configures a package that its worker threads use. Each thread has its
 * own copy of the package, so after
 *
 *     Decimal.set({ precision: 1 }); // in app.ts
 *
 * the plain class would round, and the service would not. Nothing declares which functions of a package are settings,
 * so every call into it is refused, unless the threads make the same call or the author vouches for it:
 *
 * - A statement that exists only for its effect is probably a setting: an assignment, a call whose result is dropped,
 *   or an import without names. The author vouches for each one, with `void`.
 * - A call whose result is kept, as in `const Money = Decimal.set(…)`, is probably an operation, and an application may
 *   have hundreds. The author vouches for the package, in `package.json`.
 */
import { isBuiltin } from "node:module";
import { dirname, relative } from "node:path";
import { ts } from "ts-morph";
import { isProjectModule } from "../../loader/bindModule.ts";
import { compilerOptionsIn } from "./openProject.ts";
import { installedWith, manifestOf, unconfiguredPackages } from "./packageManifests.ts";

export interface ModulesOfThreads {
  /** The absolute paths of the modules from which the application's other modules are reached. */
  readonly application: readonly string[];
  /** The absolute paths of all modules that the threads load. */
  readonly threads: readonly string[];
}

/** Where a value comes from. */
interface Origin {
  readonly package: string;
  /** The folder of the module that imports the package. */
  readonly importedFrom: string;
  /** The declaration in a module of the threads that has made it, as `const markdown = new MarkdownIt()` does. */
  readonly madeBy?: ts.Node;
}

/**
 * @returns the absolute paths of the files that decide the result.
 * @throws Error that lists the statements, if there are any.
 */
export function requireSharedSettings(modules: ModulesOfThreads): readonly string[] {
  const threadPaths = new Set(modules.threads.filter(isProjectModule));
  const program = openModules([...threadPaths, ...modules.application.filter(isProjectModule)]);
  const files = program.getSourceFiles();
  const threadFiles = files.filter(({ fileName }) => threadPaths.has(fileName));
  const origins = new Origins(program, new Set(threadFiles));
  const threadNodes = threadFiles.flatMap(evaluatedNodes);
  const isShared = sharedWith(threadNodes.filter(isUse).flatMap((name) => listOf(origins.of(name))));
  const repeated = new Set(threadNodes.flatMap(formsRunOnThreads));
  const isRepeated = (node: ts.Node): boolean => {
    const statement = ts.findAncestor(node, ts.isStatement) ?? node;
    const forms = statement === node ? formsOf(statement) : [compact(statement)];
    return forms.some((form) => repeated.has(form));
  };
  const operations = new Set(threadNodes.filter(isCall).filter(isOperationOfThreads).map(signatureOf));

  const settings: string[] = [];
  const firstCalls = new Map<string, string>();
  const manifests = new Set<string>();
  for (const file of files.filter((candidate) => !threadFiles.includes(candidate))) {
    const manifest = manifestOf(dirname(file.fileName));
    if (manifest !== undefined) manifests.add(manifest);
    const unconfigured = unconfiguredPackages(manifest);
    for (const node of evaluatedNodes(file)) {
      const configured = origins.affectedBy(node).find(isShared);
      if (configured !== undefined && !isRepeated(node)) settings.push(describe(node, configured));

      if (!isCall(node) || !keepsResult(node)) continue;
      if (operations.has(signatureOf(node)) || isRepeated(node)) continue;
      for (const called of origins.reachedBy(node).filter(isShared)) {
        const isSettled = unconfigured.includes(called.package) || firstCalls.has(called.package);
        if (!isSettled) firstCalls.set(called.package, describe(node, called));
      }
    }
  }
  if (settings.length > 0)
    throw new Error([...settings, `${HELP} If a call changes no setting, write \`void\` before it.`].join("\n\n"));
  if (firstCalls.size > 0) throw new Error([...firstCalls.values(), helpForCalls([...firstCalls.keys()])].join("\n\n"));
  return [...files.map(({ fileName }) => fileName), ...manifests];
}

const HELP =
  "Each thread has its own copy of a package and of its dependencies, so it would compute without that setting. Move " +
  "the statement to the top level of the class's module, or of a module that it imports.";

function helpForCalls(packages: readonly string[]): string {
  const entry = `"riven": { "unconfigured": ${JSON.stringify(packages)} }`;
  return `${HELP} If none of the application's calls changes a setting, say so in package.json:\n  ${entry}`;
}

/**
 * Returns a test for the values of which the threads use a copy. Packages share their dependencies: `Big.DP = 2` reaches
 * a library of prices that is built on `big.js`, and `moment-timezone` sets the zone of `moment`.
 */
function sharedWith(usedByThreads: readonly Origin[]): (origin: Origin) => boolean {
  const known = new Map<string, readonly string[]>();
  const packagesOf = (origin: Origin): readonly string[] => {
    const key = `${origin.importedFrom} ${origin.package}`;
    const packages = known.get(key) ?? installedWith(origin.package, origin.importedFrom);
    known.set(key, packages);
    return packages;
  };
  const objects = new Set(usedByThreads.map(({ madeBy }) => madeBy));
  const packages = new Set(usedByThreads.filter(({ madeBy }) => madeBy === undefined).flatMap(packagesOf));
  return (origin) => {
    if (origin.madeBy !== undefined) return objects.has(origin.madeBy);
    return packagesOf(origin).some((installed) => packages.has(installed));
  };
}

function describe(node: ts.Node, origin: Origin): string {
  const file = node.getSourceFile();
  const line = file.getLineAndCharacterOfPosition(node.getStart()).line + 1;
  const location = `${relative(process.cwd(), file.fileName)}:${String(line)}`;
  const [firstLine = ""] = node.getText().split("\n");
  return `${location} may configure the package ${origin.package}, but no worker thread runs it:\n  ${firstLine}`;
}

/** Reads the given modules and those of the project that they load, without any declarations of types. */
function openModules(roots: readonly string[]): ts.Program {
  const options = { allowJs: true, noLib: true, types: [], module: ts.ModuleKind.Preserve, maxNodeModuleJsDepth: 99 };
  const host = ts.createCompilerHost(options, true);
  const configurations = new Map<string, ts.CompilerOptions>();
  host.resolveModuleNameLiterals = (literals, importer) => {
    const folder = dirname(importer);
    const configured = configurations.get(folder) ?? compilerOptionsIn(folder);
    configurations.set(folder, configured);
    const resolution = { ...configured, allowJs: true, noDtsResolution: true };
    return literals.map(({ text }) => {
      const { resolvedModule } = ts.resolveModuleName(text, importer, resolution, host);
      const isOwn = resolvedModule !== undefined && isProjectModule(resolvedModule.resolvedFileName);
      return { resolvedModule: isOwn ? resolvedModule : undefined };
    });
  };
  const program = ts.createProgram(roots, options, host);
  program.getTypeChecker(); // binds the files
  return program;
}

function evaluatedNodes(root: ts.Node): readonly ts.Node[] {
  const nodes: ts.Node[] = [];
  const visit = (node: ts.Node): void => {
    const isOnlyType = ts.isTypeNode(node) && !ts.isExpressionWithTypeArguments(node);
    if (isOnlyType) return;
    nodes.push(node);
    ts.forEachChild(node, visit);
  };
  visit(root);
  return nodes;
}

type Call = ts.CallExpression | ts.NewExpression;

function isCall(node: ts.Node): node is Call {
  if (ts.isNewExpression(node)) return true;
  return ts.isCallExpression(node) && loadedBy(node) === undefined && !isImportHelper(node);
}

function keepsResult(call: Call): boolean {
  const user = ts.isAwaitExpression(call.parent) ? call.parent.parent : call.parent;
  const isDropped = ts.isExpressionStatement(user) && ts.isCallExpression(call);
  return !isDropped && !ts.isVoidExpression(user);
}

/** The count of arguments tells the getter `dayjs.locale()` from the setter `dayjs.locale("de")`. */
function signatureOf(call: Call): string {
  const keyword = ts.isNewExpression(call) ? "new " : "";
  return `${keyword}${compact(call.expression)}/${String(call.arguments?.length ?? 0)}`;
}

/** The author has declared what `pure` calls to be no setting. A constructor that the threads run has had its effect. */
function isOperationOfThreads(call: Call): boolean {
  const isAtTop = ts.findAncestor(call, ts.isFunctionLike) === undefined;
  return isDeclaredPure(call) || (ts.isNewExpression(call) && isAtTop);
}

function isDeclaredPure(node: ts.Node): boolean {
  const declares = (call: ts.Node): boolean =>
    ts.isCallExpression(call) && /\b(?:pure|injective)\)?$/.test(call.expression.getText());
  return ts.findAncestor(node, declares) !== undefined;
}

/** Tests for a name whose value the code uses. No result depends on the `logger` in `sink(logger)`. */
function isUse(node: ts.Node): boolean {
  if (!ts.isIdentifier(node)) return false;
  const { parent } = node;
  const isMember = ts.isPropertyAccessExpression(parent) && parent.name === node;
  const whole = isMember ? parent : node;
  const isNameOfParent = "name" in parent && parent.name === node;
  const isDeclared = isNameOfParent && !isMember && !ts.isShorthandPropertyAssignment(parent);
  const isAssigned = ts.isBinaryExpression(whole.parent) && whole.parent.left === whole && isAssignment(whole.parent);
  const isSink = ts.isCallExpression(whole.parent) && /\bsink\)?$/.test(whole.parent.expression.getText());
  return !(isDeclared || isAssigned) && !isSink;
}

function isAssignment({ operatorToken: { kind } }: ts.BinaryExpression): boolean {
  return kind >= ts.SyntaxKind.FirstAssignment && kind <= ts.SyntaxKind.LastAssignment;
}

/** Lists the texts by which a statement of the application is found again in the threads' code. */
function formsOf(statement: ts.Node): readonly string[] {
  const effect = effectOf(statement);
  const callee = effect !== undefined && ts.isCallExpression(effect) ? [effect.expression] : [];
  return [statement, ...callee].map(compact);
}

/**
 * The threads repeat a statement at their top level. A call in their own functions, such as `invariant(…)`, is an
 * operation whatever its arguments. An exported function does not count, because only the application may call it.
 */
function formsRunOnThreads(node: ts.Node): readonly string[] {
  if (!ts.isStatement(node)) return [];
  if (ts.isSourceFile(node.parent)) return [compact(node)];
  const isInOwnCode = ts.findAncestor(node, (ancestor) => ts.isClassLike(ancestor) || ts.isCallExpression(ancestor));
  return isInOwnCode === undefined ? [] : formsOf(node);
}

function compact(node: ts.Node): string {
  return node.getText().replaceAll(/[\s;]/g, "").replaceAll("'", '"');
}

/** Returns the expression whose result a statement drops. */
function effectOf(statement: ts.Node): ts.Expression | undefined {
  if (!ts.isExpressionStatement(statement)) return undefined;
  const { expression } = statement;
  return ts.isAwaitExpression(expression) ? expression.expression : expression;
}

/** Traces names to the packages from which their values come. */
class Origins {
  readonly #checker: ts.TypeChecker;
  readonly #values = new Map<ts.Node, Origin | undefined>();

  constructor(
    program: ts.Program,
    private readonly threadFiles: ReadonlySet<ts.SourceFile>,
  ) {
    this.#checker = program.getTypeChecker();
  }

  /** Lists what a statement may change, itself or in the functions that it calls. */
  affectedBy(statement: ts.Node): readonly Origin[] {
    const effect = effectOf(statement);
    const called = effect !== undefined && ts.isCallExpression(effect) ? this.#codeOf(effect.expression) : [];
    return [statement, ...called].flatMap((node) => this.#changedByStatement(node));
  }

  /** Lists what a call may change, whatever becomes of its result. */
  reachedBy(call: Call): readonly Origin[] {
    if (isDeclaredPure(call)) return [];
    const code = [call, ...this.#codeOf(call.expression)];
    return code.flatMap((node) => (isCall(node) ? this.#changedByCall(node) : this.#changedByStatement(node)));
  }

  #changedByStatement(statement: ts.Node): readonly Origin[] {
    if (ts.isImportDeclaration(statement))
      return statement.importClause === undefined ? listOf(this.#imported(statement.moduleSpecifier)) : [];
    if (ts.isBinaryExpression(statement) && isAssignment(statement))
      return ts.isIdentifier(statement.left) ? [] : listOf(this.of(innerOf(statement.left) ?? statement.left));
    const effect = effectOf(statement);
    if (effect === undefined || !ts.isCallExpression(effect)) return [];
    return [...listOf(this.of(effect)), ...this.#changedByCall(effect)];
  }

  /** `addFormats(ajv)` changes its argument. Of the calls in `dayjs(text).add(1)`, only the first reaches the package. */
  #changedByCall(call: Call): readonly Origin[] {
    const callee = makesObject(call.expression) ? [] : [call.expression];
    const passed = (call.arguments ?? []).filter((argument) => this.#isName(argument));
    return [...callee, ...passed].flatMap((name) => listOf(this.of(name)));
  }

  /** Returns the origin of the name with which an expression begins: of `dayjs` for `dayjs.tz.setDefault(zone)`. */
  of(node: ts.Node): Origin | undefined {
    if (ts.isIdentifier(node)) return this.#ofSymbol(this.#symbolOf(node));
    if (ts.isPropertyAccessExpression(node)) return this.of(node.expression) ?? this.of(node.name);
    const specifier = loadedBy(node);
    if (specifier !== undefined) return this.#imported(specifier);
    const inner = innerOf(node);
    return inner && this.of(inner);
  }

  /**
   * Lists the nodes of a function that the threads load, and of those that it names in turn. This covers
   * `configureMoney()`, which only the application calls.
   */
  #codeOf(callee: ts.Node): readonly ts.Node[] {
    const declarations = new Set(this.#declarationOf(callee));
    const nodes: ts.Node[] = [];
    for (const declaration of declarations) {
      for (const node of evaluatedNodes(declaration)) {
        if (isDeclaredPure(node)) continue;
        nodes.push(node);
        if (isCall(node)) for (const called of this.#declarationOf(node.expression)) declarations.add(called);
      }
    }
    return nodes;
  }

  #declarationOf(callee: ts.Node): readonly ts.Node[] {
    const name = ts.isPropertyAccessExpression(callee) ? callee.name : callee;
    if (!ts.isIdentifier(name)) {
      const inner = innerOf(name);
      return inner === undefined ? [] : this.#declarationOf(inner);
    }
    const symbol = this.#symbolOf(name);
    const isAlias = symbol !== undefined && (symbol.flags & ts.SymbolFlags.Alias) !== 0;
    const declaration = (isAlias ? this.#checker.getAliasedSymbol(symbol) : symbol)?.valueDeclaration;
    if (declaration === undefined || !this.threadFiles.has(declaration.getSourceFile())) return [];
    return [valueOf(declaration) ?? declaration];
  }

  /** TypeScript compiles an imported name to a member of a variable that holds the module. */
  #isName(node: ts.Node): boolean {
    return ts.isPropertyAccessExpression(node) ? this.#moduleIn(node.expression) !== undefined : ts.isIdentifier(node);
  }

  /** Returns the specifier of the module that a variable holds. */
  #moduleIn(variable: ts.Node): ts.Node | undefined {
    const [declaration] = this.#checker.getSymbolAtLocation(variable)?.declarations ?? [];
    const isVariable = declaration !== undefined && ts.isVariableDeclaration(declaration);
    return isVariable && declaration.initializer !== undefined ? loadedBy(declaration.initializer) : undefined;
  }

  /** The checker loses the exports of a module that passes through `__importStar`. */
  #symbolOf(name: ts.Identifier): ts.Symbol | undefined {
    const { parent } = name;
    const isMember = ts.isPropertyAccessExpression(parent) && parent.name === name;
    const specifier = isMember ? this.#moduleIn(parent.expression) : undefined;
    const module = specifier && this.#checker.getSymbolAtLocation(specifier);
    if (module !== undefined) return this.#checker.tryGetMemberInModuleExports(name.text, module);
    // In `exports.logger = …`, it takes `exports` for the member.
    return name.text === "exports" ? undefined : this.#checker.getSymbolAtLocation(name);
  }

  #ofSymbol(symbol: ts.Symbol | undefined): Origin | undefined {
    if (symbol === undefined) return undefined;
    const declarations = symbol.declarations ?? [];
    const origins = declarations.map((node) => memoize(this.#values, node, () => this.#ofDeclaration(node, symbol)));
    return origins.find((origin) => origin !== undefined);
  }

  #ofDeclaration(declaration: ts.Node, symbol: ts.Symbol): Origin | undefined {
    const specifier = specifierOf(declaration);
    const imported = specifier && this.#imported(specifier);
    if (imported !== undefined) return imported;
    const value = valueOf(declaration);
    if (value !== undefined) return this.#ofValue(value, declaration);
    const isAlias = (symbol.flags & ts.SymbolFlags.Alias) !== 0;
    return isAlias ? this.#ofSymbol(this.#checker.getImmediateAliasedSymbol(symbol)) : undefined;
  }

  /** An object that the application makes, or that a function makes, is not the one that the threads have a copy of. */
  #ofValue(value: ts.Expression, declaration: ts.Node): Origin | undefined {
    const origin = this.of(value);
    if (origin === undefined || !makesObject(value)) return origin;
    const isAtTop = ts.findAncestor(declaration, ts.isFunctionLike) === undefined;
    const isCopied = isAtTop && this.threadFiles.has(declaration.getSourceFile());
    return isCopied ? { ...origin, madeBy: declaration } : undefined;
  }

  #imported(specifier: ts.Node): Origin | undefined {
    if (!ts.isStringLiteralLike(specifier) || isBuiltin(specifier.text)) return undefined;
    if (this.#checker.getSymbolAtLocation(specifier) !== undefined) return undefined; // a module of the project
    const name = /^(?:@[^/]+\/)?\w[^/]*/.exec(specifier.text)?.[0];
    if (name === undefined || name === "riven") return undefined;
    return { package: name, importedFrom: dirname(specifier.getSourceFile().fileName) };
  }
}

/** Computes a value once. A cycle of declarations gets undefined. */
function memoize(
  known: Map<ts.Node, Origin | undefined>,
  node: ts.Node,
  compute: () => Origin | undefined,
): Origin | undefined {
  if (!known.has(node)) known.set(node, undefined).set(node, compute());
  return known.get(node);
}

function listOf(origin: Origin | undefined): readonly Origin[] {
  return origin === undefined ? [] : [origin];
}

function specifierOf(declaration: ts.Node): ts.Node | undefined {
  if (ts.isImportEqualsDeclaration(declaration) && ts.isExternalModuleReference(declaration.moduleReference))
    return declaration.moduleReference.expression;
  const statement =
    ts.findAncestor(declaration, ts.isImportDeclaration) ?? ts.findAncestor(declaration, ts.isExportDeclaration);
  return statement?.moduleSpecifier;
}

/** Returns the expression that a variable, a default export or `exports.name = …` receives, or takes a part of. */
function valueOf(declaration: ts.Node): ts.Expression | undefined {
  if (ts.isBindingElement(declaration)) return valueOf(declaration.parent.parent);
  if (ts.isVariableDeclaration(declaration)) return declaration.initializer;
  if (ts.isExportAssignment(declaration)) return declaration.expression;
  // TypeScript compiles a re-export to `Object.defineProperty(exports, name, { get() { return … } })`.
  if (ts.isCallExpression(declaration)) return evaluatedNodes(declaration).find(ts.isReturnStatement)?.expression;
  const isAssigned = ts.isPropertyAccessExpression(declaration) && ts.isBinaryExpression(declaration.parent);
  return isAssigned ? declaration.parent.right : undefined;
}

/** Returns the part with which an expression begins. TypeScript compiles a call of an import to `(0, module.name)()`. */
function innerOf(node: ts.Node): ts.Expression | undefined {
  if (ts.isBinaryExpression(node)) return node.operatorToken.kind === ts.SyntaxKind.CommaToken ? node.right : undefined;
  if (isImportHelper(node)) return node.arguments[0];
  return WRAPPERS.some((test) => test(node)) ? (node as ts.ParenthesizedExpression).expression : undefined;
}

const WRAPPERS = [
  ...[ts.isCallExpression, ts.isNewExpression, ts.isPropertyAccessExpression, ts.isElementAccessExpression],
  ...[ts.isParenthesizedExpression, ts.isAwaitExpression, ts.isAssertionExpression, ts.isNonNullExpression],
  ts.isSatisfiesExpression,
];

function makesObject(node: ts.Node | undefined): boolean {
  if (node === undefined || loadedBy(node) !== undefined) return false;
  const isCall = ts.isCallExpression(node) && !isImportHelper(node);
  return isCall || ts.isNewExpression(node) || makesObject(innerOf(node));
}

function isImportHelper(node: ts.Node): node is ts.CallExpression {
  return ts.isCallExpression(node) && /\b__import(?:Default|Star)$/.test(node.expression.getText());
}

/** Returns the specifier in `require("x")` and `import("x")`, also in TypeScript's `.then(() => __importStar(require("x")))`. */
function loadedBy(node: ts.Node): ts.Node | undefined {
  if (!ts.isCallExpression(node)) return undefined;
  const [first] = node.arguments;
  const callee = node.expression.getText();
  if (first === undefined || callee === "require" || callee === "import") return first;
  if (callee === "Promise.resolve().then" && ts.isArrowFunction(first)) return loadedBy(first.body);
  return isImportHelper(node) ? loadedBy(first) : undefined;
}
