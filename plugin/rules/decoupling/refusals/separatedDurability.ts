/**
 * Keeps a durable write with the messages of its activation, and with the node's other durable state.
 *
 * Refuses `{ store: { moves: ["saved"] } }` (RVN213) here, because the message could leave before the write is logged:
 *
 *     @Durable() private readonly saved = new Set<string>();
 *     @On() put(m: { id: string }, from: Ref<Client>) { this.saved.add(m.id); from.got({ n: ++this.count }); }
 *
 * Accepts it once `store` has `hold: true`, which makes the message wait.
 */
import { inferFootprint, type StateAccess } from "../../../analysis/footprints/inferFootprints.ts";
import { isDurable } from "../../../analysis/footprints/unstableReads.ts";
import { createDiagnostic } from "../../../diagnostics/createDiagnostic.ts";
import type { Diagnostic, Related } from "../../../diagnostics/diagnostic.ts";
import type { Effect } from "../../../model/effect.ts";
import { type Handler, type Role, effectsIn, findHandler, movedEffects } from "../../../model/protocol.ts";
import type { DecouplingStep, OtherComponent } from "../../rule.ts";
import { causesOf } from "../causes.ts";
import type { SplitComponent, Split, SplitSlice } from "../../split.ts";
import { requestedAt, cannotMove, verbOf } from "../../wording.ts";
import { mayBothRun, runsOnce } from "./splitRefusals.ts";

/**
 * Lists the forwards that their sender will log: those with a durable effect, if it has a log of its own, as opaque code
 * may. `composition/loggedForwards.ts` then takes the place of the refusals in this file, except that of any order.
 */
export function loggedSlices(step: DecouplingStep, split: Split): readonly SplitSlice[] {
  const hasLog = (sender: SplitComponent): boolean =>
    durableField(sender) !== undefined ||
    sender.role.handlers.some((handler) => inferFootprint(sender.role, handler).opaque.length > 0);
  const isLogged = (slice: SplitSlice): boolean => {
    const sender = senderOf(split, slice);
    return durableEffectOf(step, slice) !== undefined && sender !== undefined && hasLog(sender);
  };
  return split.receiver.component === step.component ? split.slices.filter(isLogged) : [];
}

function senderOf({ senders }: Split, slice: SplitSlice): SplitComponent | undefined {
  return senders.find(({ role }) => role.handlers.some(({ name }) => name === slice.handler));
}

/**
 * Refuses a durable write or append in a fragment if the rest of its handler sends a message, or if a component
 * with durable state returns it. Two logs can become stable in an order that the node's single log could not.
 */
export function refuseSeparatedDurability(step: DecouplingStep, split: Split): readonly Diagnostic[] {
  const logged = loggedSlices(step, split);
  return split.slices.flatMap((slice) => {
    const durable = durableEffectOf(step, slice);
    if (durable === undefined || logged.includes(slice)) return [];
    const effects = findHandler(step.role, slice.handler)?.body?.effects ?? [];
    const send = effects.find(({ id, kind }) => kind === "send" && !slice.slice.effects.includes(id));
    const sender = senderOf(split, slice);
    const twoLogs =
      sender === undefined || durableField(sender) === undefined
        ? []
        : [refuseTwoLogs(split, slice, durable, sender, [])];
    // A component that returns a fragment holds its messages, so its second log is the better reason.
    const isReturned = split.receiver.component !== step.component;
    if (send === undefined || step.hold !== undefined) return twoLogs;
    if (isReturned && twoLogs.length > 0) return twoLogs;
    return [refuseEarlySend(split, slice, durable, send)];
  });
}

/** Refuses a durable write or append in unordered fragments, which would be logged in order of arrival. */
export function refuseDurableInAnyOrder(step: DecouplingStep, split: Split): readonly Diagnostic[] {
  return split.slices.flatMap((slice) => {
    const durable = durableEffectOf(step, slice);
    return durable === undefined ? [] : [refuseOrder(split, slice, durable)];
  });
}

/**
 * Refuses a durable write or append in a fragment if upstream state reveals the order of activations, and the logs
 * could contradict that order after a crash.
 *
 * A node has one log, and a crash preserves a prefix of it. If b observes a write of a, then b's record never survives
 * without a's, and b's messages wait for a's record. Ordered forwards are logged in order. So the upstream state may
 * change only if no later activation reveals the change before the record is stable: it sends nothing, or its outputs
 * are held.
 */
export function refuseDurableBehindState(step: DecouplingStep, split: Split): readonly Diagnostic[] {
  return split.slices.flatMap((slice) => {
    const handler = findHandler(step.role, slice.handler);
    const durable = durableEffectOf(step, slice);
    const access = handler === undefined ? undefined : findUpstreamAccess(step.role, handler, step.owned, true);
    if (durable === undefined || access === undefined) return [];
    const elsewhere = split.senders.find((sender) => durableField(sender) !== undefined);
    if (elsewhere !== undefined) return [refuseTwoLogs(split, slice, durable, elsewhere, [describeAccess(access)])];
    return step.hold === undefined && isRevealed(step, split)
      ? [refuseRevealedWrite(split, slice, durable, access)]
      : [];
  });
}

/**
 * Refuses a durable write or append in one of several fragments of an activation. The downstream component logs each
 * fragment and releases its messages separately, so a crash could keep one and lose another. Even a volatile write
 * counts, because a later activation could reveal it before the record is stable.
 */
