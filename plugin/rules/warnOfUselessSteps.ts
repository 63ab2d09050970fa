/**
 * Warns of accepted steps that probably make the node no faster. These are estimates, and no proof depends on them.
 *
 * Under `{ sender: { moves: ["post -> Client.got"] } }`, warns (RVN251) that each send would only become a forward:
 *
 *     @On() post(m: { n: number }) { for (const client of this.clients) { this.seen.add(client.id); client.got(m); } }
 *
 * Is silent once the sends have a loop of their own, which moves as one forward:
 *
 *     @On() post(m: { n: number }) {
 *       for (const client of this.clients) this.seen.add(client.id);
 *       for (const client of this.clients) client.got(m);
 *     }
 */
import { hasFewValues } from "../analysis/keys/keyRanking.ts";
import { names } from "../analysis/quote.ts";
import { createDiagnostic } from "../diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "../diagnostics/diagnostic.ts";
import { columnsOf, type Component, type Rewrite } from "../model/component.ts";
import { isInsideLoop } from "../model/effect.ts";
import { isOneOf } from "../model/operator.ts";
import {
  effectsIn,
  findColumn,
  findHandler,
  findRole,
  type Handler,
  type Protocol,
  type Role,
} from "../model/protocol.ts";
import { mayPause, type RequestedComponent, type RequestedPlan } from "../model/requestedPlan.ts";
import { headline, requestedAt } from "./wording.ts";
import { sameTerm, termsWithin } from "../model/term.ts";
import { termsOf } from "../analysis/footprints/inferFootprints.ts";

export function warnOfUselessSteps(protocol: Protocol, plan: RequestedPlan, { roles }: Rewrite): readonly Diagnostic[] {
  const role = findRole(protocol, plan.role);
  const components =
    roles.find((rewritten) => rewritten.role === plan.role)?.components.filter(({ ahead }) => ahead === undefined) ??
    [];
  return plan.components.flatMap((request) => {
    const component = components.find(({ name }) => name === request.name);
    if (role === undefined || component === undefined) return [];
    return [
      warnOfRelay,
      warnOfForwardsPerReceiver,
      warnOfCallsThatStay,
      warnOfFrequentRounds,
      hintAtAnyOrder,
      warnOfFewValues,
    ].flatMap((warn) => warn({ role, request, component, components }));
  });
}

interface Step {
  readonly role: Role;
  readonly request: RequestedComponent;
  readonly component: Component;
  readonly components: readonly Component[];
}

/** A component is a relay if it keeps at most this share of the effects, and none of the sends. */
const RELAY_SHARE = 0.2;

function warnOfRelay({ role, request, component, components }: Step): readonly Diagnostic[] {
  const [relay, third] = components.filter((other) => other !== component);
  if (relay === undefined || third !== undefined) return [];
  if (component.partitioning !== undefined || relay.forwards.length > 0) return [];
  const { forwards } = component;
  const isForwarded = (name: string): boolean =>
    forwards.some(({ handler, channel }) => handler === name && channel !== undefined);
  const kept = relay.handlers.flatMap((name) =>
    (findHandler(role, name)?.body?.effects ?? []).filter(
      ({ id }) => !forwards.some(({ handler, effects }) => handler === name && effects.includes(id)),
    ),
  );
  const all = role.handlers.flatMap(effectsIn);
  if (
    !relay.handlers.every(isForwarded) ||
    kept.some(({ kind }) => kind === "send") ||
    kept.length > RELAY_SHARE * all.length
  )
    return [];
  const message = headline(
    `\`${component.name}\` takes nearly all of \`${role.name}\` and leaves a relay`,
    "the move leaves a relay",
  );
  return [
    createDiagnostic("RVN250", message, request.nameSpan, {
      label: `${names(relay.handlers)} would do little but forward to this component`,
      scenario: [
        `\`${component.name}\` would receive and send as many messages as \`${role.name}\` does now, after one more hop.`,
      ],
      planEdits: [{ kind: "partition", component: component.name }],
    }),
  ];
}

function warnOfForwardsPerReceiver({ role, request, component }: Step): readonly Diagnostic[] {
  return component.forwards.flatMap(({ handler, region, effects, references = [], channel }) => {
    const isRepeated = isInsideLoop(findHandler(role, handler)?.body?.root, region);
    const isOneSendToLocal = channel === undefined && references.length > 0 && effects.length <= 1;
    if (!isRepeated || !isOneSendToLocal) return [];
    const message = headline(
      `\`${handler}\` forwards once per receiver, so it saves no message`,
      "the move saves no message",
    );
    return createDiagnostic("RVN251", message, region, {
      label: `only this statement moves to \`${component.name}\`, and its loop stays`,
      related: requestedAt(request.nameSpan, "the move"),
      scenario: [`\`${handler}\` would send as many forwards as it now sends messages.`],
      help: "give the sends a loop of their own, and compute their values before it, so that the whole loop moves.",
    });
  });
}

