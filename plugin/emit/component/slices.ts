/** Locates the statements that move into and out of a component. */
import { ts } from "ts-morph";
import { typeQueries } from "../../frontend/regions/types.ts";
import type { Component, RewrittenRole } from "../../model/component.ts";
import { distinctBy } from "../../model/lists.ts";
import type { Role } from "../../model/protocol.ts";
import { printForwardProperties, shapesOf, type ForwardShape } from "../forwardShape.ts";
import type { ProgramSources } from "../source/sources.ts";
import { trimRange, withComments } from "../text/layout.ts";
import { largestNodes, rangeOf, subtract, within, type Range } from "../text/ranges.ts";

/** The text that moves: statements with their comments, the contents of a block, or the operand of a `return`. */
export interface MovedText extends Range {
  readonly shape: ForwardShape;
  /** The component that runs it. */
  readonly target: string;
  readonly first: ts.Node;
  readonly last: ts.Node;
  /** The properties of the forwarded object's type, as they would be written at `first`. */
  readonly properties: readonly string[];
  /** For a cut, the kind and the result type of the receiving method. */
  readonly signature?: { readonly isAsync: boolean; readonly result: string | undefined };
  /** A later expression that moves too, and the variable that replaces it. */
  readonly answer: (Range & { readonly name: string }) | undefined;
  /** In source order. */
  readonly hoisted: readonly { readonly name: string; readonly node: ts.Node }[];
}

/** Returns the slices that leave a component, and those that enter it. */
export function findSlices(
  role: Role,
  { components }: RewrittenRole,
  { name }: Component,
  sources: ProgramSources,
): { readonly outgoing: readonly MovedText[]; readonly incoming: readonly MovedText[] } {
  const all = components.flatMap((target) =>
    shapesOf(role, target).map((shape) => withSignature(locate(shape, target.name, sources))),
  );
  return {
    outgoing: distinct(all.filter(({ shape }) => shape.forward.from === name)),
    incoming: distinct(all.filter(({ target }) => target === name)),
  };
}

function distinct(slices: readonly MovedText[]): readonly MovedText[] {
  return distinctBy(slices, ({ shape }) => shape.forward.name);
}

function locate(shape: ForwardShape, target: string, sources: ProgramSources): MovedText {
  const region = sources.rangeAt(shape.forward.region);
  const nodes = largestNodes(region);
  const [first, last] = [nodes[0], nodes.at(-1)];
  if (first === undefined || last === undefined) throw new Error(`Forward ${shape.forward.name} has no statement.`);
  const textOf = (): Range => {
    const isWholeBlock = first === last && ts.isBlock(first);
    if (isWholeBlock) return trimRange({ ...region, start: region.start + 1, end: region.end - 1 });
    return shape.forward.yields?.kind === "argument" ? region : withComments(region, first);
  };
  const text = textOf();
  const hoisted = shape.forward.hoisted
    .flatMap(({ name, operand }) => largestNodes(sources.rangeAt(operand.span)).map((node) => ({ name, node })))
    .sort((a, b) => a.node.pos - b.node.pos);
  const properties = printForwardProperties(shape, typeQueries(sources.checker).isBuiltInAt("Pick", first));
  const { yields } = shape.forward;
  const answer = yields?.kind === "later" ? { ...sources.rangeAt(yields.answer.span), name: yields.name } : undefined;
  return { ...text, shape, target, first, last, properties, hoisted, answer };
}

/** The method that receives a tail is declared like the one from which it was cut. */
function withSignature(moved: MovedText): MovedText {
  const method = ts.findAncestor(moved.first, ts.isMethodDeclaration);
  if (moved.shape.forward.handOff === undefined || method === undefined) return moved;
  const isAsync = (ts.getCombinedModifierFlags(method) & ts.ModifierFlags.Async) !== 0;
  return { ...moved, signature: { isAsync, result: method.type?.getText() } };
}

/** Selects the outermost slices in a range. */
export function slicesIn(range: Range, slices: readonly MovedText[]): readonly MovedText[] {
  const inside = slices.filter((moved) => within(range, moved));
  return inside.filter((moved) => !inside.some((other) => other !== moved && within(other, moved)));
}

function rangesOf(moved: MovedText): readonly Range[] {
  return moved.answer === undefined ? [moved] : [moved, moved.answer];
}

function hoistedRanges({ hoisted }: MovedText): readonly Range[] {
  return hoisted.map(({ node }) => rangeOf(node));
}

/** Returns the code of a range that is still evaluated in place: all but the slices, and their hoisted expressions. */
export function remainingRanges(range: Range, outgoing: readonly MovedText[]): readonly Range[] {
  const slices = slicesIn(range, outgoing);
  return [...subtract(range, slices.flatMap(rangesOf)), ...slices.flatMap(hoistedRanges)];
}

/** Returns the code of an incoming slice that the receiving component evaluates. */
export function incomingRanges(slice: MovedText, outgoing: readonly MovedText[]): readonly Range[] {
  return rangesOf(slice)
    .flatMap((range) => remainingRanges(range, outgoing))
    .flatMap((range) => subtract(range, hoistedRanges(slice)));
}
