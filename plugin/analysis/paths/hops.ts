/**
 * Lists the instances through which an activation passes inside its node, and decides whether two activations pass
 * through the same ones. Only then do their messages keep their order. Take a role that is partitioned by `key`:
 *
 *     @On() put(m: { key: string; text: string }) { this.rows.set(m.key, m.text); this.log.noted(m); }
 *
 * The path of `put` has one hop, the partition at `m.key`. If `log` keeps the latest text for each `key`, the order of
 * two activations matters only when their keys are equal. That implies one path, and the plan is accepted.
 *
 * If `log` keeps the latest text of all, nothing says that the keys are equal. The paths may fork at the first hop, and
 * the plan is refused.
 */
import { rotates, runEverywhere, type Component, type Forward, type KeySegment } from "../../model/component.ts";
import { sortOf } from "../../model/comprehension.ts";
import type { SendEffect } from "../../model/effect.ts";
import { lookUp } from "../../model/lookUp.ts";
import { sameOperator } from "../../model/operator.ts";
import type { Handler } from "../../model/protocol.ts";
import { cellsRead, sameTerm, type Term } from "../../model/term.ts";
import type { Equalities } from "./commutation.ts";
import type { OutgoingMessage, ReceivingCode } from "./messages.ts";

export interface Hop {
  readonly component: Component;
  /**
   * The routing key that selects the partition, which is empty for the first or only one.
   *
   * - `any`: one instance that no key predicts.
   * - `sealed`: every partition sends a fragment.
   */
  readonly at: readonly Term[] | "any" | "sealed" | "coordinator";
  /** The message may wait here, in the queue of the entry that `at` names. */
  readonly isParked?: true;
}

/** The first hop at which two paths may part. A hop is undefined if its path has ended. */
export type Fork = readonly [Hop | undefined, Hop | undefined];

/** Lists the front through which a message passes, if there is one. A reply passes through none. */
export function hopsInFront(components: readonly Component[], { handler, request }: ReceivingCode): readonly Hop[] {
  const fronts = components.filter(({ ahead }) => request === undefined && ahead?.handlers.includes(handler.name));
  return fronts.map((component) => ({ component, at: instanceOf(component, handler) }));
}

/** Lists the hops within the component at which a handler's message enters. */
export function hopsAtEntry(
  components: readonly Component[],
  handler: Handler,
  output?: OutgoingMessage,
): readonly Hop[] {
  const component = components.find(({ handlers }) => handlers.includes(handler.name));
  if (component === undefined) return [];
  const entry: Hop = { component, at: instanceOf(component, handler, output) };
  const awaited = lookUp(component.parks, handler.name);
  return awaited === undefined ? [entry] : [entry, { component, at: awaited.key.map(termOf), isParked: true }];
}

/** Lists the paths from the entry of a handler to an instance that may perform one of its outputs. */
export function pathsOf(components: readonly Component[], output: OutgoingMessage): readonly (readonly Hop[])[] {
  const { handler } = output;
  const direct = hopsAtEntry(components, handler, output);
  const forwarded: (readonly Hop[])[] = [];
  for (const component of components) {
    for (const forward of component.forwards) {
      if (forward.handler !== handler.name || !performs(forward, output)) continue;
      forwarded.push([
        ...direct,
        ...hopsOfCallers(components, forward),
        { component, at: instanceOf(component, handler, output, forward) },
      ]);
    }
  }
  // The handler may return before it forwards.
  const mayStay = output.kind === "opaque" || (output.kind === "reply" && !output.receiver.external);
  return forwarded.length === 0 || mayStay ? [direct, ...forwarded] : forwarded;
}

/** No message enters at a stage, so its path begins at the component that calls it. */
function hopsOfCallers(components: readonly Component[], { from, callers }: Forward): readonly Hop[] {
  const senders = callers === undefined ? [] : components.filter(({ name }) => name === from);
  return senders.map((component) => ({ component, at: component.partitioning === undefined ? [] : "any" }));
}

function performs({ effects, yields, handOff }: Forward, output: OutgoingMessage): boolean {
  switch (output.kind) {
    case "send":
      return effects.includes(output.send.id);
    case "reply":
      return yields !== undefined || handOff?.replies !== undefined;
    case "opaque":
      return true;
  }
}

