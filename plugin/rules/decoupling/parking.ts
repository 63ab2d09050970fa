/**
 * Turns the entries that an analysis wants handlers to wait for into keys that the runtime can evaluate.
 *
 * Under `{ gate: { moves: ["seen", "enter"] } }`, a message to `enter` is parked until a forward has added `m.id`:
 *
 *     @On() allow(m: { id: string }, from: Ref<Client>) { this.seen.add(m.id); from.got({ n: ++this.count }); }
 *     @On() enter(m: { id: string }, from: Ref<Client>) { if (this.seen.has(m.id)) from.got({ n: 0 }); }
 *
 * The plan is refused (RVN220) if `gate` also takes this handler, because only a forward wakes a parked message:
 *
 *     @On() invite(m: { id: string }) { this.seen.add(m.id); }
 *
 * The plans of these examples declare the network unordered.
 *
 * Parking ends. After a message d has arrived at time t without its entry, C2 asks every instance of every upstream
 * component for its watermark, and handles the forwards up to it. If one creates the entry, d runs with it. Otherwise d
 * is parked in vain: it runs without the entry, and τ(d) = t.
 * - Conflict order. An instance answers after t, behind every forward that it has committed, even one that is held
 *   or waits for the log. No activation takes effect before it has run, and no start handler forwards to C2
 *   (`refuseTriggers`), so the fragment of each a with τ(a) ≤ t has been handled. The entry was absent at t and no
 *   fragment has created it since, so in τ order it is absent at t too. Then d has no effect, whatever else it reads.
 * - Causal and external order. The message was sent before t, and d sends nothing.
 * - Channel order. No `@Fifo` handler is parked.
 *
 * The answer follows those forwards on their link, which loses neither them nor a request or an answer.
 * An answer names the latest message that it covers, so a late one ends no later wait. A crash at either end of the
 * channel begins a new incarnation, which discards the parked messages and rejects the earlier answers.
 */
import { keyReachesForward } from "../../analysis/keys/forwardKeys.ts";
import { findRoutingProblem, isKeyTerm, isRouteTerm, toKeySegment } from "../../analysis/keys/keyTerms.ts";
import type { OrderBlocker, ParkingKey } from "../../analysis/monotonicity/orderBlocker.ts";
import { explainRepeatedKey } from "../../analysis/uniqueness/repeatedKeys.ts";
import { findUniqueKey, type UniqueKey } from "../../analysis/uniqueness/uniqueKeys.ts";
import type { AwaitedEntry } from "../../model/component.ts";
import type { WriteEffect } from "../../model/effect.ts";
import { findHandler, writesTo } from "../../model/protocol.ts";
import type { Span } from "../../model/span.ts";
import { cellsRead, type Term } from "../../model/term.ts";
import type { DecouplingStep, HandlerSlice } from "../rule.ts";
import type { Split } from "../split.ts";
import { runsOnce } from "./refusals/splitRefusals.ts";

/** The messages that are parked until an entry exists. */
export interface ParkedMessages {
  readonly parks: { readonly [handler: string]: AwaitedEntry };
  /**
   * The handlers that cannot be parked. The runtime needs an entry whose key it can compute from the message, and which
   * only forwards create.
   */
  readonly blockers: readonly OrderBlocker[];
}

export function resolveParking(split: Split, parks: { readonly [handler: string]: ParkingKey }): ParkedMessages {
  const awaited: [string, AwaitedEntry][] = [];
  const blockers: OrderBlocker[] = [];
  const wakesParked = ({ name, write }: CreatingWrite): boolean =>
    split.slices.some((slice) => slice.name === name) && entryOf(split, name, write) !== undefined;
  for (const [handler, parking] of Object.entries(parks)) {
    const { field } = parking;
    const creators = writesOf(split, field);
    const unnoticed = creators.find((creator) => !wakesParked(creator));
    const entry = unnoticed === undefined ? awaitedEntry(split, handler, parking) : undefined;
    if (entry !== undefined) {
      awaited.push([handler, entry]);
      continue;
    }
    const span = testOf(split, handler, field) ?? split.receiver.role.nameSpan;
    const cell = { field, keys: [], aspect: "has" } as const;
    const creator = unnoticed ?? creators[0];
    blockers.push({
      kind: "edge-triggered",
      handler,
      span,
      cell,
      by: creator?.name ?? handler,
      other: creator?.write.span ?? span,
    });
  }
  return { parks: Object.fromEntries(awaited), blockers };
}

