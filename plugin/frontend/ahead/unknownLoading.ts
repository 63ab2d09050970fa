/**
 * Finds code that takes part in creating some top-level declarations, and may give another result in each process:
 *
 *     const sign = pure(createSigner(nanoid()));
 *
 * The project's own code is followed, and the harmless parts of the library are permitted. All else is unknown.
 */
import { ts } from "ts-morph";
import { hasModifier } from "../desugar/nodes.ts";
import { contains } from "../syntax/contains.ts";
import { isAssigned, isReference, unwrapped } from "../syntax/references.ts";
import { membersOf } from "../types/typeKinds.ts";
import { functionOf, isCallee, type CallGraph, type Invocation } from "./callGraph.ts";
import { isCallable, isHarmlessLibrary } from "./harmless.ts";
import { isFixedDate, isProcess } from "./knownInputs.ts";
import { declarationsUsedBy, isPlainData, isVariable, withInitializer } from "./topLevelValues.ts";

/** With `objects`, unknown code may create an object with methods, such as a schema, but still no data. */
export type Trust = "none" | "objects";

export function findUnknownLoading(
  graph: CallGraph,
  declarations: readonly ts.Node[],
  trust: Trust,
): ts.Node | undefined {
  const search = new LoadingSearch(graph, trust);
  return search.run(listLoadingCode(graph, declarations));
}

function listLoadingCode(graph: CallGraph, declarations: readonly ts.Node[]): readonly ts.Node[] {
  const variables = declarations.filter(isVariable).filter((node) => functionOf(node) === undefined);
  const objects: readonly ts.Node[] = variables.filter((node) => !graph.pure.has(node));
  const classes = declarations.filter(ts.isClassDeclaration);
  // `keys.set("root", randomBytes(32))` at the top of a module also takes part.
  const statements = (objects.length === 0 ? [] : [...graph.files])
    .flatMap((file) => file.statements.filter(isPlainStatement))
    .filter((statement) => declarationsUsedBy(graph, statement).some((used) => objects.includes(used)));
  return [
    ...variables.map(withInitializer),
    ...declarations.filter(ts.isCallExpression),
    ...declarations.filter((node) => ts.isEnumDeclaration(node) || ts.isExportAssignment(node)),
    ...classes.flatMap(({ members }) => members.flatMap(staticCodeOf)),
    ...statements,
  ];
}

function staticCodeOf(member: ts.ClassElement): readonly ts.Node[] {
  if (ts.isClassStaticBlockDeclaration(member)) return [member.body];
  return ts.isPropertyDeclaration(member) && hasModifier(member, ts.SyntaxKind.StaticKeyword) ? [member] : [];
}

function isPlainStatement(statement: ts.Statement): boolean {
  const isExport = ts.isExportDeclaration(statement) || ts.isExportAssignment(statement);
  const declares = ts.isVariableStatement(statement) || ts.isFunctionLike(statement) || ts.isClassLike(statement);
  return !isExport && !declares && !ts.isImportDeclaration(statement);
}

class LoadingSearch {
  readonly #graph: CallGraph;
  readonly #trust: Trust;
  /** The code that runs while the modules load. It grows as calls are found. */
  readonly #loading = new Set<ts.Node>();

  constructor(graph: CallGraph, trust: Trust) {
    this.#graph = graph;
    this.#trust = trust;
  }

  run(roots: readonly ts.Node[]): ts.Node | undefined {
    for (const root of roots) this.#loading.add(root);
    for (const code of this.#loading) {
      const found = this.#find(code);
      if (found !== undefined) return found;
    }
    return undefined;
  }

  #find(node: ts.Node): ts.Node | undefined {
    if (isCallee(node) || ts.isTypeNode(node)) return undefined;
    if (ts.isCallExpression(node) && (this.#graph.pure.has(node.parent) || this.#graph.nestedPure.includes(node))) {
      // The argument of `pure` may name a function of a package, for which the author has thereby vouched.
      const [wrapped] = node.arguments;
      return wrapped && contains(wrapped, ts.isCallOrNewExpression) ? this.#find(wrapped) : undefined;
    }
    return this.#isKnown(node) ? ts.forEachChild(node, (child) => this.#find(child)) : node;
  }

