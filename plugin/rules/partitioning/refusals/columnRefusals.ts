/**
 * Refusals for a routing key that a message lacks, or that its senders cannot compute.
 *
 * `{ main: { by: "id", into: 2 } }` is refused (RVN310) here, because a message without `id` would have no partition:
 *
 *     @Ask() put(m: { id?: string }) { if (m.id !== undefined) this.seen.add(m.id); }
 *
 * It is accepted once the column is required:
 *
 *     @Ask() put(m: { id: string }) { this.seen.add(m.id); }
 *
 * A message that lacks the column gets RVN305, and a function that senders cannot evaluate gets RVN320.
 */
import { isForwarded } from "../../../analysis/footprints/forwardedValue.ts";
import { inferMessageFlow, sendersOf, type Sender } from "../../../analysis/footprints/inferMessageFlow.ts";
import type { KeyBlocker } from "../../../analysis/keys/keyBlockers.ts";
import { printKey, routableKeys, type RoutingProblem } from "../../../analysis/keys/keyTerms.ts";
import { list, names } from "../../../analysis/quote.ts";
import type { Related } from "../../../diagnostics/diagnostic.ts";
import { findHandler } from "../../../model/protocol.ts";
import type { Span } from "../../../model/span.ts";
import type { PartitioningStep } from "../../rule.ts";
import { relatedAt, typeSoleParameter, verbOf } from "../../wording.ts";
import { quoteKey, type PartitioningRefusal } from "./refusal.ts";

type ColumnBlocker = Extract<KeyBlocker, { kind: "column" }>;

export function explainColumn(step: PartitioningStep, blocker: ColumnBlocker): PartitioningRefusal {
  const { key: route, reason, handler: name } = blocker;
  const handler = findHandler(step.role, name);
  const span = handler?.payload?.span ?? handler?.nameSpan ?? step.role.nameSpan;
  const key = quoteKey(route);
  switch (reason.kind) {
    case "missing":
      return isForwarded(route) ? explainForwarded(step, blocker) : explainMissing(step, blocker, span);
    case "not-a-key":
      return {
        code: "RVN310",
        summary: "a routing key must be a primitive",
        route,
        span,
        label:
          route.kind === "payload"
            ? `${key} has type \`${reason.type}\``
            : `${key} uses a column of type \`${reason.type}\``,
        scenario: [
          route.kind === "payload"
            ? `two messages to \`${name}\` can carry equal but distinct objects, so they have no well-defined partition.`
            : "the receiver gets a copy of that object, and Riven cannot show that the function has the same result for it. It can for `JSON.stringify` or `join` of a list whose elements have one primitive type.",
        ],
        help: 'partition by a column whose type is string, number, bigint or boolean; a nested column is written `by: "order.id"`, and a type parameter needs a constraint such as `K extends string`.',
      };
    case "optional":
      return {
        code: "RVN310",
        summary: `the column is optional in \`${name}\``,
        route,
        span,
        label: `${route.kind === "pure" ? "a column of " : ""}${key} may be missing from this message`,
        related: accessSite(blocker),
        scenario: [
          route.kind === "pure"
            ? `Riven cannot prove that senders can compute the key of a message to \`${name}\` without that column.`
            : `a message to \`${name}\` without ${key} could not be routed to any partition.`,
        ],
        help: `make the column required${route.kind === "payload" && route.path.includes("0") ? " with a tuple type such as `[string, ...string[]]`" : ""}, ${route.kind === "pure" ? "give it a default with `??` in the key, " : ""}or give the case without it a handler of its own.`,
      };
    case "unexported":
    case "throws":
    case "not-computable":
      return explainUncomputable(blocker, reason, span);
  }
}

