/** The footprint oracle: compares what activations do in V8 with what the analysis says about their handlers. */
import { ALL_INITIAL_TIMERS } from "../../../../decorators/conventions.ts";
import { types } from "node:util";
import { isLattice } from "../../../../decorators/lattice.ts";
import { termsOf } from "../../../../plugin/analysis/footprints/inferFootprints.ts";
import { causesOfThrow } from "../../../../plugin/analysis/replication/throwSites.ts";
import { printEffect, type Effect, type HandlerBody, type WriteEffect } from "../../../../plugin/model/effect.ts";
import { findHandler, type Role } from "../../../../plugin/model/protocol.ts";
import { dependsOnAnything, termsWithin, type Term } from "../../../../plugin/model/term.ts";
import { printGraph } from "../../../support/printGraph.ts";
import { evaluateGuard, evaluatePath, evaluateTerm, iterationsOf, UNKNOWN, type Activation } from "../evaluateTerm.ts";
import { Instance, printOutcome, type Engine, type Observed, type Sent, type Step } from "../instance.ts";
import { INTERVAL, printMessage, type FuzzedProgram } from "../printProgram.ts";
import { isRead, Recorder, type Path, type Recorded } from "../recorder.ts";
import type { Count, Fault } from "../report.ts";
import { memberOf, partOf } from "../../../../runtime/wire/routing/fieldPaths.ts";

export function checkFootprints(
  role: Role,
  program: FuzzedProgram,
  engine: Engine,
  run: readonly Observed[],
  count: Count,
): Fault | undefined {
  if (role.opaque.length > 0) return undefined;
  const instance = new Instance(engine, program);
  const valueOf = (field: string): unknown => partOf(instance.role[memberOf(field)], field);
  const printFields = (): ReadonlyMap<string, string> =>
    new Map(role.fields.map(({ name }) => [name, printGraph(valueOf(name))]));
  const state = role.fields.flatMap(({ name, is }) => (is.kind === "state" ? [name.split(".")] : []));
  const isState = (path: Path, least = 1): boolean =>
    state.some((field) => field.length >= least && covers(field, path));
  // The parts of the role and of a helper object are fields of their own.
  const divided = role.fields.filter(({ name }) => role.fields.some((part) => part.name.startsWith(`${name}.`)));
  const isDivided = (value: unknown): boolean =>
    value === instance.role || divided.some(({ name }) => valueOf(name) === value);
  const partsOf = (value: unknown): readonly unknown[] =>
    types.isMap(value) || types.isSet(value) ? [...value.values()] : Object.values(Object(value) as object);
  const refersToDivided = (value: unknown, depth = 2): boolean =>
    isDivided(value) || (depth > 0 && partsOf(value).some((part) => refersToDivided(part, depth - 1)));
  const configuration = role.fields
    .filter(({ name, is }) => is.kind === "configuration" && !refersToDivided(valueOf(name)))
    .map(({ name }) => name);
  const outcomes = new Map<string, string>();
  let hasRunOpaque = false;
  for (const { message, text } of run) {
    const before = printFields();
    const recorder = new Recorder();
    const step = instance.deliver(message, recorder);
    if (printOutcome(instance, step) !== text) {
      // A proxy is not quite its target: `structuredClone` rejects it, for example.
      count("runs that recording disturbs");
      return undefined;
    }
    const after = printFields();
    // If the role is opaque, one summary stands for all timers of its constructor.
    const body = (findHandler(role, message.handler) ?? findHandler(role, ALL_INITIAL_TIMERS))?.body;
    if (message.handler === INTERVAL && body?.opaque.length === 0) count("intervals checked");
    hasRunOpaque ||= body !== undefined && body.opaque.length > 0;
    if (body === undefined || body.opaque.length > 0) continue;
    const written = recorder.accesses
      .filter((access) => !isRead(access))
      .flatMap(({ paths }) => paths.map(([field]) => field));
    const isSteady = (field: string): boolean => before.get(field) === after.get(field) && !written.includes(field);
    const changed = configuration.find((field) => before.get(field) !== after.get(field));
    const accesses = recorder.accesses.filter(
      (access) =>
        !isRead(access) || access.paths.every((path) => isState(path)) || access.paths.some((path) => isState(path, 2)),
    );
    const activation = { instance, message, isSteady };
    const fault =
      changed === undefined
        ? (new Oracle(body, activation, count).check(step, accesses) ??
          checkDependences(body, activation, before, step, outcomes, count))
        : { kind: "changed configuration", details: `${changed} changes` };
    // Opaque code stores values that the heap lacks. No rule relies on the sends or exceptions of a handler that shares state with it.
    if (hasRunOpaque && (fault?.kind === "missing send" || fault?.kind === "missing exception"))
      count(`${fault.kind}s after opaque code`);
    else if (fault !== undefined) return { ...fault, details: `${printMessage(message)}: ${fault.details}` };
  }
  return undefined;
}

