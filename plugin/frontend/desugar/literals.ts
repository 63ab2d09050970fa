/** Literals of arrays, objects, templates and regular expressions, and the members that objects share with classes. */
import { ts } from "ts-morph";
import { WELL_KNOWN, type Temp } from "../../core/ir/ir.ts";
import { unwrapped } from "../syntax/references.ts";
import type { Builder } from "./builder.ts";
import { isErased, isStatic, keyInClass, literalKey } from "./nodes.ts";
import { propertyKey } from "./accesses.ts";

type Member = ts.ObjectLiteralElementLike | ts.ClassElement;

export function arrayOf(b: Builder, node: ts.Node, elements: readonly ts.Expression[]): Temp {
  if (elements.some(ts.isOmittedExpression)) return b.opaque(node, "an array literal with a hole");
  const array = b.compute(node, { op: "alloc", kind: "array" });
  for (const element of elements) {
    const append = (value: Temp): void => b.emit(element, { op: "append", array, value });
    if (ts.isSpreadElement(element)) b.each(element.expression, b.value(element.expression), append);
    else append(b.value(element));
  }
  return array;
}

export function objectLiteral(b: Builder, node: ts.ObjectLiteralExpression): Temp {
  const members = node.properties.filter((member) => !isErased(member));
  const link = members.find(setsPrototype);
  // The prototype is fixed at allocation, so it must be possible to evaluate it first.
  if (link !== undefined && link !== members[0] && unwrapped(link.initializer).kind !== ts.SyntaxKind.NullKeyword) {
    return b.opaque(node, "an object literal that sets `__proto__` after other properties");
  }
  const object = b.compute(node, {
    op: "alloc",
    kind: "record",
    ...(link && { prototype: b.value(link.initializer) }),
  });
  for (const member of members) {
    if (member === link) continue;
    if (ts.isSpreadAssignment(member)) {
      b.emit(member, { op: "spread", object, source: b.value(member.expression), except: [] });
    } else if (ts.isPropertyAssignment(member) || ts.isShorthandPropertyAssignment(member)) {
      const key = propertyKey(b, member.name);
      const value = b.value(ts.isPropertyAssignment(member) ? member.initializer : member.name);
      b.emit(member, { op: "define", object, key, value });
    } else defineMethod(b, object, member, members);
  }
  return object;
}

function setsPrototype(member: Member): member is ts.PropertyAssignment {
  if (!ts.isPropertyAssignment(member) || ts.isComputedPropertyName(member.name)) return false;
  return literalKey(member.name) === "__proto__";
}

/** Defines a method or accessor. The first half of an accessor also defines the second, which is among `members`. */
export function defineMethod(
  b: Builder,
  object: Temp,
  node: ts.MethodDeclaration | ts.AccessorDeclaration,
  members: readonly Member[],
): void {
  const hidden = ts.isClassLike(node.parent) && { hidden: true as const };
  if (ts.isMethodDeclaration(node)) {
    const key = protocolKey(b, node) ?? propertyKey(b, node.name);
    b.emit(node, { op: "define", object, key, value: b.closure(node), ...hidden });
    return;
  }
  const halves = halvesOf(node, members);
  if (halves === undefined) b.opaque(node, "an accessor whose name is computed or repeated", [object]);
  if (halves?.[0] !== node) return;
  const [getter, setter] = [halves.find(ts.isGetAccessor), halves.find(ts.isSetAccessor)];
  const key = propertyKey(b, node.name);
  const functions = { ...(getter && { getter: b.closure(getter) }), ...(setter && { setter: b.closure(setter) }) };
  b.emit(node, { op: "accessor", object, key, ...functions, ...hidden });
}

/**
 * The symbols of the methods that only a loop, the library, a `using` declaration, or code that names the symbol can
 * call.
 */
const PROTOCOLS: ReadonlySet<string> = new Set(["iterator", "asyncIterator", "dispose", "asyncDispose"]);

