import { Node, ts, type ClassDeclaration, type ClassMemberTypes } from "ts-morph";
import type { Member } from "../../model/protocol.ts";
import { lineageOf } from "../syntax/lineage.ts";
import { isInvariant } from "../syntax/riven/isInvariant.ts";
import { visitTree } from "../syntax/walk.ts";

/** Reads the members of a class and of its base classes. Overridden members count, because `super` reaches them. */
export function readMembers(owner: ClassDeclaration): readonly Member[] {
  const all = lineageOf(owner)
    .classes.flatMap((node) => node.getMembers())
    .filter((member) => !isInvariant(member));
  const names = all.map(memberName);
  return all.map((member) => ({ name: memberName(member), uses: membersUsed(member, names) }));
}

/** Returns the members that the given ones use, directly or transitively. */
export function closeOverMembers(members: readonly Member[], start: readonly string[]): readonly string[] {
  const found = new Set(start);
  for (const name of found)
    for (const member of members) if (member.name === name) for (const use of member.uses) found.add(use);
  return [...found];
}

/** @param all The names of all members of the class. */
function membersUsed(member: ClassMemberTypes, all: readonly string[]): readonly string[] {
  const names = new Set<string>();
  const { ThisKeyword, ThisType, SuperKeyword } = ts.SyntaxKind;
  visitTree(member.compilerNode, ({ kind, parent }) => {
    if (kind !== ThisKeyword && kind !== ThisType && kind !== SuperKeyword) return;
    // Any other use of `this`, such as `const { votes } = this`, counts as using all members.
    for (const name of ts.isPropertyAccessExpression(parent) ? [parent.name.text] : all) names.add(name);
  });
  return [...names];
}

function memberName(member: ClassMemberTypes): string {
  if (Node.isConstructorDeclaration(member)) return "constructor";
  return Node.hasName(member) ? member.getName() : "";
}
