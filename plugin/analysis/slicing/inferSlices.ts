/**
 * Slices a handler: finds the statements that move when some of its effects run in another component, and the values
 * that they capture.
 *
 * If `seen` moves, the slice is the last two statements. It captures `m.id`, and `this.epoch` is evaluated upstream:
 *
 *     @On() add(m: { id: string }, from: Ref<Client>) {
 *       this.epoch++;
 *       this.seen.add(m.id);
 *       from.counted({ n: this.seen.size + this.epoch });
 *     }
 *
 * Here no slice exists, because one expression needs both components for each element:
 *
 *     @On() add(m: { id: string }, from: Ref<Client>) {
 *       this.rows.set(m.id, 0);
 *       from.listed({ ids: [...this.seen].filter((id) => this.rows.has(id)) });
 *     }
 *
 * A slice touches only state that moves to the same component. It is the longest run of statements that has only moving
 * effects, and whose reads of other state and throwing expressions can be hoisted, that is, evaluated upstream and
 * forwarded as values. The activation therefore still accesses the upstream state atomically, and no code that runs
 * later can throw. The exception is a handler that moves as a whole, which may throw anywhere.
 *
 * The code that stays may throw after an effect. If it does so before the slice, neither program runs the slice. If it
 * does so afterwards, the original has run the slice, and the forward stands. For hoisted operands, see hoisting.ts.
 */
import type { Exact } from "../../model/exact.ts";
import type { Access, Region } from "../../model/effect.ts";
import type { Handler, Protocol, Role } from "../../model/protocol.ts";
import { hasKind } from "../../model/reason.ts";
import { contains } from "../../model/span.ts";
import { printTerm } from "../../model/printTerm.ts";
import { cellsRead } from "../../model/term.ts";
import type { Slice, SliceBlocker, Slices, RefusedEffect, SliceContext, Sliced } from "./slice.ts";
import { sliceStatements, namesDeclaredAt, type Run } from "./sliceStatements.ts";
import { allAnswers, sliceArgument, sliceWithReply } from "./sliceReplies.ts";
import { ownedCells } from "./copiedReads.ts";
import { visibleNames } from "./freshNames.ts";
import { areAllCallsKnown, isReplaceable } from "./executions.ts";

export type { Slice, SliceBlocker, Slices, RefusedEffect } from "./slice.ts";

/**
 * Finds the slices that move `effects` out of `handler`, and a blocker for each effect that cannot move.
 *
 * @param effects Ids of effects of the handler.
 * @param owned The fields (`timers.name` for a timer) that the downstream component owns.
 * @param dividesByKey Prefers slices that can be routed, although that takes more forwards.
 */
export function inferSlices(
  protocol: Protocol,
  role: Role,
  handler: Exact<Handler>,
  effects: readonly number[],
  owned: readonly string[] = [],
  dividesByKey = false,
): Slices {
  const context = contextOf(protocol, role, handler, effects, owned);
  if (context === undefined) return { slices: [], refused: [] };
  const isComplete = (found: Slices): boolean =>
    found.refused.length === 0 && findUnmovedRead(context, found) === undefined;
  const lazy = sliceByKeyOrWhole(context, dividesByKey);
  // A smaller slice forwards less, so a branch moves with its upstream reads only if it needs the downstream state.
  if (owned.length === 0 || isComplete(lazy)) return lazy;
  const eager = sliceByKeyOrWhole({ ...context, readsEagerly: true }, dividesByKey);
  return isComplete(eager) || lazy.refused.length > 0 ? eager : lazy;
}

/**
 * Finds why a read of downstream state stays, although the effects that depend on it can move: the statements from the
 * read to those effects cannot move together.
 */
