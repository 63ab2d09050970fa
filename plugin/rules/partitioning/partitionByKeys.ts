/**
 * The decision procedure that all partitioning rules share. They differ only in the routing keys that they allow.
 *
 * Accepts `{ main: { by: "id", into: 2 } }` if every access has the routing key:
 *
 *     @Ask() buy(m: { id: string }) { this.rows.set(m.id, (this.rows.get(m.id) ?? 0) + 1); }
 *
 * Refuses it (RVN301) if all keys share a field:
 *
 *     @Ask() buy(m: { id: string }) { this.rows.set(m.id, ++this.count); }
 */
import type { KeyScope } from "../../analysis/dependencies/keyScope.ts";
import { isPrintable } from "../../analysis/dependencies/printableKey.ts";
import { toOwner } from "../../analysis/dependencies/ownership.ts";
import { inferKeys, type KeyAnalysis, type KeyPolicy } from "../../analysis/keys/inferKeys.ts";
import { allAccesses, keyProblem, type KeyProblem } from "../../analysis/keys/keyProblem.ts";
import { isRouteTerm, keySegmentOf, toKeySegment, type KeyTerm } from "../../analysis/keys/keyTerms.ts";
import { equationsOf } from "../../analysis/keys/partitionSchemes.ts";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { rootCauses } from "../../diagnostics/explainOpaque.ts";
import { distinct, distinctBy } from "../../model/lists.ts";
import { isSameReason } from "../../model/reason.ts";
import { lookUp } from "../../model/lookUp.ts";
import type { KeySegment, RoutingKey } from "../../model/component.ts";
import { findStateField } from "../../model/protocol.ts";
import { keyOf, overlap } from "../../model/span.ts";
import type { Partitioning } from "../../model/component.ts";
import { chooseKeys, positionsOf, type ChosenKeys, type RoutingBlocker } from "./chooseKeys.ts";
import { proveKeys } from "./proveKeys.ts";
import { refusePartitionedFifo } from "./refusals/partitionedFifo.ts";
import { refuseKey, refuseOpaquePartitioning, refuseMissingKey } from "./refusals/keyRefusals.ts";
import { verdict, type PartitioningStep, type Verdict } from "../rule.ts";

/** @param scope Allows functions as routing keys. Without it, only columns and the sender are considered. */
export function partitionByKeys(
  step: PartitioningStep,
  rule: string,
  scope: KeyScope | undefined,
  analysis: KeyAnalysis = inferKeys(step.role, step.handlers, scope),
): Verdict<Partitioning> & Pick<ChosenKeys, "policies"> {
  const opaque = distinct(rootCauses(analysis.opaque), isSameConstruct);
  if (opaque.length > 0)
    return { kind: "refused", refusals: opaque.map((why) => refuseOpaquePartitioning(step, why)), policies: [] };
  if (scope === undefined && requestsFunctions(step)) return { kind: "refused", refusals: [], policies: [] };
  const problem = keyProblem(step.role, step.handlers, scope);
  const chosen = chooseKeys(step, problem, analysis);
  const owners = ownersOf(problem, chosen);
  const refusals = [
    ...distinctDiagnostics([...chosen.blockers, ...owners.blockers].map((blocker) => refuseKey(step, blocker))),
    ...refusePartitionedFifo(step, chosen.keys),
  ];
  if (chosen.blockers.length === 0 && usesOnlyFirstPartition(step, chosen)) refusals.push(refuseMissingKey(step));
  const decided = verdict(refusals, () => ({
    proof: proveKeys(step, rule, problem, chosen, analysis),
    outcome: {
      partitions: step.partitions,
      keys: routesOf(chosen.keys),
      positions: positionsOf(chosen.policies),
      ...(Object.keys(owners.owners).length === 0 ? {} : { owners: owners.owners }),
      ...(Object.keys(chosen.draws).length === 0 ? {} : { draws: chosen.draws }),
      ...(owners.unknown.length === 0 ? {} : { unknownOwners: owners.unknown }),
    },
  }));
  return { ...decided, policies: chosen.policies };
}

