/** Computes the edits to a member that a component retains. */
import { ts } from "ts-morph";
import type { Component } from "../../model/component.ts";
import { memberOfField, type Role } from "../../model/protocol.ts";
import { localTypesOf } from "../source/fileScope.ts";
import { isLocalType } from "../source/localValues.ts";
import { usesIn } from "../source/moduleSlice.ts";
import type { ProgramSources } from "../source/sources.ts";
import { needsSemicolon, withComments } from "../text/layout.ts";
import { insertAt, removeWithSpace, type Replacement } from "../text/pieceWriter.ts";
import { findNodes, rangeOf, subtract, within, type Range } from "../text/ranges.ts";
import { isReceiver, parameterEdits } from "./parameterEdits.ts";
import { isField, nameOf, type MemberNode, type SelectedCode } from "./selectCode.ts";
import { remainingRanges, slicesIn } from "./slices.ts";
import { requiresRole } from "./wholeRole.ts";
import { methodsOf } from "../../model/variants.ts";

export interface MemberContext {
  readonly role: Role;
  readonly component: Component;
  readonly selected: SelectedCode;
  readonly sources: ProgramSources;
}

export interface EditedMember {
  readonly node: ts.ClassElement;
  /** Excludes the calls of forwards. */
  readonly edits: readonly Replacement[];
  /** The ranges of the member's text that survive the edits. */
  readonly remaining: readonly Range[];
}

export function editMember(node: ts.ClassElement, context: MemberContext): EditedMember {
  const { outgoing } = context.selected;
  const isSliced = slicesIn(rangeOf(node), outgoing).length > 0;
  const without = (ranges: readonly Range[], edits: readonly Replacement[]): readonly Range[] =>
    ranges.flatMap((range) =>
      subtract(
        range,
        edits.filter(({ text }) => text === ""),
      ),
    );
  const whole = remainingRanges(rangeOf(node), outgoing);
  const removals = [
    ...decoratorEdits(node, context),
    ...omittedStatements(node, context.selected),
    ...(isSliced ? unusedTypes(whole, context.sources) : []),
  ];
  const code = without(whole, removals);
  const hasParameters = ts.isConstructorDeclaration(node) ? node.body !== undefined : isSliced;
  const parameters = ts.isFunctionLike(node) && hasParameters ? editParameters(node, code, context) : [];
  const members: readonly MemberNode[] = ts.isConstructorDeclaration(node)
    ? node.parameters.filter((parameter) => ts.isParameterPropertyDeclaration(parameter, node))
    : [node];
  const visibility = members.flatMap((member) => visibilityEdits(member, context.selected));
  const receiver = receiverEdits(node, context);
  return {
    node,
    edits: [...removals, ...parameters, ...visibility, ...receiver],
    remaining: without(code, parameters).flatMap((range) => subtract(range, receiver)),
  };
}

/**
 * Turns the role into `this` in the type of a receiver, as in `this: Server`, because the method now belongs to another
 * class.
 */
function receiverEdits(
  node: ts.ClassElement,
  { selected, sources: { checker } }: MemberContext,
): readonly Replacement[] {
  const editsIn = (written: ts.TypeNode | undefined): readonly Replacement[] => {
    if (written === undefined || ts.isThisTypeNode(written)) return [];
    if (ts.isUnionTypeNode(written) || ts.isIntersectionTypeNode(written)) return written.types.flatMap(editsIn);
    if (ts.isParenthesizedTypeNode(written)) return editsIn(written.type);
    const type = checker.getTypeAtLocation(written);
    const [declaration] = type.getSymbol()?.declarations ?? [];
    if (declaration?.parent === node && ts.isTypeParameterDeclaration(declaration))
      return editsIn(declaration.constraint);
    const isRole = selected.classes.some((owner) => owner === type.getSymbol()?.valueDeclaration);
    return isRole || requiresRole(type, selected) ? [{ ...rangeOf(written), text: "this" }] : [];
  };
  return ts.isMethodDeclaration(node) ? editsIn(node.parameters.find(isReceiver)?.type) : [];
}

