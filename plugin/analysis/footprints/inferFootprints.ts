/**
 * Infers the footprint of each handler: the cells of mutable state that it reads and writes, also through helpers.
 *
 * This handler reads `totals[m.from]` and writes `totals[m.to]`. If no handler changes `rate`, that field is
 * configuration, and its read is no access:
 *
 *     @On() convert(m: { from: string; to: string }) {
 *       this.totals.set(m.to, (this.totals.get(m.from) ?? 0) * this.rate);
 *     }
 *
 * The list is incomplete for a handler with opaque code, such as a call of `eval`, which may touch all state.
 */
import { hasKind } from "../../model/reason.ts";
import {
  usesDrawn,
  timerCell,
  type Access,
  type Effect,
  type OpaqueConstruct,
  type TimerEffect,
  type WriteOperation,
} from "../../model/effect.ts";
import {
  effectsIn,
  findHandler,
  findStateField,
  type Handler,
  type Protocol,
  type Role,
} from "../../model/protocol.ts";
import { cellsRead, memoise, sameTerm, type Cell, type Term } from "../../model/term.ts";
import { isSameSpan, type Span } from "../../model/span.ts";

export interface StateAccess {
  readonly handler: string;
  readonly cell: Cell;
  /** Undefined for a read. */
  readonly write: WriteOperation | undefined;
  readonly span: Span;
  /**
   * The code names one entry. The access covers the field only because the entry's object may be stored elsewhere too.
   */
  readonly isAliased?: true;
  /** The code only reads a value that the constructor has drawn, which counts as a write. */
  readonly isDrawn?: true;
}

export interface Footprint {
  readonly role: string;
  readonly handler: string;
  readonly accesses: readonly StateAccess[];
  /** All fields that the handler uses, including configuration. */
  readonly uses: readonly string[];
  /** The methods and accessors that the handler uses. */
  readonly methods?: readonly string[];
  /** The opaque code in the handler. If there is any, the handler may touch all state, and `accesses` is incomplete. */
  readonly opaque: readonly OpaqueConstruct[];
}

export interface EffectFootprint {
  readonly reads: readonly Access[];
  readonly writes: Cell | undefined;
}

/** Infers the footprints of the handlers of all internal roles. */
export function inferFootprints(protocol: Protocol): readonly Footprint[] {
  return protocol.roles
    .filter((role) => !role.external)
    .flatMap((role) => role.handlers.map((handler) => inferFootprint(role, handler)));
}

const footprintsOf = memoise((role: Role) => memoise((handler: Handler) => makeFootprint(role, handler)));

/**
 * Infers the footprint of a handler, including its helpers. The result is cached, because rules request it thousands of
 * times.
 */
export function inferFootprint(role: Role, handler: Handler): Footprint {
  return footprintsOf(role)(handler);
}

/** Lists the accesses of the handler with this name. */
export function accessesBy(role: Role, name: string): readonly StateAccess[] {
  const handler = findHandler(role, name);
  return handler === undefined ? [] : inferFootprint(role, handler).accesses;
}

/** Lists the mutable fields that any of these handlers touches. */
export function usedFields(role: Role, handlers: readonly Handler[]): readonly string[] {
  return [...new Set(handlers.flatMap((handler) => stateFields(inferFootprint(role, handler))))];
}

function makeFootprint(role: Role, handler: Handler): Footprint {
  const { body } = handler;
  const fields = new Set(role.fields.map((field) => field.name));
  const base = { role: role.name, handler: handler.name };
  if (body === undefined) {
    const unseen = { why: "a handler whose body is not part of the program", span: handler.nameSpan };
    return { ...base, accesses: [], uses: [...fields], opaque: [...role.opaque, unseen] };
  }
  const writes = body.effects.flatMap((effect) => {
    const write = writeOf(effect);
    return write === undefined ? [] : [{ ...write, span: effect.span }];
  });
  // A replacement of a collection conflicts with every access to its entries, so fetching the collection adds no
  // conflict.
  const isImplied = ({ onlyLocates, cell: { field } }: Access): boolean => {
    const is = onlyLocates && findStateField(role, field)?.is;
    const isCollection = is?.kind === "state" && (is.shape.kind === "map" || is.shape.kind === "set");
    return isCollection && [...body.reads, ...writes].some(({ cell }) => cell.field === field && cell.keys.length > 0);
  };
  const reads = [
    ...body.reads.filter((read) => !isImplied(read)),
    ...body.effects.flatMap((effect) => inferEffectFootprint(effect).reads),
  ];
  const isAliased = ({ cell, span }: StateAccess): boolean =>
    cell.keys.length === 0 &&
    body.inexact.some((construct) => hasKind(construct.why, "aliased") && isSameSpan(construct.span, span));
  const accesses = [
    ...distinct(reads).map(({ cell, span }) => ({ handler: handler.name, cell, write: undefined, span })),
    ...[...writes, ...firings(role, handler)].map(({ cell, operation, span }) => ({
      handler: handler.name,
      cell,
      write: operation,
      span,
    })),
  ]
    .filter(({ cell }) => isState(role, cell.field))
    .map((access): StateAccess => (isAliased(access) ? { ...access, isAliased: true } : access))
    .map((access): StateAccess => (usesDrawn(body, access.span) ? { ...access, isDrawn: true } : access));
  const touched = accesses.map(({ cell }) => cell.field.split(".")[0] ?? cell.field);
  return {
    ...base,
    accesses,
    uses: [...new Set([...body.members.filter((member) => fields.has(member)), ...touched])],
    methods: body.members.filter((member) => !fields.has(member) && member !== handler.name),
    opaque: [...role.opaque, ...body.opaque],
  };
}

