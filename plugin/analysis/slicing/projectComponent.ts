/**
 * Projects a role onto one component. The result is an ordinary role whose handlers are exactly the code that runs in
 * the component, so that the footprint, key and order analyses apply to it unchanged.
 *
 * If `rows` moves out of this handler, `main` keeps a handler that only counts. The new component gets one that writes
 * `rows[m.id]`, and knows `n` only as a column of its forward:
 *
 *     @On() put(m: { id: string }) { const n = ++this.epoch; this.rows.set(m.id, n); }
 *
 * A handler whose message enters at the component loses its moved statements. A forward becomes a separate handler,
 * with the payload of the original handler and the effects of its slice. A value that the upstream component computes
 * and forwards appears in terms as an uninterpreted function of the message.
 */
import { loopsIn } from "../../model/comprehension.ts";
import type { Access, Condition, Effect, HandlerBody, Reply, ThrowSite } from "../../model/effect.ts";
import { cached } from "../../model/lookUp.ts";
import { findHandler, isStage, type Handler, type Role } from "../../model/protocol.ts";
import { contains, type Span } from "../../model/span.ts";
import { memoise, type Cell, type Term, mapSubterms } from "../../model/term.ts";
import type { Slice } from "./inferSlices.ts";
import { findReads, spansOf } from "../footprints/regionReads.ts";
import { mapEffect } from "../footprints/mapEffect.ts";
import { forwardedColumns, withForwardedColumns, type ForwardedColumn } from "./forwardedColumns.ts";

/** A slice of the named handler. */
export interface PlacedSlice {
  readonly handler: string;
  readonly slice: Omit<Slice, "whole">;
}

export interface ForwardedSlice extends PlacedSlice {
  readonly name: string;
}

export interface ComponentCode {
  /** The handlers whose messages enter at the component. */
  readonly handlers: readonly string[];
  /** The slices that moved out of those handlers. */
  readonly left: readonly PlacedSlice[];
  /** The slices that moved in from handlers of other components. */
  readonly forwarded: readonly ForwardedSlice[];
}

export function projectComponent(role: Role, code: ComponentCode): Role {
  const entering = role.handlers
    .filter(({ name }) => code.handlers.includes(name))
    .map((handler) => {
      // A cut takes no access with it, and its sends may still happen here.
      const moved = code.left.filter((left) => left.handler === handler.name && left.slice.handOff === undefined);
      const slices = moved.map(({ slice }) => slice);
      return withoutSlices(handler, slices);
    });
  const forwarded = code.forwarded.flatMap(({ name, handler, slice }) => {
    const original = findHandler(role, handler);
    return original === undefined ? [] : [asHandler(original, name, slice)];
  });
  return { ...role, handlers: [...entering, ...forwarded] };
}

/** Leaves the regions as they are, because slicing always starts from the original role. */
function withoutSlices(handler: Handler, slices: readonly PlacedSlice["slice"][]): Handler {
  const { body } = handler;
  if (body === undefined || slices.length === 0) return handler;
  const movedEffects = new Set(slices.flatMap(({ effects }) => effects));
  const movedReads = slices.map((slice) => findReads(body, slice));
  return {
    ...handler,
    body: {
      ...body,
      effects: body.effects.filter(({ id }) => !movedEffects.has(id)),
      reads: body.reads.filter((read) => !movedReads.some(({ only }) => only.has(read))),
      throws: body.throws.filter(
        (site) => !slices.some((slice) => contains(slice.region.span, site.span) && throwsDownstream(slice, site)),
      ),
    },
  };
}

function asHandler(handler: Handler, name: string, slice: PlacedSlice["slice"]): Handler {
  const { body } = handler;
  const trigger = { kind: "message", fifo: false } as const; // a forward from a timer is not a firing, and channels define their own order
  if (body === undefined || isStage(handler)) return { ...handler, name, trigger };
  const { region } = slice;
  const reads = findReads(body, slice);
  const here = (slice.handOff === undefined ? body.reads : []).filter((read) => reads.all.has(read));
  const view = forwardedView(body, slice, here, forwardedColumns(handler, slice));
  const movedCode = spansOf(region);
  const isInside = (span: Span): boolean => movedCode.some((code) => contains(code, span));
  const effects = body.effects
    .filter(({ id }) => slice.effects.includes(id))
    .map((effect) => translateEffect(effect, view, isInside));
  return {
    ...withForwardedColumns(handler, slice),
    name,
    trigger,
    body: {
      effects,
      reads: here.map(view.access),
      opaque: body.opaque,
      inexact: body.inexact,
      // The statements of a slice are exact, whatever surrounds them.
      ...(body.inexact.length > 0 && {
        sequence: { inexact: [], isAsync: false, certain: [], reply: replyOf(body, slice, view) },
      }),
      throws: body.throws.filter((site) => throwsDownstream(slice, site)),
      root: region,
      members: body.members,
    },
  };
}

