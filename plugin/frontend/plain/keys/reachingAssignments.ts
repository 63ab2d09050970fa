/**
 * Finds the assignments that precede a use of a variable, where the source shows their order.
 *
 *     email = email.trim();
 *     if (!email) email = "guest";
 *     this.users.get(email);
 */
import { ts } from "ts-morph";
import { isAssignment } from "../../desugar/nodes.ts";
import { ownerOf } from "../pointsTo/variables.ts";
import { isCode } from "../serviceClass.ts";
import { encloses } from "./uses.ts";

/** A statement that is an assignment, or an `if` around one. */
export interface AssigningStep {
  readonly statement: ts.Node;
  readonly assignment: ts.BinaryExpression;
  readonly condition: ts.Expression | undefined;
  /** The assignment of the `else` branch. */
  readonly otherwise?: ts.BinaryExpression | undefined;
}

/** Returns undefined unless all assignments are statements of the block that declares the variable. */
export function stepsBefore(
  mention: ts.Node,
  declaration: ts.Node,
  targets: readonly ts.Node[],
): readonly AssigningStep[] | undefined {
  const root = ts.isBindingElement(declaration) ? ts.walkUpBindingElementsAndPatterns(declaration) : declaration;
  const owner = ownerOf(declaration);
  const isBlockScoped = (ts.getCombinedNodeFlags(root) & ts.NodeFlags.Let) !== 0;
  const body = ts.isParameter(root) && isCode(owner) ? owner.body : undefined;
  const block = isBlockScoped ? root.parent.parent.parent : body;
  const parts = targets.flatMap(stepOf).filter(({ statement }) => statement.parent === block);
  if (block === undefined || parts.length < targets.length || !encloses(block, mention)) return undefined;
  const steps = [...Map.groupBy(parts, ({ statement }) => statement).values()].flatMap(([first, second]) => {
    const hasElse =
      first !== undefined && ts.isIfStatement(first.statement) && first.statement.elseStatement !== undefined;
    const isComplete = [first, second].every(
      (part) => part?.assignment.operatorToken.kind === ts.SyntaxKind.EqualsToken,
    );
    return first === undefined || (hasElse && !isComplete) ? [] : [{ ...first, otherwise: second?.assignment }];
  });
  if (steps.length < new Set(parts.map(({ statement }) => statement)).size) return undefined;
  const before = steps.filter(({ statement }) => statement.end <= mention.pos);
  // A closure may run after later assignments, and a declared function before earlier ones.
  const closure = ts.findAncestor(mention, (node) => node === block || ts.isFunctionLike(node));
  const hoisted = ts.findAncestor(mention, (node) => node === block || ts.isFunctionDeclaration(node));
  return closure === block || (hoisted === block && before.length === steps.length) ? before : undefined;
}

function stepOf(target: ts.Node): readonly AssigningStep[] {
  const assignment = target.parent;
  const statement = assignment.parent;
  if (!isAssignment(assignment) || assignment.left !== target || !ts.isExpressionStatement(statement)) return [];
  const branch =
    ts.isBlock(statement.parent) && statement.parent.statements.length === 1 ? statement.parent : statement;
  const test = branch.parent;
  const isGuarded = ts.isIfStatement(test);
  return [{ statement: isGuarded ? test : statement, assignment, condition: isGuarded ? test.expression : undefined }];
}