/**
 * Infers the cells that an effect reads and writes, including reads in its terms for which lowering recorded no access.
 */
export const inferEffectFootprint = memoise((effect: Effect): EffectFootprint => {
  const named = new Set(effect.reads.map(({ cell }) => cell.field));
  const unnamed = [...new Set(termsOf(effect).flatMap(cellsRead))]
    .filter((cell) => !named.has(cell.field))
    .map((cell) => ({ cell, span: effect.span }));
  return { reads: [...effect.reads, ...unnamed], writes: writeOf(effect)?.cell };
});

interface Write {
  readonly cell: Cell;
  readonly operation: WriteOperation;
}

/**
 * Returns the write that an effect makes to shared state. Handlers cannot read a journal, so an append is not a write.
 */
export function writeOf(effect: Effect): Write | undefined {
  switch (effect.kind) {
    case "write":
      return { cell: effect.cell, operation: effect.operation };
    case "timer":
      return {
        cell: timerCell(effect.field, effect.timer, effect.key),
        operation: effect.operation === "set" ? "set" : "delete",
      };
    case "send":
    case "append":
      return undefined;
  }
}

/**
 * Models the firing of a one-shot timer as a deletion of its pending entry. The entry is keyed by the timer's key,
 * unless some handler sets or clears the timer without a key.
 */
function firings(role: Role, { trigger, nameSpan }: Handler): readonly (Write & { readonly span: Span })[] {
  if (trigger.kind !== "after") return [];
  const { timer } = trigger;
  const uses = role.handlers
    .flatMap(effectsIn)
    .filter((effect): effect is TimerEffect => effect.kind === "timer" && effect.timer === timer);
  const key: Term | undefined = isArmedByKey(uses) ? { kind: "timerKey" } : undefined;
  const fields = role.fields.filter(({ is }) => is.kind === "timers" && is.names.includes(timer));
  return fields.map(({ name }) => ({ cell: timerCell(name, timer, key), operation: "delete", span: nameSpan }));
}

function isArmedByKey(uses: readonly TimerEffect[]): boolean {
  return uses.length > 0 && uses.every(({ key }) => key !== undefined);
}

/** Lists the mutable fields that a footprint touches. */
export function stateFields(footprint: Footprint): readonly string[] {
  return [...byField(footprint.accesses).keys()];
}

export const byField = memoise((accesses: readonly StateAccess[]): ReadonlyMap<string, readonly StateAccess[]> =>
  Map.groupBy(accesses, ({ cell }) => cell.field),
);

/** Tests whether a field is mutable state. An unknown field counts as state. */
export function isState(role: Role, name: string): boolean {
  const field = findStateField(role, name);
  return field === undefined || field.is.kind === "state";
}

/** Lists the terms in an effect's guard and operands. */
export function termsOf(effect: Effect): readonly Term[] {
  const guards = effect.guard.map(({ term }) => term);
  switch (effect.kind) {
    case "write":
      return [...guards, ...effect.cell.keys, ...(effect.value === undefined ? [] : [effect.value])];
    case "send": {
      const { destination, payload } = effect;
      return [
        ...guards,
        ...(destination.kind === "one" ? [destination.id] : []),
        ...(payload === undefined ? [] : [payload]),
      ];
    }
    case "append":
      return [...guards, ...(effect.value === undefined ? [] : [effect.value])];
    case "timer":
      return [...guards, ...[effect.key, effect.milliseconds].filter((term) => term !== undefined)];
  }
}

/** Keeps one access per span and cell. Lowering attaches the same access to every effect that depends on it. */
function distinct(accesses: readonly Access[]): readonly Access[] {
  const seen = new Map<string, Cell[]>();
  return [...new Set(accesses)].filter(({ cell, span }) => {
    const site = JSON.stringify([span.file, span.start, span.end, cell.field, cell.aspect, cell.keys.length]);
    const cells = seen.get(site) ?? [];
    const isSame = ({ keys }: Cell): boolean =>
      keys.every((key, i) => key === cell.keys[i] || sameTerm(key, cell.keys[i] as Term));
    if (cells.some(isSame)) return false;
    seen.set(site, cells);
    cells.push(cell);
    return true;
  });
}
