/**
 * Finds the statements of a class that could become the stages of one component. For a component that owns `store`, they
 * are the last two statements of the loop:
 *
 *     for (const { client, key, value } of this.log.splice(0)) {
 *       this.applied++;
 *       const old = this.store.get(key);
 *       this.clients.at(client).done({ old });
 *     }
 *
 * The result is only a proposal. The compiler checks the class that has the stages.
 */
import { ts } from "ts-morph";
import { encloses, scopeOf, type LocalDeclaration } from "../regions/locals.ts";
import { exitsOf, hasAwait, isTail } from "../regions/statements.ts";
import { isAssigned, isChanged } from "../syntax/references.ts";
import { childrenOf, nodesIn } from "../syntax/walk.ts";
import { isScalar } from "../types/typeKinds.ts";

export interface StageRequest {
  readonly owner: ts.ClassDeclaration;
  /** The fields of the component, and the state of the rest. */
  readonly owned: ReadonlySet<string>;
  readonly staying: ReadonlySet<string>;
  /** The methods that move as they are. */
  readonly moved: ReadonlySet<string>;
  /** Sends that must move, although they use no state. */
  readonly sends: readonly ts.Node[];
}

export interface FoundStage {
  readonly member: ts.ClassElement;
  readonly statements: readonly [ts.Statement, ...ts.Statement[]];
  /** The statements are the body of a method that only needs the decorator. */
  readonly isMethod: boolean;
  /** The first use of each variable from outside the statements. */
  readonly variables: readonly ts.Identifier[];
  /** The reads of primitive fields that stay, which become arguments. */
  readonly reads: readonly ts.PropertyAccessExpression[];
}

/** Returns undefined if some use of the component's state cannot be put into a stage. */
export function findStages(request: StageRequest, checker: ts.TypeChecker): readonly FoundStage[] | undefined {
  const finder = new StageFinder(request, checker);
  const found = request.owner.members
    .filter((member) => finder.isCaller(member))
    .map((member) => ({ member, stages: finder.stagesOf(member) }));
  const movedCode: readonly ts.Node[] = [
    ...request.owner.members.filter((member) => !finder.isCaller(member)),
    ...found.flatMap(({ stages = [] }) => stages.flatMap(({ statements }) => statements)),
  ];
  const isMoved = (node: ts.Node): boolean => movedCode.some((code) => encloses(code, node));
  // A helper that only moved code calls goes along with that.
  const needed = found.filter(({ member }) => {
    const calls = mentionsIn(request.owner).filter(({ name }) => name.text === nameOf(member));
    return !isHelper(member) || !calls.every(isMoved);
  });
  return needed.some(({ stages }) => stages === undefined) ? undefined : needed.flatMap(({ stages = [] }) => stages);
}

class StageFinder {
  readonly #request: StageRequest;
  readonly #checker: ts.TypeChecker;
  /** The fields of the component, and the methods that return what they find there. */
  readonly #sources: ReadonlySet<string>;
  /** The state that stays, and the methods that use it. */
  readonly #staying: ReadonlySet<string>;

  constructor(request: StageRequest, checker: ts.TypeChecker) {
    this.#request = request;
    this.#checker = checker;
    const helpers = request.owner.members.filter((member) => isHelper(member) || ts.isGetAccessor(member));
    this.#sources = withUsers(
      request.owned,
      helpers.filter((helper) => !this.#returnsNothing(helper)),
    );
    this.#staying = withUsers(request.staying, helpers);
  }

  isCaller(member: ts.ClassElement): boolean {
    const isStatic = (ts.getCombinedModifierFlags(member) & ts.ModifierFlags.Static) !== 0;
    return !isStatic && !this.#request.moved.has(nameOf(member)) && !this.#sources.has(nameOf(member));
  }

