/** The top level of a component's file: its imports, its copied declarations, and the names of both. */
import { posix } from "node:path";
import { ts } from "ts-morph";
import { hasModifier, isNonPublic } from "../../frontend/desugar/nodes.ts";
import { isReference, referencedSymbol, unwrapped } from "../../frontend/syntax/references.ts";
import { cached } from "../../model/lookUp.ts";
import { EmissionError } from "../emissionError.ts";
import type { OutputContext } from "../outputClasses.ts";
import type { ImportedName } from "../text/imports.ts";
import { terminate, withComments } from "../text/layout.ts";
import { insertAt, removeFromList, type Replacement } from "../text/pieceWriter.ts";
import { findNodes, rangeOf, within, type Range } from "../text/ranges.ts";
import { isRelative, rebaseSpecifier, specifierOf } from "../text/specifiers.ts";
import { meaningOf, rewriteType } from "../text/typeSyntax.ts";
import { isStatic } from "./exposure.ts";
import { expandLocalValues, isLocalType, typesOfOuterValues } from "./localValues.ts";
import type { ModuleItem } from "./moduleGraph.ts";
import { isImport, sliceModule, usesIn, type ModuleSlice, type SliceScope, type UsedName } from "./moduleSlice.ts";
import type { ProgramSources } from "./sources.ts";

export type ScopeContext = SliceScope & OutputContext;

export interface CopiedStatement extends Range {
  readonly edits: readonly Replacement[];
}

export class FileScope {
  private readonly imports: (ImportedName & { readonly original: ts.Node })[] = [];
  private readonly slice: ModuleSlice;
  /** The local name of each top-level symbol, by its first declaration. */
  private readonly names = new Map<ts.Node | undefined, string>();
  /** What each name at the top level stands for. Undefined marks a generated declaration. */
  private readonly owners = new Map<string, ts.Symbol | undefined>();
  private readonly written: ReadonlySet<string>;

  /** @param generated The names of the generated classes. */
  constructor(
    uses: readonly UsedName[],
    localTypes: readonly ModuleItem[],
    generated: readonly string[],
    private readonly context: ScopeContext,
  ) {
    this.slice = sliceModule(uses, localTypes, context);
    this.written = new Set(
      findNodes(context.files.map(rangeOf), ts.isIdentifier)
        // The member of an enumeration is in scope in its initialisers.
        .filter((name) => isReference(name) || ts.isEnumMember(name.parent))
        .map(({ text }) => text),
    );
    for (const name of generated) this.owners.set(name, undefined);
    for (const { symbol } of this.slice.uses) if (this.isGlobal(symbol)) this.owners.set(symbol.name, symbol);
    // Code can tell if one of these is renamed, so they choose first.
    for (const use of this.slice.uses) if (this.showsName(use.symbol)) this.bind(use);
    for (const use of this.slice.uses) this.bind(use);
  }

  /** Claims a name that occurs nowhere in the role's files. */
  fresh(preferred: string): string {
    let name = preferred;
    for (let n = 2; this.owners.has(name) || this.written.has(name); n += 1) name = `${preferred}${String(n)}`;
    this.owners.set(name, undefined);
    return name;
  }

  private isGlobal({ declarations = [] }: ts.Symbol): boolean {
    return !declarations.some((declaration) => this.context.files.includes(declaration.getSourceFile()));
  }

  isCopied(symbol: ts.Symbol): boolean {
    const items = [...this.context.graph.itemsOf(symbol), ...(symbol.declarations ?? [])];
    return !isImport(symbol) && items.some((item) => this.slice.copied.has(item));
  }

  /** Tests for a copied class or function whose `name` some code may read. Unanalysed code may read that of any. */
  private showsName(symbol: ts.Symbol): boolean {
    const { graph, identities } = this.context;
    const { named = [], isIncomplete = true } = identities ?? {};
    const isShown = (item: ModuleItem): boolean =>
      named.some((span) => graph.itemAt(span) === item) ||
      (isIncomplete && findNodes([rangeOf(item)], isCallable).length > 0);
    return this.isCopied(symbol) && graph.itemsOf(symbol).some(isShown);
  }

