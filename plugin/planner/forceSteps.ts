/**
 * Builds refused steps as a naive compiler would: code runs where the plan puts it, with a private replica of every
 * field that it uses. Only tests use this, to show that the verifier catches the rewrites that the rules refuse.
 */
import { capture } from "../analysis/slicing/captures.ts";
import { lookUp } from "../model/lookUp.ts";
import type { Exact } from "../model/exact.ts";
import { inferSlices, smallestStatements, type Slice, type Slices } from "../analysis/slicing/inferSlices.ts";
import { inferFootprint, stateFields, writeOf } from "../analysis/footprints/inferFootprints.ts";
import { findRoutingProblem, routableKeys, toKeySegment } from "../analysis/keys/keyTerms.ts";
import type { Partitioning, RoutingKey } from "../model/component.ts";
import { sameTerm, termsWithin } from "../model/term.ts";
import type { Region } from "../model/effect.ts";
import { findHandler, movedEffects, type Handler, type Protocol, type Role } from "../model/protocol.ts";
import { forceBorrowing } from "../rules/partitioning/borrowing.ts";
import { cutFragments } from "../rules/decoupling/handOff.ts";
import { tryBroadcasts } from "../rules/partitioning/broadcasts.ts";
import { orderedPartitioning } from "../rules/partitioning/orderedPartitioning.ts";
import { forceReplication } from "../rules/partitioning/partialPartitioning.ts";
import {
  statefulFragments,
  continuingFragments,
  type DecouplingStep,
  type HandlerSlice,
  type MovedFragment,
  type PartitioningStep,
} from "../rules/rule.ts";

const IN_ANY_ORDER = { channel: "reliable", commutes: true } as const;

/** Slices a refused step. Stateful forwards are unordered, and no output waits for them. */
export function forceStep(step: DecouplingStep): readonly HandlerSlice[] {
  const { protocol, role } = step;
  const stateful = statefulFragments(step);
  const [main] = step.others;
  return [
    ...cutFragments(step).slices,
    ...step.fragments
      .filter((fragment) => !continuingFragments(step).includes(fragment))
      .flatMap((fragment) =>
        forceSlices(protocol, role, fragment, step.owned).map((sliced): HandlerSlice =>
          stateful.includes(fragment) ? { ...sliced, ...IN_ANY_ORDER } : sliced,
        ),
      ),
    ...step.returned.flatMap((fragment) =>
      forceSlices(protocol, role, fragment).map((sliced): HandlerSlice => ({
        ...sliced,
        to: main?.name ?? "main",
        ...IN_ANY_ORDER,
      })),
    ),
  ];
}

/**
 * Slices the requested effects out of a handler. If no proper slice exists, this falls back in order to: reading
 * private replicas instead of hoisting; moving the whole handler; moving the smallest statement around each effect.
 */
export function forceSlices(
  protocol: Protocol,
  role: Role,
  fragment: MovedFragment,
  owned: readonly string[] = [],
): readonly HandlerSlice[] {
  const handler = findHandler(role, fragment.handler);
  if (handler?.body === undefined) return [];
  const { effects } = handler.body;
  // A forced rewrite needs no proof, so it may slice a summary.
  const assumed = handler as Exact<Handler>;
  const infer = (ids: readonly number[], fields: readonly string[]): Slices =>
    inferSlices(protocol, role, assumed, ids, fields);
  const changed = movedEffects(role, fragment).flatMap((effect) => writeOf(effect)?.cell.field ?? []);
  const proper = infer(fragment.effects, [...owned, ...changed]);
  const unsafe = proper.refused.flatMap(({ blocker }) => (blocker.kind === "late-throw" ? [blocker.slice] : []));
  if (unsafe.length === proper.refused.length)
    return [...proper.slices, ...new Set(unsafe)].map((slice) => ({ handler: handler.name, slice }));

  const allFields = stateFields(inferFootprint(role, handler));
  const naive = infer(fragment.effects, allFields);
  const whole = infer(
    effects.map(({ id }) => id),
    allFields,
  );
  // A private replica cannot replace a local that is declared in one component and used in the other.
  const splitsDeclaration = naive.refused.some(({ blocker }) => blocker.kind === "assigns" && declares(blocker));
  const found = [naive, ...(splitsDeclaration ? [whole] : [])].find(({ refused }) => refused.length === 0);
  const slices = found?.slices ?? [
    ...proper.slices,
    ...smallestStatements(
      handler,
      proper.refused.flatMap(({ effect }) => (effect.kind === "read" ? [] : effect.id)),
    ).map((region) => sliceVerbatim(region)),
  ];
  return slices.map((slice) => ({ handler: handler.name, slice }));
}

function declares({ name, region }: { readonly name: string; readonly region: Region }): boolean {
  return [region, ...region.children].some((statement) => statement.declares.includes(name));
}

/** Returns a slice that captures all locals of a statement and hoists nothing. */
function sliceVerbatim(region: Region): Slice {
  const uses = region.uses.filter(({ binding }) => binding !== "sender");
  return { region, whole: false, effects: region.effects, ...capture(uses), hoisted: [] };
}

/**
 * Partitions a refused step: with replicated state if replication was refused, and otherwise by the requested keys. A
 * message that lacks its key goes to the first partition.
 */
export function forcePartitioning(step: PartitioningStep): Partitioning {
  const broadcasting = orderedPartitioning.concerns(step) ? tryBroadcasts(step, orderedPartitioning.name) : undefined;
  return broadcasting?.outcome ?? forceBorrowing(step) ?? forceReplication(step) ?? partitionAsRequested(step);
}

/** A service names no key. With all of its calls in the first partition, it would behave like the original. */
function likeliestKey(role: Role, handler: Handler): RoutingKey {
  const accessed = inferFootprint(role, handler).accesses.flatMap(({ cell }) =>
    cell.keys.flatMap((key) => termsWithin(key)),
  );
  const columns = routableKeys(handler);
  const key = columns.find((column) => accessed.some((term) => sameTerm(term, column))) ?? columns[0];
  return key === undefined ? [] : [toKeySegment(key)];
}

function partitionAsRequested(step: PartitioningStep): Partitioning {
  const keyOf = (name: string, handlerName: string): RoutingKey => {
    // A stateful forward also has the columns that it carries.
    const handler = findHandler(step.role, name) ?? findHandler(step.original, handlerName);
    if (handler === undefined) return [];
    if (step.by === undefined) return step.original.isService === true ? likeliestKey(step.role, handler) : [];
    const requested =
      step.by.kind === "everywhere"
        ? step.by.key
        : (lookUp(step.by.keys, name) ?? lookUp(step.by.keys, handlerName) ?? []);
    return requested.every((term) => findRoutingProblem(handler, term)?.kind !== "missing")
      ? requested.map(toKeySegment)
      : [];
  };
  const messages = step.handlers.filter((name) => findHandler(step.original, name)?.trigger.kind === "message");
  return {
    partitions: step.partitions,
    keys: Object.fromEntries([
      ...messages.map((name) => [name, keyOf(name, name)] as const),
      ...[...step.forwards, ...step.fragments].map(({ name, handler }) => [name, keyOf(name, handler)] as const),
    ]),
    positions: {},
  };
}