/** Describes the reply that a slice computes. No term describes the argument of a resolver. */
function replyOf(
  { sequence }: HandlerBody,
  { yields, region: { span } }: PlacedSlice["slice"],
  view: View,
): Reply | undefined {
  if (yields === undefined) return undefined;
  const isReturned = yields.kind === "outcome" || (yields.kind === "later" && yields.answer.via === "return");
  const reply = isReturned ? sequence?.reply : undefined;
  const here = (reads: readonly Access[] = []): readonly Access[] => reads.filter(view.isHere).map(view.access);
  const value: Term = reply
    ? view.term(reply.value)
    : { kind: "opaque", id: -1, inputs: undefined, why: "the argument of a resolver", span };
  return { value, span, reads: here(reply?.reads), rejectionReads: here(reply?.rejectionReads), encodingReads: [] };
}

function throwsDownstream({ region, hoisted }: PlacedSlice["slice"], site: ThrowSite): boolean {
  const count = (sites: readonly ThrowSite[]): number => sites.filter((other) => other === site).length;
  return count(region.throws) > count(hoisted.flatMap(({ operand }) => operand.throwSites));
}

/** Translates the terms of the original handler into those of the downstream component. */
interface View {
  readonly term: (term: Term) => Term;
  readonly cell: (cell: Cell) => Cell;
  readonly access: (access: Access) => Access;
  readonly isHere: (access: Access) => boolean;
  /**
   * The captured nodes, by `peers` field. If the loop over a field remains upstream, a send to all of its peers becomes
   * a send to the captured node.
   */
  readonly nodes: ReadonlyMap<string, Term>;
}

function forwardedView(
  body: HandlerBody,
  slice: PlacedSlice["slice"],
  here: readonly Access[],
  columns: readonly ForwardedColumn[],
): View {
  const retained = new Set(here);
  const elsewhere = new Map<Cell, number>();
  body.reads.forEach((read, i) => {
    if (!retained.has(read)) elsewhere.set(read.cell, i);
  });
  const outer = new Set(slice.region.uses.flatMap(({ term }) => (term === undefined ? [] : loopsIn(term))));
  // A read is identified by the object identity of its cell, so each cell must have exactly one translation.
  const cells = new Map<Cell, Cell>();
  const accesses = new Map<Access, Access>();
  const carrierOf = (key: Term): Term =>
    (columns.find((column) => column.term === key) ?? columns.find(({ asKey }) => asKey === key))?.term ?? key;
  const cell = (original: Cell): Cell =>
    cached(cells, original, () => mapCell(original, (key) => term(carrierOf(key))));
  const term = memoise((original): Term => {
    const carried = columns.find(({ term: value }) =>
      value.kind === "read" && original.kind === "read" ? value.cell === original.cell : value === original,
    );
    if (carried !== undefined) return { kind: "payload", path: carried.column.path, forwarded: true };
    if (original.kind === "read") {
      const position = elsewhere.get(original.cell);
      if (position !== undefined) return forwardedTerm(original.cell.field, position);
      const translated = cell(original.cell);
      return translated === original.cell ? original : { ...original, cell: translated };
    }
    if (original.kind === "opaque" && original.input !== undefined)
      return forwardedTerm(`${original.input.name}()`, original.id);
    if (original.kind === "element" && outer.has(original.loop)) return element(original.loop);
    // A forward is another handler, and shares no opaque term with its original.
    return mapSubterms(original.kind === "opaque" ? { ...original } : original, term);
  });
  return {
    term,
    cell,
    access: (original) =>
      cached(accesses, original, () => {
        const translated = cell(original.cell);
        return translated === original.cell ? original : { ...original, cell: translated };
      }),
    isHere: (access) => retained.has(access),
    nodes: new Map(slice.references.map(({ name, field }) => [field, nodeOf(slice, name)])),
  };
}

function element(loop: number): Term {
  return forwardedTerm("element", loop);
}

function nodeOf({ region }: PlacedSlice["slice"], name: string): Term {
  const term = region.uses.find((use) => use.name === name)?.term;
  return term?.kind === "element" ? element(term.loop) : forwardedTerm(name, 0);
}

/**
 * Returns the term for a forwarded value, which `number` identifies. The downstream component does not know the state
 * that the value was read from: another activation with the same message and sender may forward a different value.
 */
function forwardedTerm(name: string, number: number): Term {
  const args: readonly Term[] = [{ kind: "payload", path: [] }, { kind: "sender" }, { kind: "literal", value: number }];
  return { kind: "pure", op: { kind: "forwarded", name }, args, display: name, injective: false };
}

function translateEffect(effect: Effect, view: View, isInside: (span: Span) => boolean): Effect {
  const guard = effect.guard
    .filter(({ span }) => isInside(span))
    .map((condition): Condition => ({ ...condition, term: view.term(condition.term) }));
  const loops = effect.loops
    ?.filter(({ span }) => isInside(span))
    .map(({ variable, span }) => ({ variable: { ...variable, of: view.term(variable.of) }, span }));
  const mapped = {
    ...mapEffect(effect, view.term, view.cell),
    ...(loops && { loops }),
    guard,
    reads: effect.reads.filter(view.isHere).map(view.access),
  };
  if (mapped.kind !== "send" || mapped.destination.kind !== "all") return mapped;
  const { field } = mapped.destination;
  const id = view.nodes.get(field);
  return id === undefined ? mapped : { ...mapped, destination: { kind: "one", field, id } };
}

function mapCell(cell: Cell, map: (term: Term) => Term): Cell {
  const keys = cell.keys.map(map);
  return keys.every((key, i) => key === cell.keys[i]) ? cell : { ...cell, keys };
}
