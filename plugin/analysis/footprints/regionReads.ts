/**
 * Attributes reads of state to a statement, including reads in the functions that it calls. When a statement moves to
 * another component, the reads that only it performs leave the handler with it.
 *
 * The read of `epoch` belongs only to the send, and the read of `seen` does not belong to it:
 *
 *     @On() ask(m: { id: string }, from: Ref<Client>) {
 *       if (this.seen.has(m.id)) return;
 *       from.counted({ n: this.epoch });
 *     }
 */
import type { Forward } from "../../model/component.ts";
import type { Access, HandlerBody, Operand, Region } from "../../model/effect.ts";
import { contains, type Span } from "../../model/span.ts";

export interface RegionReads {
  /** The reads that the statement may perform. */
  readonly all: ReadonlySet<Access>;
  /** The reads that certainly only this statement performs. */
  readonly only: ReadonlySet<Access>;
}

/**
 * Finds the reads of a region, excluding its hoisted operands. All calls of a helper share the spans of its body, so
 * their reads are distinguished by the operands that contain them. A read in no operand counts for every caller in the
 * handler.
 */
export function findReads(
  body: HandlerBody,
  {
    region,
    hoisted,
    copied = [],
    encodingReads = [],
  }: Pick<Forward, "copied"> & {
    readonly region: Region;
    readonly hoisted: readonly { readonly operand: Operand }[];
    readonly encodingReads?: readonly Access[];
  },
): RegionReads {
  const ownCode = spansOf(region);
  const within = new Set([...region.reads, ...encodingReads]);
  const known = new Set(body.root.reads);
  const hoistedReads = new Set([
    ...hoisted.flatMap(({ operand }) => operand.reads),
    ...copied.map(({ access }) => access),
  ]);
  const isHoisted = (read: Access): boolean =>
    hoistedReads.has(read) || hoisted.some(({ operand }) => contains(operand.span, read.span));
  const elsewhere = spansOutside(body.root, region);
  const isIn = (spans: readonly Span[], { span }: Access): boolean => spans.some((code) => contains(code, span));
  const all = new Set<Access>();
  const only = new Set<Access>();
  for (const read of body.reads) {
    if (isHoisted(read)) continue;
    const isPossible = !known.has(read) && isIn(ownCode, read);
    const isInRegion = within.has(read) || contains(region.span, read.span);
    const isSure = isInRegion || (isPossible && !isIn(elsewhere, read));
    if (isSure) only.add(read);
    if (isSure || isPossible) all.add(read);
  }
  return { all, only };
}

/** Lists the spans of the handler's code outside `region`. */
function spansOutside(root: Region, region: Region): readonly Span[] {
  return root.children.flatMap((child) => {
    if (child === region || contains(region.span, child.span)) return [];
    return contains(child.span, region.span) ? spansOutside(child, region) : spansOf(child);
  });
}

/** Lists the spans of a region's code, including the bodies of the functions that it calls. */
export function spansOf(region: Region): readonly Span[] {
  return [region.span, ...region.children.flatMap(spansOf)];
}
