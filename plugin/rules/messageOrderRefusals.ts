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
import { names } from "../analysis/quote.ts";
import { createDiagnostic } from "../diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "../diagnostics/diagnostic.ts";
import type { Role } from "../model/protocol.ts";
import type { RequestedComponent, RequestedPlan } from "../model/requestedPlan.ts";
import { isSameSpan, type Span } from "../model/span.ts";
import { printEntry, type UnorderedMessages } from "../model/unorderedMessages.ts";
import { headline } from "./wording.ts";

interface Message {
  /** A noun phrase. */
  readonly name: string;
  readonly span: Span;
}

export type CauseOfReordering = ForkedPaths | LostLoopOrder;

interface ForkedPaths {
  readonly kind: "fork";
  readonly earlier: Message;
  readonly later: Message;
  readonly sender: string;
  readonly receiver: string;
  readonly fork: Fork;
  readonly conflict: OrderConflict;
}

interface LostLoopOrder {
  readonly kind: "loop";
  readonly request: RequestedComponent;
  readonly output: Extract<OutgoingMessage, { kind: "send" }>;
  readonly field: string | undefined;
  /** Every partition runs the loop for its own entries. */
  readonly isDivided: boolean;
  readonly conflict: OrderConflict;
}

/** The ways in which the order of the messages at two places in the code may matter. */
export interface Conflicts {
  readonly found: readonly OrderConflict[];
  readonly isComplete: boolean;
}

interface Needed {
  /** All that the plan of this role lacks. */
  readonly entries: readonly UnorderedMessages[];
  /** The columns that keep the two reported messages in order if they are equal. */
  readonly key: readonly string[];
  /** Those of the two reported messages, and then those of all others that the entries cover. */
  readonly conflicts: readonly Conflicts[];
}

export function refuse(plan: RequestedPlan, cause: CauseOfReordering, { entries, key, conflicts }: Needed): Diagnostic {
  const consequence = describeConflicts(conflicts.slice(0, 1));
  const refusal =
    cause.kind === "fork" ? refuseFork(plan, cause, key, consequence) : refuseLoop(plan, cause, consequence);
  // A service has no file that could hold the declaration.
  if (plan.isService === true || entries.length === 0) return refusal;
  const list = [
    `the plan of \`${plan.role}\` needs these entries:`,
    ...entries.map((entry) => `${printEntry(entry)},`),
  ].join("\n");
  // The author vouches for every entry, although the two reported messages may be the harmless ones.
  const ofAll = describeConflicts(conflicts);
  const further = ofAll === consequence ? [] : [`for the messages of all these entries, ${ofAll}.`];
  const declare = "Then add the entries to the list `export const network` in the plan's file.";
  const otherwise = refusal.help === undefined ? "" : ` If the order matters, ${refusal.help}`;
  const help = `check that ${describeClaim(entries)} ${declare}${otherwise}`;
  return { ...refusal, scenario: [...refusal.scenario, list, ...further], help };
}

/** Says what must hold at the receivers for some entries to be true. */
export function describeClaim(entries: readonly UnorderedMessages[]): string {
  const pairs = entries.some((entry) => entry.with !== undefined)
    ? " An entry with `with` takes one from each side."
    : "";
  return (
    `the receiver stays correct when two messages of an entry arrive from one sender in either order${describeCondition(entries)}.${pairs} ` +
    "An early one must wait or be repeated, and a late one must do no harm."
  );
}

function describeCondition(entries: readonly UnorderedMessages[]): string {
  const keys = new Set(entries.map(({ unlessSame = [] }) => unlessSame.map((name) => `\`${name}\``).join(" or ")));
  if (keys.size > 1) return ", unless they agree in `unlessSame`";
  const [key = ""] = keys;
  return key === "" ? "" : `, if they differ in ${key}`;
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

function refuseFork(plan: RequestedPlan, reordering: ForkedPaths, key: Needed["key"], consequence: string): Diagnostic {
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
      `without the plan, one link takes both from \`${sender}\` to \`${receiver}\`. With it, either may arrive first, and ${consequence}.`,
    ],
    help: plan.isService === true ? helpForService(conflict) : helpFor(plan, reordering, key),
  });
}

