/**
 * Chooses the expressions of a moved statement that must be hoisted, that is, evaluated upstream.
 *
 * If `seen` moves, `this.epoch` is hoisted, and `this.seen.size` stays in the moved statement:
 *
 *     @On() ask(_: {}, from: Ref<Client>) { this.epoch++; from.counted({ n: this.seen.size + this.epoch }); }
 *
 * `[...this.seen].filter((id) => this.rows.has(id))` is *mixed*: its read of `rows` must be hoisted, but depends on
 * `seen`.
 */
import type { Operand, Region } from "../../model/effect.ts";
import { contains } from "../../model/span.ts";
import type { SliceContext } from "./slice.ts";

/** The number of times an expression is evaluated when its statement runs. A loop may have zero iterations. */
export type Frequency = "always" | "per iteration" | "sometimes";

export interface FoundOperand {
  readonly operand: Operand;
  readonly evaluated: Frequency;
  /** The helper that contains the operand, if the operand is outside the statement's own text. */
  readonly helper: string | undefined;
}

export interface ChosenOperands {
  readonly hoisted: readonly FoundOperand[];
  /**
   * The operands that must be hoisted because they read upstream state, but cannot be because they also read downstream
   * state.
   */
  readonly mixed: readonly Operand[];
}

/**
 * Finds the operands in a region that read or change upstream state, or may throw. An operand that reads only
 * downstream state stays in place.
 */
export function chooseOperands(
  context: SliceContext,
  region: Region,
  mayThrow: boolean,
  evaluated: Frequency = "always",
  helper?: string,
): ChosenOperands {
  const own = region.operands.map((operand) => choose(context, operand, mayThrow));
  const hoisted = own
    .flatMap((choice) => choice.hoisted)
    .map((operand): FoundOperand => {
      // A loop header is evaluated on every iteration. Evaluating it once is equivalent only for reads.
      const iterations = region.kind === "loop" && operand.onlyReads !== true;
      return { operand, evaluated: iterations && evaluated === "always" ? "per iteration" : evaluated, helper };
    });
  const mixed = own.flatMap((choice) => choice.mixed);
  let reached = evaluatedInside(region, evaluated);
  for (const child of region.children) {
    const known = hoisted.map(({ operand }) => operand);
    if (!isValueOf(child, known)) {
      const elsewhere =
        contains(region.span, child.span) || "via" in child ? undefined : "a function defined elsewhere";
      const inside = chooseOperands(context, child, mayThrow, reached, child.helper?.name ?? helper ?? elsewhere);
      hoisted.push(...inside.hoisted);
      mixed.push(...inside.mixed);
    }
    if (child.exits) reached = "sometimes";
  }
  return { hoisted, mixed };
}

function choose(
  context: SliceContext,
  operand: Operand,
  mayThrow: boolean,
): { readonly hoisted: readonly Operand[]; readonly mixed: readonly Operand[] } {
  const { moving, owned } = context;
  const upstream = operand.reads.filter(({ cell }) => !owned.has(cell.field));
  const others = upstream.filter((read) => context.copied?.has(read) !== true);
  const effects = operand.effects ?? [];
  const isNeeded = others.length > 0 || effects.some((id) => !moving.has(id));
  if (!isNeeded && (mayThrow || operand.throws === undefined)) return { hoisted: [], mixed: [] };
  const isDownstream = operand.value.state?.some((field) => owned.has(field)) === true;
  if (upstream.length === operand.reads.length && !isDownstream && !effects.some((id) => moving.has(id)))
    return { hoisted: [operand], mixed: [] };
  const chosen = (operand.parts ?? []).map((inner) => choose(context, inner, mayThrow));
  const hoisted = chosen.flatMap((inner) => inner.hoisted);
  const isCovered = others.every((read) => hoisted.some(({ reads }) => reads.includes(read)));
  const mixed = chosen.flatMap((inner) => inner.mixed);
  return { hoisted, mixed: isCovered || mixed.length > 0 ? mixed : [operand] };
}

function evaluatedInside(region: Region, evaluated: Frequency): Frequency {
  switch (region.kind) {
    case "block":
    case "call":
      return evaluated;
    case "loop":
      return region.position !== undefined && evaluated !== "sometimes" ? "per iteration" : "sometimes";
    case "statement": // it may or may not call its callbacks and functions
    case "branch":
      return "sometimes";
  }
}

/**
 * Tests whether a region is a function body that only computes the value of one of `operands`, so that hoisting the
 * operand also hoists the body's reads and effects. Reads are compared by identity, because each evaluation has its
 * own.
 */
function isValueOf(child: Region, operands: readonly Operand[]): boolean {
  if (!child.effects.every((id) => operands.some(({ effects }) => effects?.includes(id) === true))) return false;
  return allOperands(child).every((inner) =>
    operands.some(
      (outer) =>
        inner.reads.every((read) => outer.reads.includes(read)) &&
        inner.throwSites.every((site) => outer.throwSites.includes(site)),
    ),
  );
}

function allOperands(region: Region): readonly Operand[] {
  return [...region.operands, ...region.children.flatMap(allOperands)];
}