/**
 * Checks the inputs of opaque terms, which cannot be evaluated. Two activations that agree on all that the sends of one site
 * depend on must send the same values there. Two that agree on the guards and causes of all throw sites must both throw, or neither.
 *
 * @param outcomes The outcomes of earlier activations, by subject and dependences.
 */
function checkDependences(
  { effects, inexact, throws }: HandlerBody,
  activation: Activation,
  fields: ReadonlyMap<string, string>,
  { sends, thrown }: Step,
  outcomes: Map<string, string>,
  count: Count,
): Fault | undefined {
  if (inexact.length > 0) return undefined;
  const written = effects.flatMap((effect) => (effect.kind === "write" ? effect.cell.field : []));
  const compare = (subject: string, terms: readonly Term[], outcome: string): Fault | undefined => {
    const leaves = terms.flatMap((term) => termsWithin(term));
    // A read does not list the dependences of the activation's earlier writes.
    if (terms.some(dependsOnAnything) || leaves.some((one) => one.kind === "read" && written.includes(one.cell.field)))
      return undefined;
    const inputs = leaves.map((leaf) => {
      if (leaf.kind === "read") return fields.get(leaf.cell.field);
      const value = leaf.kind === "payload" || leaf.kind === "sender" ? evaluateTerm(leaf, activation) : UNKNOWN;
      return value === UNKNOWN ? "" : printGraph(value);
    });
    const key = JSON.stringify([activation.message.handler, subject, inputs]);
    const earlier = outcomes.get(key);
    outcomes.set(key, outcome);
    if (earlier !== undefined) count("dependences compared");
    return earlier === undefined || earlier === outcome
      ? undefined
      : { kind: "missing dependence", details: `${subject} [${outcome}], and earlier [${earlier}]` };
  };
  const causes = throws.map(causesOfThrow);
  const throwing =
    causes.length === 0 || causes.includes(undefined)
      ? undefined
      : compare(
          "the activation throws",
          causes.flatMap((terms) => terms ?? []),
          String(thrown !== undefined),
        );
  if (throwing !== undefined || thrown !== undefined) return throwing;
  const siteOf = (effect: Effect): unknown => {
    const site =
      effect.kind === "send" && effect.payload?.kind === "record" ? effect.payload.fields["site"] : undefined;
    return site?.kind === "literal" ? site.value : undefined;
  };
  const sending = effects.filter(({ kind }) => kind === "send");
  const sites = new Set(sending.map(siteOf));
  const faults = [...(sites.has(undefined) ? [] : sites)].map((site) =>
    compare(
      `site ${String(site)} sends`,
      sending.filter((effect) => siteOf(effect) === site).flatMap(termsOf),
      sends.flatMap((sent) => (sent.site === site && sent.message !== "append" ? sent.tree : [])).join(),
    ),
  );
  return faults.find((fault) => fault !== undefined);
}

/** A property key is a string, whatever the term for it yields. */
function isSameKey(listed: unknown, actual: unknown): boolean {
  return (
    listed === UNKNOWN || Object.is(listed, actual) || Object(listed) === listed || String(listed) === String(actual)
  );
}

/** Holds if one path is a prefix of the other. */
function overlaps(listed: Path, actual: Path): boolean {
  return listed.slice(0, actual.length).every((key, i) => isSameKey(key, actual[i]));
}

