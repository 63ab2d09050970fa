/**
 * Decides whether a slice can compute the reply of an `@Ask` handler, so that the downstream component answers.
 *
 * If `rows` moves, this is accepted, because the handler does nothing with the value but return it:
 *
 *     @Ask() get(m: { id: string }): number { this.epoch++; return this.rows.get(m.id) ?? 0; }
 *
 * Refused, because the upstream component needs the value itself:
 *
 *     @Ask() get(m: { id: string }): number { const n = this.rows.get(m.id) ?? 0; this.epoch += n; return n; }
 *
 * The call of the forward returns a placeholder, which the remaining code returns or passes to a stored resolver, as it
 * did the value. The runtime then adds the asker's address to the forward, and the downstream component replies.
 *
 * Promises and resolvers stay upstream, so the same request is answered, by the same activation, and only once: a
 * rejection that came first still wins. No code observes the placeholder (`Answer`). The reply is therefore one more
 * send of the fragment, and the argument of the channel's rule applies unchanged.
 */
import type { Yield } from "../../model/component.ts";
import {
  answersIn,
  isFieldAccess,
  isHarmless,
  type Access,
  type ReplyExpression,
  type LocalUse,
  type Operand,
  type Region,
} from "../../model/effect.ts";
import { contains } from "../../model/span.ts";
import { writtenKey } from "../../model/term.ts";
import { freshName } from "./freshNames.ts";
import type { SliceContext, Sliced } from "./slice.ts";
import { joinRegions, namesDeclaredIn, sliceRegion, sliceStatements, type Run } from "./sliceStatements.ts";

/** @param later The statements that follow the run in its block. */
export function sliceWithReply(context: SliceContext, run: Run, later: readonly Region[]): Sliced {
  const region = joinRegions(run.regions);
  if (run.regions.at(-1)?.position?.endsRequest === true && region.jumps !== true) {
    const returned = allAnswers(region);
    if (returned.every((answer) => isEncodedAlike(context, answer)))
      return yielding(context, region, { kind: "outcome" }, returned);
  }
  const provided = region.provides.map(({ name }) => name);
  const between = later.slice(0, 1 + later.findIndex(({ uses }) => uses.some(({ name }) => provided.includes(name))));
  const answer = between
    .slice(-1)
    .flatMap(answersIn)
    .find((candidate) => isOnlyUser(candidate, region, later));
  if (answer === undefined || region.exits || !mayAdvance(context, answer, region, between))
    return sliceStatements(context, run);
  const joined = { ...joinRegions([...run.regions, answer]), span: region.span, provides: [] };
  const name = freshName(`${provided[0] ?? ""}Reply`, context.taken);
  const sliced = yielding(context, joined, { kind: "later", answer, name }, [answer], between);
  const hoisted = "slice" in sliced ? sliced.slice.hoisted.map(({ operand }) => operand) : [];
  // The forward reads the answer's operands first, and before any test between the region and the answer.
  const mayComeFirst = (operand: Operand): boolean =>
    isFieldAccess(operand) && hoisted.every(({ effects }) => effects === undefined);
  return hoisted.filter(({ span }) => contains(answer.span, span)).every(mayComeFirst)
    ? sliced
    : sliceStatements(context, run);
}

/** Slices the argument out of `resolve(this.data.get(key))`. */
export function sliceArgument(context: SliceContext, statement: Region, answer: ReplyExpression): Sliced {
  return yielding(context, answer, { kind: "argument" }, [answer], [statement]);
}

