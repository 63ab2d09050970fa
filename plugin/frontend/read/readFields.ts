import {
  Node,
  SyntaxKind,
  ts,
  type ClassDeclaration,
  type ParameterDeclaration,
  type PropertyDeclaration,
} from "ts-morph";
import type { ForgetConditions } from "../lower/forgetting.ts";
import type { FieldFacts } from "../lower/fieldFacts.ts";
import { visible, type VisibleFacts } from "../incremental/visibleFacts.ts";
import { isStatelessPattern } from "../lower/patterns.ts";
import { shapeOf } from "../lower/shapes.ts";
import { decoratorOf } from "../syntax/riven/decoratorOf.ts";
import { isAssignment } from "../syntax/isAssignment.ts";
import { lineageOf, nearest } from "../syntax/lineage.ts";
import { rivenName } from "../syntax/riven/rivenName.ts";
import { visitTree } from "../syntax/walk.ts";

/** A declaration that makes a field: a property, or a constructor parameter with a modifier. */
export type FieldDeclaration = PropertyDeclaration | ParameterDeclaration;

/** Lists the instance fields of a class in source order, followed by the inherited ones. */
export function fieldDeclarations(owner: ClassDeclaration): readonly FieldDeclaration[] {
  return [...nearest(owner, declaredFields).values()].filter((field) => !isAbstractField(field));
}

/** Includes declarations that a subclass overrides, because their decorators still apply. */
export function everyFieldDeclaration(owner: ClassDeclaration): readonly FieldDeclaration[] {
  return lineageOf(owner).classes.flatMap(declaredFields);
}

/** Lists the instance fields that the class itself declares. */
export function declaredFields(node: ClassDeclaration): readonly FieldDeclaration[] {
  const parameters = node
    .getConstructors()
    .flatMap((one) => one.getParameters().filter((p) => p.isParameterProperty()));
  return [
    ...node.getInstanceProperties().filter((p): p is PropertyDeclaration => Node.isPropertyDeclaration(p)),
    ...parameters,
  ];
}

function isAbstractField(field: FieldDeclaration): boolean {
  return Node.isPropertyDeclaration(field) && field.isAbstract();
}

/** Collects the conditions of `@Forget`. Validation rejects any that is not an inline arrow function. */
export function readForgetConditions(owner: ClassDeclaration): ForgetConditions {
  return new Map(
    [...everyFieldDeclaration(owner)].reverse().flatMap((field) => {
      const decorator = Node.isPropertyDeclaration(field) ? decoratorOf(field, "Forget") : undefined;
      const [condition] = decorator?.node.getArguments() ?? [];
      return Node.isArrowFunction(condition) ? [[field.getName(), condition] as const] : [];
    }),
  );
}

/**
 * Classifies the fields before their writers are known, so every field that may be state counts as state.
 *
 * @param cache Facts about the declarations from earlier readings.
 */
export function readFieldFacts(
  owner: ClassDeclaration,
  cache: VisibleFacts<FieldFacts> | undefined,
): ReadonlyMap<string, FieldFacts> {
  const reassigned = reassignedFields(owner);
  return new Map(
    fieldDeclarations(owner).map((declaration) => {
      const name = declaration.getName();
      const facts = visible(cache, declaration, () => declaredFacts(declaration));
      return [name, facts.kind === "state" ? { ...facts, reassigned: reassigned.has(name) } : facts];
    }),
  );
}

/** Classifies a field by its declaration. */
function declaredFacts(declaration: FieldDeclaration): FieldFacts {
  return (
    boundTo(declaration) ??
    unchanging(declaration) ?? {
      kind: "state",
      shape: shapeOf(declaration.getType(), declaration),
      reassigned: false,
      fixed: new Set<string>(),
      depths: undefined,
    }
  );
}

/** Tests for a readonly regular expression that has no mutable `lastIndex`. */
function unchanging(declaration: FieldDeclaration): FieldFacts | undefined {
  return declaration.isReadonly() && isStatelessPattern(declaration.getInitializer())
    ? { kind: "configuration" }
    : undefined;
}

/**
 * Reads the binding of a field to `peers(() => Other)`, `peer(() => Other)`, `self()`, `journal<T>()` or
 * `timers<"name">()`.
 */
function boundTo(declaration: FieldDeclaration): FieldFacts | undefined {
  const initializer = declaration.getInitializer();
  if (!Node.isCallExpression(initializer)) return undefined;
  const callee = initializer.getExpression();
  const name = Node.isIdentifier(callee) || Node.isPropertyAccessExpression(callee) ? rivenName(callee) : undefined;
  if (name === "self") return { kind: "self" };
  if (name === "journal") return { kind: "journal" };
  if (name === "timers") return { kind: "timers", names: timerNames(declaration) };
  if (name !== "peers" && name !== "peer") return undefined;
  const role = roleNamed(initializer.getArguments()[0]);
  return role === undefined ? undefined : { kind: name, role };
}

/** Lists the timer names in the type of a field. */
export function timerNames(declaration: FieldDeclaration): readonly string[] {
  return declaration
    .getType()
    .getProperties()
    .map((property) => property.getName());
}

/** Resolves `() => Other` to the class `Other`, following imports. */
function roleNamed(thunk: Node | undefined): string | undefined {
  const body = Node.isArrowFunction(thunk) ? thunk.getBody() : undefined;
  if (!Node.isIdentifier(body)) return undefined;
  const symbol = body.getSymbol();
  const target = symbol?.isAlias() === true ? symbol.getAliasedSymbol() : symbol;
  const declaration = target?.getValueDeclaration();
  return Node.isClassDeclaration(declaration) ? (declaration.getName() ?? "default") : undefined;
}

/** Finds the fields that are assigned anywhere outside the constructor, as in `this.f = …` or `this.f++`. */
function reassignedFields(owner: ClassDeclaration): ReadonlySet<string> {
  const found = new Set<string>();
  const note = (target: ts.Expression): void => {
    if (ts.isPropertyAccessExpression(target) && target.expression.kind === SyntaxKind.ThisKeyword)
      found.add(target.name.getText());
  };
  const bodies = lineageOf(owner).classes.flatMap((node) => [
    ...node.getInstanceMethods(),
    ...node.getGetAccessors(),
    ...node.getSetAccessors(),
  ]);
  for (const { compilerNode } of bodies) {
    const file = compilerNode.getSourceFile();
    visitTree(compilerNode, (node) => {
      if (ts.isBinaryExpression(node) && isAssignment(node.operatorToken.getText(file))) note(node.left);
      else if (ts.isPostfixUnaryExpression(node) || ts.isPrefixUnaryExpression(node)) note(node.operand);
    });
  }
  return found;
}
