/** Type queries for the values that a forward may carry. They dominate the editor's time, so every result is cached. */
import { ts } from "ts-morph";
import { cached } from "../../model/lookUp.ts";
import { memoise } from "../../model/term.ts";
import { membersOf } from "../types/typeKinds.ts";

/** A type without a name in scope is printed as an import, or else by its structure. */
export const FORMAT: ts.TypeFormatFlags = ts.TypeFormatFlags.NoTruncation | ts.TypeFormatFlags.UseFullyQualifiedType;

export const typeQueries = memoise((checker: ts.TypeChecker) => new TypeQueries(checker));

export class TypeQueries {
  private readonly types = new Map<ts.Node, ts.Type>();
  private readonly texts = new Map<ts.Node, Map<ts.Type, string>>();
  private readonly records = new Map<ts.Type, boolean>();

  constructor(private readonly checker: ts.TypeChecker) {}

  at(node: ts.Node): ts.Type {
    return cached(this.types, node, () => this.checker.getTypeAtLocation(node));
  }

  isVoid(node: ts.Node): boolean {
    return (this.at(node).flags & ts.TypeFlags.Void) !== 0;
  }

  /** Tests whether the name of one of the language's types, such as `Pick`, has its usual meaning at a node. */
  isBuiltInAt(name: string, at: ts.Node): boolean {
    return this.checker.resolveName(name, at, ts.SymbolFlags.Type, true) === undefined;
  }

  /** Prints a type as text that is valid at a node. */
  print(type: ts.Type, at: ts.Node): string {
    const texts = cached(this.texts, typeScopeOf(at), () => new Map<ts.Type, string>());
    return cached(texts, type, () => (this.isShadowed(type, at) ? "any" : this.checker.typeToString(type, at, FORMAT)));
  }

  /**
   * Tests whether a local type hides a name in the text of a type. TypeScript qualifies such a name only if it is
   * exported.
   */
  private isShadowed(type: ts.Type, at: ts.Node): boolean {
    if (ts.isSourceFile(typeScopeOf(at))) return false;
    const hasHiddenName = (node: ts.Node): boolean => {
      const { text, symbol } = (ts.isTypeReferenceNode(node) ? node.typeName : {}) as {
        text?: string;
        symbol?: ts.Symbol;
      };
      const found = text === undefined ? undefined : this.checker.resolveName(text, at, ts.SymbolFlags.Type, false);
      const isLocal = found?.declarations?.some(({ parent }) => ts.isBlock(parent)) === true;
      const isHidden = isLocal && symbol !== undefined && symbol !== found;
      return isHidden || node.forEachChild(hasHiddenName) === true;
    };
    const node = this.checker.typeToTypeNode(
      type,
      at,
      ts.NodeBuilderFlags.NoTruncation | ts.NodeBuilderFlags.UseFullyQualifiedType,
    );
    return node !== undefined && hasHiddenName(node);
  }

  /** Prints the type of a variable as its author wrote it, unless control flow has narrowed it at this occurrence. */
  ofVariable(identifier: ts.Identifier, declaration: ts.Node): string {
    const type = this.at(identifier);
    const written = ts.isParameter(declaration) || ts.isVariableDeclaration(declaration) ? declaration.type : undefined;
    if (written === undefined || dependsOnContext(written) || typeScopeOf(written) !== typeScopeOf(identifier))
      return this.print(type, identifier);
    const declared = this.at(written);
    const isSame = declared === type || this.print(declared, identifier) === this.print(type, identifier);
    return isSame ? written.getText() : this.print(type, identifier);
  }

  /** Prints the type of a hoisted value. Literal types are widened where TypeScript would widen them. */
  ofOperand(node: ts.Expression): string {
    const type = this.at(node);
    const base = this.checker.getBaseTypeOfLiteralType(type);
    const { parent } = node;
    const isConstant = ts.isVariableDeclaration(parent) && (parent.parent.flags & ts.NodeFlags.Const) !== 0;
    if (base === type || isConstant) return this.print(type, node);
    const expected = this.checker.getContextualType(node);
    const isDeclared = !ts.isConditionalExpression(node) && (base.flags & ts.TypeFlags.Boolean) === 0;
    const widens = expected === undefined ? !isDeclared : this.checker.isTypeAssignableTo(base, expected);
    return this.print(widens ? base : type, node);
  }

