/**
 * Explores the rewrites of each role without a plan, for `riven explain` and the viewer. It submits each possible move
 * and key to the rules, and records the proof or the refusal.
 */
import { usedFields } from "../analysis/footprints/inferFootprints.ts";
import { predictedFunctions } from "../model/predictor.ts";
import type { Diagnostic } from "../diagnostics/diagnostic.ts";
import { distinctBy } from "../model/lists.ts";
import { lookUp } from "../model/lookUp.ts";
import type { Partitioning, Proof } from "../model/component.ts";
import { printKeySegment } from "../model/printKeySegment.ts";
import { findHandler, movedEffects, type Protocol, type Role } from "../model/protocol.ts";
import type { RequestedComponent } from "../model/requestedPlan.ts";
import type { Span } from "../model/span.ts";
import type { DecouplingStep, Separation, PartitioningStep, Verdict } from "../rules/rule.ts";
import { borrowing } from "../rules/partitioning/borrowing.ts";
import { decouplingRules, partitioningRules } from "../rules/rules.ts";
import { accessedKeys } from "./legalKeys.ts";
import { inferKeys } from "../analysis/keys/inferKeys.ts";
import { keyScopeOf } from "../analysis/dependencies/keyScope.ts";
import { isRouteTerm, printKey, routableKeys, type RouteTerm } from "../analysis/keys/keyTerms.ts";
import { aheadSteps, handlerSets, moveOf, sendsOf, StepTrials, TRIAL_NAME, usersOf } from "./steps.ts";
import type { MoveStep, Send, TriedStep } from "./steps.ts";
import { identifySplit, isLegal } from "./trial.ts";
import { catalog } from "../diagnostics/catalog.ts";

/** The rewrites that a plan could request for one role. */
export interface RoleRewrites {
  readonly role: string;
  /** Groups of handlers that share state. If there are several groups, each can be its own component. */
  readonly groups: readonly HandlerGroup[];
  /** Handlers that can leave their group by forwarding their effects on the shared state. */
  readonly handlers: readonly HandlerOption[];
  /** Sets of handlers that can leave their group only together, such as all users of one field. */
  readonly sets: readonly SetOption[];
  /** Every send, with the verdict on moving it out of its handler. */
  readonly sends: readonly SendOption[];
  /** State fields, with the verdict on moving each one and its effects to a new component. */
  readonly fields: readonly FieldOption[];
  /** The verdict on moving each stage. Only `exploreRewrites` has the analyses for that. @defaultValue none */
  readonly stages?: readonly StageOption[];
  /** The pure functions that a front could compute. */
  readonly ahead: readonly { readonly name: string; readonly proof: Proof }[];
  /** The partitioning keys of the whole role. */
  readonly keys: KeyOptions;
}

export interface StageOption {
  readonly stage: string;
  /** The stage, and the methods that move with it. */
  readonly moves: readonly string[];
  readonly proof: Proof | undefined;
  readonly refusals: readonly Diagnostic[];
}

export interface FieldOption {
  readonly field: string;
  /** The handlers that use the field. */
  readonly handlers: readonly string[];
  /** The handlers that would be sliced, if the move is legal. */
  readonly split: readonly string[];
  readonly proof: Proof | undefined;
  readonly refusals: readonly Diagnostic[];
}

export interface HandlerOption {
  readonly handler: string;
  /** Other handlers from which a slice would move too. */
  readonly split: readonly string[];
  /** The fields whose writes are forwarded back to the main component. */
  readonly returned: readonly string[];
  readonly proof: Proof;
}

export interface SetOption {
  readonly handlers: readonly string[];
  readonly proof: Proof;
}

export interface HandlerGroup {
  readonly handlers: readonly string[];
  /** The mutable fields that the handlers use. */
  readonly fields: readonly string[];
  /** The proof that the group can be its own component, or undefined if it is the only group. */
  readonly proof: Proof | undefined;
  /** The refusals for moving each handler alone. */
  readonly singleMoves: readonly { readonly handler: string; readonly refusals: readonly Diagnostic[] }[];
  readonly keys: KeyOptions;
}

export interface SendOption {
  /** The send's name in a plan: `propose -> Participant.vote`. */
  readonly name: string;
  readonly handler: string;
  readonly effect: number;
  readonly proof: Proof | undefined;
  readonly refusals: readonly Diagnostic[];
}

