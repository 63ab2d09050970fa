/** Decides whether consecutive statements can move out of their handler together, and which values they capture. */
import type { Effect, HandlerBody, LocalUse, Operand, Region } from "../../model/effect.ts";
import { timerCell } from "../../model/effect.ts";
import { contains, type Span } from "../../model/span.ts";
import { cellsRead } from "../../model/term.ts";
import { mayLoseAliasing } from "./aliasing.ts";
import type { Slice, SliceBlocker, SliceContext } from "./slice.ts";
import { chooseOperands, type FoundOperand } from "./sliceOperands.ts";
import { nameOperands } from "./freshNames.ts";
import { findStoredCopy } from "./storedCopies.ts";
import { occursOnlyIn } from "./occurrences.ts";
import { spansOf } from "../footprints/regionReads.ts";
import { isSerializableType, captureOf } from "./travel.ts";

/** Consecutive statements and their position in the handler. */
export interface Run {
  readonly regions: readonly [Region, ...Region[]];
  /** True when the enclosing function ends with these statements. */
  readonly isTail: boolean;
  /** True when these statements are the entire handler. */
  readonly isBody: boolean;
  /** The other statements of the block. */
  readonly siblings: readonly Region[];
}

/** Combines consecutive statements into one region. */
export function joinRegions(regions: Run["regions"]): Region {
  const [first] = regions;
  const last = regions.at(-1) ?? first;
  if (last === first) return first;
  const declared = new Set(regions.flatMap(namesDeclaredAt));
  const outer = (names: readonly string[]): readonly string[] => [
    ...new Set(names.filter((name) => !declared.has(name))),
  ];
  const exiting = regions.filter(({ exits }) => exits);
  return {
    kind: "block",
    span: { ...first.span, end: last.span.end, endLine: last.span.endLine, endColumn: last.span.endColumn },
    helper: undefined,
    effects: regions.flatMap(({ effects }) => effects),
    children: regions,
    declares: [],
    uses: mergeUses(regions.flatMap(({ uses }) => uses).filter(({ name }) => !declared.has(name))),
    operands: [],
    exits: exiting.length > 0,
    endsFunction: exiting.length > 0 && exiting.every(({ endsFunction }) => endsFunction === true),
    assigns: outer(regions.flatMap(({ assigns }) => assigns)),
    changes: outer(regions.flatMap(({ changes }) => changes)),
    comparisons: regions.flatMap(({ comparisons }) => comparisons),
  };
}

/** Merges the uses of each name. The first use determines the types. */
function mergeUses(uses: readonly LocalUse[]): readonly LocalUse[] {
  const merged = new Map<string, LocalUse>();
  for (const use of uses) {
    const before = merged.get(use.name);
    if (before === undefined) merged.set(use.name, use);
    else if (before.columns !== undefined) {
      const added = use.columns?.filter((name) => before.columns?.includes(name) === false);
      const narrowed = (added ?? []).flatMap((name) => {
        const type = use.columnTypes?.[name];
        return type === undefined ? [] : [[name, type] as const];
      });
      merged.set(use.name, {
        ...before,
        columns: added === undefined ? undefined : [...before.columns, ...added],
        columnTypes: added === undefined ? undefined : { ...before.columnTypes, ...Object.fromEntries(narrowed) },
      });
    }
  }
  return [...merged.values()];
}

/** Lists the names that a statement declares for the statements after it. */
export function namesDeclaredAt({ kind, declares }: Region): readonly string[] {
  return kind === "statement" ? declares : [];
}

export function sliceStatements(
  context: SliceContext,
  run: Run,
): { readonly slice: Slice } | { readonly blocker: SliceBlocker } {
  const { body } = context;
  const region = joinRegions(run.regions);
  const mayThrow = run.isBody && context.owned.size > 0;
  const { hoisted: found, mixed } = chooseOperands(context, region, mayThrow);
  const operands = found.map(({ operand }) => operand).toSorted((a, b) => a.span.start - b.span.start);

  const certain = found.filter(({ operand, evaluated }) => evaluated === "always" && !operand.conditional);
  const acting = new Set(certain.flatMap(({ operand }) => operand.effects ?? []));
  const unmovable = region.effects.find((id) => !acting.has(id) && !mayMove(context, id));
  const effect = body.effects.find(({ id }) => id === unmovable);
  if (effect !== undefined) return { blocker: { kind: "unmovable", effect, region } };
  if (region.exits && !(run.isTail && region.endsFunction === true)) return { blocker: { kind: "exits", region } };
  const shared = run.regions.flatMap(namesDeclaredAt).filter((name) => isUsedIn(run.siblings, name));
  const [assigned] = [...region.assigns, ...region.changes, ...shared];
  if (assigned !== undefined) return { blocker: { kind: "assigns", name: assigned, region } };

  const guard = region.kind === "branch" ? found.find(({ operand }) => region.operands.includes(operand)) : undefined;
  if (guard !== undefined) return { blocker: { kind: "guard", operand: guard.operand, region } };
  const declared = namesDeclaredIn(region);
  for (const one of found) {
    const blocker = operandBlocker(one, region, declared);
    if (blocker !== undefined) return { blocker };
  }
  const blocker =
    mixedReadBlocker(context, mixed, region) ??
    unaccountedBlocker(context, region, operands, mayThrow) ??
    nameBlocker(context, region, operands);
  if (blocker !== undefined) return { blocker };
  return { slice: makeSlice(context, region, run.isBody && acting.size === 0, operands) };
}

/** Tests whether an effect is selected to move and writes no upstream state. */
function mayMove({ body, moving, owned }: SliceContext, id: number): boolean {
  const effect = body.effects.find((one) => one.id === id);
  if (effect === undefined || !moving.has(id)) return false;
  const field = changedField(effect);
  return field === undefined || owned.has(field);
}

