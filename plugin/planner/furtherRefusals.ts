/**
 * The rules stop at the first kind of blocker of a partitioning. This file sets the blamed handlers aside and asks again,
 * so that the author learns of all the handlers that must change before changing one:
 *
 *     @Ask() open(m: { id: string }) { this.rows.set(m.id, ++this.serial); }                        // the rules' refusal
 *     @Ask() copy(m: { id: string; to: string }) { this.rows.set(m.to, this.rows.get(m.id) ?? 0); } // a further one
 *     @Ask() reopen(m: { id: string }) { this.rows.set(m.id, ++this.serial); }                      // only a note
 */
import { findMerges } from "../analysis/borrowing/mergedNumbers.ts";
import { accessesBy, inferFootprint } from "../analysis/footprints/inferFootprints.ts";
import { list, names } from "../analysis/quote.ts";
import { placesOf, type Diagnostic } from "../diagnostics/diagnostic.ts";
import type { WriteOperation } from "../model/effect.ts";
import { findRole, type Protocol, type Role } from "../model/protocol.ts";
import type { RequestedComponent, RequestedPlan } from "../model/requestedPlan.ts";
import { contains, overlap } from "../model/span.ts";
import { applyPlans } from "./applyPlans.ts";
import { siteOf, withCallSite } from "./callSites.ts";
import { findLegalKeys, refusedPartitioning } from "./legalKeys.ts";

/** Each round costs one application of the plan. */
const MAX_ROUNDS = 6;
const ASSIGNMENTS: readonly (WriteOperation | undefined)[] = ["set", "putIfAbsent"];

interface Blame {
  readonly handler: string;
  readonly refusal: Diagnostic;
}

/** Adds the further refusals of each component after its last one. Those that may share a cause are only named there. */
export function withFurtherRefusals(
  protocol: Protocol,
  plans: readonly RequestedPlan[],
  all: readonly Diagnostic[],
): readonly Diagnostic[] {
  return all.flatMap((diagnostic) => {
    const refused = refusedPartitioning(diagnostic, plans);
    const role = refused && findRole(protocol, refused.plan.role);
    if (refused === undefined || role === undefined) return [diagnostic];
    const { plan, component } = refused;
    const own = all.filter((error) => refusedPartitioning(error, plans)?.component === component);
    if (own.at(-1) !== diagnostic) return [diagnostic];
    const reported = blame(role, own);
    const further = findFurther(protocol, role, plan, component, reported);
    if (further.length === 0) return [diagnostic];
    const hasOneFix = findLegalKeys(protocol, plan, component).withoutKey;
    const shown = [...own];
    for (const { refusal } of hasOneFix ? [] : further)
      if (shown.every((earlier) => isIndependent(role, refusal, earlier))) shown.push(refusal);
    const doubtful = further.filter(({ refusal }) => !shown.includes(refusal));
    const notes = doubtful.length === 0 || reported.length === 0 ? [] : [describeDoubtful(doubtful, reported)];
    const added = shown.slice(own.length).map((refusal) => withCallSite(protocol, refusal));
    return [{ ...diagnostic, scenario: [...diagnostic.scenario, ...notes] }, ...added];
  });
}

function describeDoubtful(doubtful: readonly Blame[], reported: readonly Blame[]): string {
  const next = list(doubtful.map(({ handler, refusal }) => `\`${handler}\` (${refusal.code})`));
  const first = names([...new Set(reported.map(({ handler }) => handler))]);
  return `Riven would next refuse ${next}, unless the change to ${first} also removes that cause.`;
}

function blame({ handlers }: Role, refusals: readonly Diagnostic[]): readonly Blame[] {
  return refusals.flatMap((refusal) => {
    const found = handlers.find(({ span }) => contains(span, refusal.span)) ?? siteOf(handlers, refusal);
    return found === undefined ? [] : [{ handler: found.name, refusal }];
  });
}

