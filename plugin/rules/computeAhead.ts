/**
 * Computing ahead: messages pass through a stateless front, whose predictors make pure calls for them. The
 * handler runs unchanged, and a call takes the front's result if the function and the operands are equal.
 *
 * Let `isSigned` be a `pure` function. Accepts `{ front: { ahead: { append: (m) => isSigned(m.text) }, into: 2 } }`
 * for:
 *
 *     @Ask() append(m: { text: string }) { if (isSigned(m.text)) this.count++; }
 *
 * Refuses it (RVN261) if `append` is `@Fifo` and the front has `by: "text"`, because two messages of one sender could
 * pass different partitions.
 *
 * The rule assumes nothing about the handlers, which may be inexact or opaque, or about the prediction. It relies on
 * `pure`, and on what the runtime enforces: only a sibling can supply a result, the operands and the constants that the
 * function captures are equal, and nothing else refers to the result. The compiler admits only captures
 * that can be compared (frontend/ahead/capturedValues.ts). A result serves only the message that brought it, so a call
 * that has thrown on the front is repeated by the handler. A predictor gets a copy of the message, and can reach nothing
 * else that a handler sees (frontend/ahead/copyCode.ts).
 *
 * τ(a) is the instant that the rest of the plan gives a; without other steps, that is when the handler ran.
 *
 * - Conflict order: the front touches no cell of the node.
 * - Causal and external order: the front sends nothing but the message, at most once and under its sender. The detour
 *   is therefore network delay, which every other proof allows for. Losing it, or the front, is an omission.
 * - Channel order: if one `@Fifo` message takes the detour, all do, and those of one sender pass the same partition.
 *   Each link on that path keeps their order. The runtime restarts the node with such a front, because the loss of the
 *   front alone would leave a gap among messages whose effects the node remembers.
 */
import { names } from "../analysis/quote.ts";
import { createDiagnostic } from "../diagnostics/createDiagnostic.ts";
import { isError, type Diagnostic } from "../diagnostics/diagnostic.ts";
import { suggestName } from "../diagnostics/nearestName.ts";
import {
  isRewritten,
  type Component,
  type KeySegment,
  type RewrittenRole,
  type RoutingKey,
} from "../model/component.ts";
import { lookUp } from "../model/lookUp.ts";
import { predictedFunctions, type Predictor } from "../model/predictor.ts";
import { findColumn, isFifo, type Handler, type Protocol, type Role } from "../model/protocol.ts";
import type { RequestedComponent, RequestedKey } from "../model/requestedPlan.ts";
import { messageOf } from "../model/variants.ts";
import { mustShareFront } from "./messageOrder.ts";
import { headline } from "./wording.ts";

interface Step {
  readonly protocol: Protocol;
  readonly isUnordered: boolean;
  readonly role: Role;
  readonly request: RequestedComponent;
  /** The result of all other steps, for every role. */
  readonly roles: readonly RewrittenRole[];
}

/** Returns the front, which is safe only if no refusal is an error. */
export function computeAhead(step: Step): { readonly front: Component; readonly refusals: readonly Diagnostic[] } {
  const { role, request } = step;
  const { name, ahead = [], into } = request;
  const calledBy = (handler: Handler): readonly string[] =>
    predictedFunctions(ahead.filter(({ message }) => message === messageOf(handler)));
  const calling = role.handlers.filter((handler) => calledBy(handler).length > 0);
  const ordered = calling.some(isFifo) ? role.handlers.filter(isFifo) : [];
  const passing = withOvertaking(step, [...calling, ...ordered]);
  const refusals = [
    ...ahead.flatMap((predictor) => checkPredictor(step, predictor)),
    ...passing.flatMap((handler) => [...refuseKey(request, handler), ...refuseWaiting(step, handler)]),
  ];
  const proof = {
    rule: "computing ahead",
    statement: `\`${name}\` has no state, and a handler takes one of its results only for equal operands.`,
    facts: [
      ...calling.map(
        (handler) => `\`${handler.name}\` calls ${names(calledBy(handler))} on operands that its message suggests.`,
      ),
      ...ordered.map((handler) => `\`${handler.name}\` takes one path for each sender, and so stays in order.`),
    ],
  };
  const keys = Object.fromEntries(passing.map((handler) => [handler.name, keyOf(request, handler)]));
  const front: Component = {
    role: role.name,
    name,
    handlers: [],
    forwards: [],
    ahead: { predictors: ahead, handlers: Object.keys(keys) },
    partitioning: into && { partitions: into.partitions, keys, positions: {} },
    proofs: refusals.some(isError) ? [] : [proof],
  };
  return { front, refusals };
}

/**
 * A front with one path for each sender keeps that sender's order only if no message overtakes it. So if `append` passes,
 * a `finish` that reads the same list passes too, although there is nothing to compute for it.
 */