  /** Returns the access `identifier.property` if it reads a data property that a forward can carry by itself. */
  columnAccess(identifier: ts.Identifier): ts.PropertyAccessExpression | undefined {
    const access = identifier.parent;
    if (!ts.isPropertyAccessExpression(access) || access.questionDotToken !== undefined) return undefined;
    const type = this.at(identifier);
    if (!cached(this.records, type, () => isRecord(type))) return undefined;
    const property = type.getProperty(access.name.text);
    if (property === undefined || (property.flags & ts.SymbolFlags.Accessor) !== 0) return undefined;
    return this.at(access).getCallSignatures().length > 0 ? undefined : access;
  }

  /** Prints the type of a column if control flow has narrowed it: `m.note`, once it is known to be there. */
  narrowedColumn(access: ts.PropertyAccessExpression, objectType: string): string | undefined {
    const property = this.at(access.expression).getProperty(access.name.text);
    if (property === undefined) return undefined;
    const [declared, actual] = [this.checker.getTypeOfSymbol(property), this.at(access)];
    const isOptional = (property.flags & ts.SymbolFlags.Optional) !== 0;
    if (declared === actual && !isOptional) return undefined;
    const partsOf = (type: ts.Type): readonly string[] => membersOf(type).map((part) => this.print(part, access));
    const remaining = partsOf(actual);
    // Under exactOptionalPropertyTypes, the type of a property that may be missing does not include `undefined`.
    const excluded = [...partsOf(declared), ...(isOptional ? ["undefined"] : [])].filter(
      (part) => !remaining.includes(part),
    );
    if (excluded.length === 0) return undefined;
    // The name of the column's type may not be imported here, but that of the object must be.
    const isPresent = isObject(actual) && excluded.every((part) => part === "undefined" || part === "null");
    return isPresent && this.isBuiltInAt("NonNullable", access)
      ? `NonNullable<(${objectType})[${JSON.stringify(access.name.text)}]>`
      : this.print(actual, access);
  }
}

/** Returns the innermost block around a node that declares a type, and may so shadow another, or else the file. */
function typeScopeOf(node: ts.Node): ts.Node {
  const isType = (statement: ts.Node): boolean =>
    ts.isTypeAliasDeclaration(statement) || ts.isInterfaceDeclaration(statement) || ts.isEnumDeclaration(statement);
  return (
    ts.findAncestor(node, (ancestor) => ts.isBlock(ancestor) && ancestor.statements.some(isType)) ??
    node.getSourceFile()
  );
}

/** `this` is another class in the component that receives a value, and the emitter cannot expand `typeof f<T>`. */
function dependsOnContext(node: ts.Node): boolean {
  const isThis = ts.isIdentifier(node) && ts.identifierToKeywordKind(node) === ts.SyntaxKind.ThisKeyword;
  const isInstantiation = ts.isTypeQueryNode(node) && node.typeArguments !== undefined;
  if (isThis || node.kind === ts.SyntaxKind.ThisType) return true;
  return isInstantiation || node.forEachChild(dependsOnContext) === true;
}

function isObject(type: ts.Type): boolean {
  return (type.flags & ts.TypeFlags.Object) !== 0;
}

/** Tests for an object type whose properties the project declares, as opposed to an array or a built-in class. */
function isRecord(type: ts.Type): boolean {
  return (type.isIntersection() ? type.types : [type]).every(
    (part) =>
      isObject(part) &&
      part.getCallSignatures().length === 0 &&
      part.getProperties().every(({ declarations = [] }) => !declarations.some(isBuiltIn)),
  );
}

function isBuiltIn(declaration: ts.Node): boolean {
  const file = declaration.getSourceFile();
  return file.isDeclarationFile && !ts.isExternalModule(file);
}