/** A write that may create an entry, with the name of its handler or forward. */
interface CreatingWrite {
  readonly name: string;
  readonly write: WriteEffect;
}

/** Finds the condition in which the handler tests for the entry. */
function testOf({ receiver }: Split, handler: string, field: string): Span | undefined {
  const conditions = findHandler(receiver.role, handler)?.body?.effects.flatMap(({ guard }) => guard) ?? [];
  return conditions.find(({ term }) => cellsRead(term).some((cell) => cell.field === field))?.span;
}

/**
 * Lists the entries that the forward `name` may create and for which messages may be parked. Returns undefined if the
 * runtime cannot compute one of their keys.
 */
export function wakesOf(
  split: Split,
  name: string,
  parks: { readonly [handler: string]: AwaitedEntry },
): Pick<HandlerSlice, "wakes"> | undefined {
  const fields = [...new Set(Object.values(parks).map(({ field }) => field))];
  const writes = fields.flatMap((field) => writesOf(split, field)).filter((creator) => creator.name === name);
  const wakes = writes.flatMap(({ write }) => entryOf(split, name, write) ?? []);
  if (wakes.length < writes.length) return undefined;
  return wakes.length === 0 ? {} : { wakes };
}

/**
 * Returns the writes that may create an entry. A write to a nested cell only updates an existing entry, except in a
 * lattice.
 */
function writesOf(split: Split, field: string): readonly CreatingWrite[] {
  const { role } = split.receiver;
  const isLattice = role.fields.some(({ name, is }) => name === field && is.kind === "state" && "lattice" in is.shape);
  return role.handlers
    .flatMap((handler) => writesTo(handler, field).map((write) => ({ name: handler.name, write })))
    .filter(({ write }) => write.cell.keys.length < 2 || isLattice);
}

function entryOf(split: Split, name: string, { cell: { field, keys } }: WriteEffect): AwaitedEntry | undefined {
  return keys[0] === undefined ? undefined : awaitedEntry(split, name, { field, key: keys[0] });
}

/** Returns undefined unless the runtime can compute the key from the message or forward `name`. */
export function awaitedEntry(
  { receiver, slices }: Split,
  name: string,
  { field, key }: ParkingKey,
): AwaitedEntry | undefined {
  const handler = findHandler(receiver.role, name);
  if (handler === undefined || !isKeyTerm(key) || !isRouteTerm(key)) return undefined;
  const isComputable = key.kind !== "pure" || findRoutingProblem(handler, key) === undefined;
  const slice = slices.find((forward) => forward.name === name)?.slice;
  const isAvailable = slice === undefined || keyReachesForward(handler, { ...slice, region: slice.region.span }, key);
  return isComputable && isAvailable ? { field, key: [toKeySegment(key)] } : undefined;
}

/** Returns the key that identifies the activation, as the receiver sees it, for each forward that has one. */
export function uniqueKeysOf(
  step: DecouplingStep,
  { slices, receiver }: Split,
): ReadonlyMap<string, UniqueKey & { readonly key: Term }> {
  const { role, owned } = step;
  return new Map(
    slices.flatMap(({ name, handler, slice }) => {
      const root = findHandler(role, handler)?.body?.root;
      const unique =
        root && runsOnce(root, slice.region) ? findUniqueKey(role, handler, slice.effects, owned) : undefined;
      const write = findHandler(receiver.role, name)?.body?.effects.find(({ id }) => id === unique?.write);
      const key = write?.kind === "write" ? write.cell.keys[0] : undefined;
      return unique === undefined || key === undefined ? [] : [[name, { ...unique, key }] as const];
    }),
  );
}

/**
 * Lists the forwards that store under a key from a counter or behind a mark, with the reason why that key may repeat.
 */
export function repeatedKeysOf(
  { role, owned }: DecouplingStep,
  { slices, receiver }: Split,
): readonly { readonly key: Term; readonly blocker: OrderBlocker }[] {
  return slices.flatMap(({ name, handler }) =>
    (findHandler(receiver.role, name)?.body?.effects ?? [])
      .flatMap((effect) => {
        if (effect.kind !== "write") return [];
        const { id, cell, span: other } = effect;
        const [key] = cell.keys;
        const repeated = explainRepeatedKey(role, handler, id, owned);
        return key && repeated
          ? [{ key, blocker: { kind: "key-repeats", handler: name, cell, other, ...repeated } as const }]
          : [];
      })
      .slice(0, 1),
  );
}
