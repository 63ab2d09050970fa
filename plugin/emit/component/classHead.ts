/** Edits the text of a class up to its opening brace. */
import { ts } from "ts-morph";
import { usesIn, type UsedName } from "../source/moduleSlice.ts";
import { insertAt, removeWithSpace, type Replacement } from "../text/pieceWriter.ts";
import { rangeOf, subtract, type Range } from "../text/ranges.ts";
import type { MemberContext } from "./editMember.ts";

export interface ClassHead {
  readonly node: ts.ClassLikeDeclaration;
  /** Excludes the new names of the class and of its base. */
  readonly edits: readonly Replacement[];
  /** The ranges whose names the component still uses. */
  readonly remaining: readonly Range[];
  /** The offset after the `class` keyword. */
  readonly nameAt: number;
  /** The reference to the base class, if the component has a copy of that class. */
  readonly base: ts.Expression | undefined;
  /** The interfaces that merge with the class, which its copy needs too. */
  readonly merged: readonly ts.InterfaceDeclaration[];
}

/**
 * Removes Riven's decorators and the `implements` clause, which a part of the class may not satisfy, and exports
 * exactly the role's own class.
 *
 * @param uses The names that the members of the component use.
 * @param hasNeighbours The component passes the role's type parameters to `component()`.
 */
export function editHead(
  node: ts.ClassLikeDeclaration,
  keepsBase: boolean,
  uses: readonly UsedName[],
  { role, selected, sources }: MemberContext,
  hasNeighbours: boolean,
): ClassHead {
  const isRole = node === selected.classes.at(-1);
  const range = { ...rangeOf(node), end: node.members.pos };
  const keyword = keywordOf(node);
  const modifiers = ts.getModifiers(node) ?? [];
  const has = (wanted: ts.SyntaxKind): readonly ts.Node[] => modifiers.filter(({ kind }) => kind === wanted);
  const exported = has(ts.SyntaxKind.ExportKeyword);
  const [kept] = keepsBase || role.emits === true ? (node.heritageClauses ?? []) : [];
  const removed = [
    ...(isRole ? role.decorators.map((span) => sources.rangeAt(span)) : exported.map(rangeOf)),
    ...has(ts.SyntaxKind.DefaultKeyword).map(rangeOf),
    ...(node.heritageClauses ?? []).filter((clause) => clause !== kept).map(rangeOf),
  ].map(removeWithSpace);
  const base = keepsBase ? kept?.types[0]?.expression : undefined;
  const merged = interfacesOf(node, sources.checker);
  const remaining = [
    ...subtract(range, [...removed, ...[node.name, base].flatMap((part) => (part ? rangeOf(part) : []))]),
    ...merged.map(afterName),
  ];
  const mentions = [...uses, ...usesIn(remaining, sources)];
  const isUnused = (parameter: ts.TypeParameterDeclaration): boolean =>
    !(isRole && hasNeighbours) &&
    !mentions.some(
      ({ symbol, identifier }) => identifier !== parameter.name && symbol.declarations?.includes(parameter),
    );
  const edits = [
    ...removed,
    ...(isRole && exported.length === 0 ? [insertAt(range, (modifiers[0] ?? keyword).getStart(), "export ")] : []),
    ...(node.typeParameters ?? []).filter(isUnused).map(({ name }) => insertAt(range, name.getStart(), "_")),
  ];
  return { node, edits, remaining, nameAt: keyword.end, base, merged };
}

export function keywordOf(node: ts.ClassLikeDeclaration): ts.Node {
  return node.getChildren().find(({ kind }) => kind === ts.SyntaxKind.ClassKeyword) ?? node;
}

/** Lists the interfaces that merge with a class. */
export function interfacesOf(
  node: ts.ClassLikeDeclaration,
  checker: ts.TypeChecker,
): readonly ts.InterfaceDeclaration[] {
  return checker.getTypeAtLocation(node).getSymbol()?.declarations?.filter(ts.isInterfaceDeclaration) ?? [];
}

/** Returns the type parameters, the `extends` clause and the members of an interface. */
export function afterName(node: ts.InterfaceDeclaration): Range {
  return { ...rangeOf(node), start: node.name.end };
}
