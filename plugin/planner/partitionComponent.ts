/** Decides the partitioning of a component from the code that runs in it. */
import { accessesBy, type StateAccess } from "../analysis/footprints/inferFootprints.ts";
import { projectComponent } from "../analysis/slicing/projectComponent.ts";
import type { Diagnostic } from "../diagnostics/diagnostic.ts";
import { lookUp } from "../model/lookUp.ts";
import type { Forward, Partitioning, Proof } from "../model/component.ts";
import { forwardedColumns } from "../analysis/slicing/forwardedColumns.ts";
import { findHandler, type Protocol, type Role } from "../model/protocol.ts";
import type { RequestedComponent } from "../model/requestedPlan.ts";
import { isSameSpan } from "../model/span.ts";
import { blameNonLocalAccesses } from "../rules/partitioning/blameNonLocalAccesses.ts";
import type { PartitioningStep } from "../rules/rule.ts";
import { partitioningRules } from "../rules/rules.ts";
import { withOtherRefusals } from "./decideStep.ts";
import type { ComponentDraft } from "./draft.ts";
import { forcePartitioning } from "./forceSteps.ts";
import { validateKeys } from "./validateKeys.ts";
import { handlersNamed } from "../model/variants.ts";
import { findRoutingProblem } from "../analysis/keys/keyTerms.ts";

export interface PartitionedComponent {
  readonly partitioning: Partitioning | undefined;
  readonly proofs: readonly Proof[];
  readonly diagnostics: readonly Diagnostic[];
}

export const NOT_PARTITIONED: PartitionedComponent = { partitioning: undefined, proofs: [], diagnostics: [] };

interface PartitionOptions {
  readonly force?: boolean;
  /** An author will read the refusals, so the search for their cause is worth another analysis. */
  readonly explains?: boolean;
}

export function partitionComponent(
  protocol: Protocol,
  role: Role,
  draft: ComponentDraft,
  forwards: readonly Forward[],
  { force = false, explains = false }: PartitionOptions = {},
): PartitionedComponent {
  const { request, name, left } = draft;
  if (request?.into === undefined) return NOT_PARTITIONED;
  const by = keysOfVariants(role, request.by, [...draft.handlers, ...forwards.map(({ handler }) => handler)]);
  const misnamed = validateKeys(role, { ...request, by }, draft.handlers, forwards);
  if (misnamed.length > 0) return { ...NOT_PARTITIONED, diagnostics: misnamed };
  // A stateful forward must be routed by the key of its state. A forward that only sends can have any key.
  const fragments = forwards.filter(({ channel }) => channel !== undefined);
  const forwarded = draft.forwarded.flatMap(({ handler, slice }, i) => {
    const forward = forwards[i];
    return forward === undefined || !fragments.includes(forward) ? [] : [{ name: forward.name, handler, slice }];
  });
  // Every partition runs a recovery handler and forwards its moved sends, so the rules must check those too.
  const unseen = left.filter(({ handler }) => findHandler(role, handler)?.trigger.kind !== "recover");
  const step: PartitioningStep = {
    protocol,
    role: projectComponent(role, { handlers: draft.handlers, left: unseen, forwarded }),
    original: role,
    component: name,
    handlers: [...draft.handlers, ...fragments.map((forward) => forward.name)],
    forwards: forwards.filter((forward) => !fragments.includes(forward)),
    fragments,
    forwarding: [...left.map(({ handler }) => handler), ...Object.keys(draft.parks)],
    awaits: draft.awaits,
    by: withLocalKeys(role, keysOf(by, forwards), draft.handlers, forwards),
    borrows: request.borrows,
    order: request.order,
    partitions: request.into.partitions,
    request: request.into.span,
  };
  const refusals: (readonly Diagnostic[])[] = [];
  for (const rule of partitioningRules.filter((candidate) => candidate.concerns(step))) {
    const verdict = rule.decide(step);
    if (verdict.kind === "proved") {
      return { partitioning: verdict.outcome, proofs: [verdict.proof], diagnostics: [] };
    }
    // The refusal of a rule that nearly holds is more useful than that of an earlier, stricter rule.
    if (verdict.nearMiss === true) refusals.unshift(verdict.refusals);
    else refusals.push(verdict.refusals);
    if (verdict.isFinal === true) break;
  }
  const closest = refusals.find(({ length }) => length > 0) ?? [];
  const own = withOtherRefusals(explains ? blameNonLocalAccesses(step, closest) : closest, refusals);
  const diagnostics = explains ? withoutTakenFields(step, draft, own) : own;
  return { partitioning: force ? forcePartitioning(step) : undefined, proofs: [], diagnostics };
}

