/**
 * Separates the visible text of a file from its hidden bodies. The body of a method with a declared return type is
 * hidden from code outside its class: no type depends on it, and roles receive messages instead of calls.
 */
import { ts } from "ts-morph";
import { RIVEN } from "../syntax/riven/rivenName.ts";

/** A method body and the words in it. It is plain data, so caching it does not retain the syntax tree. */
export interface Body {
  readonly start: number;
  readonly end: number;
  /** The start offset of the method's return type. */
  readonly typeStart: number;
  readonly text: string;
  readonly words: ReadonlySet<string>;
  /** The name and start offset of the class. */
  readonly owner: string;
  readonly ownerStart: number;
}

export interface FileFacts {
  readonly fileName: string;
  readonly text: string;
  /** The bodies that may be hidden, in source order. */
  readonly bodies: readonly Body[];
  /**
   * The names of module variables that are mutable or hold objects, and of imports and exports that may be such
   * variables.
   */
  readonly variables: ReadonlySet<string>;
  /** The names that the file imports without renaming. */
  readonly imported: ReadonlySet<string>;
  /** The file has a namespace import, which exposes every name of a module. */
  readonly importsAll: boolean;
  /** The file's variables are global. */
  readonly isGlobal: boolean;
  /** The names of base classes, whose bodies are visible to their subclasses. */
  readonly extended: ReadonlySet<string>;
}

const known = new WeakMap<ts.SourceFile, FileFacts>();

export function factsOf(file: ts.SourceFile): FileFacts {
  const facts = known.get(file) ?? readFacts(file);
  known.set(file, facts);
  return facts;
}

function readFacts(file: ts.SourceFile): FileFacts {
  const bodies: Body[] = [];
  const [variables, imported, extended] = [new Set<string>(), new Set<string>(), new Set<string>()];
  let importsAll = false;
  const promises = promiseFunctions(file);
  const addNames = (name: ts.BindingName): void => {
    if (ts.isIdentifier(name)) variables.add(name.text);
    else for (const element of name.elements) if (ts.isBindingElement(element)) addNames(element.name);
  };
  const visit = (node: ts.Node, isLocal = false): void => {
    if (ts.isVariableDeclaration(node) && !isLocal && !isConstant(node, promises)) addNames(node.name);
    if (ts.isImportSpecifier(node)) imported.add(node.name.text);
    if (ts.isNamespaceImport(node)) importsAll = true;
    // A renamed binding may refer to a variable.
    if ((ts.isImportSpecifier(node) || ts.isExportSpecifier(node)) && node.propertyName !== undefined) {
      variables.add(node.name.text);
    }
    if (ts.isImportClause(node) && node.name !== undefined) variables.add(node.name.text);
    if (ts.isHeritageClause(node) && node.token === ts.SyntaxKind.ExtendsKeyword) {
      for (const word of wordsOf(node.getText(file))) extended.add(word);
    }
    const isFunction = ts.isFunctionLike(node);
    ts.forEachChild(node, (child) => {
      visit(child, isLocal || isFunction);
    });
  };
  for (const statement of file.statements) {
    if (!ts.isClassDeclaration(statement) || !isSelfContained(statement)) {
      visit(statement);
      continue;
    }
    for (const member of statement.members) {
      const body = bodyOf(member, statement, file);
      if (body === undefined) visit(member);
      else bodies.push(body);
    }
  }
  const isGlobal = !ts.isExternalModule(file) || /\bdeclare\s+global\b/.test(file.text);
  const { fileName, text } = file;
  return { fileName, text, bodies, variables, imported, importsAll, isGlobal, extended };
}

/** Lists the local names of `pure` and `injective`, which return the function that they are given. */
function promiseFunctions(file: ts.SourceFile): ReadonlySet<string> {
  const names = file.statements.flatMap((statement) => {
    if (!ts.isImportDeclaration(statement) || !ts.isStringLiteral(statement.moduleSpecifier)) return [];
    const named = statement.moduleSpecifier.text === RIVEN ? statement.importClause?.namedBindings : undefined;
    return named === undefined || !ts.isNamedImports(named) ? [] : named.elements;
  });
  const promises = names.filter(({ name, propertyName }) =>
    ["pure", "injective"].includes((propertyName ?? name).text),
  );
  return new Set(promises.map(({ name }) => name.text));
}

/** Tests whether a variable is a constant number, string or function, which no use can modify. */
function isConstant({ parent, initializer }: ts.VariableDeclaration, promises: ReadonlySet<string>): boolean {
  const isConst = (parent.flags & ts.NodeFlags.Const) !== 0;
  if (!isConst || initializer === undefined) return false;
  const isPromise =
    ts.isCallExpression(initializer) &&
    ts.isIdentifier(initializer.expression) &&
    promises.has(initializer.expression.text);
  return isUnchanging(isPromise ? (initializer.arguments[0] ?? initializer) : initializer);
}

function isUnchanging(value: ts.Expression): boolean {
  if (ts.isParenthesizedExpression(value)) return isUnchanging(value.expression);
  if (ts.isBinaryExpression(value)) return ARITHMETIC.has(value.operatorToken.kind);
  return (
    // A regular expression may have a mutable `lastIndex`.
    (ts.isLiteralExpression(value) && !ts.isRegularExpressionLiteral(value)) ||
    ts.isTemplateExpression(value) ||
    ts.isPrefixUnaryExpression(value) ||
    ts.isArrowFunction(value) ||
    ts.isFunctionExpression(value)
  );
}

const ARITHMETIC: ReadonlySet<ts.SyntaxKind> = new Set([
  ts.SyntaxKind.PlusToken,
  ts.SyntaxKind.MinusToken,
  ts.SyntaxKind.AsteriskToken,
  ts.SyntaxKind.AsteriskAsteriskToken,
  ts.SyntaxKind.SlashToken,
  ts.SyntaxKind.PercentToken,
]);

/** Tests whether a class is decorated and has no base class. */
function isSelfContained(node: ts.ClassDeclaration): boolean {
  return node.name !== undefined && node.heritageClauses === undefined && (ts.getDecorators(node)?.length ?? 0) > 0;
}

function bodyOf(member: ts.ClassElement, owner: ts.ClassDeclaration, file: ts.SourceFile): Body | undefined {
  if (!ts.isMethodDeclaration(member) || member.body === undefined || member.type === undefined) return undefined;
  const isStatic = ts.getModifiers(member)?.some(({ kind }) => kind === ts.SyntaxKind.StaticKeyword) === true;
  if (isStatic || !ts.isIdentifier(member.name)) return undefined;
  const [start, end] = [member.body.getStart(file), member.body.end];
  const text = file.text.slice(start, end);
  // An escaped identifier defeats the search for words, and an import affects the whole program.
  if (text.includes("\\u") || /\bimport\b/.test(text)) return undefined;
  const words = wordsOf(text);
  return {
    start,
    end,
    typeStart: member.type.pos,
    text,
    words,
    owner: owner.name?.text ?? "",
    ownerStart: owner.pos,
  };
}

/** Finds the method to which a body belongs. */
export function methodOf(file: ts.SourceFile, { start, ownerStart }: Body): ts.MethodDeclaration | undefined {
  return file.statements
    .filter((statement) => ts.isClassDeclaration(statement) && statement.pos === ownerStart)
    .flatMap((owner) => (ts.isClassDeclaration(owner) ? [...owner.members] : []))
    .filter((member) => ts.isMethodDeclaration(member))
    .find(({ body }) => body?.getStart(file) === start);
}

function wordsOf(text: string): ReadonlySet<string> {
  return new Set(text.match(/[\p{ID_Continue}$]+/gu));
}