export function findBlockerOfRead(
  protocol: Protocol,
  role: Role,
  handler: Handler,
  { effects, owned, read }: { effects: readonly number[]; owned: readonly string[]; read: Access },
): SliceBlocker | undefined {
  const context = contextOf(protocol, role, handler, effects, owned);
  if (context === undefined) return undefined;
  const dependent = context.body.effects.filter(({ reads }) => reads.includes(read)).map(({ id }) => id);
  const search = (parent: Region): SliceBlocker | undefined => {
    const statement = parent.children.find(({ reads }) => reads.includes(read));
    if (statement === undefined || !dependent.every((id) => parent.effects.includes(id))) return undefined;
    const sequence = sequencesOf(parent, parent.children).find((each) => each.includes(statement)) ?? [];
    const first = sequence.indexOf(statement);
    const last = sequence.findLastIndex((region) => region.effects.some((id) => dependent.includes(id)));
    const run = runOf(sequence, first, Math.max(first, last) + 1, false);
    const sliced = run && sliceStatements({ ...context, readsEagerly: true }, run);
    return search(statement) ?? (sliced && "blocker" in sliced ? sliced.blocker : undefined);
  };
  return dependent.length === 0 ? undefined : search(context.body.root);
}

function contextOf(
  protocol: Protocol,
  role: Role,
  handler: Handler,
  effects: readonly number[],
  owned: readonly string[],
): SliceContext | undefined {
  const { body } = handler;
  if (body === undefined) return undefined;
  return {
    protocol,
    role,
    handler,
    body,
    moving: new Set(effects),
    owned: new Set(owned),
    taken: visibleNames(protocol, role, handler),
    quote: ({ file, start, end }) =>
      protocol.modules.find((source) => source.file === file)?.text.slice(start, end) ?? "",
  };
}

function findUnmovedRead({ body, owned }: SliceContext, { slices }: Slices): Access | undefined {
  const moved = new Set(slices.flatMap(({ region, encodingReads = [] }) => [...region.reads, ...encodingReads]));
  return body.reads.find((read) => owned.has(read.cell.field) && !moved.has(read));
}

function sliceByKeyOrWhole(context: SliceContext, dividesByKey: boolean): Slices {
  const divided = dividesByKey ? sliceHandler({ ...context, dividesByKey }) : undefined;
  return divided?.refused.length === 0 ? divided : sliceHandler(context);
}

/** Leaves the replies upstream, unless they need the downstream state. */
function sliceHandler(context: SliceContext): Slices {
  const { body, owned } = context;
  const plain = longestSlices(context);
  const [construct] = body.inexact;
  if (construct === undefined || owned.size === 0) return plain;
  if (plain.refused.length === 0 && findUnmovedRead(context, plain) === undefined) return plain;
  const replying = longestSlices({ ...context, movesReplies: true });
  const encoded = replying.slices.flatMap(({ encodingReads = [] }) => encodingReads.map(({ span }) => span));
  const refused = replying.refused.filter(({ effect }) => effect.kind !== "read" || !encoded.includes(effect.span));
  // A recursive call and a stored function have no regions, although they may run the statements of a slice.
  const hidden = findUnmovedRead(context, replying);
  if (refused.length > 0 || hidden === undefined) return { ...replying, refused: refused.slice(0, 1) };
  const blocker = { kind: "inexact", construct } as const;
  return { ...replying, refused: [{ effect: { kind: "read", span: hidden.span }, blocker }] };
}

function longestSlices(context: SliceContext): Slices {
  const { body } = context;
  const longest = descend(context, body.root, undefined);
  if (!longest.slices.some(({ region }) => hasDeadUse(context, region))) return longest;
  // The receiver sees only the types of forwarded values, so its analysis may not find such a statement dead.
  const narrower = descend({ ...context, avoidsDeadCode: true }, body.root, undefined);
  return narrower.refused.length === 0 ? narrower : longest;
}

/** Tests whether a statement that never runs names a method, or state that the downstream component does not own. */
function hasDeadUse(context: SliceContext, { unreached = [], children }: Region): boolean {
  const isAvailable = (member: string): boolean =>
    context.owned.has(member) || context.role.fields.some(({ name, is }) => name === member && is.kind !== "state");
  return !unreached.every(isAvailable) || children.some((child) => hasDeadUse(context, child));
}