  private bind({ symbol, asValue }: UsedName): void {
    const { sources, graph } = this.context;
    const [first] = symbol.declarations ?? [];
    const declaration =
      symbol.declarations?.find((candidate) => ts.findAncestor(candidate, ts.isImportDeclaration)) ?? first;
    if (declaration === undefined || this.isGlobal(symbol)) return;
    const isCopied = this.isCopied(symbol);
    if (!isCopied && !isImport(symbol) && graph.itemsOf(symbol).length === 0) return; // a local name
    const local = cached(this.names, first, () => this.claim(symbol, declaration, isCopied));
    if (isCopied) return;
    const statement = ts.findAncestor(declaration, ts.isImportDeclaration);
    const name = statement
      ? importedName(declaration)
      : sources.exportName(symbol, declaration.getSourceFile(), asValue);
    this.imports.push({
      specifier: this.specifierFor(declaration),
      name: name ?? local,
      local,
      typeOnly: !asValue || ts.isTypeOnlyImportDeclaration(declaration),
      attributes: statement ? attributesOf(statement) : "",
      original: ts.getNameOfDeclaration(declaration) ?? declaration,
    });
  }

  /** Keeps the author's name, unless code from another file or function uses it for something else. */
  private claim(symbol: ts.Symbol, declaration: ts.Declaration, isCopied: boolean): string {
    const name = ts.getNameOfDeclaration(declaration)?.getText() ?? symbol.name;
    const meaning = isCopied ? undefined : this.context.sources.target(symbol);
    const isSame =
      meaning !== undefined && this.owners.get(name) === meaning && this.isImportedAlike(name, declaration);
    if (this.owners.has(name) && !isSame) {
      if (!this.showsName(symbol)) return this.fresh(name);
      const span = this.context.sources.spanOf(ts.getNameOfDeclaration(declaration) ?? declaration);
      throw new EmissionError(`a component cannot rename its copy of \`${name}\``, span, {
        label: "code may read the `name` of this, and the component needs that name for something else",
        help: `export \`${name}\`, or rename it.`,
      });
    }
    this.owners.set(name, meaning);
    return name;
  }

  /** Two imports of one declaration can share a name only if they print as one import. */
  private isImportedAlike(local: string, declaration: ts.Declaration): boolean {
    return this.imports.some(
      (imported) => imported.local === local && imported.specifier === this.specifierFor(declaration),
    );
  }

  private specifierFor(declaration: ts.Declaration): string {
    const { sources, folder, ending } = this.context;
    const path = sources.pathOf(declaration.getSourceFile());
    const statement = ts.findAncestor(declaration, ts.isImportDeclaration);
    return statement ? rebaseSpecifier(specifierText(statement), path, folder) : specifierOf(path, folder, ending);
  }

  /** Returns the name of a symbol in the generated file, if it is declared or imported at the top level. */
  nameOf(symbol: ts.Symbol | undefined): string | undefined {
    return this.names.get(symbol?.declarations?.[0]);
  }

  namedImports(): readonly ImportedName[] {
    return this.imports.map(({ original, ...imported }) => this.context.viaPackage(imported, original));
  }

  /** Prints what follows `import` for each module that is loaded for its effects, in the original order. */
  effectImports(): readonly string[] {
    const { sources, files, folder, ending, viaPackage } = this.context;
    const own = files.flatMap((file) =>
      file.statements
        .filter(ts.isImportDeclaration)
        .filter(({ importClause }) => importClause === undefined)
        .map((statement) => {
          const specifier = rebaseSpecifier(specifierText(statement), sources.pathOf(file), folder);
          const imported = viaPackage({ specifier, name: "", local: "", typeOnly: false }, statement.moduleSpecifier);
          return JSON.stringify(imported.specifier) + attributesOf(statement);
        }),
    );
    const original = this.slice.loadsOriginal ? files.slice(-1) : [];
    return [
      ...new Set([
        ...original.map((file) => JSON.stringify(specifierOf(sources.pathOf(file), folder, ending))),
        ...own,
      ]),
    ];
  }