/** @param resolving The statements that pass the answer on. A resolver looks for its `then`. */
function yielding(
  context: SliceContext,
  region: Region,
  yields: Yield,
  answers: readonly ReplyExpression[],
  resolving: readonly Region[] = [],
): Sliced {
  const sliced = sliceRegion(context, { ...region, exits: false }, yields.kind === "outcome");
  if ("blocker" in sliced) return sliced;
  const { hoisted } = sliced.slice;
  const site = sliced.slice.region.throws.find(
    (thrown) => !hoisted.some(({ operand }) => operand.throwSites.includes(thrown)),
  );
  // The original might have thrown before it evaluated the operand.
  if (site !== undefined && !hoisted.every(({ operand }) => isHarmless(operand)))
    return { blocker: { kind: "throws", site } };
  const isReturned = answers.every(({ via }) => via === "return");
  const reads = isReturned
    ? (context.body.sequence?.reply?.encodingReads ?? [])
    : resolving.flatMap((statement) => statement.reads).filter(isOfThen);
  const encodingReads = reads.filter(({ cell }) => context.owned.has(cell.field));
  return { slice: { ...sliced.slice, whole: false, yields, encodingReads } };
}

function isOfThen({ cell }: Access): boolean {
  return cell.keys.slice(-1).some((key) => writtenKey(key) === "then");
}

export function allAnswers({ answer, children }: Region): readonly ReplyExpression[] {
  return [...(answer === undefined ? [] : [answer]), ...children.flatMap(allAnswers)];
}

/**
 * Tests whether the fragment would encode what the original does. The result must hold no upstream state, and no
 * continuation may change it before an `async` handler replies. The argument of a resolver never changes.
 */
function isEncodedAlike({ body, owned }: SliceContext, { via, value }: ReplyExpression): boolean {
  if (via === "resolver" || value.primitive) return true;
  const mayChange = body.sequence?.isAsync === true && body.sequence.inexact.length > 0;
  return !mayChange && (value.state ?? []).every((field) => owned.has(field));
}

/** Tests whether no other code uses the variables that a region declares. */
function isOnlyUser({ span, uses }: ReplyExpression, region: Region, later: readonly Region[]): boolean {
  return region.provides.every(({ name, extent }) => {
    const occurrences = later
      .flatMap((statement) => statement.uses)
      .flatMap((use) => (use.name === name ? use.occurrences : []));
    const isBetween = region.span.start <= extent.start && extent.end <= span.end;
    return (
      isBetween &&
      uses.some((use) => use.name === name) &&
      occurrences.every((occurrence) => contains(span, occurrence))
    );
  });
}

/** Tests whether an answer has the same value directly after a region, where it may also be evaluated in vain. */
function mayAdvance(
  context: SliceContext,
  answer: ReplyExpression,
  region: Region,
  between: readonly Region[],
): boolean {
  const { body, owned } = context;
  const fields = new Set([...owned, ...answer.reads.map(({ cell }) => cell.field)]);
  const writes = body.effects
    .filter((effect) => effect.kind === "write" && fields.has(effect.cell.field))
    .map(({ id }) => id);
  const isPassable = ({ suspends, effects, inexact, changes }: Region): boolean => {
    if (suspends === true || effects.some((id) => writes.includes(id))) return false;
    // Inexact code may change an object unseen. The argument of a resolver is known not to change.
    const mayChangeUnseen = inexact !== undefined && answer.via !== "resolver" && !answer.value.primitive;
    const mayChangeOperand = changes.length > 0 && answer.uses.some(({ value }) => !value.primitive);
    return !mayChangeUnseen && !mayChangeOperand;
  };
  const exit = between.findIndex(({ exits }) => exits);
  const unnarrowed = [region, ...(exit < 0 ? between : between.slice(0, exit + 1))].flatMap(({ uses }) => uses);
  const isAvailable = ({ name, isReassigned, columns, binding }: LocalUse): boolean => {
    if (region.provides.some((variable) => variable.name === name)) return true;
    if (isReassigned || binding === "sender" || between.some((statement) => namesDeclaredIn(statement).has(name)))
      return false;
    const value = unnarrowed.find((use) => use.name === name)?.value;
    if (value === undefined || value.unserializable !== undefined) return false;
    const readsColumnOfMissing = columns !== undefined && value.mayBeMissing === true;
    return !readsColumnOfMissing;
  };
  const onlyComputes = answer.effects.length + answer.throws.length === 0;
  if (!onlyComputes || !isEncodedAlike(context, answer)) return false;
  return between.every(isPassable) && answer.uses.every(isAvailable);
}
