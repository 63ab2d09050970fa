/**
 * Finds the objects in volatile state that the runtime cannot observe, such as those of packages and of Node. A role may
 * hold them if its own class runs: no proof then depends on its state.
 */
import { isBuiltin } from "node:module";
import { Node, type ts } from "ts-morph";
import type { OpaqueConstruct } from "../../model/effect.ts";
import type { OpenProject } from "../project/project.ts";
import { askAnew } from "../syntax/ask.ts";
import { externalName } from "../syntax/externalName.ts";
import { comesFromSink, notHoldable, notPlainOrHandle, type NotPlain } from "../syntax/plainData.ts";
import { isAssigned } from "../syntax/references.ts";
import { decoratorOf } from "../syntax/riven/decoratorOf.ts";
import { isBinding } from "../syntax/riven/rivenName.ts";
import type { DecoratedClass } from "../syntax/riven/roleDeclarations.ts";
import { spanOf } from "../syntax/source/spanOf.ts";
import { handleOf } from "../types/handleOf.ts";
import { everyFieldDeclaration, type FieldNode } from "./readFields.ts";
import { isolatedFields } from "./readIsolated.ts";
import { isPartitionedService, requestedChange } from "./requestedChange.ts";

/** Lists the fields of a role that may hold such objects, and do. Each makes the role opaque. */
export function foreignFields(open: OpenProject, role: DecoratedClass): readonly OpaqueConstruct[] {
  return role.external || requestedChange(open, role) === "rewrite" ? [] : findForeignFields(open, role);
}

/** Lists the fields whose types show such objects, unless they are isolated. In a rewritten role, each is an error. */
export function findForeignFields(open: OpenProject, role: DecoratedClass): readonly OpaqueConstruct[] {
  const isolated = isolatedFields(open, role);
  const { checker, root, cache } = open;
  const ask = cache?.ask ?? askAnew;
  return everyFieldDeclaration(role.node)
    .filter((field) => !isolated.includes(field.getName()))
    .filter((field) => mayBeForeign(field) && !isBound(field) && !comesFromSink(field))
    .flatMap((field) => {
      const problem = ask(field, `holds a foreign object in ${role.name}`, () => {
        const found = notVolatile(open, role, field);
        return found && notHoldable(field.getType(), field, checker) === undefined ? found : undefined;
      });
      if (problem === undefined) return [];
      const why = {
        what: `the field \`${field.getName()}\`, which holds ${problem.what}`,
        fix: "store only data and instances of your own classes, if the role is to be partitioned or decoupled",
      };
      return [{ why, span: spanOf(field.getNameNode(), root) }];
    });
}

/** Finds a position in the type of a volatile field that the state of a rewritten role cannot hold. */
export function notVolatile(open: OpenProject, role: DecoratedClass, field: FieldNode): NotPlain | undefined {
  const { checker } = open;
  const mayHoldHandles = isPartitionedService(open, role);
  const isHandle = (type: ts.Type): boolean => mayHoldHandles && handleOf(type, checker) !== undefined;
  return notPlainOrHandle(field.getType(), field, checker, isHandle);
}

/** Each node and each restart needs state of its own, and an argument that is not plain data cannot be copied. */
export function mayBeForeign(field: FieldNode): boolean {
  return Node.isParameterDeclaration(field) ? field.hasInitializer() : decoratorOf(field, "Durable") === undefined;
}

/** Tests whether a field is bound to a runtime facility instead of holding state. */
export function isBound(field: FieldNode): boolean {
  if (Node.isParameterDeclaration(field)) return false;
  const written = field.getInitializer();
  const isOthers = Node.isPropertyAccessExpression(written) && written.getName() === "others";
  return isBinding(isOthers ? written.getExpression() : written);
}

/** Tests for `this.cache = new Cache()`, where a package declares the class, whatever the type of the property. */
export function isKeptInstance(node: Node): boolean {
  const module = Node.isNewExpression(node) ? externalName(node.getExpression())?.module : undefined;
  if (module === undefined || isBuiltin(module)) return false;
  const holder = node.getParent();
  if (Node.isPropertyDeclaration(holder)) return !holder.isStatic();
  if (Node.isParameterDeclaration(holder)) return holder.isParameterProperty();
  const target = Node.isBinaryExpression(holder) ? holder.getLeft() : undefined;
  return (
    Node.isPropertyAccessExpression(target) &&
    Node.isThisExpression(target.getExpression()) &&
    isAssigned(target.compilerNode)
  );
}
