/**
 * A component has classes of its own, which are copies. These checks refuse a role for which that makes a difference.
 */
import { dirname } from "node:path";
import { ts } from "ts-morph";
import { workOf } from "../../analysis/slicing/work.ts";
import { nearestConfig } from "../../frontend/config/nearestConfig.ts";
import { hasStandardFields } from "../../frontend/desugar/classes.ts";
import { baseOf } from "../../frontend/desugar/nodes.ts";
import { compilerOptionsIn } from "../../frontend/project/openProject.ts";
import type { RewrittenRole } from "../../model/component.ts";
import { callOf, unwrapped } from "../../frontend/syntax/references.ts";
import { EmissionError } from "../emissionError.ts";
import type { ProgramSources } from "../source/sources.ts";
import { findNodes, rangeOf } from "../text/ranges.ts";
import type { MemberContext } from "./editMember.ts";
import { classOf, keptRanges, mentionsIn, nameOf } from "./selectCode.ts";
import { isBoundReceiver } from "../../frontend/read/encapsulation.ts";

/**
 * The copied classes are found by their types, so each `extends` clause must provably evaluate to the class before it.
 */
export function assertKnownBases({ role, selected: { classes }, sources }: MemberContext): void {
  for (const [i, owner] of classes.entries()) {
    const base = baseOf(owner);
    if (base === undefined || (i === 0 ? role.emits : declarationOf(base, sources) === classes[i - 1])) continue;
    throw new EmissionError(`cannot copy the base class of \`${role.name}\``, sources.spanOf(base), {
      label: "the type of this expression does not determine its class",
      help: "extend a class by its name.",
    });
  }
}

/**
 * A copy is compiled with the options of the role's project, whereas the original may come from the build of another
 * one.
 */
export function assertSameFields({ role, selected: { classes }, sources }: MemberContext): void {
  const own = dirname(sources.classOf(role).getSourceFile().fileName);
  for (const file of classes.map((owner) => owner.getSourceFile())) {
    const folder = dirname(file.fileName);
    if (folder === own || [undefined, nearestConfig(own)].includes(nearestConfig(folder))) continue;
    const [field] = findNodes([rangeOf(file)], ts.isPropertyDeclaration);
    if (
      field === undefined ||
      hasStandardFields(compilerOptionsIn(folder)) === hasStandardFields(compilerOptionsIn(own))
    )
      continue;
    throw new EmissionError(`cannot copy the base class of \`${role.name}\``, sources.spanOf(field), {
      label: "the role's project would compile this field differently",
      help: "give `useDefineForClassFields` the same value in both projects.",
    });
  }
}

/** Tests for the method in `this.method.bind(this)`. */
function isBound({ parent }: ts.Node): boolean {
  const call = callOf(parent);
  return call !== undefined && ts.isCallExpression(call) && call.arguments.some(isBoundReceiver);
}

/** Follows a name through imports. */
function declarationOf(expression: ts.Expression, sources: ProgramSources): ts.Node | undefined {
  const symbol = sources.checker.getSymbolAtLocation(unwrapped(expression));
  return symbol && sources.target(symbol).valueDeclaration;
}

/**
 * The analysis gives up where code inspects the class of a node, but opaque code may still stay in a component. Such
 * code must reach the node through its declared members only, and not through `this.constructor`, `instanceof`, a
 * function, or a method as a value.
 */
export function assertClassIsHidden(context: MemberContext, rewritten: RewrittenRole): void {
  const { role, component, selected, sources } = context;
  if (workOf(role, rewritten, component).every(({ isUnderstood }) => isUnderstood)) return;
  const members = [...selected.members];
  const names = members.flatMap((member) => (ts.isConstructorDeclaration(member) ? [] : (nameOf(member) ?? [])));
  const methods = members.filter(ts.isMethodDeclaration).map(nameOf);
  const code = members.flatMap((member) => keptRanges(member, selected.outgoing, selected.omitted));
  const mayRevealClass = (name: string | undefined, node: ts.Node): boolean => {
    if (name === undefined || !names.includes(name)) return true;
    return methods.includes(name) && !callOf(node) && !isBound(node);
  };
  const [use] = [
    ...mentionsIn(code, selected.classes)
      .filter(({ name, node }) => mayRevealClass(name, node))
      .map(({ node }) => node)
      .filter((node) => ts.findAncestor(node, ts.isTypeNode) === undefined),
    ...findNodes(code, ts.isMetaProperty).filter(
      (node) =>
        node.keywordToken === ts.SyntaxKind.NewKeyword && selected.classes.some((owner) => owner === classOf(node)),
    ),
  ];
  if (use === undefined) return;
  throw new EmissionError(`opaque code could tell \`${component.name}\` from \`${role.name}\``, sources.spanOf(use), {
    label: "this may reveal the class of the node, and a component has another class",
    help: `name \`${role.name}\` or the members that the code needs, or remove the opaque code from \`${component.name}\`.`,
  });
}