export function refuseDividedRecord(step: DecouplingStep, split: Split): readonly Diagnostic[] {
  const found = split.slices.flatMap((slice) => {
    const body = findHandler(step.role, slice.handler)?.body;
    const durable = durableEffectOf(step, slice);
    if (body === undefined || durable === undefined) return [];
    const isDivided =
      !runsOnce(body.root, slice.slice.region) ||
      split.slices.some((other) => other !== slice && mayBothRun(body, other, slice));
    if (!isDivided) return [];
    return refuse(split, slice, durable, {
      summary: "a crash could keep half of an activation",
      related: [],
      note: `one activation of \`${slice.handler}\` forwards several times, and \`${split.receiver.component}\` would log each forward separately.`,
      help: `make the moved statements of \`${slice.handler}\` adjacent, or give them a loop of their own, so that they form one forward.`,
    });
  });
  return found.slice(0, 1);
}

/** Finds the first durable write or append in a slice. */
function durableEffectOf({ role }: DecouplingStep, { handler, slice }: SplitSlice): Effect | undefined {
  return movedEffects(role, { handler, effects: slice.effects }).find((effect) => isDurable(role, effect));
}

/** Finds an access of the handler to a field outside `owned`. */
export function findUpstreamAccess(
  role: Role,
  handler: Handler,
  owned: readonly string[],
  onlyWrites: boolean,
): StateAccess | undefined {
  return inferFootprint(role, handler).accesses.find(
    ({ cell, write }) => !owned.includes(cell.field) && (!onlyWrites || write !== undefined),
  );
}

/** Tests whether a sliced handler, or a handler that follows one, sends a message from outside the new component. */
function isRevealed(step: DecouplingStep, split: Split): boolean {
  // The components share no state, so searching all handlers finds only upstream followers.
  const all: OtherComponent = {
    name: "",
    handlers: step.role.handlers.map(({ name }) => name),
    left: [],
    forwarded: [],
  };
  return causesOf(step, all, split.slices).some(({ handler, effects }) => {
    const own = findHandler(step.role, handler)?.body?.effects ?? [];
    return own.some(({ id, kind }) => kind === "send" && effects?.includes(id) !== false);
  });
}

/** Finds a durable field or journal that a component writes. */
function durableField({ role }: SplitComponent): string | undefined {
  const write = role.handlers.flatMap(effectsIn).find((effect) => isDurable(role, effect));
  return write === undefined ? undefined : storeOf(write);
}

function storeOf(effect: Effect): string | undefined {
  if (effect.kind === "append") return effect.journal;
  return effect.kind === "write" ? effect.cell.field : undefined;
}

interface Reason {
  /** The end of the headline. */
  readonly summary: string;
  readonly related: readonly Related[];
  readonly note: string;
  readonly help: string;
  readonly planEdits?: Diagnostic["planEdits"];
}

function refuse({ receiver }: Split, slice: SplitSlice, write: Effect, reason: Reason): Diagnostic {
  const subject = storeOf(write) ?? slice.handler;
  return createDiagnostic("RVN213", cannotMove(subject, receiver.component, reason.summary), write.span, {
    label: `this durable write would run in \`${receiver.component}\``,
    related: [...reason.related, ...requestedAt(slice.fragment.request, "the move")],
    scenario: [reason.note],
    help: reason.help,
    planEdits: reason.planEdits,
  });
}

function refuseEarlySend(split: Split, slice: SplitSlice, write: Effect, send: Effect): Diagnostic {
  return refuse(split, slice, write, {
    summary: "a message could precede its durable write",
    related: [{ message: "this send stays behind", span: send.span }],
    note: `\`${slice.handler}\` could send its message, and the node could crash before \`${split.receiver.component}\` logs the write. The receiver would rely on a record that is lost.`,
    help: "keep the write and the send in one component.",
    planEdits: [{ kind: "move", component: split.receiver.component, moves: [slice.handler] }],
  });
}

function refuseTwoLogs(
  split: Split,
  slice: SplitSlice,
  write: Effect,
  other: SplitComponent,
  related: readonly Related[],
): Diagnostic {
  const field = durableField(other) ?? "";
  return refuse(split, slice, write, {
    summary: "the node would have two logs",
    related,
    note: `\`${other.component}\` logs \`${field}\` separately, so a crash could lose this write and keep a later write to \`${field}\`.`,
    help: `keep all durable state in one component: also move the code that uses \`${field}\`, or do not move this write.`,
  });
}

function refuseOrder(split: Split, slice: SplitSlice, write: Effect): Diagnostic {
  const { component } = split.receiver;
  return refuse(split, slice, write, {
    summary: "writes could be logged out of order",
    related: [],
    note: `\`${component}\` could log the second of two forwards from \`${slice.handler}\` first. A crash would then keep the later write and lose the earlier one.`,
    help: "keep the write, and the messages that depend on it, in one component.",
    planEdits: [
      { kind: "move", component, moves: [slice.handler] },
      { kind: "hold", component },
    ],
  });
}

function refuseRevealedWrite(split: Split, slice: SplitSlice, write: Effect, access: StateAccess): Diagnostic {
  const { component } = split.receiver;
  return refuse(split, slice, write, {
    summary: "a message could reveal an unlogged write",
    related: [describeAccess(access)],
    note: `a handler could read \`${access.cell.field}\` and send a message that shows that \`${slice.handler}\` ran. A crash before \`${component}\` logs the write would then undo it.`,
    help: "keep the write, and the messages that depend on it, in one component.",
    planEdits: [
      { kind: "move", component, moves: [slice.handler] },
      { kind: "hold", component },
    ],
  });
}

function describeAccess(access: StateAccess): Related {
  return { message: `this ${verbOf(access)} \`${access.cell.field}\` and stays behind`, span: access.span };
}
