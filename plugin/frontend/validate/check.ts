import { type BinaryExpression, Node, ts, type PropertyDeclaration } from "ts-morph";
import type { Analysed } from "../../core/declarations.ts";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import type { OpenProject } from "../project/project.ts";
import type { ProjectAnalysis } from "../read/analyseRoles.ts";
import type { Report } from "../reporter.ts";
import type { Ask } from "../syntax/ask.ts";
import { isAssigned } from "../syntax/references.ts";
import type { RoleCode } from "../read/roleCode.ts";

/** The context that all validators share. */
export interface Check {
  readonly open: OpenProject;
  /** A node of an editor's program belongs to no ts-morph project, so it does not lead to its checker. */
  readonly checker: ts.TypeChecker;
  readonly roles: readonly RoleCode[];
  /** Only the declarations are checked. The full checks follow for all code that is hosted. */
  readonly mayRunPlain?: boolean;
  /**
   * Finds the evaluated nodes in the roles, and in the declarations that they use, that satisfy a predicate; see
   * `SearchedCode.find`.
   */
  readonly find: (question: string, test: (node: Node) => boolean) => readonly Node[];
  readonly analysis: ProjectAnalysis;
  /** Caches type queries about declarations. Those in a predicate of `find` are cached with it. */
  readonly ask: Ask;
  readonly report: Report;
  /** The reports so far. */
  readonly diagnostics: readonly Diagnostic[];
}

/** Lists the analysed handlers of roles. */
export function handlersOf({ analysis }: Check, roles: readonly RoleCode[]): readonly Analysed[] {
  return roles.flatMap(({ role }) => [...(analysis.role(role.node)?.handlers.values() ?? [])]);
}

export function isClassTest(node: Node): node is BinaryExpression {
  return Node.isBinaryExpression(node) && node.getOperatorToken().isKind(ts.SyntaxKind.InstanceOfKeyword);
}

/** Restricts `find` to the code inside some nodes. */
export function searchIn(units: readonly Node[], { find }: Check): Check["find"] {
  const isInside = (node: Node): boolean => node.getAncestors().some((ancestor) => units.includes(ancestor));
  return (question, test) => find(question, test).filter(isInside);
}

/** Finds an assignment to `this.field` outside the constructors. */
export function assignmentTo(field: PropertyDeclaration, { classes }: RoleCode, { find }: Check): Node | undefined {
  const isTarget = (node: Node): boolean =>
    Node.isPropertyAccessExpression(node) &&
    Node.isThisExpression(node.getExpression()) &&
    isAssigned(node.compilerNode);
  return find("assigns a property of `this`", isTarget)
    .filter(Node.isPropertyAccessExpression)
    .filter((target) => target.getName() === field.getName())
    .filter((target) => target.getFirstAncestorByKind(ts.SyntaxKind.Constructor) === undefined)
    .find((target) => classes.some((owner) => target.getAncestors().includes(owner)))
    ?.getParent();
}

/** One check, or a group of closely related ones. */
export type LanguageCheck = (check: Check) => void;

/**
 * Runs `inspect` on every evaluated node.
 *
 * @param question A unique cache key. `inspect` has the same restrictions as a predicate of `SearchedCode.find`.
 */
export function checkEach(check: Check, question: string, inspect: (node: Node, check: Check) => void): void {
  let reports = 0;
  const counting: Check = { ...check, report: () => (reports += 1) };
  const isReported = (node: Node): boolean => {
    const before = reports;
    inspect(node, counting);
    return reports > before;
  };
  for (const node of check.find(question, isReported)) inspect(node, check);
}
