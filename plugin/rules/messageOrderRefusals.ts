/**
 * Words the refusals of messageOrder.ts.
 *
 * Let `decode` be a `pure` function. `{ front: { ahead: { chunk: (m) => decode(m.data) }, into: 2 } }` is refused
 * (RVN380) here, because the messages of one client could take different paths:
 *
 *     @On() chunk(m: { data: string }) { this.text += decode(m.data); }
 *     @Ask() finish() { return this.text; }
 *
 * It is accepted once `front` has `by: "from.id"`. A loop that sends in the order of partitioned entries gets RVN335.
 */
import { inferFootprint } from "../analysis/footprints/inferFootprints.ts";
import type { OrderConflict } from "../analysis/paths/commutation.ts";
import type { Fork, Hop } from "../analysis/paths/hops.ts";
import type { OutgoingMessage, ReceivingCode } from "../analysis/paths/messages.ts";
import { createDiagnostic } from "../diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "../diagnostics/diagnostic.ts";
import type { Role } from "../model/protocol.ts";
import { UNORDERED, type RequestedComponent, type RequestedPlan } from "../model/requestedPlan.ts";
import { isSameSpan, type Span } from "../model/span.ts";
import { headline } from "./wording.ts";

interface Message {
  /** A noun phrase. */
  readonly name: string;
  readonly span: Span;
}

interface Reordering {
  readonly earlier: Message;
  readonly later: Message;
  readonly sender: string;
  readonly receiver: string;
  readonly fork: Fork;
  readonly conflict: OrderConflict;
}

/** Adds the last resort to a help. A service has no file that could hold the declaration. */
function orDeclare({ isService }: RequestedPlan, help: string): string {
  if (isService === true) return help;
  return `${help} If the whole protocol tolerates reordering, add \`${UNORDERED}\` to the plan.`;
}

export function describeInput({ handler, request }: ReceivingCode): Message {
  if (request === undefined) return { name: `\`${handler.name}\``, span: handler.nameSpan };
  return { name: `the reply to \`${request.message}\``, span: request.span };
}

export function describeOutput(role: Role, output: OutgoingMessage): Message {
  const { handler } = output;
  switch (output.kind) {
    case "send":
      return { name: `\`${output.send.message}\``, span: output.send.span };
    case "reply":
      return { name: `the reply to \`${handler.name}\``, span: handler.nameSpan };
    case "opaque":
      return {
        name: "a message of opaque code",
        span: inferFootprint(role, handler).opaque[0]?.span ?? handler.nameSpan,
      };
  }
}

export function refuseFork(plan: RequestedPlan, reordering: Reordering): Diagnostic {
  const { earlier, later, sender, receiver, fork, conflict } = reordering;
  const overtaken = earlier.name === later.name ? "an earlier one" : earlier.name;
  const message = headline(
    `the plan of \`${plan.role}\` may reorder ${later.name} and ${overtaken}`,
    `the plan may reorder ${later.name} and ${overtaken}`,
    "the plan may reorder two messages",
  );
  const requests = fork.flatMap((hop) => plan.components.filter(({ name }) => name === hop?.component.name));
  const request = requests.find(({ moves, ahead }) => (moves ?? ahead) !== undefined) ?? requests[0];
  const requested = request?.into?.span ?? request?.span;
  const other = { message: `this ${describeHop(fork[0], fork[1])}`, span: earlier.span };
  return createDiagnostic("RVN380", message, later.span, {
    label: `this ${describeHop(fork[1], fork[0])}`,
    related: [
      ...(isSameSpan(earlier.span, later.span) ? [] : [other]),
      ...(requested === undefined ? [] : [{ message: "the plan requests that here", span: requested }]),
    ],
    scenario: [
      `without the plan, one link takes both from \`${sender}\` to \`${receiver}\`. With it, either may arrive first, and ${describeConflict(conflict)}.`,
    ],
    help: orDeclare(plan, helpFor(plan, fork, conflict)),
  });
}

export function refuseLoop(
  plan: RequestedPlan,
  request: RequestedComponent,
  { send, receiver }: Extract<OutgoingMessage, { kind: "send" }>,
  { field, isDivided }: { readonly field: string | undefined; readonly isDivided: boolean },
  conflict: OrderConflict,
): Diagnostic {
  const entries = field === undefined ? "the entries" : `\`${field}\``;
  // Partitions that each sort their own entries still send in no common order.
  const sort = isDivided
    ? "send the entries in one message, as a list that is sorted by key"
    : "sort the entries by their keys";
  const options = plan.isService === true ? "`@Service`" : `\`${request.name}\``;
  const refusal = `cannot partition \`${request.name}\``;
  const message = headline(`${refusal}: \`${send.message}\` is sent in the order of ${entries}`, refusal);
  return createDiagnostic("RVN335", message, send.span, {
    label: "this sends in the order in which the entries were inserted",
    related: [{ message: "the plan requests the partitioning here", span: request.into?.span ?? request.nameSpan }],
    scenario: [
      "two partitions each insert an entry, and neither knows which was first.",
      `\`${receiver.name}\` receives the messages in another order, and ${describeConflict(conflict)}.`,
    ],
    help: orDeclare(plan, `${sort}, or add \`order: "any"\` to ${options} if any order will do.`),
  });
}

function describeConflict({ observer, field }: OrderConflict): string {
  if (observer.isPort === true) return `the service behind \`${observer.name}\` may rely on their order`;
  if (observer.external) return `the client \`${observer.name}\` may rely on their order`;
  if (field === undefined) return `Riven cannot prove that they commute at \`${observer.name}\``;
  return `their order may matter to \`${field}\` of \`${observer.name}\``;
}

/** Tests for a hop whose partition follows from a key that the compiler has chosen. */
export function hasChosenKey({ components }: RequestedPlan, { component, at }: Hop): boolean {
  const request = components.find(({ name }) => name === component.name);
  return typeof at !== "string" && request?.into !== undefined && request.by === undefined;
}

function helpFor(plan: RequestedPlan, [first, second]: Fork, { observer }: OrderConflict): string {
  const front = [first, second].find((hop) => hop?.component.ahead !== undefined)?.component;
  if (front !== undefined) return `give \`${front.name}\` the key \`by: "from.id"\`, which keeps each sender's order.`;
  if (first === undefined || first.component !== second?.component) return "keep both in one component.";
  if (observer.isPort === true)
    return "route both by the key of the state that they use, or call the port from one instance.";
  const hasKeys = typeof first.at !== "string" && typeof second.at !== "string";
  if (observer.external && hasChosenKey(plan, first))
    return `give \`${first.component.name}\` a key with \`by\`. Only the messages for one key then keep their order.`;
  if (hasKeys && observer.external) return "put the routing key into both messages, in a column of the same name.";
  return "route both by one key, such as that of the receiver's state, or combine them into one message.";
}

function describeHop(hop: Hop | undefined, other: Hop | undefined): string {
  if (hop === undefined)
    return `does not ${other?.isParked ? "wait in" : "pass through"} \`${other?.component.name ?? ""}\``;
  const { component, at, isParked } = hop;
  const name = `\`${component.name}\``;
  if (isParked === true) return `may be parked in ${name}`;
  if (component !== other?.component) return `passes through ${name}`;
  if (typeof at === "string") return `passes through ${INSTANCES[at]} of ${name}`;
  return `passes through ${at.length === 0 ? "the first" : "its key's"} partition of ${name}`;
}

const INSTANCES = { any: "any instance", sealed: "all partitions", coordinator: "the coordinator" };
