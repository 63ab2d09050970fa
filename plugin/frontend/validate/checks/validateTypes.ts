import { Node, Scope } from "ts-morph";
import { lineageOf } from "../../syntax/lineage.ts";
import { roleDeclaration } from "../../syntax/riven/roleDeclarations.ts";
import { isAsk } from "../../syntax/riven/asks.ts";
import { refTargets } from "../../syntax/riven/rivenTypes.ts";
import { typeErrorsIn } from "../../incremental/cachedErrors.ts";
import { spanBetween } from "../../syntax/source/spanOf.ts";
import type { LanguageCheck } from "../check.ts";
import { hasTrigger } from "../../read/roleCode.ts";
import { describeTypeError } from "../../reporter.ts";

/** Further errors usually follow from the first few. */
const SHOWN = 5;

/** Reports TypeScript's errors in the protocol's sources (RVN100). */
export const validateTypes: LanguageCheck = ({ open, report }) => {
  const { program } = open;
  const errors = open.sources.flatMap((source) => {
    const file = source.compilerNode;
    return typeErrorsIn(file, program, open.cache?.errorsIn(file, program)).map((error) => ({ source, error }));
  });
  for (const { source, error } of errors.slice(0, SHOWN)) {
    const more = errors.length > SHOWN ? { label: `one of ${String(errors.length)} TypeScript errors` } : {};
    const { message, scenario } = describeTypeError(error.text);
    report("RVN100", message, spanBetween(source, error.start, error.end, open.root), {
      scenario,
      ...more,
      ...helpForResult(source.getDescendantAtPos(error.start)),
      ...helpForArrow(source.getDescendantAtPos(error.start)),
      ...helpForConstructor(source.getDescendantAtPos(error.start)),
    });
  }
};

/**
 * Explains an error at a property of the result of a synchronous request. Types cannot see its decorator, so it looks
 * like a send.
 */
function helpForResult(name: Node | undefined): { readonly help?: string } {
  const access = name?.getParent();
  const call = Node.isPropertyAccessExpression(access) ? access.getExpression() : undefined;
  const callee = Node.isCallExpression(call) && call.getType().isVoid() ? call.getExpression() : undefined;
  if (!Node.isPropertyAccessExpression(callee)) return {};
  const handler = callee.getName();
  return refTargets(callee.getExpression().getType())?.some((role) => isAsk(role, handler)) === true
    ? { help: `make \`${handler}\` an \`async\` method, so that its call has the type \`Promise<void>\`.` }
    : {};
}

/** Explains an error at a trigger that marks a field, as in `@Ask() get = (m) => …`. */
function helpForArrow(token: Node | undefined): { readonly help?: string } {
  const field = token?.getFirstAncestor(Node.isDecorator)?.getParent();
  return Node.isPropertyDeclaration(field) && hasTrigger(field)
    ? { help: `a handler must be a method, so write \`${field.getName()}(…) { … }\`.` }
    : {};
}

/** Explains an error at the `@Role` of a class whose constructor is not public, as that of a singleton. */
function helpForConstructor(token: Node | undefined): { readonly help?: string } {
  const decorator = token?.getFirstAncestor(Node.isDecorator);
  const owner = decorator?.getParent();
  if (!Node.isClassDeclaration(owner) || roleDeclaration(owner)?.decorator.node !== decorator) return {};
  const [constructor] = lineageOf(owner).classes.flatMap((node) => node.getConstructors());
  return constructor === undefined || constructor.getScope() === Scope.Public
    ? {}
    : { help: "give the role a public constructor, because the system creates its nodes." };
}
