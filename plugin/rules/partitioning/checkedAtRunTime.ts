/**
 * `checked: "at run time"` partitions a role with opaque code. The ownership check enforces what co-hashing would
 * prove.
 *
 * Precondition:
 * - The component is the whole role, and only handlers of messages and of one-shot timers are opaque.
 * - The role is confined (core/initialisation/confinement.ts). Its code reaches no state but through `this`, since all
 *   else is frozen, stateless or declared `pure`, and every partition starts from the same values.
 * - The accesses that the analysis has found meet the precondition of dependencies. Each entry's owner is a function
 *   that the runtime can evaluate, and only fixed names lead to a partitioned collection.
 * - The protocol has no `@Fifo` handler, to which opaque code could send.
 *
 * The instances track all state. An activation may access a partitioned collection only under its routing key, and may
 * write nothing else: no other field, no container above the key, and no object that a constant holds or that initial
 * entries share. Any other access is a fault, which the host undoes. An object that an activation creates is therefore
 * reachable only from the entries and continuations of its key, whatever aliases, closures or `#` members lead to it.
 *
 * τ(a) is the instant at which a ran, if it has committed.
 * - Conflict order. Two committed activations that conflict have accessed the entries of one key, and so have run in
 *   sequence on one partition.
 * - Causal and external order are as in co-hashing, and there is no channel order.
 *
 * An activation that is undone is a message that the original has lost, except that its asker learns of it. The
 * compiler does not exclude such failures, so the plan must ask for this rule, and the verifier reports each that it
 * meets. Opaque code may tell a restored object from the stored one, so the partitions restart together.
 */
import { keyScopeOf } from "../../analysis/dependencies/keyScope.ts";
import { inferFootprint } from "../../analysis/footprints/inferFootprints.ts";
import { names } from "../../analysis/quote.ts";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { explainOpaque } from "../../diagnostics/explainOpaque.ts";
import type { Partitioning, Proof } from "../../model/component.ts";
import type { Access, OpaqueConstruct } from "../../model/effect.ts";
import { lookUp } from "../../model/lookUp.ts";
import type { Field, Handler, Role } from "../../model/protocol.ts";
import { isCheckable } from "../../model/reason.ts";
import { isSameSpan } from "../../model/span.ts";
import { mayOverlap, termsWithin, type Cell, type Term } from "../../model/term.ts";
import type { PartitioningRule, PartitioningStep, Verdict } from "../rule.ts";
import { dependencies } from "./dependencies.ts";
import { partitionByKeys } from "./partitionByKeys.ts";
import { refusePartitionedFifo } from "./refusals/partitionedFifo.ts";
import { refuse } from "./refusals/refusal.ts";

type Collections = { readonly [field: string]: number };

const OFFER = 'Or add `checked: "at run time"` to the component, so that an activation fails if it leaves its key.';

export const checkedAtRunTime: PartitioningRule = {
  name: "co-hashing, checked at run time",
  concerns: (step) => step.original.confinement !== undefined && opaqueHandlers(step).length > 0,
  decide: (step) => {
    const verdict = decideChecked(step);
    if (step.isChecked === true) return verdict.kind === "proved" ? verdict : { ...verdict, isFinal: true };
    const unchecked = verdict.kind === "proved" ? dependencies.decide(step) : undefined;
    if (unchecked?.kind !== "refused") return { kind: "refused", refusals: [] };
    const refusals = unchecked.refusals.map((error) => ({ ...error, help: `${error.help ?? ""} ${OFFER}` }));
    return { kind: "refused", refusals, isFinal: true };
  },
};

function opaqueHandlers({ role, handlers }: PartitioningStep): readonly string[] {
  const opaque = role.handlers.filter((handler) => inferFootprint(role, handler).opaque.length > 0);
  return handlers.filter((name) => opaque.some((handler) => handler.name === name));
}

function decideChecked(step: PartitioningStep): Verdict<Partitioning> {
  const { confinement } = step.original;
  const leak = findLeak(step);
  if (leak !== undefined || confinement === undefined || "leak" in confinement)
    return { kind: "refused", refusals: leak === undefined ? [] : [refuseLeak(step, leak)] };
  const role = withKnownAccesses(step.role, confinement.collections);
  const verdict = partitionByKeys({ ...step, role }, checkedAtRunTime.name, keyScopeOf(step));
  if (verdict.kind === "refused") return verdict;
  const { outcome } = verdict;
  const unchecked = findUncheckedKey(role, outcome);
  const refusals = unchecked === undefined ? refusePartitionedFifo(step, {}) : [refuseLeak(step, unchecked)];
  if (refusals.length > 0) return { kind: "refused", refusals };
  const presumed = Object.entries(confinement.collections).map(([field, depth]) => [field, [depth]] as const);
  const positions = { ...Object.fromEntries(presumed), ...outcome.positions };
  return {
    kind: "proved",
    proof: describeCheck(step, Object.keys(positions)),
    outcome: { ...outcome, positions, isChecked: true },
  };
}