  stagesOf(member: ts.ClassElement): readonly FoundStage[] | undefined {
    if (!this.#hasUse(member)) return [];
    if (!ts.isMethodDeclaration(member)) {
      // Initialisation stays as it is, apart from the listeners that it creates.
      const listeners = nodesIn(member, ({ parent }) => !ts.isArrowFunction(parent)).filter(ts.isArrowFunction);
      return all(listeners.map((listener) => this.#inside(member, listener)));
    }
    const whole = isHelper(member) ? this.#asStage(member, member.body?.statements ?? []) : undefined;
    const hasPlainParameters = member.parameters.every(
      ({ name, initializer }) => ts.isIdentifier(name) && !initializer,
    );
    if (whole?.reads.length === 0 && hasPlainParameters) return [{ ...whole, isMethod: true }];
    return this.#inside(member, member);
  }

  /** Searches the statements within a node, which stays itself. */
  #inside(member: ts.ClassElement, node: ts.Node): readonly FoundStage[] | undefined {
    if (!this.#hasUse(node)) return [];
    if (this.#isUse(node)) return undefined;
    if (ts.isBlock(node) || ts.isCaseOrDefaultClause(node)) return this.#among(member, node.statements);
    return all(
      childrenOf(node).map((child) =>
        ts.isStatement(child) && !ts.isBlock(child) ? this.#among(member, [child]) : this.#inside(member, child),
      ),
    );
  }

  #among(member: ts.ClassElement, list: readonly ts.Statement[]): readonly FoundStage[] | undefined {
    const index = list.findIndex((statement) => this.#hasUse(statement));
    const first = list[index];
    if (first === undefined) return [];
    const blocked = list.findIndex((statement, i) => i >= index && !this.#canMove(statement));
    const end = blocked < 0 ? list.length : blocked;
    const lastUse = list.findLastIndex((statement, i) => i < end && this.#hasUse(statement));
    // A stage for each iteration or branch has a key of its own, by which a plan can partition.
    const nested = lastUse <= index ? this.#inside(member, first) : undefined;
    if (nested !== undefined && (nested.length === 1 || end === index))
      return all([nested, this.#among(member, list.slice(index + 1))]);
    for (let to = Math.max(index, lastUse) + 1; to <= end; to++) {
      for (let from = index; from >= 0; from--) {
        const stage = this.#asStage(member, list.slice(from, to));
        if (stage !== undefined) return all([[stage], this.#among(member, list.slice(to))]);
      }
    }
    return undefined;
  }

  /** Checks that nothing but arguments passes between some statements and the rest of their function. */
  #asStage(member: ts.ClassElement, statements: readonly ts.Statement[]): FoundStage | undefined {
    const [first, ...rest] = statements;
    if (first === undefined || !statements.every((statement) => this.#canMove(statement))) return undefined;
    // The exception of a stage would not reach the `catch`.
    if (ts.findAncestor(first.parent, ts.isTryStatement) !== undefined) return undefined;
    const last = rest.at(-1) ?? first;
    const isInside = (node: ts.Node): boolean => first.pos <= node.pos && node.end <= last.end;
    const used = scopeOf(first, this.#checker).locals.filter(({ occurrences }) => occurrences.some(isInside));
    const escapes = ({ declaration, occurrences }: LocalDeclaration): boolean =>
      isInside(declaration) ? !occurrences.every(isInside) : occurrences.filter(isInside).some(isChanged);
    if (used.some(escapes) || !statements.flatMap(exitsOf).every((exit) => endsWith(exit, last))) return undefined;
    const variables = used
      .filter(({ declaration }) => !isInside(declaration))
      .flatMap(({ occurrences }) => occurrences.find(isInside) ?? []);
    const reads = statements.flatMap(mentionsIn).filter(({ name }) => this.#staying.has(name.text));
    return { member, statements: [first, ...rest], isMethod: false, variables, reads };
  }

  #canMove(statement: ts.Statement): boolean {
    const isArgument = (read: ts.PropertyAccessExpression): boolean =>
      this.#request.staying.has(read.name.text) && !isAssigned(read) && isScalar(this.#checker.getTypeAtLocation(read));
    const staying = mentionsIn(statement).filter(({ name }) => this.#staying.has(name.text));
    return !hasAwait(statement) && staying.every(isArgument);
  }

  #isUse(node: ts.Node): boolean {
    return this.#request.sends.includes(node) || (isMention(node) && this.#sources.has(node.name.text));
  }

  #hasUse(node: ts.Node): boolean {
    return nodesIn(node).some((part) => this.#isUse(part));
  }

  #returnsNothing(helper: ts.MethodDeclaration | ts.GetAccessorDeclaration): boolean {
    const result = this.#checker.getSignatureFromDeclaration(helper)?.getReturnType();
    return ((result?.flags ?? 0) & ts.TypeFlags.VoidLike) !== 0;
  }
}

/** Adds the methods that mention one of some members, transitively. */
function withUsers(members: ReadonlySet<string>, methods: readonly ts.ClassElement[]): ReadonlySet<string> {
  const found = new Set(members);
  for (const member of found)
    for (const method of methods)
      if (mentionsIn(method).some(({ name }) => name.text === member)) found.add(nameOf(method));
  return found;
}

/** Tests whether a jump only skips the rest of a stage that ends with `last`, so that `return` can replace it. */
function endsWith(exit: ts.Statement, last: ts.Statement): boolean {
  if (ts.isReturnStatement(exit)) return exit.expression === undefined && isTail(last);
  const { parent } = last;
  const endsLoop =
    ts.isBlock(parent) && parent.statements.at(-1) === last && ts.isIterationStatement(parent.parent, false);
  return ts.isContinueStatement(exit) && !exit.label && endsLoop;
}

function isHelper(member: ts.ClassElement): member is ts.MethodDeclaration {
  return ts.isMethodDeclaration(member) && ts.getDecorators(member) === undefined;
}

function isMention(node: ts.Node): node is ts.PropertyAccessExpression {
  return ts.isPropertyAccessExpression(node) && node.expression.kind === ts.SyntaxKind.ThisKeyword;
}

function mentionsIn(code: ts.Node): readonly ts.PropertyAccessExpression[] {
  return nodesIn(code).filter(isMention);
}

export function nameOf(member: ts.ClassElement): string {
  return member.name?.getText() ?? "";
}

function all(results: readonly (readonly FoundStage[] | undefined)[]): readonly FoundStage[] | undefined {
  return results.includes(undefined) ? undefined : results.flatMap((stages = []) => stages);
}
