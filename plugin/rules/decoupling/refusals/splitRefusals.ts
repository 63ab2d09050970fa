/** What no rule can split, whatever the state is like. */
import { fieldsForgottenAfter } from "../../../analysis/footprints/forgetting.ts";
import { inferFootprint, type StateAccess } from "../../../analysis/footprints/inferFootprints.ts";
import { areMutuallyExclusive } from "../../../analysis/footprints/mutualExclusion.ts";
import { createDiagnostic } from "../../../diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import type { Condition, HandlerBody, Region } from "../../../model/effect.ts";
import { findHandler } from "../../../model/protocol.ts";
import { statefulParts, type Decoupling } from "../../rule.ts";
import type { Split, SplitSlice } from "../../split.ts";
import { askedFor, quoteAccess } from "../../wording.ts";

/** State goes one way: a component that is told something and tells something back waits for itself. No plan leads to that. */
export function assertOneDirection(step: Decoupling): void {
  if (statefulParts(step).length > 0 && step.returned.length > 0) {
    throw new Error(`${step.component} would be forwarded state of ${step.role.name}, and forward some itself.`);
  }
}

/**
 * The start of a node comes before everything else in it, its timers too, and so does coming back. Handlers of the start follow
 * each other; what one of them arms may fire before another one's part has arrived.
 */
export function refuseTriggers(step: Decoupling, split: Split): readonly Diagnostic[] {
  const direct = split.receiver.role.handlers.find(
    // One-shot timers are armed by what is listed here, or by forwards, which come in order.
    ({ name, trigger: { kind } }) =>
      (kind === "message" || kind === "every" || kind === "start") &&
      !split.slices.some((slice) => slice.name === name),
  );
  const slice = split.slices.flatMap((one) => {
    const handler = findHandler(step.role, one.handler);
    if (handler?.trigger.kind === "recover") return [{ handler, part: one.part, before: "" }];
    return handler?.trigger.kind === "start" && direct !== undefined
      ? [{ handler, part: one.part, before: direct.name }]
      : [];
  });
  return slice.map(({ handler, part, before }) =>
    createDiagnostic(
      "RVN228",
      `\`${handler.name}\` cannot be split: it runs ${before === "" ? "when the node comes back" : "when the node starts"}, before everything else in it, and ` +
        `what goes to \`${split.receiver.component}\` would arrive there ${before === "" ? "later" : `after \`${before}\``}.`,
      handler.nameSpan,
      {
        related: askedFor(part.request, "a part of it to leave"),
        scenario: [
          `The node ${before === "" ? "comes back" : "starts"}: \`${handler.name}\` forwards what \`${split.receiver.component}\` is to begin with.`,
          `${before === "" ? "A message" : `\`${before}\``} is handled there before that arrives, as if \`${handler.name}\` had not run.`,
        ],
        help: `Move \`${handler.name}\` as a whole, or write one such handler for each component.`,
      },
    ),
  );
}

/**
 * Refuses two pieces of one activation where something else may run between them. Of pieces on different branches only one
 * ever runs; a piece in a loop may run any number of times.
 */
export function refuseSeveralPieces(step: Decoupling, split: Split): readonly Diagnostic[] {
  return split.slices.flatMap((slice, i) => {
    const body = findHandler(step.role, slice.handler)?.body;
    if (body === undefined) return [];
    const other = split.slices.slice(0, i).find((one) => mayBothRun(body, one, slice));
    return other === undefined && runsOnce(body.root, slice.slice.region)
      ? []
      : [refusePieces(step, split, slice, other)];
  });
}

/**
 * Refuses two pieces of one activation of which one completes an entry that the other one uses. `@Forget` acts when an activation
 * has ended, and a component takes each piece for one.
 */
export function refuseForgottenBetween(step: Decoupling, split: Split): readonly Diagnostic[] {
  const usesOf = (piece: SplitSlice): readonly StateAccess[] => {
    const handler = findHandler(split.receiver.role, piece.name);
    return handler === undefined ? [] : inferFootprint(split.receiver.role, handler).accesses;
  };
  const found = split.slices.flatMap((slice) => {
    const body = findHandler(step.role, slice.handler)?.body;
    const forgotten = body === undefined ? [] : fieldsForgottenAfter(body, slice.slice.effects);
    if (body === undefined || forgotten.length === 0) return [];
    const others = split.slices.filter((one) => one !== slice && mayBothRun(body, one, slice));
    const again = [...others, ...(runsOnce(body.root, slice.slice.region) ? [] : [slice])];
    const use = again.flatMap(usesOf).find(({ cell }) => forgotten.includes(cell.field));
    return use === undefined ? [] : [{ slice, use }];
  });
  const first = found.filter(({ slice }, i) => found.findIndex((one) => one.slice.handler === slice.handler) === i);
  return first.map(({ slice, use }) => refuseForgotten(step, split, slice, use));
}

/** Whether an activation may come to both pieces. */
function mayBothRun(body: HandlerBody, one: SplitSlice, other: SplitSlice): boolean {
  if (one.handler !== other.handler) return false;
  const guardsOf = ({ slice: { effects } }: SplitSlice): readonly (readonly Condition[])[] =>
    body.effects.filter(({ id }) => effects.includes(id)).map(({ guard }) => guard);
  return !guardsOf(one).every((guard) => guardsOf(other).every((opposite) => areMutuallyExclusive(guard, opposite)));
}

function refuseForgotten(step: Decoupling, split: Split, slice: SplitSlice, use: StateAccess): Diagnostic {
  const to = split.receiver.component;
  const { field } = use.cell;
  return createDiagnostic(
    "RVN216",
    `\`${slice.handler}\` would be forwarded to \`${to}\` in several pieces, and \`@Forget\` of \`${field}\` acts after each: ` +
      `${quoteAccess(step.protocol, use)} may look for what this one has completed.`,
    slice.slice.region.span,
    {
      related: [
        { message: `\`${field}\` is used here, in another piece or another turn.`, span: use.span },
        ...askedFor(slice.part.request, "it to leave"),
      ],
      scenario: [
        `\`${to}\` has received the piece that completes an entry of \`${field}\`, and forgets it.`,
        "The next piece does not find it. In one node it is there until all of the handler has run.",
      ],
      help: `Put the statements that leave \`${slice.handler}\` next to each other, so that they are one piece.`,
    },
  );
}

function refusePieces(step: Decoupling, split: Split, slice: SplitSlice, other: SplitSlice | undefined): Diagnostic {
  const to = split.receiver.component;
  const what = other === undefined ? "once for each turn of a loop" : "in several pieces";
  return createDiagnostic(
    "RVN216",
    `\`${slice.handler}\` would be forwarded to \`${to}\` ${what}, and other messages can come in between there: they would see a half of it.`,
    slice.slice.region.span,
    {
      related: [
        ...(other === undefined
          ? []
          : [{ message: "This piece is forwarded by itself.", span: other.slice.region.span }]),
        ...askedFor(slice.part.request, "it to leave"),
      ],
      scenario: [
        `\`${to}\` has received the first piece of \`${slice.handler}\`, and handles another message.`,
        "In one node that message comes before the whole of it, or after it.",
      ],
      help: `Put the statements that leave \`${slice.handler}\` next to each other, so that they are one piece.`,
    },
  );
}

/** Whether a piece is in no loop inside the region; the body of a helper is where it is called. */
function runsOnce(region: Region, piece: Region): boolean {
  return region.children.some(
    // Several statements have been put together, and are themselves where they were.
    (child) => child === piece || child === piece.children[0] || (child.kind !== "loop" && runsOnce(child, piece)),
  );
}