function findLeak({ original, handlers, forwarding = [] }: PartitioningStep): OpaqueConstruct | undefined {
  const { confinement, opaque, nameSpan } = original;
  if (confinement !== undefined && "leak" in confinement) return confinement.leak;
  if (forwarding.length > 0 || original.handlers.some(({ name }) => !handlers.includes(name)))
    return { why: { what: "a role with several components", fix: "remove the other components" }, span: nameSpan };
  const keyless = original.handlers.filter(({ trigger }) => trigger.kind !== "message" && trigger.kind !== "after");
  const why = { what: "opaque code in a handler that has no key", fix: "replace this code" };
  return (
    opaque.find((construct) => !isCheckable(construct.why)) ??
    keyless.flatMap(({ body }) => body?.opaque ?? []).map(({ span }) => ({ why, span }))[0]
  );
}

/** Keeps the accesses of a role that may be conflicts, whatever its opaque code does. */
function withKnownAccesses(role: Role, collections: Collections): Role {
  const accesses = role.handlers.flatMap((handler) => inferFootprint(role, handler).accesses);
  const written = accesses.filter(({ write }) => write !== undefined).map(({ cell }) => cell);
  const depthOf = ({ field }: Cell): number | undefined => lookUp(collections, field);
  // Every field of an opaque role counts as state, but the runtime keeps `limit` and `store.limit` constant.
  const mayChange = (cell: Cell): boolean => depthOf(cell) === 0 || written.some((other) => mayOverlap(cell, other));
  const hasKnownKey = (cell: Cell): boolean => !cell.keys.slice(0, (depthOf(cell) ?? 0) + 1).some(isUnanalysed);
  const restrict = (handler: Handler): Handler => {
    const { body } = handler;
    if (body === undefined) return handler;
    // `Reflect.get(this.rows, m.id)` counts as a read of all rows, only because the analysis stops there.
    const isKnown = ({ cell, onlyLocates, span }: Access): boolean =>
      !onlyLocates &&
      !body.opaque.some((construct) => isSameSpan(construct.span, span)) &&
      mayChange(cell) &&
      hasKnownKey(cell);
    const effects = body.effects
      .filter((effect) => (effect.kind === "write" ? hasKnownKey(effect.cell) : effect.kind === "timer"))
      .map((effect) => ({ ...effect, guard: [], reads: [], value: undefined, milliseconds: undefined }));
    const known = { ...body, effects, reads: body.reads.filter(isKnown), opaque: [] };
    return handler.trigger.kind === "recover" ? handler : { ...handler, body: known };
  };
  // A collection has no known shape once opaque code has computed one of its keys.
  const fields = role.fields.map((field): Field => {
    const isBlurred = field.is.kind === "state" && field.is.shape.kind !== "map" && field.is.shape.kind !== "set";
    const shape = { kind: "map", value: { kind: "opaque" } } as const;
    return isBlurred && lookUp(collections, field.name) === 0 ? { ...field, is: { kind: "state", shape } } : field;
  });
  return { ...role, fields, opaque: [], handlers: role.handlers.map(restrict) };
}

function isUnanalysed(key: Term): boolean {
  return termsWithin(key).some((term) => term.kind === "opaque" && (term.inputs ?? term.input) === undefined);
}

/** Under `votes[round][key]`, opaque code could see which rounds its partition has, and the check would allow that. */
function findUncheckedKey(role: Role, { positions, unknownOwners = [] }: Partitioning): OpaqueConstruct | undefined {
  const isUnchecked = ({ field, keys }: Cell): boolean =>
    unknownOwners.includes(field) ||
    keys.slice(0, Math.max(0, ...(lookUp(positions, field) ?? []))).some(({ kind }) => kind !== "literal");
  const accesses = role.handlers.flatMap((handler) => inferFootprint(role, handler).accesses);
  const access = accesses.find(({ cell }) => isUnchecked(cell));
  const why = { what: "an entry whose first key does not give its routing key", fix: "partition by that key" };
  return access && { why, span: access.span };
}

function describeCheck(step: PartitioningStep, fields: readonly string[]): Proof {
  return {
    rule: checkedAtRunTime.name,
    statement: `An activation of \`${step.component}\` commits only if it has kept to the state of its routing key.`,
    facts: [
      `Riven cannot analyse ${names(opaqueHandlers(step))}, but has found no conflict.`,
      fields.length === 0
        ? "All state is constant."
        : `All state is constant, except for the entries of ${names(fields)}.`,
    ],
  };
}

function refuseLeak(step: PartitioningStep, leak: OpaqueConstruct): Diagnostic {
  const { construct, fix } = explainOpaque(leak);
  return refuse(step, {
    code: "RVN375",
    summary: "the run-time check cannot confine its opaque code",
    span: leak.span,
    label: `the check does not cover ${construct}`,
    scenario: ["opaque code could use this to give a result that depends on its partition, and nothing would fail."],
    help: `${fix}.`,
  });
}