function changedField(effect: Effect): string | undefined {
  switch (effect.kind) {
    case "write":
      return effect.cell.field;
    case "timer":
      return timerCell(effect.field, effect.timer, effect.key).field;
    case "send":
    case "append":
      return undefined;
  }
}

function isUsedIn(regions: readonly Region[], name: string): boolean {
  return regions.some(({ uses }) => uses.some((use) => use.name === name));
}

function mixedReadBlocker(
  { owned }: SliceContext,
  [operand]: readonly Operand[],
  region: Region,
): SliceBlocker | undefined {
  const fields = operand?.reads.map(({ cell }) => cell.field) ?? [];
  const [own] = fields.filter((field) => owned.has(field));
  const [other] = fields.filter((field) => !owned.has(field));
  if (operand === undefined || other === undefined) return undefined;
  return own === undefined
    ? { kind: "conditional", operand, region }
    : { kind: "mixed", operand, owned: own, other, region };
}

function operandBlocker(
  { operand, evaluated, helper }: FoundOperand,
  region: Region,
  declared: ReadonlySet<string>,
): SliceBlocker | undefined {
  if (helper !== undefined) return { kind: "helper", helper, operand, region };
  const inner = operand.uses.find((name) => declared.has(name));
  if (inner !== undefined) return { kind: "inner-name", name: inner, operand, region };
  // If a loop has no iterations, an extra read is harmless, but an extra exception or effect is not.
  const isEarly = evaluated === "per iteration" && (operand.throws !== undefined || operand.effects !== undefined);
  if (evaluated === "sometimes" || isEarly || operand.conditional) return { kind: "conditional", operand, region };
  return operand.isUnencodable !== true && isSerializableType(operand.type)
    ? undefined
    : { kind: "no-data", what: operand, region };
}

function namesDeclaredIn(region: Region): ReadonlySet<string> {
  const names = new Set(region.declares);
  for (const child of region.children) for (const name of namesDeclaredIn(child)) names.add(name);
  return names;
}

/** Fails closed: every read of upstream state and every possible exception must lie inside a hoisted operand. */
function unaccountedBlocker(
  context: SliceContext,
  region: Region,
  operands: readonly Operand[],
  mayThrow: boolean,
): SliceBlocker | undefined {
  const found = findUnaccounted(context.body, context.owned, region, operands, mayThrow);
  return found === undefined ? undefined : { kind: "unaccounted", ...found, region };
}

function findUnaccounted(
  body: HandlerBody,
  owned: ReadonlySet<string>,
  region: Region,
  operands: readonly Operand[],
  mayThrow: boolean,
): { readonly why: string; readonly span: Span } | undefined {
  const places = spansOf(region);
  const isOpen = (span: Span): boolean =>
    places.some((place) => contains(place, span)) && !operands.some((operand) => contains(operand.span, span));
  const read = body.reads.find(
    (one) => !owned.has(one.cell.field) && isOpen(one.span) && !operands.some(({ reads }) => reads.includes(one)),
  );
  if (read !== undefined) return { why: `reads ${read.cell.field}`, span: read.span };
  if (mayThrow) return undefined;
  return body.throws.find((one) => isOpen(one.span) && !operands.some(({ throws }) => throws === one));
}

/** Finds a reason why the local variables of a region cannot be captured. */
function nameBlocker(context: SliceContext, region: Region, hoisted: readonly Operand[]): SliceBlocker | undefined {
  const { role, handler, owned } = context;
  const uses = capturedUses(context, region, hoisted);
  for (const { name, term } of uses) {
    const read = term === undefined ? undefined : cellsRead(term).find(({ field }) => owned.has(field));
    if (read !== undefined) return { kind: "owned-name", name, field: read.field, region };
  }
  const [, secondSender] = region.uses.filter(({ binding }) => binding === "sender");
  const uncapturable = secondSender ?? uses.find((use) => captureOf(role, use).kind === "none");
  if (uncapturable !== undefined) return { kind: "no-data", what: uncapturable, region };
  const copied = uses.filter((use) => captureOf(role, use).kind === "value");
  const comparison = region.comparisons.find((span) => !hoisted.some((operand) => contains(operand.span, span)));
  if (comparison !== undefined && mayLoseAliasing(handler, copied, hoisted))
    return { kind: "identity", span: comparison, region };
  return findStoredCopy(context, region, copied, hoisted);
}

/**
 * Lists the variables that the statement needs downstream, which excludes those that occur only in hoisted operands.
 */
function capturedUses({ text }: SliceContext, region: Region, hoisted: readonly Operand[]): readonly LocalUse[] {
  const written = text(region.span);
  const spans = hoisted.map(({ span }) => span);
  return region.uses.filter(
    ({ binding, name }) =>
      binding !== "sender" && !(written !== undefined && occursOnlyIn(written, region.span, spans, name)),
  );
}

function makeSlice(context: SliceContext, region: Region, whole: boolean, operands: readonly Operand[]): Slice {
  const uses = capturedUses(context, region, operands);
  const captures = uses.map((use) => ({ use, capture: captureOf(context.role, use) }));
  return {
    region,
    whole,
    effects: region.effects.filter((id) => context.moving.has(id)),
    live: captures.filter(({ capture }) => capture.kind === "value").map(({ use }) => use),
    references: captures.flatMap(({ use, capture }) =>
      capture.kind === "reference" ? [{ name: use.name, field: capture.field }] : [],
    ),
    hoisted: nameOperands(context, region, operands, uses),
  };
}