/** Finds the smallest statement around each effect, without hoisting. */
export function smallestStatements(handler: Handler, effects: readonly number[]): readonly Region[] {
  const smallest = (region: Region, effect: number): Region | undefined => {
    const inner = sliceableChildren(region).find((child) => child.effects.includes(effect));
    const found = inner === undefined ? undefined : smallest(inner, effect);
    return found ?? (region.position === undefined ? undefined : region);
  };
  const root = handler.body?.root;
  if (root === undefined) return [];
  return [...new Set(effects.flatMap((effect) => smallest(root, effect) ?? []))];
}

/** Consecutive statements of one block. */
type Sequence = readonly Region[];

/** Searches for slices inside a region that cannot move as a whole because of `reason`. */
function descend(context: SliceContext, region: Region, reason: SliceBlocker | undefined): Slices {
  const children = sliceableChildren(region, context.role).filter((child) => isReplaceable(context.role, child));
  // A statement that several variants run stays, but a branch inside it may belong to one variant alone.
  const shared = sliceableChildren(region, context.role).filter(
    (child) => context.handler.variant !== undefined && child.position?.isPinned === false && !children.includes(child),
  );
  const covered = new Set([...children, ...shared].flatMap(({ effects }) => effects));
  const direct = region.effects.filter((id) => context.moving.has(id) && !covered.has(id));
  const blocker = reason ?? { kind: "exits", region };
  const refused = direct.map((id) => refuse(context, id, blocker));
  const isDirect = (read: Access): boolean =>
    context.owned.has(read.cell.field) && ![...children, ...shared].some(({ reads }) => reads.includes(read));
  const read = context.movesReplies && region.reads.find(isDirect);
  if (read) refused.push({ effect: { kind: "read", span: read.span }, blocker });
  const sequences = sequencesOf(region, children);
  // The reply of an `@Ask` handler follows its body.
  const isBody =
    region === context.body.root &&
    context.body.sequence?.reply === undefined &&
    sequences[0]?.length === region.children.length;
  const found = [
    ...sequences.map((sequence) => sliceSequence(context, sequence, isBody)),
    ...children
      .filter((child) => child.position === undefined && hasMovingEffect(context, child))
      .map((child) => descend(context, child, { kind: "exits", region: child })),
    ...shared
      .filter((child) => hasMovingEffect(context, child))
      .map((child) => descend(context, child, { kind: "shared", region: child })),
  ];
  return {
    slices: found.flatMap(({ slices }) => slices),
    refused: [...refused, ...found.flatMap((slices) => slices.refused)],
  };
}

function sequencesOf(parent: Region, children: readonly Region[]): readonly Sequence[] {
  const sequences: Region[][] = [];
  for (const child of children) {
    if (child.position === undefined) continue;
    const sequence = sequences.at(-1);
    const previous = parent.children[parent.children.indexOf(child) - 1];
    if (child.position.follows && sequence !== undefined && sequence.at(-1) === previous) sequence.push(child);
    else sequences.push([child]);
  }
  return sequences;
}

/** Takes the longest movable runs from a block, and searches inside the remaining statements. */
function sliceSequence(context: SliceContext, sequence: Sequence, isBody: boolean): Slices {
  const slices: Slice[] = [];
  const refused: RefusedEffect[] = [];
  for (let first = 0; first < sequence.length; first += 1) {
    const longest = longestRun(context, sequence, first, isBody);
    const region = sequence[first];
    if (longest !== undefined) {
      slices.push(longest.slice);
      first += longest.length - 1;
    } else if (region !== undefined && hasMovingEffect(context, region)) {
      const inside = sliceInside(context, region, blockerOf(context, sequence, first, isBody));
      slices.push(...inside.slices);
      refused.push(
        ...inside.refused.map((refusal) => ({
          ...refusal,
          blocker: causeOf(context, sequence, first, refusal.blocker),
        })),
      );
    }
  }
  return { slices, refused };
}