function instanceOf(component: Component, handler: Handler, output?: OutgoingMessage, forward?: Forward): Hop["at"] {
  const { partitioning } = component;
  const { name } = forward ?? handler;
  if (partitioning === undefined) return [];
  if (output?.kind === "send" && sendsForEachEntry(component, output, forward)) {
    const [loop] = loopsOverEntries(component, output.send);
    return loop?.isRoutingKey === true ? [loop.key] : "any";
  }
  const everywhere = lookUp(runEverywhere(partitioning), name);
  if (everywhere !== undefined) {
    if (output === undefined) return "coordinator";
    const kind = lookUp(everywhere.sends, nameOf(output))?.kind ?? "once";
    if (kind === "each" || output.kind === "opaque") return "any";
    return kind === "once" ? [] : kind;
  }
  const borrowing = lookUp(partitioning.replication?.borrowing?.handlers, name);
  if (borrowing !== undefined) return borrowing.escalates === undefined ? "coordinator" : "any";
  if (forward === undefined && handler.trigger.kind === "after" && handler.trigger.key) return [{ kind: "timerKey" }];
  if (forward === undefined && handler.trigger.kind === "recover") return "any";
  const key = lookUp(partitioning.keys, name) ?? [];
  return key.length === 0 && rotates(component, name) ? "any" : key.map(termOf);
}

function nameOf(output: OutgoingMessage): string {
  return output.kind === "send" ? `${output.receiver.name}.${output.send.message}` : "reply";
}

/** Tests whether every partition performs a send, each for its own entries. */
export function sendsForEachEntry({ partitioning }: Component, output: OutgoingMessage, forward?: Forward): boolean {
  if (partitioning === undefined) return false;
  const everywhere = lookUp(runEverywhere(partitioning), (forward ?? output.handler).name);
  if (everywhere === undefined) return forward === undefined && output.handler.trigger.kind === "recover";
  return everywhere.isPerEntry === true || lookUp(everywhere.sends, nameOf(output))?.kind === "each";
}

export interface LoopOverEntries {
  readonly field: string;
  /** The loop's variable. */
  readonly key: Term;
  readonly isRoutingKey: boolean;
  /** The rule for loans has checked that such a sort leaves no ties. */
  readonly isSorted: boolean;
}

/** Lists the loops around a send that visit the entries of several partitions. */
export function loopsOverEntries({ partitioning }: Component, send: SendEffect): readonly LoopOverEntries[] {
  const sorts = send.guard.filter(({ term, ofLoop }) => ofLoop === true && sortOf(term) !== undefined);
  return (send.loops ?? []).flatMap(({ variable }) => {
    if (variable.of.kind !== "read" || partitioning === undefined) return [];
    const { cell } = variable.of;
    const { field, keys } = cell;
    const positions = lookUp(partitioning.positions, field) ?? [];
    if (!positions.some((position) => position >= keys.length)) return [];
    const isComputed = lookUp(partitioning.owners, field) !== undefined || partitioning.unknownOwners?.includes(field);
    const isOnlyKey = positions.length === 1 && positions[0] === keys.length;
    const isSorted = sorts.some(({ term }) => cellsRead(term).includes(cell));
    return { field, key: variable, isRoutingKey: isOnlyKey && isComputed !== true, isSorted };
  });
}

function termOf(segment: KeySegment): Term {
  if (segment.kind === "column") return { kind: "payload", path: segment.path };
  if (segment.kind !== "applied") return segment;
  return { kind: "pure", op: segment.op, args: segment.args.map(termOf), injective: false };
}

/** Returns undefined if the equalities imply that two paths pass through the same instances. */
export function findFork(first: readonly Hop[], second: readonly Hop[], equalities: Equalities): Fork | undefined {
  for (let i = 0; i < Math.max(first.length, second.length); i++) {
    const [a, b] = [first[i], second[i]];
    if (a === undefined || b === undefined || !isSameInstance(a, b, equalities)) return [a, b];
  }
  return undefined;
}

function isSameInstance(first: Hop, second: Hop, equalities: Equalities): boolean {
  if (first.component !== second.component || first.isParked !== second.isParked) return false;
  if (typeof first.at === "string" || typeof second.at === "string")
    return first.at === second.at && first.at !== "any";
  return areAllEqual(first.at, second.at, equalities);
}

function areAllEqual(first: readonly Term[], second: readonly Term[], equalities: Equalities): boolean {
  return first.length === second.length && first.every((term, i) => areEqual(term, second[i] as Term, equalities));
}

export function areEqual(a: Term, b: Term, equalities: Equalities): boolean {
  for (const [left, right] of equalities) {
    if (left === undefined || right === undefined) continue;
    if (sameTerm(a, left) && sameTerm(b, right)) return true;
  }
  if (a.kind === "pure" && b.kind === "pure")
    return sameOperator(a.op, b.op) && areAllEqual(a.args, b.args, equalities);
  return a.kind === "literal" && sameTerm(a, b);
}
