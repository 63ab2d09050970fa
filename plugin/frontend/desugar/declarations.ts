/** Hoisting, variable declarations and enumerations. */
import { ts } from "ts-morph";
import type { Slot, Temp } from "../../core/ir/ir.ts";
import type { Builder } from "./builder.ts";
import { isErased, isVar, isVarScope, literalKey } from "./nodes.ts";
import { assign } from "./patterns.ts";
import { boundNames, unwrapped } from "../syntax/references.ts";

/** Lists the block-scoped variables that a statement, or the head of a loop, declares. */
export function lexicalSlots(b: Builder, node: ts.Node): readonly Slot[] {
  if (isErased(node)) return [];
  if (ts.isVariableStatement(node)) return lexicalSlots(b, node.declarationList);
  if (ts.isFunctionDeclaration(node) || ts.isClassDeclaration(node) || ts.isEnumDeclaration(node)) {
    return [b.bindings.declaredBy(node)];
  }
  if (!ts.isVariableDeclarationList(node) || isVar(node)) return [];
  return node.declarations.flatMap(({ name }) => boundNames(name)).map((name) => b.bindings.variable(name));
}

/** Lists the `var` variables of a function, module, namespace or static block. */
export function varSlots(b: Builder, scope: ts.Node): ReadonlySet<Slot> {
  const slots = new Set<Slot>();
  const visit = (node: ts.Node): void => {
    if (ts.isVariableDeclarationList(node) && isVar(node)) {
      for (const name of node.declarations.flatMap((each) => boundNames(each.name)))
        slots.add(b.bindings.hoisted(name));
    } else if (!isVarScope(node) && !ts.isExpression(node) && !isErased(node)) ts.forEachChild(node, visit);
  };
  ts.forEachChild(scope, visit);
  return slots;
}

export function hoistVars(b: Builder, node: ts.Node, slots: Iterable<Slot>): void {
  for (const slot of slots) {
    b.declare(node, slot);
    b.initialize(node, slot, b.constant(node, undefined));
  }
}

/** Declares the variables of a block, and creates its functions. */
export function enterScope(b: Builder, statements: readonly ts.Statement[]): void {
  for (const node of statements) for (const slot of lexicalSlots(b, node)) b.declare(node, slot);
  for (const node of statements) {
    if (ts.isFunctionDeclaration(node) && !isErased(node))
      b.initialize(node, b.bindings.declaredBy(node), b.closure(node));
  }
}

export function declareVariables(b: Builder, list: ts.VariableDeclarationList): void {
  for (const node of list.declarations) {
    const { name, initializer } = node;
    if (initializer === undefined && isVar(list)) continue;
    const value = assign(b, node, name, () => (initializer ? b.value(initializer) : b.constant(node, undefined)));
    if (isUsing(list)) b.opaque(node, "a `using` declaration", [value]);
  }
}

export function isUsing(node: ts.Node): boolean {
  return ts.isVariableDeclarationList(node) && (node.flags & ts.NodeFlags.Using) !== 0;
}

export function defineEnum(b: Builder, node: ts.EnumDeclaration): void {
  const slot = b.bindings.declaredBy(node);
  const first = b.bindings.checker.getSymbolAtLocation(node.name)?.declarations?.find(ts.isEnumDeclaration) ?? node;
  const object = first === node ? b.compute(node, { op: "alloc", kind: "record" }) : b.get(node, slot);
  if (first === node) b.initialize(node, slot, object);
  let previous: Temp | undefined;
  let next: number | undefined = 0;
  for (const member of node.members) {
    const source = member.initializer && unwrapped(member.initializer);
    const written = source && ts.isNumericLiteral(source) ? Number(source.text) : undefined;
    const number: number | undefined = source ? written : next;
    const key = b.constant(member.name, literalKey(member.name));
    let value: Temp;
    if (source !== undefined) value = b.value(source);
    else if (number !== undefined || previous === undefined) value = b.constant(member, number);
    else value = b.binary(member, "+", previous, b.constant(member, 1));
    b.emit(member, { op: "define", object, key, value });
    const mapBack = (): void => b.emit(member, { op: "define", object, key: value, value: key });
    if (number !== undefined) mapBack();
    else if (source === undefined || !ts.isStringLiteralLike(source)) {
      const type = b.unary(member, "typeof", value);
      b.branch(member, b.binary(member, "!==", type, b.constant(member, "string")), mapBack);
    }
    [previous, next] = [value, number === undefined ? undefined : number + 1];
  }
}
