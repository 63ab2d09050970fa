/**
 * Explores the rewrites of each role without a plan, for `riven explain` and the editor. It submits each possible move
 * and key to the rules, and records the proof or the refusal.
 */
import type { Diagnostic } from "../diagnostics/diagnostic.ts";
import { lookUp } from "../model/lookUp.ts";
import type { Partitioning, Proof, Replication } from "../model/component.ts";
import { printSend, type SendEffect } from "../model/effect.ts";
import { printKeySegment } from "../model/printKeySegment.ts";
import { findHandler, type Protocol, type Role } from "../model/protocol.ts";
import type { RequestedComponent } from "../model/requestedPlan.ts";
import type { Span } from "../model/span.ts";
import type { DecouplingStep, Separation, PartitioningStep, Verdict } from "../rules/rule.ts";
import { decouplingRules, partitioningRules } from "../rules/rules.ts";
import { applyPlans } from "./applyPlans.ts";
import { stayingDraft } from "./draft.ts";
import { findHandlerSets } from "./findCandidates.ts";
import { accessedKeys } from "./legalKeys.ts";
import { resolveMoves } from "./resolveMoves.ts";
import { decoupleComponent } from "./decoupleComponent.ts";
import { inferKeys } from "../analysis/keys/inferKeys.ts";
import { inferFootprint, stateFields } from "../analysis/footprints/inferFootprints.ts";
import { keyScopeOf } from "../analysis/dependencies/keyScope.ts";
import { isRouteTerm, printKey, routableKeys, type RouteTerm } from "../analysis/keys/keyTerms.ts";

/** The name of the hypothetical component in each trial. */
const TRIAL_NAME = "newComponent";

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
  /** The partitioning keys of the whole role. */
  readonly keys: KeyOptions;
}