function findFurther(
  protocol: Protocol,
  role: Role,
  plan: RequestedPlan,
  component: RequestedComponent,
  reported: readonly Blame[],
): readonly Blame[] {
  // The first refusals name every cause of opaque code, but not every handler that it reaches.
  const opaque = role.handlers.filter((handler) => inferFootprint(role, handler).opaque.length > 0);
  const blamed = new Set([...reported.map(({ handler }) => handler), ...opaque.map(({ name }) => name)]);
  const further: Blame[] = [];
  for (let known = 0, round = 0; known < blamed.size && round < MAX_ROUNDS; round++) {
    known = blamed.size;
    const ignored = [...blamed];
    const roles = protocol.roles.map((other) => (other === role ? withoutWritesOf(role, ignored) : other));
    const trial = { ...plan, components: plan.components.map((each) => withoutKeysOf(each, ignored)) };
    const { diagnostics } = applyPlans({ ...protocol, roles }, [trial], { ignored, explains: true });
    const own = diagnostics.filter((error) => refusedPartitioning(error, [plan])?.component === component);
    for (const found of blame(role, own)) {
      if (!blamed.has(found.handler)) further.push(found);
      blamed.add(found.handler);
    }
  }
  return further;
}

/** Tests whether a refusal stays, whatever the author does about an earlier one. */
function isIndependent(role: Role, refusal: Diagnostic, earlier: Diagnostic): boolean {
  const pathOf = (diagnostic: Diagnostic) => placesOf(diagnostic).filter(({ isMarked, step }) => isMarked || step);
  if (pathOf(refusal).some(({ span }) => pathOf(earlier).some((other) => overlap(span, other.span)))) return false;
  const fields = fieldsOf(role, earlier);
  if (fieldsOf(role, refusal).isDisjointFrom(fields)) return true;
  const subjects = [refusal, earlier].map((diagnostic) => subjectOf(role, diagnostic));
  return subjects.includes("handler") && !subjects.includes("field");
}

/** Tells what the author must change. A field with the wrong key, or with a second path, misleads all that use it. */
function subjectOf(role: Role, refusal: Diagnostic): "handler" | "field" | "either" {
  switch (refusal.code) {
    case "RVN302":
      return refusal.step === undefined && !assignsField(role, refusal) ? "handler" : "field";
    case "RVN303":
      return fieldsOf(role, refusal).size === 1 ? "handler" : "either";
    case "RVN305":
      return "either";
    default:
      return ["RVN310", "RVN334", "RVN335", "RVN337", "RVN338"].includes(refusal.code) ? "handler" : "field";
  }
}

/** Every use of an object that a handler replaces reads the whole field. */
function assignsField(role: Role, { span }: Diagnostic): boolean {
  const accesses = role.handlers.flatMap(({ name }) => accessesBy(role, name));
  const assignments = accesses.filter(({ write, cell }) => cell.keys.length === 0 && ASSIGNMENTS.includes(write));
  return assignments.some((access) => contains(span, access.span));
}

function fieldsOf(role: Role, refusal: Diagnostic): ReadonlySet<string> {
  const accesses = role.handlers.flatMap(({ name }) => accessesBy(role, name));
  // The path of a field without a key goes on to the entries that receive its value.
  const places = refusal.code === "RVN301" ? [refusal] : placesOf(refusal);
  const marked = accesses.filter((access) => places.some(({ span }) => contains(span, access.span)));
  return new Set(marked.map(({ cell }) => cell.field));
}

function withoutKeysOf(component: RequestedComponent, ignored: readonly string[]): RequestedComponent {
  const { by } = component;
  if (by?.kind !== "perHandler") return component;
  const keys = Object.fromEntries(Object.entries(by.keys).filter(([name]) => !ignored.includes(name)));
  return { ...component, by: { ...by, keys } };
}

/** Turns the fields that only some handlers write into configuration, and the counters that only they may observe. */
function withoutWritesOf(role: Role, ignored: readonly string[]): Role {
  const others = role.handlers.filter(({ name }) => !ignored.includes(name));
  const written = others
    .flatMap((handler) => inferFootprint(role, handler).accesses)
    .flatMap(({ cell, write }) => (write === undefined ? [] : cell.field))
    .filter((field) => findMerges(role, field, others) === undefined);
  const fields = role.fields.map((field) =>
    field.is.kind === "state" && !written.includes(field.name)
      ? { ...field, is: { kind: "configuration" } as const }
      : field,
  );
  return { ...role, fields };
}
