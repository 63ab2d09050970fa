/** What no rule can split, whatever the state is like. */
import { fieldsForgottenAfter } from "../../../analysis/footprints/forgetting.ts";
import { inferFootprint, type StateAccess } from "../../../analysis/footprints/inferFootprints.ts";
import { neverBoth } from "../../../analysis/footprints/mutualExclusion.ts";
import { createFinding } from "../../../diagnostics/createDiagnostic.ts";
import type { Finding } from "../../../diagnostics/diagnostic.ts";
import type { Condition, HandlerBody, Region } from "../../../model/effect.ts";
import { findHandler } from "../../../model/protocol.ts";
import { statefulParts, type Decoupling } from "../../rule.ts";
import type { Split, SplitCut } from "../../split.ts";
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
export function refuseTriggers(step: Decoupling, split: Split): readonly Finding[] {
  const direct = split.receiver.role.handlers.find(
    // One-shot timers are armed by what is listed here, or by forwards, which come in order.
    ({ name, trigger: { kind } }) =>
      (kind === "message" || kind === "every" || kind === "start") && !split.cuts.some((cut) => cut.name === name),
  );
  const cut = split.cuts.flatMap((one) => {
    const handler = findHandler(step.role, one.handler);
    if (handler?.trigger.kind === "recover") return [{ handler, part: one.part, before: "" }];
    return handler?.trigger.kind === "start" && direct !== undefined
      ? [{ handler, part: one.part, before: direct.name }]
      : [];
  });
  return cut.map(({ handler, part, before }) =>
    createFinding(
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
        advice: `Move \`${handler.name}\` as a whole, or write one such handler for each component.`,
      },
    ),
  );
}

/**
 * Refuses two pieces of one activation where something else may run between them. Of pieces on different branches only one
 * ever runs; a piece in a loop may run any number of times.
 */
export function refuseSeveralPieces(step: Decoupling, split: Split): readonly Finding[] {
  return split.cuts.flatMap((cut, i) => {
    const body = findHandler(step.role, cut.handler)?.body;
    if (body === undefined) return [];
    const other = split.cuts.slice(0, i).find((one) => mayBothRun(body, one, cut));
    return other === undefined && runsOnce(body.root, cut.cut.region) ? [] : [refusePieces(step, split, cut, other)];
  });
}

/**
 * Refuses two pieces of one activation of which one completes an entry that the other one uses. `@Forget` acts when an activation
 * has ended, and a component takes each piece for one.
 */
export function refuseForgottenBetween(step: Decoupling, split: Split): readonly Finding[] {
  const usesOf = (piece: SplitCut): readonly StateAccess[] => {
    const handler = findHandler(split.receiver.role, piece.name);
    return handler === undefined ? [] : inferFootprint(split.receiver.role, handler).accesses;
  };
  const found = split.cuts.flatMap((cut) => {
    const body = findHandler(step.role, cut.handler)?.body;
    const forgotten = body === undefined ? [] : fieldsForgottenAfter(body, cut.cut.effects);
    if (body === undefined || forgotten.length === 0) return [];
    const others = split.cuts.filter((one) => one !== cut && mayBothRun(body, one, cut));
    const again = [...others, ...(runsOnce(body.root, cut.cut.region) ? [] : [cut])];
    const use = again.flatMap(usesOf).find(({ cell }) => forgotten.includes(cell.field));
    return use === undefined ? [] : [{ cut, use }];
  });
  const first = found.filter(({ cut }, i) => found.findIndex((one) => one.cut.handler === cut.handler) === i);
  return first.map(({ cut, use }) => refuseForgotten(step, split, cut, use));
}

/** Whether an activation may come to both pieces. */
function mayBothRun(body: HandlerBody, one: SplitCut, other: SplitCut): boolean {
  if (one.handler !== other.handler) return false;
  const guardsOf = ({ cut: { effects } }: SplitCut): readonly (readonly Condition[])[] =>
    body.effects.filter(({ id }) => effects.includes(id)).map(({ guard }) => guard);
  return !guardsOf(one).every((guard) => guardsOf(other).every((opposite) => neverBoth(guard, opposite)));
}

function refuseForgotten(step: Decoupling, split: Split, cut: SplitCut, use: StateAccess): Finding {
  const to = split.receiver.component;
  const { field } = use.cell;
  return createFinding(
    "RVN216",
    `\`${cut.handler}\` would be forwarded to \`${to}\` in several pieces, and \`@Forget\` of \`${field}\` acts after each: ` +
      `${quoteAccess(step.protocol, use)} may look for what this one has completed.`,
    cut.cut.region.span,
    {
      related: [
        { message: `\`${field}\` is used here, in another piece or another turn.`, span: use.span },
        ...askedFor(cut.part.request, "it to leave"),
      ],
      scenario: [
        `\`${to}\` has received the piece that completes an entry of \`${field}\`, and forgets it.`,
        "The next piece does not find it. In one node it is there until all of the handler has run.",
      ],
      advice: `Put the statements that leave \`${cut.handler}\` next to each other, so that they are one piece.`,
    },
  );
}

function refusePieces(step: Decoupling, split: Split, cut: SplitCut, other: SplitCut | undefined): Finding {
  const to = split.receiver.component;
  const what = other === undefined ? "once for each turn of a loop" : "in several pieces";
  return createFinding(
    "RVN216",
    `\`${cut.handler}\` would be forwarded to \`${to}\` ${what}, and other messages can come in between there: they would see a half of it.`,
    cut.cut.region.span,
    {
      related: [
        ...(other === undefined
          ? []
          : [{ message: "This piece is forwarded by itself.", span: other.cut.region.span }]),
        ...askedFor(cut.part.request, "it to leave"),
      ],
      scenario: [
        `\`${to}\` has received the first piece of \`${cut.handler}\`, and handles another message.`,
        "In one node that message comes before the whole of it, or after it.",
      ],
      advice: `Put the statements that leave \`${cut.handler}\` next to each other, so that they are one piece.`,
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