/** Tests whether no message has a key, and none goes to each partition in turn. */
function usesOnlyFirstPartition({ by, forwards }: PartitioningStep, { draws, keys }: ChosenKeys): boolean {
  if (Object.values(draws).some(({ rotates }) => rotates)) return false;
  const rotatesCuts = by === undefined && forwards.some(({ handOff }) => handOff !== undefined);
  return !rotatesCuts && Object.values(keys).every((key) => key.length === 0);
}

function requestsFunctions({ by }: PartitioningStep): boolean {
  if (by === undefined) return false;
  const keys = by.kind === "everywhere" ? [by.key] : Object.values(by.keys);
  return keys.flat().some(({ kind }) => kind === "pure");
}

interface Owners {
  readonly owners: { readonly [field: string]: RoutingKey };
  readonly unknown: readonly string[];
  readonly blockers: readonly RoutingBlocker[];
}

/** Computes the function from entry keys to routing keys, for each field where it is not the identity. */
function ownersOf(problem: KeyProblem, { policies }: ChosenKeys): Owners {
  const indirect = Object.keys(positionsOf(policies)).filter((field) =>
    policies.flat().some(({ through }) => lookUp(through, field) !== undefined),
  );
  const found = indirect.map((field) => {
    const segments = policies.map((groups) => {
      const policy = groups.find(({ positions }) => lookUp(positions, field) !== undefined);
      return policy === undefined ? undefined : ownerOf(problem, policy, field);
    });
    const key = segments.flatMap((segment) => segment ?? []);
    return { field, key: key.length === segments.length ? key : undefined };
  });
  return {
    owners: Object.fromEntries(found.flatMap(({ field, key }) => (key === undefined ? [] : [[field, key] as const]))),
    unknown: found.flatMap(({ field, key }) => (key === undefined ? [field] : [])),
    blockers: found.flatMap(({ field, key }): readonly RoutingBlocker[] => {
      if (key !== undefined || findStateField(problem.role, field)?.durable !== true) return [];
      const access = allAccesses(problem).find(({ cell }) => cell.field === field);
      const route = access && policies[0]?.flatMap(({ keys }) => lookUp(keys, access.handler) ?? [])[0];
      return access === undefined || route === undefined ? [] : [{ kind: "owner-unknown", access, route }];
    }),
  };
}

function ownerOf(problem: KeyProblem, { positions, through }: KeyPolicy, field: string): KeySegment | undefined {
  const position = lookUp(positions, field) ?? 0;
  const ownership = lookUp(through, field);
  if (ownership === undefined) return { kind: "column", path: [String(position)] };
  const accesses = allAccesses(problem);
  for (const { cell, handler } of accesses.filter((access) => access.cell.field === field)) {
    const key = cell.keys[position];
    if (key === undefined) continue;
    const equations = equationsOf(problem, handler);
    const owner = toOwner(ownership, position, problem.handlers.get(handler), key, equations);
    if (owner !== undefined && isPrintable(owner)) return keySegmentOf(owner);
  }
  return undefined;
}

/**
 * Keeps one diagnostic per code and span, because one expression may make several accesses. A random key has one cause,
 * wherever it is used.
 */
function distinctDiagnostics(diagnostics: readonly Diagnostic[]): readonly Diagnostic[] {
  const causeOf = ({ code, span, scenario, label }: Diagnostic): string =>
    code === "RVN190" ? [code, label, ...scenario].join() : `${code} ${keyOf(span)}`;
  return distinctBy(diagnostics, causeOf);
}

/**
 * Tests whether two opaque constructs have one cause: one contains the other, or a handler repeats the same construct.
 */
function isSameConstruct(first: HandlerConstruct, other: HandlerConstruct): boolean {
  if (overlap(first.span, other.span)) return true;
  return first.handler === other.handler && isSameReason(first.why, other.why);
}

type HandlerConstruct = KeyAnalysis["opaque"][number];

/** Returns the keys that senders evaluate. One-shot timers need none, because they fire where they were armed. */
function routesOf(keys: { readonly [name: string]: readonly KeyTerm[] }): { readonly [name: string]: RoutingKey } {
  const routes = Object.entries(keys).filter(([, key]) => key.every(isRouteTerm));
  return Object.fromEntries(routes.map(([name, key]) => [name, key.filter(isRouteTerm).map(toKeySegment)] as const));
}