  /** Lists the copied statements in the order of their evaluation. */
  copiedStatements(): readonly CopiedStatement[] {
    const { copied } = this.slice;
    const order = (node: ts.Node): number => this.context.files.indexOf(node.getSourceFile());
    const statements = new Set([...copied].map((item) => (ts.isVariableDeclaration(item) ? item.parent.parent : item)));
    return [...statements]
      .sort((a, b) => order(a) - order(b) || a.pos - b.pos)
      .map((statement) => {
        const range = rangeOf(statement);
        const all = ts.isVariableStatement(statement) ? statement.declarationList.declarations : [];
        const removed = removeFromList(all.map(rangeOf), (i) => !copied.has(all[i] ?? statement));
        const exported = this.isUnused(statement) ? [insertAt(range, range.start, "export ")] : [];
        return {
          ...withComments(range, statement),
          edits: [...exported, ...removed, ...this.detach(range), ...terminate(statement)],
        };
      });
  }

  /** Tests for a declaration that is copied only for its effects. Exporting it satisfies `noUnusedLocals`. */
  private isUnused(statement: ts.Node): boolean {
    const isExported = hasModifier(statement, ts.SyntaxKind.ExportKeyword);
    if (isExported || !(ts.isVariableStatement(statement) || ts.isClassDeclaration(statement))) return false;
    const { uses } = this.slice;
    return uses.some(({ symbol, identifier }) => {
      const isInStatement = identifier !== undefined && within(rangeOf(statement), rangeOf(identifier));
      return isInStatement && this.isCopied(symbol) && uses.filter((use) => use.symbol === symbol).length === 1;
    });
  }

  /** Returns the edits that keep the meaning of the names in copied code. */
  editsIn(range: Range): readonly Replacement[] {
    const { sources, folder } = this.context;
    assertRelocatable(range, sources);
    const renamed = findNodes([range], ts.isIdentifier).flatMap((identifier) => {
      const name = isReference(identifier) ? this.nameOf(referencedSymbol(identifier, sources.checker)) : undefined;
      if (name === undefined || name === identifier.text) return [];
      const at = rangeOf(identifier);
      return [
        ...(isShorthand(identifier) ? [insertAt(at, at.start, `${identifier.text}: `)] : []),
        { ...at, text: name },
      ];
    });
    const specifiers = findNodes([range], isSpecifier).map((literal) => ({
      ...rangeOf(literal),
      text: JSON.stringify(rebaseSpecifier(literal.text, sources.pathOf(range.file), folder)),
    }));
    return [...renamed, ...specifiers, ...hiddenStatics(range, sources), ...this.hiddenInPatterns(range)];
  }

  /**
   * A pattern has no form that may name a hidden static member, so the class is cast to a type in which it is public.
   */
  private hiddenInPatterns(range: Range): readonly Replacement[] {
    const { checker } = this.context.sources;
    return objectPatterns(range).flatMap(({ keys, initializer, type }) => {
      const source = unwrapped(initializer);
      if (!ts.isIdentifier(source)) return [];
      const members = keys.flatMap((key) => {
        const isNamed = ts.isIdentifier(key) || ts.isStringLiteral(key);
        return (isNamed && checker.getTypeAtLocation(source).getProperty(key.text)) || [];
      });
      if (!members.some((member) => isHiddenStatic(member, range))) return [];
      const owner = this.nameOf(referencedSymbol(source, checker)) ?? source.text;
      const names = members.map(({ name }) => JSON.stringify(name));
      const publicType = `{ ${names.map((key) => `${key}: (typeof ${owner})[${key}]`).join("; ")} }`;
      return [
        // The annotation stays inside a conditional type, because its names may be edited, and its imports must remain
        // in use.
        ...(type === undefined
          ? []
          : [
              insertAt(range, type.getStart(), "["),
              insertAt(range, type.end, `] extends [never] ? never : ${publicType}`),
            ]),
        insertAt(range, initializer.end, ` as unknown as ${publicType}`),
      ];
    });
  }

