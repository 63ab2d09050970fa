/** Variables and properties, as things to read and to assign. */
import { ts } from "ts-morph";
import type { Temp } from "../../core/ir/ir.ts";
import { unwrapped } from "../syntax/references.ts";
import type { ResolvedName } from "./bindings.ts";
import type { Builder } from "./builder.ts";
import {
  baseOf,
  isAccess,
  isStatic,
  literalKey,
  presenceKey,
  privateKey,
  privateMember,
  thisContainer,
  type MemberAccess,
} from "./nodes.ts";

/** A target whose object and key have been evaluated. */
export interface AssignmentTarget {
  readonly read: () => Temp;
  readonly write: (node: ts.Node, value: Temp, hint?: "update" | "default") => void;
}

export function readBinding(b: Builder, node: ts.Node, binding: ResolvedName): Temp {
  switch (binding.kind) {
    case "slot":
      return b.get(node, binding.slot);
    case "library":
      return b.compute(node, { op: "library", name: binding.name });
    case "member":
      return b.load(node, b.get(node, binding.slot), binding.key);
    case "undefined":
      return b.constant(node, undefined);
    case "namespace":
      return b.opaque(node, "a module or namespace that is used as a value");
    case "opaque":
      return b.opaque(node, binding.why);
  }
}

export function readThis(b: Builder, node: ts.Node): Temp {
  const slot = b.bindings.thisAt(node);
  return slot === undefined ? b.constant(node, undefined) : b.get(node, slot);
}

export function assignmentTarget(b: Builder, target: ts.Expression): AssignmentTarget {
  const node = unwrapped(target);
  const binding = b.bindings.ofPath(node);
  const isMutable = binding?.kind === "slot" && binding.slot.mutable;
  if (isMutable && (ts.isIdentifier(node) || isInNamespace(binding.declaration))) {
    const { slot } = binding;
    return { read: () => b.get(node, slot), write: (at, value) => b.emit(at, { op: "set", slot, value }) };
  }
  const isPlainProperty = isAccess(node) && !ts.isOptionalChain(node) && !isSuper(node.expression);
  if (binding !== undefined || !isPlainProperty) {
    const why = "an assignment to something other than a variable or a property";
    const write: AssignmentTarget["write"] = (_, value) => {
      b.opaque(node, why, [value]);
      // Code that is only searched, as that of an isolated entry is, must show which global `globalThis.count = 0` names.
      if (binding?.kind === "library") readBinding(b, node, binding);
    };
    return { read: () => b.opaque(node, why), write };
  }
  const object = b.value(node.expression);
  const key = accessKey(b, node);
  return {
    read: () => loadProperty(b, node, object, key),
    write: (at, value, hint) => {
      checkBrand(b, node, object);
      b.emit(at, { op: "store", object, key, value, ...(hint && { hint }) });
    },
  };
}

function isInNamespace(declaration: ts.Node): boolean {
  return ts.findAncestor(declaration, ts.isModuleBlock) !== undefined;
}

export function isSuper(node: ts.Node): boolean {
  return node.kind === ts.SyntaxKind.SuperKeyword;
}

export function accessKey(b: Builder, node: MemberAccess): Temp {
  if (ts.isElementAccessExpression(node)) return b.value(node.argumentExpression);
  return b.constant(node.name, ts.isPrivateIdentifier(node.name) ? memberKey(b, node.name) : node.name.text);
}

/**
 * A `#` field of a role has the name under which the runtime knows it, such as `#count`. Without a base class, no other
 * member of the role has that key.
 */
function memberKey({ unit }: Builder, name: ts.PrivateIdentifier): string {
  const member = privateMember(name);
  const owner =
    member !== undefined && ts.isPropertyDeclaration(member) && !isStatic(member) ? member.parent : undefined;
  if (owner === undefined || !unit.roles.includes(owner)) return privateKey(name);
  return baseOf(owner) === undefined || unit.emitters.includes(owner) ? name.text : privateKey(name);
}

/** Evaluates the name of a property in a literal, class or pattern. */
export function propertyKey(b: Builder, name: ts.PropertyName): Temp {
  if (ts.isComputedPropertyName(name)) return b.value(name.expression);
  if (ts.isPrivateIdentifier(name)) return b.constant(name, memberKey(b, name));
  return b.constant(name, ts.isNumericLiteral(name) ? Number(name.text) : literalKey(name));
}

export function loadProperty(b: Builder, node: MemberAccess, object: Temp, key: Temp): Temp {
  checkBrand(b, node, object);
  const isNamed = ts.isPropertyAccessExpression(node) || ts.isStringLiteralLike(node.argumentExpression);
  const isPath = isNamed && b.bindings.ofPath(node.expression)?.kind === "library";
  return b.compute(node, { op: "load", object, key, ...(isPath && { isPath }) });
}

/**
 * An access to a private member throws if the object lacks it. The core checks the `this` of an instance member, unless
 * the private member is static: it would let a subclass inherit that.
 */
function checkBrand(b: Builder, node: MemberAccess, object: Temp): void {
  if (!ts.isPropertyAccessExpression(node) || !ts.isPrivateIdentifier(node.name)) return;
  const container = node.expression.kind === ts.SyntaxKind.ThisKeyword ? thisContainer(node) : undefined;
  const present = presenceKey(node.name);
  if (
    [container, privateMember(node.name)].every((member) => member && ts.isClassElement(member) && !isStatic(member))
  ) {
    if (present !== privateKey(node.name)) b.load(node, object, present);
    return;
  }
  const key = b.constant(node.name, present);
  b.branch(node, b.unary(node, "!", b.compute(node, { op: "has", object, key })), () => {
    const message = b.constant(node, "The object lacks a private member");
    b.emit(node, { op: "throw", value: b.callLibrary(node, "TypeError", message) });
  });
}

/** Evaluates `super.name`, and returns it with the receiver for a call. */
export function loadSuper(b: Builder, node: MemberAccess): { readonly value: Temp; readonly receiver?: Temp } {
  const member = thisContainer(node);
  if (member === undefined || !ts.isClassLike(member.parent) || baseOf(member.parent) === undefined) {
    return { value: b.opaque(node, "`super` outside a derived class") };
  }
  const receiver = readThis(b, node.expression);
  const key = accessKey(b, node);
  const base = b.get(node.expression, b.bindings.hidden(member.parent, "super"));
  const object = isStatic(member) ? base : b.load(node.expression, base, "prototype");
  return { value: b.compute(node, { op: "load", object, key, receiver }), receiver };
}
