/** Class definitions and constructors. */
import { ts } from "ts-morph";
import type { Reason } from "../../model/reason.ts";
import type { IrFunction, Slot, Temp } from "../../core/ir/ir.ts";
import { EMITTER } from "../../core/library/emitterModel.ts";
import { Builder, RETURN, type Unit } from "./builder.ts";
import { hoistVars, varSlots } from "./declarations.ts";
import { applyDecorators, hasLegacyDecorators } from "./decorators.ts";
import {
  bindParameters,
  completeCode,
  functionBody,
  isSimple,
  nameOf,
  parametersOf,
  superCallOf,
  type Head,
} from "./functions.ts";
import { defineMethod } from "./literals.ts";
import { baseOf, brandKey, hasModifier, isErased, isStatic, literalKey } from "./nodes.ts";
import { propertyKey } from "./accesses.ts";
import { statements } from "./statements.ts";

/** Defines a class and, for a declaration, initialises its variable. */
export function defineClass(b: Builder, node: ts.ClassLikeDeclaration): Temp {
  const members = membersOf(b, node);
  const [inner, parent] = [b.bindings.hidden(node, "class"), b.bindings.hidden(node, "super")];
  const outer = ts.isClassDeclaration(node) ? b.bindings.declaredBy(node) : undefined;
  b.declare(node, inner);
  for (const slot of keySlots(b, members)) b.declare(node, slot);
  const heritage = baseOf(node);
  const isEmitter = b.unit.emitters.includes(node);
  const base =
    heritage && (isEmitter ? b.callLibrary(heritage, EMITTER, b.constant(heritage, undefined)) : b.value(heritage));
  if (base !== undefined) {
    b.declare(node, parent);
    b.initialize(node, parent, base);
  }
  const prototype = b.compute(node, { op: "alloc", kind: "record" });
  const constructs = b.closure(node);
  b.emit(node, { op: "class", constructs, prototype, ...(base !== undefined && { base }) });
  for (const member of members) {
    if (ts.isMethodDeclaration(member) || ts.isAccessor(member)) {
      defineMethod(b, isStatic(member) ? constructs : prototype, member, members);
    } else if (ts.isPropertyDeclaration(member) && ts.isComputedPropertyName(member.name)) {
      b.initialize(member.name, b.bindings.hidden(member, "key", node), propertyKey(b, member.name));
    }
  }
  b.initialize(node, inner, constructs);
  // A global class has one slot, which also serves as the binding inside its body.
  if (outer?.global !== undefined) b.initialize(node, outer, constructs);
  if (!hasLegacyDecorators(b)) applyDecorators(b, node, constructs, prototype);
  for (const member of members.filter(isStatic)) {
    if (ts.isPropertyDeclaration(member)) defineField(b, constructs, member);
    if (!ts.isClassStaticBlockDeclaration(member)) continue;
    hoistVars(b, member, varSlots(b, member));
    statements(b, member.body.statements);
  }
  if (outer !== undefined && outer.global === undefined) b.initialize(node, outer, constructs);
  if (hasLegacyDecorators(b)) applyDecorators(b, node, constructs, prototype);
  let result = constructs;
  for (const part of node.members) {
    const why = describeUnsupported(part);
    if (why === undefined) continue;
    result = b.opaque(part, why, [result], [...b.unit.mentions.free(part), ...(outer ? [outer] : [])]);
  }
  return result;
}

function describeUnsupported(member: ts.ClassElement): Reason | undefined {
  if (hasModifier(member, ts.SyntaxKind.AccessorKeyword)) return "an `accessor` field";
  // The console, assertions and the write-ahead log all read the name of an instance's class.
  const computesName = ts.isGetAccessor(member) && isStatic(member) && (literalKey(member.name) ?? "name") === "name";
  return computesName ? { what: "a getter for the name of a class", fix: "give the getter another name" } : undefined;
}

/** Tests whether fields have the semantics of JavaScript, rather than being assignments in the constructor. */
export function hasStandardFields({
  useDefineForClassFields,
  target = ts.ScriptTarget.ESNext,
}: ts.CompilerOptions): boolean {
  return useDefineForClassFields ?? target >= ts.ScriptTarget.ES2022;
}

function definesFields(b: Builder): boolean {
  return hasStandardFields(b.bindings.program.getCompilerOptions());
}

function membersOf(b: Builder, node: ts.ClassLikeDeclaration): readonly ts.ClassElement[] {
  const isOnlyType = (member: ts.ClassElement): boolean => {
    const isBareField = ts.isPropertyDeclaration(member) && !member.initializer && !ts.isPrivateIdentifier(member.name);
    return isBareField && !definesFields(b);
  };
  return node.members.filter((member) => !isErased(member) && !isOnlyType(member) && !b.unit.omitted.has(member));
}

