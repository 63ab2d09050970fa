/** What is made durable stays with the messages of its activation, and with what else survives a crash. */
import { inferFootprint, type StateAccess } from "../../../analysis/footprints/inferFootprints.ts";
import { quote } from "../../../analysis/quote.ts";
import { createDiagnostic } from "../../../diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import { printEffect, type Effect } from "../../../model/effect.ts";
import { findHandler, findStateField, type Handler, type Role } from "../../../model/protocol.ts";
import type { Decoupling, Part } from "../../rule.ts";
import { causesOf } from "../causes.ts";
import type { Half, Split, SplitSlice } from "../../split.ts";
import { askedFor, quoteAccess, verbOf } from "../../wording.ts";

/**
 * Refuses a durable write, or an append, in a fragment when the rest of its handler sends something, or when the component
 * that forwards has anything durable itself: what was stable first there would have come later in the one log of the node.
 */
export function refuseSeparatedDurability(step: Decoupling, split: Split): readonly Diagnostic[] {
  return split.slices.flatMap((slice) => {
    const leaves = durableEffectOf(step, slice);
    if (leaves === undefined) return [];
    const effects = findHandler(step.role, slice.handler)?.body?.effects ?? [];
    const told = effects.find(({ id, kind }) => kind === "send" && !slice.slice.effects.includes(id));
    if (told !== undefined && step.hold === undefined) return [refuseRest(step, split, slice, leaves, told)];
    const sender = split.senders.find(({ role }) => role.handlers.some(({ name }) => name === slice.handler));
    const field = sender === undefined ? undefined : durableField(sender);
    return sender === undefined || field === undefined ? [] : [refuseField(step, split, slice, leaves, sender, field)];
  });
}

/** Refuses a durable write, or an append, in fragments that arrive in any order: they would be written down in that order. */
export function refuseDurableInAnyOrder(step: Decoupling, split: Split): readonly Diagnostic[] {
  return split.slices.flatMap((slice) => {
    const leaves = durableEffectOf(step, slice);
    return leaves === undefined ? [] : [refuseOrder(step, split, slice, leaves)];
  });
}

/**
 * Refuses a durable write, or an append, in a fragment when state that stays tells which activation came first, and the
 * log need not say the same after a crash.
 *
 * One node has one log, of which a crash leaves the beginning: whoever finds in its state what an activation did, and
 * writes down something himself, is not remembered without it. And what he sends waits for the record of that activation,
 * as all does that depends on it. Forwards in order are written down in order; what stays may change only if nobody is told of
 * that before the record is stable: nothing is sent by who comes after (or it is held back).
 */
export function refuseDurableBehindState(step: Decoupling, split: Split): readonly Diagnostic[] {
  return split.slices.flatMap((slice) => {
    const handler = findHandler(step.role, slice.handler);
    const leaves = durableEffectOf(step, slice);
    const access = handler === undefined ? undefined : findStaying(step.role, handler, step.owned, true);
    if (leaves === undefined || access === undefined) return [];
    const behind: Behind = { step, split, slice, leaves, access };
    const elsewhere = split.senders.find((half) => durableField(half) !== undefined);
    if (elsewhere !== undefined) return [refuseTwoLogs(behind, elsewhere.component)];
    return step.hold === undefined && isTold(step, split) ? [refuseTelling(behind)] : [];
  });
}

/** The first durable write, or append, that leaves with a cut. */
function durableEffectOf({ role }: Decoupling, { handler, slice }: SplitSlice): Effect | undefined {
  const effects = findHandler(role, handler)?.body?.effects ?? [];
  return effects.find((effect) => slice.effects.includes(effect.id) && isDurable(role, effect));
}

/**
 * What a handler touches besides the fields that are owned by where its durable part goes.
 *
 * @param onlyWrites whether reading does not count
 */
export function findStaying(
  role: Role,
  handler: Handler,
  owned: readonly string[],
  onlyWrites: boolean,
): StateAccess | undefined {
  return inferFootprint(role, handler).accesses.find(
    ({ cell, write }) => !owned.includes(cell.field) && (!onlyWrites || write !== undefined),
  );
}

/** Whether somebody outside the component sends something after he has met what the cut handlers do. */
function isTold(step: Decoupling, split: Split): boolean {
  // What goes shares no state with what stays, so of all handlers only some that stay come after those that are cut.
  const all: Part = { name: "", handlers: step.role.handlers.map(({ name }) => name), left: [], forwarded: [] };
  return causesOf(step, all, split.slices).some(({ handler, effects }) => {
    const own = findHandler(step.role, handler)?.body?.effects ?? [];
    return own.some(({ id, kind }) => kind === "send" && effects?.includes(id) !== false);
  });
}

export function isDurable(role: Role, effect: Effect): boolean {
  return (
    effect.kind === "append" || (effect.kind === "write" && findStateField(role, effect.cell.field)?.durable === true)
  );
}

/** A field, or a journal, that a component writes and that survives a crash. */
function durableField({ role }: Half): string | undefined {
  const write = role.handlers.flatMap(({ body }) => body?.effects ?? []).find((effect) => isDurable(role, effect));
  return write?.kind === "append" ? write.journal : write?.kind === "write" ? write.cell.field : undefined;
}