export interface KeyOptions {
  readonly legal: readonly LegalKey[];
  readonly refused: readonly RefusedOption[];
}

export interface LegalKey {
  /** The key as a plan writes it: `id`, or `get: id, put: key` if the column differs between messages. */
  readonly by: string;
  readonly proof: Proof;
  readonly replicatedFields: readonly string[];
  /** Handlers that every partition would run, in an order that a coordinator decides. */
  readonly replicatedHandlers: readonly string[];
  /** The handlers that a plan with this key must name in `borrows`. */
  readonly borrows: readonly string[];
  /** True for the default key: the coarsest of the keys that distribute best. */
  readonly chosen: boolean;
}

export interface RefusedOption {
  readonly by: string;
  readonly refusals: readonly Diagnostic[];
}

/** Explores the rewrites of every internal role. */
export function inferRewrites(protocol: Protocol): readonly RoleRewrites[] {
  return protocol.roles.filter((role) => !role.external).map((role) => inferRewritesOf(protocol, role));
}

export function inferRewritesOf(protocol: Protocol, role: Role): RoleRewrites {
  const all = role.handlers.map(({ name }) => name);
  const groups = inferGroups(protocol, role);
  const trials = new StepTrials(protocol, role);
  const tryAll = (sets: readonly (readonly string[])[]) => [...trials.of(sets.map((moves) => moveOf(moves)))];
  const tryEach = (names: readonly string[]) => tryAll(names.map((name) => [name]));
  const sharing = groups.flatMap(({ handlers }) => (handlers.length < 2 ? [] : handlers));
  const sets = handlerSets(role, role.handlers).filter(({ length }) => length > 1 && length < all.length);
  const used = usedFields(role, role.handlers);
  // A field that is the only state of its group is already reported with that group.
  const fields = role.fields
    .filter(({ name, is }) => is.kind === "state" && used.includes(name))
    .filter(({ name }) => !groups.some((group) => group.proof !== undefined && group.fields.join() === name));
  return {
    role: role.name,
    groups,
    ahead: [...trials.of(aheadSteps(role))].flatMap(
      ({ step, component }) =>
        component?.proofs.map((proof) => ({ name: predictedFunctions(step.ahead).join(", "), proof })) ?? [],
    ),
    handlers: tryEach(sharing).flatMap((tried) => describeHandler(role, tried) ?? []),
    sets: distinctBy(tryAll(sets).filter(isLegal), identifySplit).flatMap(({ step: { moves }, component }) => {
      const proof = component?.proofs[0];
      const isGroup = groups.some(({ handlers }) => handlers.toSorted().join() === moves.toSorted().join());
      return proof === undefined || isGroup ? [] : [{ handlers: moves, proof }];
    }),
    sends: sendsOf(role.handlers).map((send) => inferSend(protocol, role, send)),
    fields: tryEach(fields.map(({ name }) => name)).flatMap((tried) => describeField(role, tried) ?? []),
    keys: inferKeyOptions(protocol, role, "main", all),
  };
}

function inferGroups(protocol: Protocol, role: Role): readonly HandlerGroup[] {
  const all = role.handlers.map(({ name }) => name);
  const allExcept = (names: readonly string[]) => all.filter((name) => !names.includes(name));
  const separate = (names: readonly string[], rest = allExcept(names)) =>
    survey(protocol, role, rest, { handlers: names.map((handler) => ({ handler, request: undefined })) });
  let groups: readonly (readonly string[])[] = [];
  for (const handler of all) {
    const tied = groups.filter((group) => group.some((other) => isRefused(separate([handler], [other]))));
    groups = [...groups.filter((group) => !tied.includes(group)), [...tied.flat(), handler]];
  }
  return groups.map((handlers): HandlerGroup => {
    const whole = separate(handlers);
    const members = role.handlers.filter(({ name }) => handlers.includes(name));
    return {
      handlers,
      fields: usedFields(role, members),
      proof: groups.length === 1 || isRefused(whole) ? undefined : proofIn(whole),
      singleMoves:
        handlers.length < 2 ? [] : handlers.map((handler) => ({ handler, refusals: refusalsOf(separate([handler])) })),
      keys: inferKeyOptions(protocol, role, handlers[0] ?? "main", handlers),
    };
  });
}