  /** Returns the further edits that code needs when it leaves its function. */
  detach(range: Range): readonly Replacement[] {
    return typesOfOuterValues(range, this.context.sources).map((node) => ({
      ...rangeOf(node),
      text: this.typeText(node.getText(), node),
    }));
  }

  /** Translates the text of a type that is valid at a node. */
  typeText(text: string, at: ts.Node): string {
    const { sources, folder, ending } = this.context;
    return rewriteType(expandLocalValues(text, at, sources), (node) => {
      if (!isImportTypeSpecifier(node)) return this.nameOf(resolveInType(node, at, sources));
      // TypeScript prints a type that has no name in scope as an import, possibly of an absolute path without an
      // extension.
      const path = posix.isAbsolute(node.text)
        ? sources.pathOf({ fileName: node.text })
        : posix.join(posix.dirname(sources.pathOf(at.getSourceFile())), node.text);
      if (!posix.isAbsolute(node.text) && !isRelative(node.text)) return undefined;
      const file = [...sources.modules]
        .map((module) => sources.pathOf(module))
        .find((modulePath) => stem(modulePath) === stem(path));
      return JSON.stringify(specifierOf(file ?? path, folder, ending));
    });
  }
}

interface ObjectPattern {
  readonly keys: readonly ts.Node[];
  readonly initializer: ts.Expression;
  readonly type?: ts.TypeNode | undefined;
}

/** Lists the object patterns of declarations and assignments, with the expressions that they take apart. */
function objectPatterns(range: Range): readonly ObjectPattern[] {
  const declared = findNodes([range], ts.isObjectBindingPattern).flatMap(({ elements, parent }) => {
    const keys = elements.map(({ propertyName, name }) => propertyName ?? name);
    const type = ts.isBindingElement(parent) ? undefined : parent.type;
    return parent.initializer === undefined ? [] : [{ keys, initializer: parent.initializer, type }];
  });
  const assigned = findNodes([range], ts.isBinaryExpression).flatMap(({ left, operatorToken, right }) =>
    operatorToken.kind === ts.SyntaxKind.EqualsToken && ts.isObjectLiteralExpression(left)
      ? [{ keys: left.properties.flatMap(({ name }) => name ?? []), initializer: right }]
      : [],
  );
  return [...declared, ...assigned];
}

/** Refuses to copy code that asks where its module is, because the copy lies in another file and another folder. */
function assertRelocatable(range: Range, sources: ProgramSources): void {
  const isLocation = (node: ts.Node): node is ts.Node => {
    // A bundler gives every module the same `import.meta.env`.
    if (ts.isMetaProperty(node) && node.keywordToken === ts.SyntaxKind.ImportKeyword)
      return !ts.isPropertyAccessExpression(node.parent) || node.parent.name.text !== "env";
    if (!ts.isIdentifier(node) || !["__dirname", "__filename"].includes(node.text) || !isReference(node)) return false;
    const { declarations = [] } = referencedSymbol(node, sources.checker) ?? {};
    return declarations.every((declaration) => declaration.getSourceFile().isDeclarationFile);
  };
  const [use] = findNodes([range], isLocation);
  if (use === undefined) return;
  throw new EmissionError(`a component cannot have its own copy of \`${use.getText()}\``, sources.spanOf(use), {
    label: "this would describe the generated file",
    help: "compute the value in a constant of the module, and export that constant.",
  });
}

function stem(path: string): string {
  return path.replace(/\.[cm]?[jt]s$/, "");
}

function isCallable(node: ts.Node): node is ts.Node {
  return ts.isClassLike(node) || (ts.isFunctionLike(node) && "body" in node);
}

function isShorthand(identifier: ts.Identifier): boolean {
  const { parent } = identifier;
  if (ts.isShorthandPropertyAssignment(parent)) return parent.name === identifier;
  if (!ts.isBindingElement(parent) || !ts.isObjectBindingPattern(parent.parent)) return false;
  return parent.name === identifier && parent.propertyName === undefined && parent.dotDotDotToken === undefined;
}

function isSpecifier(node: ts.Node): node is ts.StringLiteral {
  return isImportTypeSpecifier(node) || (ts.isStringLiteral(node) && ts.isExternalModuleReference(node.parent));
}