  #isKnown(node: ts.Node): boolean {
    if (isVariable(node) || ts.isParameter(node) || ts.isPropertyDeclaration(node)) return !this.#isAssignedLater(node);
    if (ts.isTaggedTemplateExpression(node) || ts.isMetaProperty(node)) return false;
    if (ts.isIdentifier(node) && isReference(node)) return this.#isKnownName(node);
    return !ts.isCallOrNewExpression(node) || this.#isKnownCall(node);
  }

  /** Tests for `secret` in `let secret; return () => (secret ??= create())`, and in `rotate() { this.secret = … }`. */
  #isAssignedLater(variable: ts.Declaration): boolean {
    const owner = ts.findAncestor(variable, isCallee);
    const assignments = this.#graph.writesOf(variable).filter(isAssigned);
    return assignments.some((assignment) => ts.findAncestor(assignment, isCallee) !== owner);
  }

  #isKnownName(name: ts.Identifier): boolean {
    const declaration = this.#graph.declarationOf(name);
    if (declaration === undefined) return name.text === "undefined";
    if (this.#graph.isOwn(declaration) || isHarmlessLibrary(declaration)) return true;
    return this.#trust === "objects" && !isProcess(this.#graph, name);
  }

  #isKnownCall(call: Invocation): boolean {
    const callee = unwrapped(call.expression);
    if (!isHarmlessLibrary(this.#graph.declarationOf(callee)))
      return this.#enter(callee) || (this.#trust === "objects" && !this.#mayYieldData(call));
    // The library calls its callbacks at once, as in `Array.from(slots, () => nanoid())`.
    const callbacks = (call.arguments ?? []).map(unwrapped).filter((argument) => isCallable(this.#graph, argument));
    return callbacks.every((callback) => this.#enter(callback));
  }

  /** Adds the code of a function or a class that is called, and returns false if that code is not known. */
  #enter(callee: ts.Expression): boolean {
    // The base class has been entered with its heir.
    if (callee.kind === ts.SyntaxKind.SuperKeyword) return true;
    const declaration = isCallee(callee) ? callee : this.#graph.declarationOf(callee);
    if (declaration === undefined || ts.isParameter(declaration)) return false;
    if (isHarmlessLibrary(declaration) || this.#graph.pure.has(declaration)) return true;
    if (ts.isClassDeclaration(declaration) && this.#graph.isOwn(declaration)) return this.#enterClass(declaration);
    const code = functionOf(declaration);
    if (code === undefined) return false;
    for (const part of [...code.parameters, code.body]) this.#loading.add(part);
    return true;
  }

  #enterClass({ members, heritageClauses }: ts.ClassDeclaration): boolean {
    for (const field of members.filter(ts.isPropertyDeclaration)) this.#loading.add(field);
    for (const { parameters, body } of members.filter(ts.isConstructorDeclaration).filter(isCallee))
      for (const part of [...parameters, body]) this.#loading.add(part);
    const base = heritageClauses?.find(({ token }) => token === ts.SyntaxKind.ExtendsKeyword)?.types[0];
    return base === undefined || this.#enter(base.expression);
  }

  #mayYieldData(call: Invocation): boolean {
    if (isFixedDate(this.#graph, call)) return false;
    const { checker } = this.#graph;
    const type = checker.getTypeAtLocation(call);
    const result = (checker.getAwaitedType(type) ?? type).getNonNullableType();
    if ((result.flags & (ts.TypeFlags.Any | ts.TypeFlags.Unknown)) !== 0) return true;
    if ((result.flags & (ts.TypeFlags.Void | ts.TypeFlags.Never)) !== 0) return false;
    return membersOf(result).some((variant) => isPlainData(checker, variant, new Set()));
  }
}