function sliceInside(context: SliceContext, region: Region, reason: SliceBlocker | undefined): Slices {
  const { answer } = region;
  const hasAll = region.effects.every((id) => !context.moving.has(id) || answer?.effects.includes(id));
  if (context.movesReplies !== true || answer?.via !== "resolver" || !hasAll) return descend(context, region, reason);
  const sliced = sliceArgument(context, region, answer);
  return "slice" in sliced ? { slices: [sliced.slice], refused: [] } : descend(context, region, sliced.blocker);
}

function sliceRun(context: SliceContext, run: Run, later: Sequence): Sliced {
  return context.movesReplies ? sliceWithReply(context, run, later) : sliceStatements(context, run);
}

/**
 * Tests whether a region uses one key, or whole collections and their own entries. This only guides the search: the
 * partitioning rules decide.
 */
function isRoutable(context: SliceContext, region: Region): boolean {
  const keysIn = (part: Region): readonly (string | undefined)[] =>
    ownedCells(context, part).map(({ keys: [key] }) =>
      key === undefined || cellsRead(key).some(({ field }) => context.owned.has(field)) ? undefined : printTerm(key),
    );
  const repeatsKey = (part: Region): boolean =>
    part.kind === "loop" ? keysIn(part).some((key) => key !== undefined) : part.children.some(repeatsKey);
  return new Set(keysIn(region)).size <= 1 && !repeatsKey(region);
}

/**
 * Replaces a consequence with its cause. A name that is bound to moved state must move together with its uses, so the
 * cause is whatever keeps those statements from moving, unless that is an effect between them that stays. Likewise,
 * `if (this.answered.has(m.id)) return;` must move together with the statements that it skips.
 */
function causeOf(context: SliceContext, sequence: Sequence, at: number, blocker: SliceBlocker): SliceBlocker {
  if (blocker.kind === "exits" && sequence[at]?.exits === true) {
    const summarised = sequence.slice(at).find(({ inexact }) => inexact !== undefined);
    const construct = summarised?.inexact;
    const isAliased = summarised !== undefined && construct !== undefined && hasKind(construct.why, "aliased");
    return isAliased ? { kind: "inexact", construct } : blocker;
  }
  if (blocker.kind === "assigns") return blockerWithin(context, sequence, blocker.name) ?? blocker;
  if (blocker.kind !== "owned-name") return blocker;
  const isOuter = sequence[at]?.uses.some(({ name }) => name === blocker.name) === true;
  const first = isOuter ? sequence.findIndex((statement) => namesDeclaredAt(statement).includes(blocker.name)) : at;
  if (first < 0) return blocker;
  // In `const old = this.store.get(key); if (ok) from.reply({ old, n: ++this.tries })`, no reordering would help.
  const together = blockerOfRun(context, sequence, first, at + 1, false);
  const isInUse = together?.kind === "unmovable" && sequence[at]?.effects.includes(together.effect.id) === true;
  if (isInUse) return { ...together, boundName: blocker.name };
  const cause = blockerOf(context, sequence, first, false);
  return cause === undefined || ["unmovable", "assigns", "exits"].includes(cause.kind) ? blocker : cause;
}

/** Finds what keeps the statements from the declaration of a reference into the moved state to its last use from moving. */
function blockerWithin(context: SliceContext, sequence: Sequence, name: string): SliceBlocker | undefined {
  const first = sequence.findIndex((statement) => namesDeclaredAt(statement).includes(name));
  const declaration = sequence[first];
  if (declaration === undefined || !touchesOwned(context, declaration)) return undefined;
  const last = sequence.findLastIndex(({ uses }) => uses.some((use) => use.name === name));
  const together = blockerOfRun(context, sequence, first, Math.max(first, last) + 1, false);
  if (together?.kind === "assigns") return undefined;
  return together?.kind === "unmovable" ? { ...together, boundName: name } : together;
}

function longestRun(
  context: SliceContext,
  sequence: Sequence,
  first: number,
  isBody: boolean,
): { readonly slice: Slice; readonly length: number } | undefined {
  for (let end = sequence.length; end > first; end -= 1) {
    const run = runOf(sequence, first, end, isBody);
    if (run?.regions.some((region) => hasMovingEffect(context, region)) !== true) return undefined;
    if (context.avoidsDeadCode === true && run.regions.some((region) => hasDeadUse(context, region))) continue;
    const result = sliceRun(context, run, sequence.slice(end));
    if ("slice" in result && context.dividesByKey && !isRoutable(context, result.slice.region)) continue;
    if ("slice" in result && isTight(context, run, result.slice))
      return { slice: result.slice, length: run.regions.length };
  }
  return undefined;
}

