/**
 * What of a file others can see. The body of a method that says what it returns is seen by nobody outside of its class,
 * whatever is typed there: no type depends on it, and roles are never called, only sent to.
 */
import { ts } from "ts-morph";
import { RIVEN } from "../syntax/riven/rivenName.ts";

/** A body, and how often each word stands in it. Plain data: what is kept of a file does not keep its syntax tree. */
export interface Body {
  readonly start: number;
  readonly end: number;
  /** Where the type begins of what the method returns. */
  readonly typeStart: number;
  readonly text: string;
  readonly words: ReadonlyMap<string, number>;
  readonly member: string;
  /** The class: its name, and where it begins. */
  readonly owner: string;
  readonly ownerStart: number;
}

export interface FileFacts {
  readonly fileName: string;
  readonly text: string;
  /** The bodies that may be hidden, in the order of the source. */
  readonly bodies: readonly Body[];
  /** Names of variables of the module that hold objects, or others from one time to the next, and names under which it imports or exports what may be one. */
  readonly variables: ReadonlySet<string>;
  /** Names that it imports as they are. */
  readonly imported: ReadonlySet<string>;
  /** It imports a module as a whole, and so all its names. */
  readonly importsAll: boolean;
  /** Its variables are there for everybody, without an import. */
  readonly isGlobal: boolean;
  /** Classes that are extended: what they do is part of others. */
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
    // Under another name it may be a variable.
    if ((ts.isImportSpecifier(node) || ts.isExportSpecifier(node)) && node.propertyName !== undefined) {
      variables.add(node.name.text);
    }
    if (ts.isImportClause(node) && node.name !== undefined) variables.add(node.name.text);
    if (ts.isHeritageClause(node) && node.token === ts.SyntaxKind.ExtendsKeyword) {
      for (const word of wordsOf(node.getText(file)).keys()) extended.add(word);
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

/** The names under which a file imports `pure` and `injective`: what they give is the function that they are given. */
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

/** Whether a variable is a number, a text or a function for good: no use of it changes anything. */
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
    // A pattern may remember where it stopped.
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

/** A class with decorators that extends none. */
function isSelfContained(node: ts.ClassDeclaration): boolean {
  return node.name !== undefined && node.heritageClauses === undefined && (ts.getDecorators(node)?.length ?? 0) > 0;
}

function bodyOf(member: ts.ClassElement, owner: ts.ClassDeclaration, file: ts.SourceFile): Body | undefined {
  if (!ts.isMethodDeclaration(member) || member.body === undefined || member.type === undefined) return undefined;
  const isStatic = ts.getModifiers(member)?.some(({ kind }) => kind === ts.SyntaxKind.StaticKeyword) === true;
  if (isStatic || !ts.isIdentifier(member.name)) return undefined;
  const [start, end] = [member.body.getStart(file), member.body.end];
  const text = file.text.slice(start, end);
  // An escaped name is not the word that stands there, and what is imported is there for everybody.
  if (text.includes("\\u") || /\bimport\b/.test(text)) return undefined;
  const words = wordsOf(text);
  return {
    start,
    end,
    typeStart: member.type.pos,
    text,
    words,
    member: member.name.text,
    owner: owner.name?.text ?? "",
    ownerStart: owner.pos,
  };
}

/** The method that has a body. */
export function methodOf(file: ts.SourceFile, { start, ownerStart }: Body): ts.MethodDeclaration | undefined {
  return file.statements
    .filter((statement) => ts.isClassDeclaration(statement) && statement.pos === ownerStart)
    .flatMap((owner) => (ts.isClassDeclaration(owner) ? [...owner.members] : []))
    .filter((member) => ts.isMethodDeclaration(member))
    .find(({ body }) => body?.getStart(file) === start);
}

function wordsOf(text: string): ReadonlyMap<string, number> {
  const words = new Map<string, number>();
  for (const [word] of text.matchAll(/[\p{ID_Continue}$]+/gu)) words.set(word, (words.get(word) ?? 0) + 1);
  return words;
}