/** Asks the rules about a move that no plan can express, such as one that ignores the handlers outside `rest`. */
function survey(
  protocol: Protocol,
  role: Role,
  rest: readonly string[],
  moved: Pick<DecouplingStep, "handlers"> | Pick<DecouplingStep, "fragments">,
): readonly Verdict<Separation>[] {
  const nothing = { handlers: [], left: [], fragments: [], returned: [], owned: [], hold: undefined };
  const others = rest.length === 0 ? [] : [{ name: "main", handlers: rest, left: [], forwarded: [] }];
  const step = { protocol, role, component: TRIAL_NAME, others, ...nothing, ...moved };
  return decouplingRules.filter((rule) => rule.concerns(step)).map((rule) => rule.decide(step));
}

function inferSend(protocol: Protocol, role: Role, { name, handler, effect }: Send): SendOption {
  const all = role.handlers.map((other) => other.name);
  const fragments = [{ handler, effects: [effect.id], field: undefined, request: undefined }];
  const verdicts = survey(protocol, role, all, { fragments });
  return { name, handler, effect: effect.id, proof: proofIn(verdicts), refusals: refusalsOf(verdicts) };
}

/** Describes the move of a single handler whose state other handlers also use, if it is legal. */
function describeHandler(role: Role, tried: TriedStep<MoveStep>): HandlerOption | undefined {
  const proof = tried.component?.proofs[0];
  if (proof === undefined) return undefined;
  const backForwards = tried.components.flatMap(({ forwards }) => forwards.filter(({ from }) => from === TRIAL_NAME));
  const effects = backForwards.flatMap((forward) => movedEffects(role, forward));
  const returned = effects.flatMap((effect) => (effect.kind === "write" ? effect.cell.field : []));
  return { handler: tried.step.subject, split: splitBy(tried), returned: [...new Set(returned)], proof };
}

/** Describes the move of a field, unless it moves only whole handlers or is no well-formed plan. */
function describeField(role: Role, tried: TriedStep<MoveStep>): FieldOption | undefined {
  const field = tried.step.subject;
  const split = splitBy(tried);
  const refusals = tried.refusals.filter(({ code }) => catalog[code].group !== "plan");
  if (split.length === 0 && refusals.length === 0) return undefined;
  const handlers = usersOf(role, [field]).map(({ name }) => name);
  return { field, handlers, split, proof: tried.component?.proofs[0], refusals };
}

function splitBy({ component }: TriedStep): readonly string[] {
  return [...new Set(component?.forwards.map(({ handler }) => handler))];
}

/**
 * Tries each routable key of a stateful handler for all messages, then the keys whose column differs between messages.
 */