/** The computed name of a field is evaluated once, with the class. */
function keySlots(b: Builder, members: readonly ts.ClassElement[]): readonly Slot[] {
  return members
    .filter((member) => ts.isPropertyDeclaration(member) && ts.isComputedPropertyName(member.name))
    .map((member) => b.bindings.hidden(member, "key", member.parent));
}

function defineField(b: Builder, object: Temp, node: ts.PropertyDeclaration): void {
  const [computed] = keySlots(b, [node]);
  const key = computed === undefined ? propertyKey(b, node.name) : b.get(node.name, computed);
  const value = node.initializer === undefined ? b.constant(node, undefined) : b.value(node.initializer);
  if (ts.isPrivateIdentifier(node.name)) b.emit(node, { op: "define", object, key, value, hidden: true });
  else b.emit(node, { op: definesFields(b) ? "define" : "store", object, key, value });
}

function defineFields(
  b: Builder,
  object: Temp,
  node: ts.ClassLikeDeclaration,
  fields: readonly ts.PropertyDeclaration[],
): void {
  const brand = node.members.map(brandKey).find((key) => key !== undefined);
  if (brand !== undefined)
    b.emit(node, { op: "define", object, key: b.constant(node, brand), value: b.constant(node, true), hidden: true });
  for (const field of fields) defineField(b, object, field);
}

export function constructorCode(unit: Unit, node: ts.ClassLikeDeclaration): IrFunction {
  const b = new Builder(unit);
  const members = membersOf(b, node);
  const written = members.find(ts.isConstructorDeclaration);
  const fields = members.filter(ts.isPropertyDeclaration).filter((field) => !isStatic(field));
  const [self, target] = [b.bindings.hidden(node, "this"), b.bindings.hidden(node, "new.target")];
  const parent = baseOf(node) && b.bindings.hidden(node, "super");
  const parts = [...fields.map((field) => field.initializer), written].filter((part) => part !== undefined);
  const mentions = new Set([...parts.flatMap((part) => unit.mentions.free(part)), ...keySlots(b, fields)]);
  if (parent !== undefined) mentions.add(parent);
  mentions.delete(self);
  mentions.delete(target);
  const kind = parent === undefined ? "base" : "derived";
  const head: Head = {
    name: nameOf(node),
    span: unit.span(written ?? node),
    kind,
    self,
    target,
    mentions: [...mentions],
  };
  if (written !== undefined) return completeCode(b, head, written, () => constructorBody(b, written, fields));
  const rest = b.bindings.hidden(node, "arguments");
  const region = b.region(() => {
    if (parent !== undefined) {
      const [callee, args] = [b.get(node, parent), { spread: b.get(node, rest) }];
      b.initialize(node, self, b.compute(node, { op: "construct", callee, args, target: b.get(node, target) }));
    }
    defineFields(b, b.get(node, self), node, fields);
  });
  return { ...head, parameters: [], ...(parent && { rest }), label: RETURN, region };
}

function constructorBody(b: Builder, node: ts.ConstructorDeclaration, fields: readonly ts.PropertyDeclaration[]): void {
  const self = b.bindings.hidden(node.parent, "this");
  const isDerived = baseOf(node.parent) !== undefined;
  const properties = parametersOf(node).flatMap((each) => (ts.isParameterPropertyDeclaration(each, node) ? each : []));
  const writeProperties = (op: "define" | "store", object: Temp, isEmpty = false): void => {
    for (const property of properties) {
      const { name } = property;
      const value = isEmpty ? b.constant(name, undefined) : b.get(name, b.bindings.variable(name));
      b.emit(property, { op, object, key: b.constant(name, name.text), value });
    }
  };
  // A parameter property is an empty field that the constructor assigns. If nothing can see it empty, it is defined
  // once.
  const isDirect =
    !isDerived &&
    parametersOf(node).every(isSimple) &&
    !fields.some((field) => b.unit.mentions.free(field).includes(self));
  const beforeParameters = (object: Temp): void => {
    if (!definesFields(b)) return;
    writeProperties("define", object, !isDirect);
    defineFields(b, object, node.parent, fields);
  };
  const afterParameters = (object: Temp): void => {
    if (!definesFields(b) || !isDirect) writeProperties("store", object);
    if (!definesFields(b)) defineFields(b, object, node.parent, fields);
  };
  const object = isDerived ? undefined : b.get(node, self);
  if (object !== undefined) beforeParameters(object);
  bindParameters(b, node);
  if (object !== undefined) afterParameters(object);
  const call = superCallOf(node);
  if (isDerived && call !== undefined) {
    const initialize = (created: Temp): void => {
      b.initialize(call, self, created);
      beforeParameters(created);
      afterParameters(created);
    };
    b.superCall = { node: call, initialize };
  }
  functionBody(b, node);
}
