import { Node, ts, type ClassDeclaration, type ClassMemberTypes } from "ts-morph";
import type { Member } from "../../model/protocol.ts";
import type { AskNames } from "../syntax/ask.ts";
import { bodiesIn } from "../syntax/bodies.ts";
import { lineageOf } from "../syntax/lineage.ts";
import { isInvariant } from "../syntax/riven/isInvariant.ts";
import { visitTree } from "../syntax/walk.ts";

/** Reads the members of a class and of its base classes. Overridden members count, because `super` reaches them. */
export function readMembers(owner: ClassDeclaration, ask: AskNames): readonly Member[] {
  const all = lineageOf(owner)
    .classes.flatMap((node) => node.getMembers())
    .filter((member) => !isInvariant(member));
  const names = all.map(memberName);
  return all.map((member) => ({ name: memberName(member), uses: membersUsed(member, names, ask) }));
}

/** Returns the members that the given ones use, directly or transitively. */
export function closeOverMembers(members: readonly Member[], start: readonly string[]): readonly string[] {
  const found = new Set(start);
  for (const name of found)
    for (const member of members) if (member.name === name) for (const use of member.uses) found.add(use);
  return [...found];
}

/** Stands for all members of the class, which differ between the subclasses that inherit the code. */
const EVERY = "*";

/** @param all The names of all members of the class. */
function membersUsed(member: ClassMemberTypes, all: readonly string[], ask: AskNames): readonly string[] {
  // Each body is queried separately, so that the results can be cached.
  const bodies = bodiesIn(member);
  const names = new Set([
    ...membersIn(member.compilerNode, new Set(bodies.map(({ compilerNode }) => compilerNode))),
    ...bodies.flatMap((body) => ask(body, "members used", () => membersIn(body.compilerNode, new Set()))),
  ]);
  if (names.delete(EVERY)) for (const name of all) names.add(name);
  return [...names];
}

function membersIn(root: ts.Node, excluded: ReadonlySet<ts.Node>): readonly string[] {
  const names = new Set<string>();
  const { ThisKeyword, ThisType, SuperKeyword } = ts.SyntaxKind;
  const visit = ({ kind, parent }: ts.Node): void => {
    if (kind !== ThisKeyword && kind !== ThisType && kind !== SuperKeyword) return;
    // Any other use of `this`, such as `const { votes } = this`, counts as using all members.
    names.add(ts.isPropertyAccessExpression(parent) ? parent.name.text : EVERY);
  };
  visitTree(root, visit, excluded);
  return [...names];
}

function memberName(member: ClassMemberTypes): string {
  if (Node.isConstructorDeclaration(member)) return "constructor";
  return Node.isClassStaticBlockDeclaration(member) ? "" : member.getName();
}