function inferKeyOptions(protocol: Protocol, role: Role, component: string, handlers: readonly string[]): KeyOptions {
  const step = (by: RequestedComponent["by"]): PartitioningStep => ({
    protocol,
    role,
    original: role,
    component,
    handlers,
    forwards: [],
    fragments: [],
    by,
    partitions: 1,
    request: undefined,
  });
  const analysis = inferKeys(role, handlers, keyScopeOf(step(undefined)));
  const stateful = analysis.groups.flatMap((group) => group.handlers);
  const considered = stateful.length > 0 ? stateful : handlers;
  const policies = analysis.groups.length === 1 ? (analysis.groups[0]?.policies ?? []) : [];
  const receivers = considered.flatMap((name) => findHandler(role, name) ?? []);
  // A handler that spans keys leaves no policy, although partial partitioning may accept the key of the other handlers.
  const accessed = policies.length > 0 ? [] : receivers.flatMap((handler) => accessedKeys(role, handler));
  const candidates = new Map(
    [
      ...receivers.flatMap(routableKeys),
      ...policies.flatMap(({ keys }) => Object.values(keys)).filter(isRouteTerm),
    ].map((key) => [printKey(key), key] as const),
  );
  const legal: (Omit<LegalKey, "chosen"> & { readonly routes: string })[] = [];
  const refused: RefusedOption[] = [];
  const span = role.nameSpan;
  const decideKey = (by: RequestedComponent["by"]): readonly Verdict<Partitioning>[] => {
    const verdicts = partitioningRules.filter((rule) => rule.concerns(step(by))).map((rule) => rule.decide(step(by)));
    if (verdicts.some(({ kind }) => kind === "proved")) return verdicts;
    return [...verdicts, ...proveWithRareLoans(step(by))];
  };
  const routesIn = ({ keys }: Partitioning): string =>
    JSON.stringify(considered.map((name) => lookUp(keys, name) ?? []));
  const attempt = (by: string, requested: NonNullable<RequestedComponent["by"]>): void => {
    const verdicts = decideKey(requested);
    const [proved] = verdicts.flatMap((verdict) => (verdict.kind === "proved" ? [verdict] : []));
    if (proved === undefined) refused.push({ by, refusals: withoutRequest(refusalsOf(verdicts), span) });
    else legal.push({ by, ...describeLegal(proved), routes: routesIn(proved.outcome) });
  };
  for (const [by, key] of candidates) attempt(by, { kind: "everywhere", key: [key], span });
  for (const [by, key] of new Map(accessed.map((key) => [printKey(key), key] as const))) {
    if (candidates.has(by)) continue;
    const proved = decideKey({ kind: "everywhere", key: [key], span }).find((verdict) => verdict.kind === "proved");
    if (proved !== undefined) legal.push({ by, ...describeLegal(proved), routes: routesIn(proved.outcome) });
  }
  for (const policy of policies) {
    const routed = Object.entries(policy.keys).filter((entry): entry is [string, RouteTerm] => isRouteTerm(entry[1]));
    if (new Set(routed.map(([, key]) => printKey(key))).size < 2) continue;
    const text = routed.map(([handler, key]) => `${handler}: ${printKey(key)}`).join(", ");
    const keys = Object.fromEntries(routed.map(([handler, key]) => [handler, [key]]));
    attempt(text, { kind: "perHandler", keys, span });
  }
  const inferred = decideKey(undefined).find((verdict) => verdict.kind === "proved");
  const chosen = inferred && routesIn(inferred.outcome);
  // The candidates lack a key whose column differs between messages, if another handler spans keys.
  const routed = considered.flatMap((name) => {
    const parts = (lookUp(inferred?.outcome.keys, name) ?? []).map((segment) => printKeySegment(segment));
    return parts.length === 0 ? [] : `${name}: ${parts.length === 1 ? parts.join() : `[${parts.join(", ")}]`}`;
  });
  const isListed = legal.some(({ routes }) => routes === chosen || stateful.length === 0);
  if (inferred !== undefined && routed.length > 0 && !isListed)
    legal.push({ by: routed.join(", "), ...describeLegal(inferred), routes: routesIn(inferred.outcome) });
  return { legal: legal.map(({ routes, ...key }) => ({ ...key, chosen: routes === chosen })), refused };
}

/** Loans make nearly any key legal, so a key counts only if the requests for one key need not borrow. */
function proveWithRareLoans(withoutLoans: PartitioningStep): readonly Verdict<Partitioning>[] {
  const { role, handlers } = withoutLoans;
  const step = { ...withoutLoans, borrows: handlers.map((text) => ({ text, span: role.nameSpan })) };
  const verdict = borrowing.concerns(step) ? borrowing.decide(step) : undefined;
  if (verdict?.kind !== "proved") return [];
  const loans = Object.values(verdict.outcome.replication?.borrowing?.handlers ?? {});
  return loans.some(({ resemblesKeyed }) => resemblesKeyed === true) ? [] : [verdict];
}

function describeLegal({
  proof,
  outcome,
}: Extract<Verdict<Partitioning>, { kind: "proved" }>): Omit<LegalKey, "by" | "chosen"> {
  const { fields = [], handlers = {} } = outcome.replication ?? {};
  const borrows = Object.keys(outcome.replication?.borrowing?.handlers ?? {});
  return { proof, replicatedFields: fields, replicatedHandlers: Object.keys(handlers), borrows };
}

/** Removes the related spans that point at a trial's synthetic request. */
function withoutRequest(diagnostics: readonly Diagnostic[], request: Span): readonly Diagnostic[] {
  return diagnostics.map((diagnostic) => ({
    ...diagnostic,
    related: diagnostic.related.filter(({ span }) => span !== request),
  }));
}

function proofIn(verdicts: readonly Verdict<unknown>[]): Proof | undefined {
  return verdicts.find((verdict) => verdict.kind === "proved")?.proof;
}

function isRefused(verdicts: readonly Verdict<unknown>[]): boolean {
  return verdicts.some(({ kind }) => kind === "refused");
}

function refusalsOf(verdicts: readonly Verdict<unknown>[]): readonly Diagnostic[] {
  return verdicts.flatMap((verdict) => (verdict.kind === "refused" ? verdict.refusals : []));
}