function refuseLoop(
  plan: RequestedPlan,
  { request, output, field, isDivided }: LostLoopOrder,
  consequence: string,
): Diagnostic {
  const { send, receiver } = output;
  const entries = field === undefined ? "the entries" : `\`${field}\``;
  // Partitions that each sort their own entries still send in no common order.
  const sort = isDivided
    ? "send the entries in one message, as a list that is sorted by key"
    : "sort the entries by their keys";
  const refusal = `cannot partition \`${request.name}\``;
  const message = headline(`${refusal}: \`${send.message}\` is sent in the order of ${entries}`, refusal);
  return createDiagnostic("RVN335", message, send.span, {
    label: "this sends in the order in which the entries were inserted",
    related: [{ message: "the plan requests the partitioning here", span: request.into?.span ?? request.nameSpan }],
    scenario: [
      "two partitions each insert an entry, and neither knows which was first.",
      `\`${receiver.name}\` receives the messages in another order, and ${consequence}.`,
    ],
    help:
      plan.isService === true ? `${sort}, or add \`order: "any"\` to \`@Service\` if any order will do.` : `${sort}.`,
  });
}

/** Names every field, because an author who saw only a harmless one would declare the messages unordered. */
function describeConflicts(conflicts: readonly Conflicts[]): string {
  const byObserver = Map.groupBy(
    conflicts.flatMap(({ found }) => found),
    ({ observer }) => observer,
  );
  const clauses = [...byObserver].flatMap(([observer, own]) => describeObserver(observer, own));
  if (conflicts.some(({ isComplete }) => !isComplete)) clauses.push("there may be further conflicts");
  return clauses.join(", and ");
}

function describeObserver({ name, isPort, external }: Role, conflicts: readonly OrderConflict[]): readonly string[] {
  if (isPort === true) return [`the service behind \`${name}\` may rely on their order`];
  if (external) return [`the client \`${name}\` may rely on their order`];
  const fields = [...new Set(conflicts.flatMap(({ field }) => field ?? []))];
  const clauses = fields.length === 0 ? [] : [`their order may matter to ${names(fields)} of \`${name}\``];
  if (conflicts.some(({ field }) => field === undefined))
    clauses.push(`Riven cannot prove that they commute at \`${name}\``);
  return clauses;
}

/** Tests for a hop whose partition follows from a key that the compiler has chosen. */
export function hasChosenKey({ components }: RequestedPlan, { component, at }: Hop): boolean {
  const request = components.find(({ name }) => name === component.name);
  if (typeof at === "string" || request === undefined) return false;
  return request.into !== undefined && request.by === undefined;
}

/** Says how to give both messages one path. */
function helpFor(plan: RequestedPlan, { fork, conflict, earlier, later }: ForkedPaths, key: Needed["key"]): string {
  const [first, second] = fork;
  const { observer } = conflict;
  const front = fork.find((hop) => hop?.component.ahead !== undefined);
  if (front !== undefined) {
    const { name } = front.component;
    const isBySender = typeof front.at !== "string" && front.at.every(({ kind }) => kind === "sender");
    return isBySender
      ? `remove \`${name}\`.`
      : `give \`${name}\` the key \`by: "from.id"\`, which keeps each sender's order.`;
  }
  if (first === undefined || first.component !== second?.component) return "keep both in one component.";
  const name = `\`${first.component.name}\``;
  if (first.isParked === true || second.isParked === true)
    return `keep the code of ${name} with the state that it awaits.`;
  const isClient = observer.external && observer.isPort !== true;
  const needsWrittenKey = key.length > 0 && hasChosenKey(plan, first);
  if (isClient && needsWrittenKey)
    return `give ${name} a key with \`by\`. Only the messages for one key then keep their order.`;
  if (fork.every((hop) => hop !== undefined && rotatesAt(plan, hop))) return `give ${name} a key with \`by\`.`;
  const undivided = `do not partition ${name}.`;
  if (observer.isPort === true) return `call the port from a component that is not partitioned.`;
  const areAlike = earlier.name === later.name;
  const isRoutedByKey = [first, second].every(({ at }) => typeof at !== "string");
  const lacksKey = key.length === 0 && conflict.columns !== undefined;
  const clientNeedsKey = isClient && lacksKey;
  if (isRoutedByKey && clientNeedsKey) {
    const messages = areAlike ? "the message" : "both messages, in a column of the same name";
    return `put the key of ${name} into ${messages}, or ${undivided}`;
  }
  return areAlike ? undivided : `combine the two into one message, or ${undivided}`;
}

/** Tests for a component whose partitions take turns, because the plan gives it no key. */
function rotatesAt({ components }: RequestedPlan, { component, at }: Hop): boolean {
  const request = components.find(({ name }) => name === component.name);
  if (at !== "any" || request === undefined) return false;
  return request.by === undefined && request.moves !== undefined;
}

/** A service has one component, and no plan in which to move code or to name messages. */
function helpForService({ observer }: OrderConflict): string {
  const action = observer.isPort === true ? `calls \`${observer.name}\`` : "sends these messages";
  return `return the data instead, so that the application ${action} in the order that it needs.`;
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