/**
 * A plan with `moves: ["store"]` may move whole handlers, and with them a field `view` that could stay behind. If a
 * refusal blames such a field, this returns the refusals of the split that leaves it.
 */
function withoutTakenFields(
  { protocol, original, role }: PartitioningStep,
  { narrowest }: ComponentDraft,
  refusals: readonly Diagnostic[],
): readonly Diagnostic[] {
  if (narrowest === undefined) return refusals;
  const { draft, forwards } = narrowest;
  const accessesOf = (code: Role): readonly StateAccess[] =>
    code.handlers.flatMap(({ name }) => accessesBy(code, name));
  const forwarded = draft.forwarded.map((moved, i) => ({ ...moved, name: forwards[i]?.name ?? moved.handler }));
  const owned = new Set(accessesOf(projectComponent(original, { ...draft, forwarded })).map(({ cell }) => cell.field));
  const blamesTaken = accessesOf(role).some(
    ({ cell, span }) => !owned.has(cell.field) && refusals.some((refusal) => isSameSpan(refusal.span, span)),
  );
  if (!blamesTaken) return refusals;
  const { diagnostics } = partitionComponent(protocol, original, draft, forwards, { explains: true });
  return diagnostics.length > 0 ? diagnostics : refusals;
}

/**
 * Gives the key of a method to those of its variants among `handlers` that have its columns, and no key of their own.
 */
function keysOfVariants(
  role: Role,
  by: RequestedComponent["by"],
  handlers: readonly string[],
): RequestedComponent["by"] {
  if (by?.kind !== "perHandler") return by;
  const keys = Object.entries(by.keys).flatMap(([name, key]) => {
    const here = handlersNamed(role, name).filter((variant) => handlers.includes(variant.name));
    const fitting = here.filter((variant) =>
      key.every((segment) => findRoutingProblem(variant, segment)?.kind !== "missing"),
    );
    const keyed = [fitting, here].find(({ length }) => length > 0) ?? [{ name }];
    return keyed.map((variant) => [variant.name, lookUp(by.keys, variant.name) ?? key] as const);
  });
  return { ...by, keys: Object.fromEntries(keys) };
}

/** Extends per-handler keys to the forwards of each handler. */
function keysOf(by: RequestedComponent["by"], forwards: readonly Forward[]): RequestedComponent["by"] {
  if (by?.kind !== "perHandler") return by;
  const more = forwards.flatMap(({ name, handler }) => {
    const key = lookUp(by.keys, name) ?? lookUp(by.keys, handler);
    return key === undefined ? [] : [[name, key] as const];
  });
  return { ...by, keys: { ...by.keys, ...Object.fromEntries(more) } };
}

/**
 * Resolves a key that names both a column of the message and a local that a forward carries. The name means the local
 * unless the forward carries the message too. The rules check the key either way.
 */
function withLocalKeys(
  role: Role,
  by: RequestedComponent["by"],
  handlers: readonly string[],
  forwards: readonly Forward[],
): RequestedComponent["by"] {
  if (by === undefined) return undefined;
  const keys =
    by.kind === "perHandler"
      ? by.keys
      : Object.fromEntries([...handlers, ...forwards.map(({ name }) => name)].map((name) => [name, by.key]));
  const resolved = forwards.flatMap((forward) => {
    const [handler, key] = [findHandler(role, forward.handler), lookUp(keys, forward.name)];
    if (handler === undefined || key === undefined || forward.live.some(({ binding }) => binding === "payload"))
      return [];
    const hiding = forwardedColumns(handler, forward).filter(({ column, carrier }) => column.path.join() !== carrier);
    const local = key.map((segment) => {
      const found = hiding.find(({ carrier }) => segment.kind === "payload" && segment.path.join() === carrier);
      return found === undefined ? segment : ({ kind: "payload", path: found.column.path } as const);
    });
    return local.every((segment, i) => segment === key[i]) ? [] : [[forward.name, local] as const];
  });
  return resolved.length === 0
    ? by
    : { kind: "perHandler", span: by.span, keys: { ...keys, ...Object.fromEntries(resolved) } };
}