function covers(listed: Path, actual: Path): boolean {
  return listed.length <= actual.length && overlaps(listed, actual);
}

function printAccess({ kind, paths }: Recorded): string {
  return `${kind} of ${paths.map((path) => path.map(String).join("/")).join(" or ")}`;
}

/** These operations include the read of their cell. */
const UPDATES: readonly string[] = ["increment", "max", "putIfAbsent"];

/** An effect in one iteration of its loops, or in any of them if they cannot be listed. */
interface Occurrence {
  readonly effect: Effect;
  readonly activation: Activation;
  /** Undefined unless the body is exact and the guard can be evaluated. */
  readonly happens: boolean | undefined;
}

class Oracle {
  readonly #body: HandlerBody;
  readonly #activation: Activation;
  readonly #count: Count;
  readonly #isExact: boolean;

  constructor(body: HandlerBody, activation: Activation, count: Count) {
    this.#body = body;
    this.#count = count;
    this.#isExact = body.inexact.length === 0;
    // In a summary, another path may have changed what a term reads.
    this.#activation = this.#isExact ? activation : { ...activation, isSteady: () => false };
  }

  check({ sends, thrown }: Step, accesses: readonly Recorded[]): Fault | undefined {
    const { effects, reads } = this.#body;
    const occurrences = effects.flatMap((effect) => this.#occurrences(effect, this.#isExact));
    this.#count("activations checked");
    this.#count("accesses checked", accesses.length);
    this.#count(
      "guards evaluated",
      occurrences.filter(({ effect, happens }) => effect.guard.length > 0 && happens !== undefined).length,
    );
    const updates = effects
      .filter((effect) => effect.kind === "write")
      .filter((write) => UPDATES.includes(write.operation) || this.#isLattice(write));
    const readPaths = [...reads, ...updates].map(({ cell }) => evaluatePath(cell, this.#activation));
    const explain = (kind: string, what: string, covering: readonly Occurrence[]): Fault | undefined => {
      if (covering.length === 0) return { kind, details: `no effect covers the ${what}` };
      return covering.every(({ happens }) => happens === false)
        ? { kind: "wrong guard", details: `the ${what} has a false guard` }
        : undefined;
    };

    for (const access of accesses) {
      const matches = access.kind === "probe" ? overlaps : covers;
      if (isRead(access) && access.paths.some((path) => readPaths.some((listed) => matches(listed, path)))) continue;
      const fault = isRead(access)
        ? { kind: "missing read", details: `no read covers the ${printAccess(access)}` }
        : explain(
            "missing write",
            printAccess(access),
            occurrences.filter((one) => this.#explains(one, access)),
          );
      if (fault !== undefined) return fault;
    }
    for (const sent of sends) {
      const what = `${sent.message} ${String(sent.site)} to ${sent.to} with ${sent.value}`;
      const fault = explain(
        "missing send",
        what,
        occurrences.filter((one) => this.#describes(one, sent)),
      );
      if (fault !== undefined) return fault;
    }
    if (thrown !== undefined) return this.#checkException(thrown, occurrences, sends, accesses);
    const absent = occurrences.find((one) => one.happens === true && this.#isAbsent(one, sends, accesses));
    return absent && { kind: "effect that does not happen", details: printEffect(absent.effect) };
  }

  /** V8 may throw only at a listed site, and only after effects that this site lists as earlier ones. */
  #checkException(
    thrown: string,
    occurrences: readonly Occurrence[],
    sends: readonly Sent[],
    accesses: readonly Recorded[],
  ): Fault | undefined {
    this.#count("exceptions checked");
    const sites = this.#body.throws.filter(
      ({ guard = [] }) => !this.#isExact || evaluateGuard(guard, this.#activation) !== false,
    );
    if (sites.length === 0) return { kind: "missing exception", details: `no throw site explains ${thrown}` };
    if (!this.#isExact) return undefined;
    const writes = accesses.filter((access) => !isRead(access));
    if (writes.length + sends.length > 0) this.#count("late exceptions checked");
    const isListed = sites.some(({ follows }) => {
      const earlier = occurrences.filter(({ effect }) => follows.includes(effect.id));
      return (
        writes.every((write) => earlier.some((occurrence) => this.#explains(occurrence, write))) &&
        sends.every((sent) => earlier.some((occurrence) => this.#describes(occurrence, sent)))
      );
    });
    return isListed
      ? undefined
      : { kind: "missing exception", details: `no throw site follows the effects before ${thrown}` };
  }

  #occurrences(effect: Effect, hasGuard: boolean): readonly Occurrence[] {
    const iterations = hasGuard ? iterationsOf(effect, this.#activation) : undefined;
    if (iterations !== undefined)
      return iterations.map((activation) => ({ effect, activation, happens: evaluateGuard(effect.guard, activation) }));
    const isExcluded = hasGuard && evaluateGuard(effect.guard, this.#activation) === false;
    return [{ effect, activation: this.#activation, happens: isExcluded ? false : undefined }];
  }

  #isAbsent(occurrence: Occurrence, sends: readonly Sent[], accesses: readonly Recorded[]): boolean {
    const { effect, activation } = occurrence;
    if (effect.kind !== "write") return !sends.some((sent) => this.#describes(occurrence, sent));
    // A conditional update may leave its cell alone, and so may one that the analysis does not follow.
    if (effect.operation === "max" || effect.operation === "putIfAbsent" || this.#isLattice(effect)) return false;
    const listed = evaluatePath(effect.cell, activation);
    if (effect.value?.kind === "opaque" || listed.includes(UNKNOWN)) return false;
    return !accesses.some((access) => !isRead(access) && access.paths.some((path) => overlaps(listed, path)));
  }

  /** A lattice reads its content, and creates the containers on the way, in order to write. */
  #isLattice({ cell }: WriteEffect): boolean {
    const value = partOf(this.#activation.instance.role[memberOf(cell.field)], cell.field);
    return typeof value === "object" && value !== null && isLattice(value);
  }

  #explains({ effect: write, activation }: Occurrence, { kind, paths, value }: Recorded): boolean {
    if (write.kind !== "write") return false;
    const listed = evaluatePath(write.cell, activation);
    if (this.#isLattice(write)) return paths.some((path) => overlaps(listed, path));
    return paths.some((path) => {
      // The cell of an append may include the new index.
      if (!covers(listed, kind === "append" && write.operation === "append" ? [...path, listed.at(-1)] : path))
        return false;
      const isSameStore = write.operation === "set" && kind === "set" && listed.length === path.length;
      if (!this.#isExact || !isSameStore || write.value === undefined || Object(value) === value) return true;
      const expected = evaluateTerm(write.value, activation);
      if (expected !== UNKNOWN) this.#count("values compared");
      return expected === UNKNOWN || Object.is(expected, value);
    });
  }

  #describes({ effect, activation }: Occurrence, sent: Sent): boolean {
    const agrees = (term: Term | undefined, test: (value: unknown) => boolean): boolean => {
      const value = term === undefined ? UNKNOWN : evaluateTerm(term, activation);
      return value === UNKNOWN || test(value);
    };
    const isReceiver = (id: unknown): boolean => id === sent.to;
    const carries = (payload: Term | undefined): boolean => {
      const { site, value } = payload?.kind === "record" ? payload.fields : {};
      const isValue = (expected: unknown): boolean => {
        this.#count("values compared");
        return printGraph(expected, true) === sent.tree;
      };
      return agrees(site, (expected) => expected === sent.site) && agrees(value, isValue);
    };
    switch (effect.kind) {
      case "write":
        return false;
      case "timer":
        return effect.operation === sent.message && agrees(effect.key, isReceiver);
      case "append":
        return sent.message === "append" && carries(effect.value);
      case "send": {
        const { destination } = effect;
        const id: Term | undefined =
          destination.kind === "reply" ? { kind: "sender" } : destination.kind === "one" ? destination.id : undefined;
        return effect.message === sent.message && agrees(id, isReceiver) && carries(effect.payload);
      }
    }
  }
}
