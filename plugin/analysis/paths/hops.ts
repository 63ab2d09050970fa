/** Describes the instances through which an activation passes inside its node. Only equal paths keep an order. */
import { rotates, runEverywhere, type Component, type Forward, type KeySegment } from "../../model/component.ts";
import type { SendEffect } from "../../model/effect.ts";
import { lookUp } from "../../model/lookUp.ts";
import type { Handler } from "../../model/protocol.ts";
import { sameTerm, type Term } from "../../model/term.ts";

export interface Hop {
  readonly component: Component;
  /**
   * The routing key that selects the partition, which is empty for the first or only one.
   *
   * - `any`: one instance that no key predicts.
   * - `each`: every partition sends its own messages.
   * - `sealed`: every partition sends a fragment.
   */
  readonly at: readonly Term[] | "any" | "each" | "sealed" | "coordinator";
  readonly forward?: Forward | undefined;
}

/** Terms of two activations that are known to have equal values. */
export type Equalities = readonly (readonly [Term | undefined, Term | undefined])[];

/** Lists the front, if there is one, and the component at which a handler's message enters. */
export function hopsTo(components: readonly Component[], handler: Handler, output = ""): readonly Hop[] {
  const fronts = components.filter(({ ahead }) => ahead?.handlers.includes(handler.name));
  const entries = components.filter(({ handlers }) => handlers.includes(handler.name));
  return [...fronts, ...entries].map((component) => ({ component, at: placeOf(component, handler, output) }));
}

/** Lists the hops up to the instance that performs a send or, without one, replies. */
export function hopsOfOutput(
  components: readonly Component[],
  handler: Handler,
  send: SendEffect | undefined,
  receiver: string,
): readonly Hop[] {
  const output = send === undefined ? "reply" : `${receiver}.${send.message}`;
  const performs = ({ effects, yields, handOff }: Forward): boolean =>
    send === undefined ? yields !== undefined || handOff?.replies !== undefined : effects.includes(send.id);
  const forwarded = components.flatMap((component) =>
    component.forwards
      .filter((forward) => forward.handler === handler.name && performs(forward))
      .map((forward) => ({ component, forward, at: placeOf(component, handler, output, forward) })),
  );
  return [...hopsTo(components, handler, output), ...forwarded];
}

function placeOf(component: Component, handler: Handler, output: string, forward?: Forward): Hop["at"] {
  const { partitioning } = component;
  const { name } = forward ?? handler;
  if (partitioning === undefined) return [];
  const everywhere = lookUp(runEverywhere(partitioning), name);
  if (everywhere !== undefined) {
    const kind = everywhere.isPerEntry === true ? "each" : (lookUp(everywhere.sends, output)?.kind ?? "once");
    return kind === "once" ? [] : kind;
  }
  const borrowing = lookUp(partitioning.replication?.borrowing?.handlers, name);
  if (borrowing !== undefined) return borrowing.escalates === undefined ? "coordinator" : "any";
  if (forward === undefined && handler.trigger.kind === "after" && handler.trigger.key) return [{ kind: "timerKey" }];
  if (forward === undefined && handler.trigger.kind === "recover") return "each";
  const key = lookUp(partitioning.keys, name) ?? [];
  return key.length === 0 && rotates(component, name) ? "any" : key.map(termOf);
}

function termOf(segment: KeySegment): Term {
  if (segment.kind === "column") return { kind: "payload", path: segment.path };
  if (segment.kind !== "applied") return segment;
  return { kind: "pure", name: segment.name, args: segment.args.map(termOf), injective: false };
}

/** Finds the first place at which two paths may part. One of the hops is undefined if that path has ended. */
export function findFork(
  one: readonly Hop[],
  other: readonly Hop[],
  isSameInstance: (a: Hop, b: Hop) => boolean,
): readonly [Hop | undefined, Hop | undefined] | undefined {
  for (let i = 0; i < Math.max(one.length, other.length); i++) {
    const [a, b] = [one[i], other[i]];
    if (a === undefined || a.component !== b?.component || !isSameInstance(a, b)) return [a, b];
  }
  return undefined;
}

/** Tests whether two hops at one component reach the same instance. */
export function meet({ at: one }: Hop, { at: other }: Hop, equalities: Equalities): boolean {
  const areEqual = (a: Term, b: Term): boolean =>
    equalities.some(([left, right]) => left && right && sameTerm(a, left) && sameTerm(b, right)) ||
    (a.kind === "literal" && sameTerm(a, b)) ||
    (a.kind === "pure" && b.kind === "pure" && a.name === b.name && areAllEqual(a.args, b.args));
  const areAllEqual = (a: readonly Term[], b: readonly Term[]): boolean =>
    a.length === b.length && a.every((term, i) => areEqual(term, b[i] as Term));
  if (typeof one !== "string" && typeof other !== "string") return areAllEqual(one, other);
  return one === other && (one === "coordinator" || one === "sealed");
}
