/**
 * Selects the code that runs in one component: the members that it retains, the statements that move in, the statements
 * that move out of either, and the members that this code needs transitively.
 */
import type { Component, Forward, RewrittenRole } from "../../model/component.ts";
import type { Role } from "../../model/protocol.ts";
import type { ClassMember, ClassLayout } from "./classLayout.ts";
import { EmissionError } from "../emissionError.ts";
import { type ForwardShape, shapesOf } from "../forwardShape.ts";
import { endWithComment, startWithComments, trimRange } from "../text/layout.ts";
import {
  freeNames,
  memberNames,
  subtract,
  tokensWithin,
  within,
  type Range,
  type SourceText,
} from "../text/sourceText.ts";

/** A statement that moves out of the component. A forward to `target` replaces it. */
export interface OutgoingSlice extends Range {
  readonly shape: ForwardShape;
  readonly target: string;
}

/** A statement that moves into the component and becomes the body of a new method. */
export interface IncomingSlice extends Range {
  readonly shape: ForwardShape;
  /** The original sender, if the code that runs here uses it. */
  readonly sender: ForwardShape["sender"];
  /** Nested statements that move on to a third component. */
  readonly outgoing: readonly OutgoingSlice[];
}

export interface RetainedMember {
  readonly classMember: ClassMember;
  readonly outgoing: readonly OutgoingSlice[];
}

export interface SelectedCode {
  /** In source order. */
  readonly members: readonly RetainedMember[];
  readonly incoming: readonly IncomingSlice[];
  /** The names of the members and constructor parameters that the selected code needs. */
  readonly needed: ReadonlySet<string>;
}

export function selectCode(
  role: Role,
  rewritten: RewrittenRole,
  component: Component,
  layout: ClassLayout,
  source: SourceText,
): SelectedCode {
  const shapes = rewritten.components.flatMap((target) =>
    shapesOf(role, target).map(({ shape }) => ({ shape, target: target.name })),
  );
  const allOutgoing = shapes
    .filter(({ shape }) => shape.forward.from === component.name)
    .map(({ shape, target }) => ({ ...movedText(shape.forward, source), shape, target }));
  const outgoingIn = (range: Range): readonly OutgoingSlice[] => {
    const inside = allOutgoing.filter((moved) => within(range, moved));
    return inside.filter((moved) => !inside.some((other) => other !== moved && within(other, moved)));
  };
  const incoming = shapes
    .filter(({ target }) => target === component.name)
    .map(({ shape }) => {
      const slice = { ...movedText(shape.forward, source), shape, sender: undefined };
      const outgoing = outgoingIn(slice);
      const names = freeNames(source, incomingRanges({ ...slice, outgoing }));
      return { ...slice, outgoing, sender: names.has(shape.sender?.name ?? "") ? shape.sender : undefined };
    });
  const needed = neededMembers(role, component, incoming, layout, source, outgoingIn);
  const members = layout.members
    .filter((classMember) => needed.layout.has(classMember))
    .map((classMember) => ({ classMember, outgoing: outgoingIn(classMember) }));
  assertPlaced(allOutgoing, [...members, ...incoming]);
  return { members, incoming, needed: needed.names };
}

/** Checks that every moved statement comes from code that runs in this component. */
function assertPlaced(
  allOutgoing: readonly OutgoingSlice[],
  places: readonly Pick<RetainedMember, "outgoing">[],
): void {
  const placed = places.flatMap(({ outgoing }) => outgoing.map(({ shape }) => shape));
  for (const { shape } of allOutgoing) {
    if (placed.includes(shape)) continue;
    const { name, from, region } = shape.forward;
    throw new EmissionError(`forward \`${name}\` comes from \`${from}\`, which does not run that code`, region);
  }
}

/** Returns the text that moves: a statement with its leading and trailing comments, or the contents of a block. */
function movedText({ region }: Forward, source: SourceText): Range {
  const { text } = source;
  if (isBlock(region, source)) {
    return trimRange(text, { start: region.start + 1, end: region.end - 1 });
  }
  return { start: startWithComments(source, region.start), end: endWithComment(source, region.end) };
}

/** Tests whether a range is a single block. `{ a } b; { c }` also starts and ends with braces, but is not one. */
function isBlock(range: Range, { tokens }: SourceText): boolean {
  const inside = tokensWithin(tokens, range).filter(({ kind }) => kind !== "comment");
  let depth = 0;
  const close = inside.findIndex(({ kind, text }) => {
    if (kind === "punctuation" && text === "{") depth += 1;
    if (kind === "punctuation" && text === "}") depth -= 1;
    return depth === 0;
  });
  return inside[0]?.text === "{" && close === inside.length - 1;
}

/**
 * Returns the ranges that are still evaluated in place: the code outside moved statements, and their hoisted
 * expressions.
 */
export function remainingRanges(range: Range, outgoing: readonly OutgoingSlice[]): readonly Range[] {
  const hoisted = outgoing.flatMap(({ shape }) => shape.forward.hoisted.map(({ operand }) => operand.span));
  return [...subtract(range, outgoing), ...hoisted];
}

/** Returns the ranges of an incoming statement that this component evaluates. */
export function incomingRanges(slice: IncomingSlice): readonly Range[] {
  const hoisted = slice.shape.forward.hoisted.map(({ operand }) => operand.span);
  return remainingRanges(slice, slice.outgoing).flatMap((range) => subtract(range, hoisted));
}

function neededMembers(
  role: Role,
  component: Component,
  incoming: readonly IncomingSlice[],
  layout: ClassLayout,
  source: SourceText,
  outgoingIn: (range: Range) => readonly OutgoingSlice[],
): { readonly layout: ReadonlySet<ClassMember>; readonly names: ReadonlySet<string> } {
  const needed = new Set<ClassMember>();
  const visited = new Set<string>();
  const visit = (names: Iterable<string>): void => {
    for (const name of names) {
      visited.add(name);
      for (const classMember of providersOf(name, role, layout)) {
        if (needed.has(classMember)) continue;
        needed.add(classMember);
        const mentioned = memberNames(source, remainingRanges(classMember, outgoingIn(classMember)));
        // A constructor is copied unchanged, so every field that it initialises is needed too.
        const uses =
          classMember.member.kind === "constructor"
            ? classMember.member.uses
            : classMember.member.uses.filter((use) => mentioned.has(use));
        visit(uses);
      }
    }
  };
  visit(component.handlers);
  for (const slice of incoming) {
    const owner = layout.members.find((classMember) => within(classMember, slice));
    if (owner === undefined) {
      throw new EmissionError(
        `forward \`${slice.shape.forward.name}\` comes from no member of \`${role.name}\``,
        slice.shape.forward.region,
      );
    }
    const mentioned = memberNames(source, incomingRanges(slice));
    visit([...owner.member.uses.filter((use) => mentioned.has(use)), ...slice.shape.nodes.map(({ field }) => field)]);
  }
  return { layout: needed, names: visited };
}

/** Finds the members that provide a name: those with that name, and the constructor if it initialises the field. */
function providersOf(name: string, role: Role, layout: ClassLayout): readonly ClassMember[] {
  const fields = role.fields.filter((field) => field.name === name).map(({ span }) => span);
  return layout.members.filter((classMember) => {
    const { member } = classMember;
    if (member.kind !== "constructor") return member.name === name;
    return member.uses.includes(name) || fields.some((span) => within(classMember, span));
  });
}