export interface FieldOption {
  readonly field: string;
  /** The handlers that would move whole. */
  readonly handlers: readonly string[];
  /** The handlers that would be sliced. */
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
  readonly span: Span;
  /** The statement that would move, or undefined if the move is refused. */
  readonly region: Span | undefined;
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
  /** The state and handlers that every partition replicates, if any. */
  readonly replication: Replication | undefined;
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

function inferRewritesOf(protocol: Protocol, role: Role): RoleRewrites {
  const all = role.handlers.map(({ name }) => name);
  const groups = inferGroups(protocol, role);
  return {
    role: role.name,
    groups,
    handlers: groups.flatMap(({ handlers }) =>
      handlers.length < 2 ? [] : handlers.flatMap((handler) => inferHandler(protocol, role, handler) ?? []),
    ),
    sets: findHandlerSets(protocol, role).flatMap(({ request: { name, moves, hold }, trial }) => {
      const [proof] = trial.components.find((one) => one.name === name)?.proofs ?? [];
      const isGroup = groups.some(({ handlers }) => handlers.toSorted().join() === moves.toSorted().join());
      return proof === undefined || isGroup || hold === true ? [] : [{ handlers: moves, proof }];
    }),
    sends: role.handlers.flatMap(({ name }) => inferSends(protocol, role, name)),
    fields: inferFields(protocol, role, groups),
    keys: inferKeyOptions(protocol, role, "main", all),
  };
}

function inferGroups(protocol: Protocol, role: Role): readonly HandlerGroup[] {
  const all = role.handlers.map(({ name }) => name);
  let groups: readonly (readonly string[])[] = [];
  for (const handler of all) {
    const isTied = (group: readonly string[]): boolean =>
      group.some((other) => isRefused(separate(protocol, role, [handler], [other])));
    groups = [...groups.filter((group) => !isTied(group)), [...groups.filter(isTied).flat(), handler]];
  }
  return groups.map((handlers): HandlerGroup => {
    const rest = all.filter((name) => !handlers.includes(name));
    const whole = separate(protocol, role, handlers, rest);
    const [proof] = whole.flatMap((verdict) => (verdict.kind === "proved" ? [verdict.proof] : []));
    return {
      handlers,
      fields: fieldsOf(role, handlers),
      proof: rest.length === 0 || isRefused(whole) ? undefined : proof,
      singleMoves:
        handlers.length < 2
          ? []
          : handlers.map((handler) => ({
              handler,
              refusals: refusalsOf(
                separate(
                  protocol,
                  role,
                  [handler],
                  all.filter((name) => name !== handler),
                ),
              ),
            })),
      keys: inferKeyOptions(protocol, role, handlers[0] ?? "main", handlers),
    };
  });
}

function separate(
  protocol: Protocol,
  role: Role,
  handlers: readonly string[],
  rest: readonly string[],
): readonly Verdict<Separation>[] {
  return decide({
    protocol,
    role,
    component: TRIAL_NAME,
    handlers: handlers.map((handler) => ({ handler, request: undefined })),
    left: [],
    fragments: [],
    returned: [],
    owned: [],
    hold: undefined,
    others: rest.length === 0 ? [] : [{ name: "main", handlers: rest, left: [], forwarded: [] }],
  });
}

function inferSends(protocol: Protocol, role: Role, name: string): readonly SendOption[] {
  const effects = findHandler(role, name)?.body?.effects ?? [];
  return effects
    .filter((effect): effect is SendEffect => effect.kind === "send")
    .map((send): SendOption => {
      const verdicts = decide({
        protocol,
        role,
        component: TRIAL_NAME,
        handlers: [],
        left: [],
        fragments: [{ handler: name, effects: [send.id], field: undefined, request: undefined }],
        returned: [],
        owned: [],
        hold: undefined,
        others: [{ name: "main", handlers: role.handlers.map((handler) => handler.name), left: [], forwarded: [] }],
      });
      const [proved] = verdicts.flatMap((verdict) => (verdict.kind === "proved" ? [verdict] : []));
      return {
        name: printSend(name, send),
        handler: name,
        effect: send.id,
        span: send.span,
        region: proved?.outcome.slices[0]?.slice.region.span,
        proof: proved?.proof,
        refusals: refusalsOf(verdicts),
      };
    });
}

/** Tries to move a single handler whose state other handlers also use. */
function inferHandler(protocol: Protocol, role: Role, handler: string): HandlerOption | undefined {
  const span = role.nameSpan;
  const moves = [{ text: handler, span }];
  const request: RequestedComponent = { name: TRIAL_NAME, nameSpan: span, moves, by: undefined, into: undefined };
  const applied = applyPlans(protocol, [{ role: role.name, span, components: [request] }]);
  const components = applied.rewrite.roles.find((one) => one.role === role.name)?.components ?? [];
  const created = components.find(({ name }) => name === TRIAL_NAME);
  const [proof] = created?.proofs ?? [];
  if (applied.diagnostics.length > 0 || proof === undefined) return undefined;
  const backForwards = components.flatMap(({ forwards }) => forwards.filter(({ from }) => from === TRIAL_NAME));
  const returned = backForwards.flatMap((forward) =>
    (findHandler(role, forward.handler)?.body?.effects ?? []).flatMap((effect) =>
      effect.kind === "write" && forward.effects.includes(effect.id) ? [effect.cell.field] : [],
    ),
  );
  const split = (created?.forwards ?? []).map((forward) => forward.handler);
  return { handler, split: [...new Set(split)], returned: [...new Set(returned)], proof };
}

/**
 * Tries to move each field alone, where that would slice a handler. Moves of whole handlers, including a field that is
 * the only state of its group, are already reported as groups.
 */
function inferFields(protocol: Protocol, role: Role, groups: readonly HandlerGroup[]): readonly FieldOption[] {
  const allFields = fieldsOf(
    role,
    role.handlers.map(({ name }) => name),
  );
  return role.fields
    .filter(({ name, is }) => is.kind === "state" && allFields.includes(name))
    .filter(({ name }) => !groups.some(({ fields, proof }) => proof !== undefined && fields.join() === name))
    .flatMap(({ name, nameSpan }) => {
      return inferField(protocol, role, name, nameSpan) ?? [];
    });
}

function inferField(protocol: Protocol, role: Role, field: string, span: Span): FieldOption | undefined {
  const moves = [{ text: field, span }];
  const name = TRIAL_NAME;
  const request: RequestedComponent = { name, nameSpan: span, moves, by: undefined, into: undefined };
  const [resolved] = resolveMoves(role, [request]).components;
  if (resolved === undefined) return undefined;
  const all = role.handlers.map(({ name }) => name);
  const before = stayingDraft(role, []);
  const result = decoupleComponent(protocol, role, [before], resolved, false);
  const created = result.drafts.find((draft) => draft.name === name);
  if (created === undefined || (result.diagnostics.length === 0 && created.forwarded.length === 0)) return undefined;
  const isWhole = created.handlers.length === all.length;
  if (isWhole) return undefined;
  return {
    field,
    handlers: created.handlers,
    split: [...new Set(created.forwarded.map(({ handler }) => handler))],
    proof: result.diagnostics.length > 0 ? undefined : created.proofs[0],
    refusals: withoutRequest(result.diagnostics, span),
  };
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
  const decideKey = (by: RequestedComponent["by"]): readonly Verdict<Partitioning>[] =>
    partitioningRules.filter((rule) => rule.concerns(step(by))).map((rule) => rule.decide(step(by)));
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
  return { legal: legal.map(({ routes, ...one }) => ({ ...one, chosen: routes === chosen })), refused };
}

function describeLegal({
  proof,
  outcome,
}: Extract<Verdict<Partitioning>, { kind: "proved" }>): Omit<LegalKey, "by" | "chosen"> {
  return { proof, replication: outcome.replication };
}

/** Removes the related spans that point at a trial's synthetic request. */
function withoutRequest(diagnostics: readonly Diagnostic[], request: Span): readonly Diagnostic[] {
  return diagnostics.map((diagnostic) => ({
    ...diagnostic,
    related: diagnostic.related.filter(({ span }) => span !== request),
  }));
}

function decide(step: DecouplingStep): readonly Verdict<Separation>[] {
  return decouplingRules.filter((rule) => rule.concerns(step)).map((rule) => rule.decide(step, "survey"));
}

function isRefused(verdicts: readonly Verdict<unknown>[]): boolean {
  return verdicts.some(({ kind }) => kind === "refused");
}

function refusalsOf(verdicts: readonly Verdict<unknown>[]): readonly Diagnostic[] {
  return verdicts.flatMap((verdict) => (verdict.kind === "refused" ? verdict.refusals : []));
}

function fieldsOf(role: Role, handlers: readonly string[]): readonly string[] {
  const footprints = role.handlers
    .filter(({ name }) => handlers.includes(name))
    .map((handler) => inferFootprint(role, handler));
  return [...new Set(footprints.flatMap(stateFields))];
}
