/** Destructuring, in declarations, parameters and assignments. */
import { ts } from "ts-morph";
import type { Temp } from "../../core/ir/ir.ts";
import { unwrapped } from "../syntax/references.ts";
import type { Builder } from "./builder.ts";
import { isAccess, isVar } from "./nodes.ts";
import { contains } from "../syntax/contains.ts";
import { assignmentTarget, propertyKey } from "./accesses.ts";

type Target = ts.BindingName | ts.Expression;

/** The common form of the elements of binding patterns and assignment patterns. */
interface Element {
  readonly target: Target;
  readonly name?: ts.PropertyName | undefined;
  readonly fallback?: ts.Expression | undefined;
  readonly isRest?: boolean;
}

/**
 * Evaluates a target, then `source`, and assigns one to the other, or initialises it if it is being declared.
 *
 * @param node The span of the assignment, if the target is not a pattern.
 */
export function assign(b: Builder, node: ts.Node, target: Target, source: () => Temp): Temp {
  const write = writer(b, node, target);
  const value = source();
  write(value);
  return value;
}

/** Replaces undefined by the value of `fallback`. */
export function withDefault(b: Builder, node: ts.Node, value: Temp, fallback: ts.Expression | undefined): Temp {
  if (fallback === undefined) return value;
  const test = b.binary(node, "===", value, b.constant(node, undefined));
  return b.branch(
    node,
    test,
    () => b.value(fallback),
    () => value,
  );
}

function writer(b: Builder, node: ts.Node, target: Target): (value: Temp) => void {
  if (ts.isObjectBindingPattern(target) || ts.isObjectLiteralExpression(target)) {
    return (value) => destructureObject(b, target, value);
  }
  if (ts.isArrayBindingPattern(target) || ts.isArrayLiteralExpression(target)) {
    return (value) => destructureArray(b, target, value);
  }
  if (ts.isIdentifier(target) && isInitialized(target)) {
    return (value) => b.initialize(node, b.bindings.variable(target), value);
  }
  const { write } = assignmentTarget(b, target);
  return (value) => write(node, value);
}

/** A `var` is initialised when it is hoisted, so its declaration is an assignment. */
function isInitialized(name: ts.Identifier): boolean {
  const { parent } = name;
  if (ts.isBindingElement(parent)) return !isVar(ts.walkUpBindingElementsAndPatterns(parent).parent);
  return ts.isParameter(parent) || (ts.isVariableDeclaration(parent) && !isVar(parent.parent));
}

function destructureObject(b: Builder, node: ts.ObjectBindingPattern | ts.ObjectLiteralExpression, object: Temp): void {
  const elements = ts.isObjectBindingPattern(node) ? node.elements.map(bindingElement) : node.properties.map(property);
  if (!elements.every((element) => element !== undefined)) {
    b.opaque(node, "a malformed pattern", [object]);
    return;
  }
  if (!beginsWithLoad(elements[0])) b.callLibrary(node, "$requireObject", object);
  const except: Temp[] = [];
  for (const { target, name, fallback, isRest } of elements) {
    if (isRest === true || name === undefined) {
      assign(b, target, target, () => {
        const rest = b.compute(target, { op: "alloc", kind: "record" });
        b.emit(target, { op: "spread", object: rest, source: object, except: [...except] });
        return rest;
      });
      continue;
    }
    const key = propertyKey(b, name);
    except.push(key);
    assign(b, target, target, () => withDefault(b, target, b.compute(target, { op: "load", object, key }), fallback));
  }
}

/** A pattern rejects null and undefined before it has any effect. If its first step is a load, the load does that. */
function beginsWithLoad(first: Element | undefined): boolean {
  if (first?.name === undefined || first.isRest === true || ts.isComputedPropertyName(first.name)) return false;
  return !ts.isExpression(first.target) || !isAccess(unwrapped(first.target));
}

function destructureArray(b: Builder, node: ts.ArrayBindingPattern | ts.ArrayLiteralExpression, value: Temp): void {
  // `$list` copies any other collection at once, whereas JavaScript would see what an earlier element has added to it.
  const runsCode = (inner: ts.Node): boolean => ts.isCallLikeExpression(inner) || isAccess(inner);
  if (node.elements.slice(0, -1).some((element) => contains(element, runsCode))) {
    b.branch(node, b.callLibrary(node, "$isMapOrSet", value), () =>
      b.opaque(node, "a pattern that runs code while it iterates over a map or a set", [value]),
    );
  }
  const list = b.callLibrary(node, "$list", value);
  node.elements.forEach((element, index) => {
    if (ts.isOmittedExpression(element)) return;
    const { target, fallback, isRest } = ts.isBindingElement(element) ? bindingElement(element) : item(element);
    assign(b, target, target, () => {
      if (isRest !== true) return withDefault(b, target, b.load(target, list, index), fallback);
      // Unlike `slice`, a rest element fills the holes of its source.
      const dense = b.callLibrary(target, "$dense", list);
      const callee = b.load(target, dense, "slice");
      return b.compute(target, { op: "call", callee, receiver: dense, args: [b.constant(target, index)] });
    });
  });
}

function bindingElement(node: ts.BindingElement): Element {
  const name = node.propertyName ?? (ts.isIdentifier(node.name) ? node.name : undefined);
  return { target: node.name, name, fallback: node.initializer, isRest: node.dotDotDotToken !== undefined };
}

function property(node: ts.ObjectLiteralElementLike): Element | undefined {
  if (ts.isSpreadAssignment(node)) return { target: node.expression, isRest: true };
  if (ts.isPropertyAssignment(node)) return { ...item(node.initializer), name: node.name };
  if (!ts.isShorthandPropertyAssignment(node)) return undefined;
  return { target: node.name, name: node.name, fallback: node.objectAssignmentInitializer };
}

function item(node: ts.Expression): Element {
  if (ts.isSpreadElement(node)) return { target: node.expression, isRest: true };
  const hasDefault = ts.isBinaryExpression(node) && node.operatorToken.kind === ts.SyntaxKind.EqualsToken;
  return hasDefault ? { target: node.left, fallback: node.right } : { target: node };
}
