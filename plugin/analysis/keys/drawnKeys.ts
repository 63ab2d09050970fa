/**
 * Decides whether a handler can create an entry under a random id that it draws. No sender can route by that id, so the
 * handler instead draws again until the id belongs to the partition on which it runs.
 *
 * Accepted, because a UUID keeps enough random bits after some are spent on the partition:
 *
 *     @Ask() create(): string { const id = randomUUID(); this.rows.set(id, 0); return id; }
 *
 * Refused, because ids of four bytes would collide more often than in the original:
 *
 *     @Ask() create(): string { const id = randomBytes(4).toString("hex"); this.rows.set(id, 0); return id; }
 *
 * rules/partitioning/dependencies.ts has the argument.
 */
import type { Draw } from "../../model/component.ts";
import { lookUp } from "../../model/lookUp.ts";
import { findStateField, type Handler } from "../../model/protocol.ts";
import { pureForm } from "../../model/pureForm.ts";
import { literal, pure, type Term } from "../../model/term.ts";
import { leavesOf, replaceTerm } from "../dependencies/equations.ts";
import { applyOwnership, IDENTITY } from "../dependencies/ownership.ts";
import { isPrintable } from "../dependencies/printableKey.ts";
import type { StateAccess } from "../footprints/inferFootprints.ts";
import type { KeyPolicy } from "./inferKeys.ts";
import { allAccesses, type KeyProblem } from "./keyProblem.ts";
import { hasKeysAt, keySegmentOf } from "./keyTerms.ts";

/**
 * With fewer bits, two draws may collide, and losing some bits to the choice of a partition would make that likelier.
 */
export const MIN_BITS = 120;

export interface DrawBlocker {
  readonly kind: "drawn";
  readonly access: StateAccess;
  readonly reason:
    /** The key is not built from one draw that has enough bits. */
    | "weak"
    /** The key contains a second draw, or a reading of the clock. */
    | "other-input"
    /** The entry's partition is decided by another key, or by a function that may lose the draw's randomness. */
    | "not-the-key"
    /** The handler would need its draws to satisfy two different conditions. */
    | "two-forms";
}

export interface PlacedDraws {
  readonly draws: { readonly [handler: string]: Omit<Draw, "rotates"> };
  /** The key positions of the fields that only drawn keys reach. */
  readonly positions: { readonly [field: string]: number };
  readonly blockers: readonly DrawBlocker[];
}

/**
 * Finds the condition that each handler's draws must satisfy, given how the other accesses have partitioned the fields.
 *
 * @param policies For each segment of the routing key, the policy of each group of handlers.
 */
export function placeDraws(problem: KeyProblem, policies: readonly (readonly KeyPolicy[])[]): PlacedDraws {
  const draws = new Map<string, Omit<Draw, "rotates">>();
  const positions = new Map<string, number>();
  const others = allAccesses(problem);

  /** Records the condition that one access puts on its handler's draws, or returns why it cannot. */
  function constrain(access: StateAccess): DrawBlocker["reason"] | undefined {
    const { field, keys } = access.cell;
    const position = keys.findIndex(({ kind }) => kind !== "literal");
    const found = withId(keys[position] ?? ID);
    const inputs = leavesOf(keys[position] ?? ID).flatMap((leaf) => (leaf.kind === "opaque" ? (leaf.input ?? []) : []));
    if (found === undefined)
      return inputs.length > 1 && inputs.some(({ bits }) => bits >= MIN_BITS) ? "other-input" : "weak";
    const [policy, ...more] = policies.flat().filter((candidate) => lookUp(candidate.positions, field) !== undefined);
    const isFree = policy === undefined && !others.some(({ cell }) => cell.field === field);
    if (isFree && !positions.has(field)) positions.set(field, position);
    const isPlaced = (lookUp(policy?.positions, field) ?? positions.get(field)) === position;
    if (!isPlaced || more.length > 0 || !hasKeysAt(findStateField(problem.role, field), keys, position))
      return "not-the-key";
    const ownership = lookUp(policy?.through, field) ?? IDENTITY;
    const owner = applyOwnership(ownership, withIdColumn(problem.handlers.get(access.handler)), found.key, []).find(
      keepsId,
    );
    const key = owner && keySegmentOf(owner);
    if (key === undefined) return "not-the-key";
    const draw = { ...found.source, key };
    if (JSON.stringify(draws.get(access.handler) ?? draw) !== JSON.stringify(draw)) return "two-forms";
    draws.set(access.handler, draw);
    return undefined;
  }

  const blockers = problem.drawn.flatMap((access): readonly DrawBlocker[] => {
    const reason = constrain(access);
    return reason === undefined ? [] : [{ kind: "drawn", access, reason }];
  });
  return { draws: Object.fromEntries(draws), positions: Object.fromEntries(positions), blockers };
}

/** The text of the draw, as a column of the handler, so that the analyses of compound keys apply to it. */
const ID_PATH = ["the drawn id"];
const ID: Term = { kind: "payload", path: ID_PATH };

function withIdColumn(handler: Handler | undefined): Handler | undefined {
  const columns = [{ path: ID_PATH, type: "string", keyable: true, gives: "string", optional: false }] as const;
  return handler && { ...handler, payload: { name: "m", type: "unknown", span: handler.span, columns } };
}

const ENCODINGS = ["hex", "base64", "base64url"] as const;

/**
 * Replaces the one input of a key by {@link ID}. Returns undefined unless it is the text of a draw with enough bits.
 */
function withId(key: Term): { readonly key: Term; readonly source: Pick<Draw, "encoding"> } | undefined {
  const [draw, ...others] = leavesOf(key).filter((leaf) => leaf.kind === "opaque");
  if (draw?.input === undefined || draw.input.bits < MIN_BITS || others.length > 0) return undefined;
  const bytes: Term = { kind: "payload", path: ["the drawn bytes"] };
  const replace = (term: Term, by: Term): Term => {
    if (term === draw) return by;
    return term.kind === "pure" ? { ...term, args: term.args.map((arg) => replace(arg, by)) } : term;
  };
  if (draw.input.name === "randomUUID") return { key: replace(key, ID), source: {} };
  const encoded = (draw.input.name === "randomBytes" ? ENCODINGS : []).map((encoding) => {
    const text = pure(".toString", bytes, literal(encoding));
    return { key: replaceTerm(replace(key, bytes), text, ID), source: { encoding } };
  });
  return encoded.find((form) => leavesOf(form.key).includes(ID));
}

/** Tests whether a routing key is an injective function of the id alone, so that new draws reach every partition. */
function keepsId(term: Term): boolean {
  if (term.kind !== "pure") return term === ID;
  const form = pureForm(term);
  const joins = form?.kind === "template" || (form?.kind === "binary" && form.operator === "+");
  const variable = term.args.filter(({ kind }) => kind !== "literal");
  const isInjective = (joins || term.injective) && variable.length === 1;
  return isInjective && isPrintable(term) && variable.every(keepsId);
}