function withOvertaking(step: Step, handlers: readonly Handler[]): readonly Handler[] {
  const { protocol, role, request, isUnordered } = step;
  const passing = new Set(handlers);
  const isBySender = (handler: Handler): boolean => {
    const [segment, ...others] = keyOf(request, handler);
    return request.into === undefined || (segment?.kind === "sender" && others.length === 0);
  };
  const candidates = role.handlers.filter(
    (handler) => handler.trigger.kind === "message" && isBySender(handler) && refuseWaiting(step, handler).length === 0,
  );
  // The loop also visits the handlers that it adds.
  for (const passes of isUnordered ? [] : passing) {
    for (const handler of candidates)
      if (!passing.has(handler) && mustShareFront(protocol, role, [{ handler: passes }, { handler }]))
        passing.add(handler);
  }
  return [...passing];
}

function checkPredictor({ role, roles }: Step, { message, span, functions }: Predictor): readonly Diagnostic[] {
  const messages = role.handlers.filter(({ trigger }) => trigger.kind === "message").map(messageOf);
  if (!messages.includes(message)) {
    const details = { label: "unknown message", help: suggestName(message, messages) ?? "remove this predictor." };
    return [createDiagnostic("RVN450", `\`${role.name}\` has no message handler \`${message}\``, span, details)];
  }
  const usesCopies = roles.some((rewritten) => rewritten.role === role.name && isRewritten(rewritten));
  return functions.flatMap(({ name, unstableAt, isExported }) => {
    const refusal = headline(`cannot compute \`${name}\` ahead`, "cannot compute this function ahead");
    if (unstableAt !== undefined) {
      return createDiagnostic("RVN260", refusal, unstableAt, {
        label: "the function depends on this, which two processes cannot compare",
        help: "keep the data in a top-level constant of plain data, or pass it as an operand. Create other objects inside the function.",
        related: [{ message: "this predictor calls the function", span }],
      });
    }
    if (usesCopies && !isExported) {
      const label = "the other components would call copies of this function";
      return createDiagnostic("RVN260", refusal, span, { label, help: `export \`${name}\`.` });
    }
    if (role.pureInputs?.some((used) => used.name === name) === true) return [];
    const warning = headline(`\`${role.name}\` never calls \`${name}\``, "the role never calls this function");
    return createDiagnostic("RVN264", warning, span, { help: "call the `pure` function that the handler calls." });
  });
}

function requestedKey({ by }: RequestedComponent, handler: Handler): RequestedKey | undefined {
  return by?.kind === "perHandler" ? (lookUp(by.keys, handler.name) ?? lookUp(by.keys, messageOf(handler))) : by?.key;
}

function keyOf(request: RequestedComponent, handler: Handler): RoutingKey {
  const key: RequestedKey = requestedKey(request, handler) ?? (isFifo(handler) ? [{ kind: "sender" }] : []);
  return key.flatMap((segment): readonly KeySegment[] => {
    if (segment.kind === "sender") return [{ kind: "sender" }];
    const isColumn = segment.kind === "payload" && findColumn(handler, segment.path)?.keyable === true;
    return isColumn ? [{ kind: "column", path: segment.path }] : [];
  });
}

function refuseKey(request: RequestedComponent, handler: Handler): readonly Diagnostic[] {
  const requested = requestedKey(request, handler);
  if (requested === undefined || request.by === undefined) return [];
  const reorders = isFifo(handler) && (requested.length !== 1 || requested[0]?.kind !== "sender");
  if (!reorders && keyOf(request, handler).length === requested.length) return [];
  return [
    createDiagnostic("RVN261", cannotPass(request, handler), request.by.span, {
      label: reorders
        ? "this key separates the `@Fifo` messages of one sender"
        : "this is neither the sender nor a column of that message",
      scenario: reorders ? ["two messages of one sender could pass different partitions, and arrive in reverse."] : [],
      help: "remove `by`.",
    }),
  ];
}

/** Coordinators, parking and sealing examine a message before its handler does, and cannot look inside a forward. */
function refuseWaiting({ role, request, roles }: Step, handler: Handler): readonly Diagnostic[] {
  const components = roles.flatMap((rewritten) => rewritten.components);
  const receiver = components.find(
    (component) => component.role === role.name && component.handlers.includes(handler.name),
  );
  const isSealed = components
    .flatMap(({ partitioning }) => Object.values(partitioning?.replication?.handlers ?? {}))
    .some(({ sends }) => lookUp(sends, `${role.name}.${messageOf(handler)}`)?.kind === "sealed");
  const labels: string[] = [];
  if (receiver?.partitioning?.replication !== undefined) labels.push("its component has a coordinator");
  if (lookUp(receiver?.parks, handler.name) !== undefined) labels.push("its messages may be parked");
  if (isSealed) labels.push("its messages arrive in fragments");
  const related = [{ message: "the plan requests the front here", span: request.nameSpan }];
  return labels.map((label) =>
    createDiagnostic("RVN261", cannotPass(request, handler), handler.nameSpan, { label, related }),
  );
}

function cannotPass(request: RequestedComponent, { name }: Handler): string {
  return headline(`\`${name}\` cannot pass through \`${request.name}\``, "a message cannot pass through the front");
}