/** Finds the blocker of the statement at `first`, alone or together with the statements that use its declarations. */
function blockerOf(
  context: SliceContext,
  sequence: Sequence,
  first: number,
  isBody: boolean,
): SliceBlocker | undefined {
  const declared = sequence.slice(first, first + 1).flatMap(namesDeclaredAt);
  const last = sequence.findLastIndex(({ uses }) => uses.some(({ name }) => declared.includes(name)));
  const alone = blockerOfRun(context, sequence, first, first + 1, isBody);
  const together = blockerOfRun(context, sequence, first, Math.max(first, last) + 1, isBody);
  return alone?.kind === "assigns" && together !== undefined && together.kind !== "unmovable" ? together : alone;
}

function blockerOfRun(
  context: SliceContext,
  sequence: Sequence,
  first: number,
  end: number,
  isBody: boolean,
): SliceBlocker | undefined {
  const run = runOf(sequence, first, end, isBody);
  const result = run === undefined ? undefined : sliceRun(context, run, sequence.slice(end));
  return result !== undefined && "blocker" in result ? result.blocker : undefined;
}

function runOf(sequence: Sequence, first: number, end: number, isBody: boolean): Run | undefined {
  const [head, ...rest] = sequence.slice(first, end);
  return head === undefined
    ? undefined
    : { regions: [head, ...rest], isBody: isBody && first === 0 && end === sequence.length };
}

/** Tests whether a run is tight: its first and last statements must move, or serve only statements of the run. */
function isTight(context: SliceContext, { regions, isBody }: Run, slice: Slice): boolean {
  if (isBody && context.owned.size > 0) return true;
  const [first] = regions;
  const last = regions.at(-1) ?? first;
  const mustMove = (region: Region): boolean => hasMovingEffect(context, region) || touchesOwned(context, region);
  const declared = regions.flatMap(namesDeclaredAt);
  const isUsed = (name: string): boolean => regions.some(({ uses }) => uses.some((use) => use.name === name));
  const isPrepared =
    namesDeclaredAt(first).some(isUsed) &&
    !slice.hoisted.some(({ operand }) => contains(first.span, operand.span)) &&
    slice.copied?.some(({ access }) => first.reads.includes(access)) !== true;
  const endsCode = slice.region.exits || slice.yields?.kind === "outcome";
  const isEnd = mustMove(last) || endsCode || last.uses.some(({ name }) => declared.includes(name));
  return (mustMove(first) || isPrepared) && isEnd;
}

function hasMovingEffect(context: SliceContext, region: Region): boolean {
  if (region.effects.some((id) => context.moving.has(id))) return true;
  if (context.movesReplies !== true) return false;
  // `return this.data` reads nothing until the reply is encoded.
  const replied = allAnswers(region).flatMap(({ value }) => value.state ?? []);
  return touchesOwned(context, region) || replied.some((field) => context.owned.has(field));
}

function touchesOwned({ owned }: SliceContext, region: Region): boolean {
  return region.reads.some(({ cell }) => owned.has(cell.field));
}

function refuse({ body }: SliceContext, id: number, blocker: SliceBlocker): RefusedEffect {
  const effect = body.effects.find((candidate) => candidate.id === id);
  if (effect === undefined) throw new Error("The effect does not belong to the handler.");
  return { effect, blocker };
}

/**
 * Lists the children that may be sliced. The body of a function that is not defined where it is called is never sliced.
 */
function sliceableChildren(region: Region, role?: Role): readonly Region[] {
  return region.children.filter((child) =>
    child.kind === "call"
      ? child.helper?.callSites === 1 || (role !== undefined && areAllCallsKnown(role, child))
      : contains(region.span, child.span),
  );
}