/** A send often moves for the sake of the signature in it, which slicing then hoists because it may throw. */
function warnOfCallsThatStay({ request, component }: Step): readonly Diagnostic[] {
  return component.forwards.flatMap(({ handler, hoisted }) =>
    hoisted.flatMap(({ operand }) => {
      const site = operand.throwSites.find(({ isForeign }) => isForeign);
      if (site === undefined || operand.reads.length > 0) return [];
      const message = headline(`a call that may throw stays in \`${handler}\``, "a call that may throw does not move");
      return createDiagnostic("RVN252", message, site.span, {
        label: `only the result of this call moves to \`${component.name}\``,
        related: requestedAt(request.nameSpan, "the move"),
        scenario: [
          `an exception must skip the rest of \`${handler}\`, so \`${handler}\` still does the work of the call.`,
        ],
      });
    }),
  );
}

/** A round takes two trips to the coordinator, so a shorter period than this leaves the partitions little time. */
const MIN_PERIOD_MS = 10;

/**
 * A replicated handler counts as frequent if its message names one key, as the keyed requests do, if the plan gives it
 * a key, or if its timer is fast.
 */
function warnOfFrequentRounds({
  role,
  request,
  component: { name: component, partitioning },
}: Step): readonly Diagnostic[] {
  const keys = Object.values(partitioning?.keys ?? {}).map((key) => key.flatMap(columnsOf));
  return Object.keys(partitioning?.replication?.handlers ?? {}).flatMap((name) => {
    const handler = findHandler(role, name);
    const isNamed = (path: readonly string[]): boolean =>
      findColumn(handler, path) !== undefined && !isBound(handler, path);
    const columns = keys.find((key) => key.length > 0 && key.every(isNamed))?.map((path) => path.join("."));
    const period = (handler?.trigger.kind === "every" ? handler.trigger.milliseconds : undefined) ?? Infinity;
    const isGivenKey = request.by?.kind === "perHandler" && Object.hasOwn(request.by.keys, name);
    const label = explainFrequency(isGivenKey, columns, period);
    if (handler === undefined || label === undefined || mayPause(request, handler)) return [];
    const message = headline(
      `each \`${name}\` pauses all partitions of \`${component}\``,
      "a frequent handler pauses all partitions",
    );
    return createDiagnostic("RVN350", message, handler.nameSpan, {
      label,
      related: requestedAt(request.into?.span, "the partitioning"),
      scenario: [
        `\`${name}\` runs on every partition, in a round that holds back all other messages. More partitions make each round slower.`,
      ],
      help: `make \`${name}\` use only the state under one key, or run it less often.`,
    });
  });
}

/** Says why a handler counts as frequent, or returns undefined if it does not. */
function explainFrequency(
  isGivenKey: boolean,
  keyColumns: readonly string[] | undefined,
  period: number,
): string | undefined {
  if (isGivenKey) return "the plan gives this handler a key, but no key can route it";
  if (keyColumns !== undefined)
    return `this message has the routing key ${names([...new Set(keyColumns)])}, so it may be as frequent as the others`;
  return period >= MIN_PERIOD_MS ? undefined : `this runs every ${String(period)} ms`;
}

function hintAtAnyOrder({ request, component }: Step): readonly Diagnostic[] {
  return [...new Set(component.partitioning?.replication?.anyOrder)].map((span) =>
    createDiagnostic("RVN361", "the entries may come in any order", span, {
      related: requestedAt(request.order, "that"),
    }),
  );
}

/** Tests whether a column limits a range of keys, as in a truncation, and so does not name one. */
function isBound(handler: Handler | undefined, path: readonly string[]): boolean {
  const terms = (handler?.body?.effects ?? []).flatMap(termsOf).flatMap((term) => termsWithin(term));
  return terms.some(
    (term) =>
      term.kind === "pure" &&
      isOneOf(term.op, ["<", "<=", ">", ">="]) &&
      term.args.some((arg) => sameTerm(arg, { kind: "payload", path })),
  );
}

/**
 * Concerns only a key that the state dictates, and that the plan does not name. A handler without state has the sender
 * as a key, which ranks above every column with few values.
 */
function warnOfFewValues({
  role,
  request,
  component: { name: component, partitioning, forwards },
}: Step): readonly Diagnostic[] {
  if (request.by !== undefined || request.into === undefined || request.into.partitions < 2) return [];
  const { span } = request.into;
  const found = Object.entries(partitioning?.keys ?? {}).flatMap(([name, [segment, second]]) => {
    const handler = findHandler(role, forwards.find((forward) => forward.name === name)?.handler ?? name);
    if (handler === undefined || segment?.kind !== "column" || second !== undefined) return [];
    return hasFewValues(handler, { kind: "payload", path: segment.path }) ? [{ handler, path: segment.path }] : [];
  });
  return found.slice(0, 1).map(({ handler, path }) => {
    const column = path.join(".");
    const isListed = findColumn(handler, path)?.listed === true;
    const message = headline(
      `the state of \`${handler.name}\` is keyed by \`${column}\`, which has few values`,
      "the key of the state has few values",
    );
    return createDiagnostic("RVN351", message, handler.nameSpan, {
      label: isListed
        ? `the type of \`${column}\` lists its values`
        : `this accepts only one value of \`${column}\` at a time`,
      related: requestedAt(span, "the partitioning"),
      scenario: [
        `no key with more values can divide this state. Nearly all messages go to a few partitions of \`${component}\`, and the others stay idle.`,
      ],
    });
  });
}
