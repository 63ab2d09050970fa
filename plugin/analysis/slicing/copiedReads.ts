/**
 * Decides whether a moved statement can read an upstream entry from a copy that its forward carries. A slice changes no
 * upstream state, so the copy has the same content. Such a read needs no hoisting, and its value can route the forward.
 *
 * If `rows` moves and `log` stays, the forward carries a copy of the entry, and can be routed by its `key`:
 *
 *     @On() commit(m: { slot: number }) {
 *       const entry = this.log.get(m.slot);
 *       if (entry !== undefined) this.apply(entry);
 *     }
 *     private apply(entry: Entry) { if (!this.rows.has(entry.key)) this.rows.set(entry.key, entry.n); }
 *
 * No copy serves a statement that gets two entries of `log`, because they may be different versions of one.
 */
import type { CopiedRead } from "../../model/component.ts";
import {
  isHarmless,
  type Access,
  type LocalUse,
  type Operand,
  type Region,
  type ThrowSite,
} from "../../model/effect.ts";
import { contains, type Span } from "../../model/span.ts";
import { cellsRead, writtenKey, type Cell } from "../../model/term.ts";
import { spansOf } from "../footprints/regionReads.ts";
import { isCopyable } from "./captures.ts";
import { freshName } from "./freshNames.ts";
import type { Slice, SliceContext, Sliced } from "./slice.ts";

/** Lists the downstream cells that a region accesses. */
export function ownedCells({ body, owned }: SliceContext, { reads, effects }: Region): readonly Cell[] {
  const writes = body.effects.filter((effect) => effect.kind === "write").filter(({ id }) => effects.includes(id));
  return [...reads.filter(({ onlyLocates }) => onlyLocates !== true), ...writes]
    .map(({ cell }) => cell)
    .filter(({ field }) => owned.has(field));
}

/** Slices a region whose key lies inside an upstream entry. Other values are hoisted, which carries less. */
export function sliceWithCopy(
  context: SliceContext,
  region: Region,
  trySlice: (copied: ReadonlySet<Access>, region: Region) => Sliced,
): Sliced | undefined {
  const inKeys = ownedCells(context, region).flatMap(({ keys }) => keys.flatMap(cellsRead));
  const keys = region.reads.filter(({ cell }) => inKeys.includes(cell) && !context.owned.has(cell.field));
  if (keys.length === 0) return undefined;
  const entries = [...region.uses.map(entryOfVariable), ...operandsIn(region).map(entryOfOperand)];
  const entry = entries.find(
    (candidate) => candidate !== undefined && keys.some(({ cell }) => isInside(candidate, cell)),
  );
  if (entry === undefined) return undefined;
  const reads = new Set(region.reads.filter(({ cell }) => isInside(entry, cell)));
  const ifMissing = region.throws.filter(({ unless }) => unless?.kind === "read" && unless.cell === entry);
  const [site] = ifMissing;
  const sliced = trySlice(reads, site === undefined ? region : withoutThrows(region, ifMissing));
  // A forced plan builds the slice of a late exception, which would lack its copied reads.
  if ("blocker" in sliced) return sliced.blocker.kind === "late-throw" ? undefined : sliced;
  const { slice } = sliced;
  const copied = locateReads(slice, reads);
  if (copied === undefined) return undefined;
  if (site === undefined) return { slice: { ...slice, copied } };

  // `this.apply(this.log[i])` throws for a missing entry. If nothing precedes that, the sender can throw instead.
  const [carrier, property] = copied[0]?.path ?? [];
  const isFirst = throwsAtOnce(context, region, site) && slice.hoisted.every(({ operand }) => isHarmless(operand));
  if (!isFirst || carrier === undefined || property === undefined) return undefined;
  const name = freshName("probe", new Set([...context.taken, ...slice.hoisted.map((hoisted) => hoisted.name)]));
  return { slice: { ...slice, copied, probe: { name, carrier, property } } };
}

/** Tests whether a region always reaches a throw site, before any effect or other exception. */
function throwsAtOnce({ body }: SliceContext, region: Region, site: ThrowSite): boolean {
  const isIn = (code: Region, span: Span): boolean => spansOf(code).some((covered) => contains(covered, span));
  const isInLoop = ({ kind, throws, children }: Region): boolean =>
    throws.includes(site) && (kind === "loop" || children.some(isInLoop));
  const isCertain = site.guard?.every(({ span }) => isIn(body.root, span) && !isIn(region, span)) === true;
  const comesFirst = region.throws[0] === site && region.effects.every((id) => id >= site.after);
  return isCertain && !isInLoop(region) && comesFirst;
}

function withoutThrows(region: Region, sites: readonly ThrowSite[]): Region {
  const rest = (all: readonly ThrowSite[]): readonly ThrowSite[] => all.filter((site) => !sites.includes(site));
  const strip = ({ throwSites, parts, ...operand }: Operand): Operand => ({
    ...operand,
    throws: rest(throwSites)[0],
    throwSites: rest(throwSites),
    ...(parts && { parts: parts.map(strip) }),
  });
  const children = region.children.map((child) => withoutThrows(child, sites));
  return { ...region, throws: rest(region.throws), operands: region.operands.map(strip), children };
}

/**
 * Locates reads in a forward. Returns undefined unless exactly one of its values leads into their field, because two
 * may be different versions of one entry.
 */
function locateReads({ live, hoisted }: Slice, reads: ReadonlySet<Access>): readonly CopiedRead[] | undefined {
  const carried = [
    ...live.map((use) => ({ ...use, entry: entryOfVariable(use) })),
    ...hoisted.map(({ name, operand }) => ({ name, value: operand.value, entry: entryOfOperand(operand) })),
  ];
  const located: CopiedRead[] = [];
  for (const access of reads) {
    if (hoisted.some(({ operand }) => operand.reads.includes(access))) continue;
    const [only, other] = carried.filter(({ value }) => value.state?.includes(access.cell.field));
    if (only?.entry === undefined || other !== undefined || !isInside(only.entry, access.cell)) return undefined;
    const steps = access.cell.keys.slice(only.entry.keys.length).map(writtenKey);
    located.push({ access, ...(steps.every((step) => step !== undefined) && { path: [only.name, ...steps] }) });
  }
  return located;
}

function entryOfVariable(use: LocalUse): Cell | undefined {
  return use.term?.kind === "read" && isCopyable(use) ? use.term.cell : undefined;
}

/** Returns the cell whose content is the value of `this.log[i]`, `this.log.get(i)` or `pending.command`. */
function entryOfOperand({ value }: Operand): Cell | undefined {
  return value.unserializable === undefined ? value.cell : undefined;
}

function operandsIn(region: Region): readonly Operand[] {
  const withParts = (operand: Operand): readonly Operand[] => [operand, ...(operand.parts ?? []).flatMap(withParts)];
  return [...region.operands.flatMap(withParts), ...region.children.flatMap(operandsIn)];
}

/** Code that reached the cell from `this` would read the entry itself too, unless its path were constant. */
function isInside(entry: Cell, { field, keys }: Cell): boolean {
  const isBelow =
    field === entry.field && keys.length > entry.keys.length && entry.keys.every((key, i) => key === keys[i]);
  return isBelow && entry.keys.some(({ kind }) => kind !== "literal");
}