/**
 * Gives an instance method such as `[Symbol.iterator]` a key that no code can name. All of its callers are opaque for
 * an instance of a class, so the method matters only once the instance has escaped.
 */
function protocolKey(b: Builder, node: ts.MethodDeclaration): Temp | undefined {
  const { name, parent } = node;
  if (!ts.isClassLike(parent) || isStatic(node) || !ts.isComputedPropertyName(name)) return undefined;
  const { expression } = name;
  if (!ts.isPropertyAccessExpression(expression) || !PROTOCOLS.has(expression.name.text)) return undefined;
  const owner = b.bindings.ofPath(expression.expression);
  return owner?.kind === "library" && owner.name === "Symbol"
    ? b.constant(name, keyInClass(WELL_KNOWN + expression.name.text, parent))
    : undefined;
}

/** Returns undefined if another member may redefine the property between the halves. */
function halvesOf(node: ts.AccessorDeclaration, members: readonly Member[]): readonly Member[] | undefined {
  const keyOf = (member: Member): string | undefined => member.name && literalKey(member.name);
  const key = keyOf(node);
  if (key === undefined) return undefined;
  const rivals = members.filter((member) => isStatic(member) === isStatic(node) && (keyOf(member) ?? key) === key);
  const halves = rivals.filter((member) => keyOf(member) === key);
  const [first, second, third] = halves;
  if (first === undefined || second === undefined) return halves;
  const isPair = third === undefined && halves.some(ts.isGetAccessor) && halves.some(ts.isSetAccessor);
  const between = rivals.slice(rivals.indexOf(first) + 1, rivals.indexOf(second));
  return isPair && between.every((member) => member.name === undefined && ts.isClassElement(member))
    ? halves
    : undefined;
}

export function template(b: Builder, node: ts.TemplateExpression): Temp {
  const holes = node.templateSpans.map(({ expression }) => b.unary(expression, "string", b.value(expression)));
  const texts = [node.head.text, ...node.templateSpans.map(({ literal }) => literal.text)];
  return b.compute(node, { op: "template", texts, holes });
}

/** Tests for the tag `String.raw`. Any other tagged template is opaque. */
export function isRawTemplate(b: Builder, node: ts.Node): node is ts.TaggedTemplateExpression {
  if (!ts.isTaggedTemplateExpression(node) || !ts.isPropertyAccessExpression(node.tag)) return false;
  const owner = b.bindings.ofPath(node.tag.expression);
  return owner?.kind === "library" && owner.name === "String" && node.tag.name.text === "raw";
}

/** Unlike a plain template, a tag converts its values only after it has evaluated all of them. */
export function rawTemplate(b: Builder, node: ts.TaggedTemplateExpression): Temp {
  const rawOf = ({ rawText = "" }: ts.TemplateLiteralLikeNode): string => rawText.replaceAll(/\r\n?/g, "\n");
  if (!ts.isTemplateExpression(node.template)) return b.constant(node, rawOf(node.template));
  const { head, templateSpans } = node.template;
  const values = templateSpans.map(({ expression }) => [expression, b.value(expression)] as const);
  const holes = values.map(([expression, value]) => b.unary(expression, "string", value));
  const texts = [head, ...templateSpans.map(({ literal }) => literal)].map(rawOf);
  return b.compute(node, { op: "template", texts, holes });
}

export function regularExpression(b: Builder, node: ts.RegularExpressionLiteral): Temp {
  const end = node.text.lastIndexOf("/");
  const [pattern, flags] = [node.text.slice(1, end), node.text.slice(end + 1)];
  if (end === 0 || !isValid(pattern, flags)) return b.opaque(node, "a malformed regular expression");
  return b.compute(node, { op: "regexp", pattern, flags });
}

function isValid(pattern: string, flags: string): boolean {
  try {
    return new RegExp(pattern, flags) instanceof RegExp;
  } catch {
    return false;
  }
}