function refuseRest(step: Decoupling, split: Split, slice: SplitSlice, leaves: Effect, stays: Effect): Diagnostic {
  const text = (effect: Effect): string => quote(step.protocol, effect.span, printEffect(effect));
  const to = split.receiver.component;
  return createDiagnostic(
    "RVN213",
    `\`${slice.handler}\` would have effects in two components: ${text(leaves)} goes to \`${to}\`, ${text(stays)} stays. ` +
      "What is made durable stays with every message of its activation: they may not leave before it is on stable storage.",
    leaves.span,
    {
      related: [
        { message: "This effect of the same handler stays.", span: stays.span },
        ...askedFor(slice.part.request, "this effect"),
      ],
      scenario: [
        `\`${slice.handler}\` runs and its messages leave; \`${to}\` is to record ${text(leaves)}, and crashes before it has.`,
        "Whoever got the messages relies on the record, and the node comes back without it.",
      ],
      help: `Move the whole handler: name \`${slice.handler}\` in \`moves\`, or name the other fields that it writes as well.`,
    },
  );
}

function refuseField(
  step: Decoupling,
  split: Split,
  slice: SplitSlice,
  leaves: Effect,
  sender: Half,
  field: string,
): Diagnostic {
  const text = quote(step.protocol, leaves.span, printEffect(leaves));
  const to = split.receiver.component;
  return createDiagnostic(
    "RVN213",
    `${text} of \`${slice.handler}\` would be durable in \`${to}\`, and \`${field}\` in \`${sender.component}\`: after a crash the one may be there ` +
      "without the other, in an order in which one node never writes them.",
    leaves.span,
    {
      related: askedFor(slice.part.request, "this effect"),
      scenario: [
        `\`${slice.handler}\` forwards ${text} to \`${to}\`; after that \`${field}\` is written in \`${sender.component}\`, and is stable.`,
        `The node crashes before \`${to}\` has written, and comes back with the later record and without the earlier one.`,
      ],
      help: `Keep what is durable in one component: leave ${text} where it is, or move everything that uses \`${field}\` too.`,
    },
  );
}

/** Something durable leaves, and state stays that is changed, or read, with it. */
interface Behind {
  readonly step: Decoupling;
  readonly split: Split;
  readonly slice: SplitSlice;
  readonly leaves: Effect;
  readonly access: StateAccess;
}

interface Story {
  readonly because: string;
  readonly scenario: readonly string[];
  readonly help: string;
}

function refuseBehind({ step, split, slice, leaves, access }: Behind, { because, scenario, help }: Story): Diagnostic {
  const text = quote(step.protocol, leaves.span, printEffect(leaves));
  const stays = `${quoteAccess(step.protocol, access)}, which stays, ${verbOf(access)} \`${access.cell.field}\``;
  return createDiagnostic(
    "RVN213",
    `${text} of \`${slice.handler}\` would be durable in \`${split.receiver.component}\`, and ${stays}: ${because}`,
    leaves.span,
    {
      related: [
        { message: `This ${verbOf(access)} \`${access.cell.field}\`.`, span: access.span },
        ...askedFor(slice.part.request, "this effect"),
      ],
      scenario,
      help,
    },
  );
}

function refuseOrder(step: Decoupling, split: Split, slice: SplitSlice, leaves: Effect): Diagnostic {
  const { component } = split.receiver;
  const text = quote(step.protocol, leaves.span, printEffect(leaves));
  return createDiagnostic(
    "RVN213",
    `${text} of \`${slice.handler}\` would be durable in \`${component}\`, which may write things down in another order than that in which they happened.`,
    leaves.span,
    {
      related: askedFor(slice.part.request, "this effect"),
      scenario: [
        `\`${slice.handler}\` runs twice; \`${component}\` hears of the second first, and writes it down.`,
        "The node crashes, and comes back with the later record and without the earlier one.",
      ],
      help: `Move the whole of \`${slice.handler}\`, or hold messages back until \`${component}\` has written (\`hold: true\` in the plan).`,
    },
  );
}

function refuseTelling(behind: Behind): Diagnostic {
  const { component } = behind.split.receiver;
  const { handler } = behind.slice;
  return refuseBehind(behind, {
    because: "whoever meets that may tell others before the record is stable.",
    scenario: [
      `\`${handler}\` runs; another handler meets what it did, and sends something that shows it.`,
      `\`${component}\` has not written yet, and the node crashes: it comes back as if \`${handler}\` had not run, and somebody knows better.`,
    ],
    help: `Hold messages back until \`${component}\` has written (\`hold: true\` in the plan), or move the whole of \`${handler}\`.`,
  });
}

function refuseTwoLogs(behind: Behind, other: string): Diagnostic {
  const { component } = behind.split.receiver;
  return refuseBehind(behind, {
    because: `\`${other}\` has a log too, and a crash may spare what came later there.`,
    scenario: [
      `\`${behind.slice.handler}\` runs, and after it something that is written down in \`${other}\`; \`${component}\` has not written yet.`,
      "The node crashes, and comes back with the later record and without the earlier one.",
    ],
    help: "Keep what is durable in one component: leave it where it is, or move it all.",
  });
}