/**
 * Removes Riven's decorators where they are not true of the component: from a handler that it only calls as a helper,
 * and from a field that it does not store.
 */
function decoratorEdits(
  node: ts.ClassElement,
  { role, component, selected, sources }: MemberContext,
): readonly Replacement[] {
  const name = nameOf(node) ?? "";
  const applies = isField(node)
    ? role.fields.some(
        (field) => memberOfField(field.name) === name && field.is.kind === "state" && selected.used.has(field.name),
      )
    : [...methodsOf(role, component.handlers), ...(role.stages ?? [])].includes(name);
  const decorators = applies || !ts.canHaveDecorators(node) ? [] : (ts.getDecorators(node) ?? []);
  return decorators
    .filter((decorator) => !role.foreignDecorators.some((span) => sources.rangeAt(span).end === decorator.end))
    .map((decorator) => removeWithSpace(rangeOf(decorator)));
}

function omittedStatements(node: ts.ClassElement, { omitted }: SelectedCode): readonly Replacement[] {
  const statements = ts.isConstructorDeclaration(node) ? (node.body?.statements ?? []) : [];
  return statements
    .filter((statement) => omitted.some((range) => within(range, rangeOf(statement))))
    .map((statement) => withComments(rangeOf(statement), statement))
    .map(({ file, start, end }) => ({ file, start: file.text.slice(0, start).trimEnd().length, end, text: "" }));
}

/** Makes a private member protected if only initialisation needs it, because TypeScript may report it as unused. */
function visibilityEdits(member: MemberNode, { members, used }: SelectedCode): readonly Replacement[] {
  if (!members.has(member) || ts.isConstructorDeclaration(member) || used.has(nameOf(member) ?? "")) return [];
  const modifiers = ts.canHaveModifiers(member) ? (ts.getModifiers(member) ?? []) : [];
  return modifiers
    .filter(({ kind }) => kind === ts.SyntaxKind.PrivateKeyword)
    .map((word) => ({ ...rangeOf(word), text: "protected" }));
}

/** Removes the local types that only moved statements use. */
function unusedTypes(code: readonly Range[], sources: ProgramSources): readonly Replacement[] {
  const declared = findNodes(code, isLocalType);
  const rest = code.flatMap((range) => subtract(range, declared.map(rangeOf)));
  const needed = localTypesOf(usesIn(rest, sources), sources);
  return declared
    .filter((localType) => !needed.includes(localType))
    .flatMap((localType) => {
      const range = withComments(rangeOf(localType), localType);
      const previous = localType.parent.forEachChild((child) =>
        child.end === localType.pos && ts.isStatement(child) ? child : undefined,
      );
      const separator = previous !== undefined && needsSemicolon(previous) ? [insertAt(range, localType.pos, ";")] : [];
      return [...separator, removeWithSpace(range)];
    });
}

function editParameters(
  method: ts.ClassElement & ts.SignatureDeclaration,
  code: readonly Range[],
  { selected, sources, role, component }: MemberContext,
): readonly Replacement[] {
  const { checker } = sources;
  const uses = usesIn(code, sources);
  const captured = slicesIn(rangeOf(method), selected.outgoing).flatMap(({ shape, first }) =>
    [...shape.values, ...shape.nodes].map(({ name }) => checker.resolveName(name, first, ts.SymbolFlags.Value, false)),
  );
  const name = nameOf(method) ?? "";
  const namesakes = [...selected.members].filter((member) => nameOf(member) === name);
  return parameterEdits(method, {
    isUsed: (declared) =>
      [...uses.flatMap(({ symbol, identifier }) => (identifier === declared ? [] : symbol)), ...captured].some(
        (symbol) => symbol?.valueDeclaration === declared.parent,
      ),
    isField: (parameter) => ts.isParameterPropertyDeclaration(parameter, method) && selected.members.has(parameter),
    isCalled:
      !methodsOf(role, component.handlers).includes(name) || selected.mentioned.has(name) || namesakes.length > 1,
  });
}
