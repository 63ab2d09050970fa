/** Property accesses, calls and optional chains. */
import { ts } from "ts-morph";
import { ENVIRONMENT, type Arguments, type Label, type Temp } from "../../core/ir/ir.ts";
import { returnsCode } from "../types/typeKinds.ts";
import type { Builder } from "./builder.ts";
import { arrayOf } from "./literals.ts";
import { isAccess, thisContainer, type MemberAccess } from "./nodes.ts";
import { contains } from "../syntax/contains.ts";
import { accessKey, isSuper, loadProperty, loadSuper, readBinding } from "./accesses.ts";
import { callOf, unwrapped } from "../syntax/references.ts";

type Link = MemberAccess | ts.CallExpression;

/** A value, with the object that becomes `this` if the value is called. */
interface Reference {
  readonly value: Temp;
  readonly receiver?: Temp;
}

/** Where an optional chain goes when it meets null or undefined, and its value then. */
interface Exit {
  readonly label: Label;
  readonly value: true | undefined;
}

export function accessOrCall(b: Builder, node: Link): Temp {
  if (!ts.isOptionalChain(node)) return link(b, node, undefined).value;
  return b.block(node, (label) => link(b, node, { label, value: undefined }).value);
}

export function deletion(b: Builder, node: ts.DeleteExpression): Temp {
  const target = unwrapped(node.expression);
  if (!isAccess(target) || isSuper(target.expression) || b.bindings.ofPath(target) !== undefined) {
    return b.opaque(node, "`delete` of something other than a property");
  }
  const remove = (exit: Exit | undefined): Temp => {
    const object = operand(b, target, exit).value;
    return b.compute(node, { op: "delete", object, key: accessKey(b, target) });
  };
  return ts.isOptionalChain(target) ? b.block(node, (label) => remove({ label, value: true })) : remove(undefined);
}

export function argumentsOf(b: Builder, node: ts.CallExpression | ts.NewExpression): Arguments {
  const args = node.arguments ?? [];
  return args.some(ts.isSpreadElement) ? { spread: arrayOf(b, node, args) } : args.map((arg) => b.value(arg));
}

function link(b: Builder, node: Link, exit: Exit | undefined): Reference {
  if (ts.isCallExpression(node)) return { value: call(b, node, exit) };
  const binding = b.bindings.ofPath(node);
  if (binding !== undefined) return { value: readBinding(b, node, binding) };
  const declared = b.bindings.packageEnumValue(node);
  if (declared !== undefined) return { value: b.constant(node, declared) };
  if (b.bindings.quotedGlobal(node) !== undefined) return { value: b.opaque(node, "a quoted member of `globalThis`") };
  if (isEnvironment(b, unwrapped(node.expression)) && callOf(node) === undefined) {
    b.unary(node, "string", accessKey(b, node));
    return { value: b.compute(node, { op: "library", name: ENVIRONMENT }) };
  }
  if (isSuper(node.expression)) return loadSuper(b, node);
  const receiver = operand(b, node, exit).value;
  return { value: loadProperty(b, node, receiver, accessKey(b, node)), receiver };
}

function isEnvironment(b: Builder, node: ts.Expression): boolean {
  if (!ts.isPropertyAccessExpression(node)) return false;
  const owner = b.bindings.ofPath(node.expression);
  return owner?.kind === "library" && `${owner.name}.${node.name.text}` === ENVIRONMENT;
}

/** Evaluates what precedes the dot, bracket or parenthesis of a link, and leaves the chain if `?.` says so. */
function operand(b: Builder, node: Link, exit: Exit | undefined): Reference {
  const inner = unwrapped(node.expression);
  const continues = ts.isOptionalChain(inner) ? ts.isOptionalChain(node.expression) : isAccess(inner);
  const isLink = isAccess(inner) || ts.isCallExpression(inner);
  const reference = isLink && continues ? link(b, inner, exit) : { value: b.value(inner) };
  if (node.questionDotToken !== undefined && exit !== undefined) {
    const test = b.isNullish(node.expression, reference.value);
    b.branch(node.expression, test, () => b.jump(node, exit.label, b.constant(node, exit.value)));
  }
  return reference;
}

function call(b: Builder, node: ts.CallExpression, exit: Exit | undefined): Temp {
  const target = unwrapped(node.expression);
  if (isSuper(target)) return superCall(b, node);
  if (target.kind === ts.SyntaxKind.ImportKeyword) return b.opaque(node, "a dynamic import");
  if (isAccess(target) && ts.isOptionalChain(target) && !ts.isOptionalChain(node.expression)) {
    return b.opaque(node, "a call of an optional chain in parentheses");
  }
  const binding = ts.isPropertyAccessExpression(target) ? b.bindings.ofPath(target) : undefined;
  const isOwnGlobal = binding?.kind === "library" && !isProvided(binding.name);
  const mayUseNamespace = binding?.kind === "slot" && !ignoresThis(b, binding.declaration);
  if ((isOwnGlobal || mayUseNamespace) && isAccess(target)) {
    const mentions = [node, target.expression].flatMap((part) => b.unit.mentions.free(part));
    return b.opaque(node, "a call that passes a module or namespace as `this`", [], mentions);
  }
  const { value: callee, receiver } = operand(b, node, exit);
  return b.compute(node, {
    op: "call",
    callee,
    ...(receiver !== undefined && { receiver }),
    args: argumentsOf(b, node),
    ...(ts.isAwaitExpression(node.parent) && { awaited: true }),
    returnsCode: () => returnsCode(b.bindings.checker, node),
  });
}

/**
 * Tests whether a name is that of a built-in or of a package's export. Code can store its own objects in any other
 * global.
 */
function isProvided(name: string): boolean {
  return /(?<!^ambient)#[\w$]*$/.test(name) || name in globalThis;
}

/** Tests whether a member of a namespace is certainly a function that does not use `this`, or `pure` of one. */
function ignoresThis(b: Builder, declaration: ts.Node): boolean {
  let value: ts.Node | undefined = declaration;
  if (ts.isVariableDeclaration(declaration) && !b.bindings.variable(declaration.name as ts.Identifier).mutable) {
    value = declaration.initializer && unwrapped(declaration.initializer);
  }
  if (value !== undefined && ts.isCallExpression(value)) {
    const wrapper = b.bindings.ofPath(value.expression);
    return wrapper?.kind === "library" && ["riven#pure", "riven#injective"].includes(wrapper.name);
  }
  if (value === undefined || !ts.isFunctionLike(value)) return false;
  return !contains(value, (node) => node.kind === ts.SyntaxKind.ThisKeyword && thisContainer(node) === value);
}

function superCall(b: Builder, node: ts.CallExpression): Temp {
  const owner = thisContainer(node)?.parent;
  if (b.superCall?.node !== node || owner === undefined) return b.opaque(node, "a misplaced call of `super`");
  const callee = b.get(node.expression, b.bindings.hidden(owner, "super"));
  const args = argumentsOf(b, node);
  const target = b.get(node, b.bindings.hidden(owner, "new.target"));
  const self = b.compute(node, { op: "construct", callee, args, target });
  b.superCall.initialize(self);
  return self;
}