function isImportTypeSpecifier(node: ts.Node): node is ts.StringLiteral {
  if (!ts.isStringLiteral(node) || !ts.isLiteralTypeNode(node.parent)) return false;
  const type = node.parent.parent;
  return ts.isImportTypeNode(type) && type.argument === node.parent;
}

function specifierText({ moduleSpecifier }: ts.ImportDeclaration): string {
  return ts.isStringLiteral(moduleSpecifier) ? moduleSpecifier.text : "";
}

function attributesOf({ attributes }: ts.ImportDeclaration): string {
  return attributes === undefined ? "" : ` ${attributes.getText()}`;
}

function importedName(declaration: ts.Declaration): string {
  if (ts.isImportSpecifier(declaration)) return (declaration.propertyName ?? declaration.name).text;
  return ts.isNamespaceImport(declaration) ? "*" : "default";
}

/**
 * Rewrites `Role.limit` to `Role["limit"]` if the member is private or protected. TypeScript allows that access from
 * outside the class, so the component shares the original member and needs no copy.
 */
function hiddenStatics(range: Range, { checker }: ProgramSources): readonly Replacement[] {
  const isAccess = (node: ts.Node): node is ts.PropertyAccessExpression | ts.QualifiedName =>
    ts.isPropertyAccessExpression(node) || ts.isQualifiedName(node);
  const isHidden = (name: ts.Node): boolean =>
    ts.isIdentifier(name) && isHiddenStatic(checker.getSymbolAtLocation(name), range);
  // In a type, no dot may follow a bracket.
  const followsHidden = (name: ts.Node): boolean =>
    ts.isQualifiedName(name) && (isHidden(name.right) || followsHidden(name.left));
  return findNodes([range], isAccess).flatMap((access) => {
    const [object, name] = ts.isQualifiedName(access) ? [access.left, access.right] : [access.expression, access.name];
    if (!isHidden(name) && !followsHidden(object)) return [];
    return [{ file: range.file, start: object.end, end: name.end, text: `[${JSON.stringify(name.text)}]` }];
  });
}

/** Tests for a private or protected static member that is declared outside a range. */
function isHiddenStatic(member: ts.Symbol | undefined, range: Range): boolean {
  const declaration = member?.valueDeclaration;
  if (declaration === undefined || !isStatic(declaration) || within(range, rangeOf(declaration))) return false;
  return isNonPublic(declaration);
}

function resolveInType(node: ts.Node, at: ts.Node, { checker }: ProgramSources): ts.Symbol | undefined {
  const meaning = meaningOf(node);
  return meaning === undefined ? undefined : checker.resolveName(node.getText(), at, meaning, false);
}

/**
 * Resolves the names in the text of a type that is valid at a node.
 *
 * @throws EmissionError when the type has a name that is not in scope there.
 */
export function usesInType(text: string, at: ts.Node, sources: ProgramSources): readonly UsedName[] {
  const uses: UsedName[] = [];
  rewriteType(expandLocalValues(text, at, sources), (node) => {
    const symbol = resolveInType(node, at, sources);
    if (symbol !== undefined) uses.push({ symbol, asValue: false });
    else if (meaningOf(node) !== undefined) {
      const name = node.getText();
      throw new EmissionError(`cannot forward a value of type \`${name}\`, which is not imported`, sources.spanOf(at), {
        label: "this statement uses such a value",
        help: `export \`${name}\`, and import it into this file.`,
      });
    }
    return undefined;
  });
  return uses;
}

/** Finds the types that are declared inside functions and that some uses need, directly or through each other. */
export function localTypesOf(uses: readonly UsedName[], sources: ProgramSources): readonly ModuleItem[] {
  const found = new Set<ModuleItem>();
  const visit = ({ symbol }: UsedName): void => {
    for (const declaration of symbol.declarations ?? []) {
      if (!isLocalType(declaration) || found.has(declaration)) continue;
      found.add(declaration);
      usesIn([rangeOf(declaration)], sources).forEach(visit);
    }
  };
  uses.forEach(visit);
  return [...found];
}