function explainUncomputable(
  { handler, key: route, access }: ColumnBlocker,
  reason: Extract<RoutingProblem, { readonly kind: "unexported" | "throws" | "not-computable" }>,
  message: Span,
): PartitioningRefusal {
  const key = quoteKey(route);
  const common = {
    code: "RVN320",
    summary: `senders of \`${handler}\` cannot compute the routing key`,
    span: access?.span ?? message,
    related: [{ message: `senders must compute ${key} from this message`, span: message }],
  } as const;
  switch (reason.kind) {
    case "unexported": {
      const functions = [...new Set(reason.functions)];
      return {
        ...common,
        label: `${names(functions)} ${functions.length === 1 ? "is" : "are"} not exported`,
        scenario: [`each sender picks the partition by evaluating ${key}, so it must import ${names(functions)}.`],
        help: `export ${names(functions)}.`,
      };
    }
    case "throws":
      return {
        ...common,
        label: `${key} may throw or fail to terminate`,
        related: [...common.related, { message: "the function may fail here", span: reason.span }],
        scenario: [
          `in the original, a failure of ${key} affects only \`${handler}\`. After partitioning, the sender evaluates it, so the failure would interrupt the sender's own work.`,
        ],
        help: "return a result for every argument, or wrap the function in `pure` to declare that it always ends.",
      };
    case "not-computable":
      return {
        ...common,
        label: `Riven cannot prove that ${key} is deterministic and never throws`,
        scenario: [`each sender picks the partition by evaluating ${key}; it could fail or pick the wrong partition.`],
        help: "pass the key as a column of the message, or compute it in an exported function wrapped in `pure`.",
      };
  }
}

const MAX_LISTED = 20;

function explainMissing({ protocol, role }: PartitioningStep, blocker: ColumnBlocker, span: Span): PartitioningRefusal {
  const { handler: name, key: route, access } = blocker;
  const handler = findHandler(role, name);
  const key = quoteKey(route);
  const senders = sendersOf(inferMessageFlow(protocol), role.name, name);
  const columns = handler === undefined ? [] : routableKeys(handler).filter(({ kind }) => kind === "payload");
  const state = access === undefined ? "its state" : `\`${access.cell.field}\``;
  // The types let a client send any message that does not declare its sender, which says little if a server sends it.
  const servers = senders.filter(({ kind }) => kind !== "external");
  const named = (servers.length > 0 ? servers : senders).map(describeSender);
  const sentBy = named.length === 0 ? "" : ` (sent by ${list([...new Set(named)])})`;
  // The two alternatives are the fixes `nameKeys` and `addColumn`, in that order.
  const rename =
    columns.length === 0
      ? ""
      : `if another column holds the same key, name it for \`${name}\` in the plan's \`by\`; otherwise `;
  return {
    code: "RVN305",
    summary: `messages to \`${name}\` lack the routing key`,
    route,
    span,
    label:
      columns.length === 0
        ? "this message has no column to route by"
        : `this message has ${columns.length > MAX_LISTED ? `${String(columns.length)} columns` : names(columns.map(printKey))}, but not ${key}`,
    related: [
      ...accessSite(blocker),
      ...senders
        .filter(({ kind }) => kind === "send")
        .map((sender) => ({ message: `${describeSender(sender)} sends it without ${key}`, span: sender.span })),
    ],
    scenario: [
      `without ${key}, a sender must guess the partition, and \`${name}\` may run where its entry does not exist.`,
    ],
    help:
      columns.length === 0 && handler?.payload?.name === printKey(route)
        ? typeSoleParameter(printKey(route))
        : `${rename}add ${key} to the message${sentBy}, and make it the outer key of ${state}, so that the present entries stay apart.`,
  };
}

/** Explains a key that the upstream fragment reads from state: forwards are routed by message columns only. */
function explainForwarded(
  { component, fragments, original }: PartitioningStep,
  { handler: fragment, access }: ColumnBlocker,
): PartitioningRefusal {
  const name = fragments.find((forward) => forward.name === fragment)?.handler ?? fragment;
  const handler = findHandler(original, name);
  return {
    code: "RVN305",
    summary: `\`${name}\` reads the key from state`,
    span: access?.span ?? handler?.nameSpan ?? original.nameSpan,
    label: "this key comes from state, not from the message",
    related: relatedAt(handler?.nameSpan, "this message does not carry the key"),
    scenario: [
      `\`${name}\` forwards this statement to the partition of \`${component}\` that its message selects, but the entry may live on another one.`,
    ],
    help: `add the key to the message of \`${name}\` and use that column here.`,
  };
}

function accessSite({ handler, access }: ColumnBlocker): readonly Related[] {
  return access === undefined
    ? []
    : [{ message: `\`${handler}\` ${verbOf(access)} \`${access.cell.field}\` here`, span: access.span }];
}

export function describeSender(sender: Sender): string {
  return sender.kind === "external" ? `\`${sender.role}\`` : `\`${sender.role}.${sender.handler}\``;
}
