/**
 * Explains why a component cannot tolerate forwards that are late or reordered.
 *
 * `{ gate: { moves: ["call"] } }` is refused (RVN220) here, because `call` could run before the forward of `block`:
 *
 *     @On() block(m: { id: string }, from: Ref<Client>) { this.seen.add(m.id); from.got({ n: ++this.count }); }
 *     @On() call(m: { id: string }, from: Ref<Client>) { if (!this.seen.has(m.id)) from.got({ n: 0 }); }
 *
 * It is accepted once `gate` has `hold: true`. Other codes of this file are RVN218, for an update such as an append,
 * and RVN222, for an effect that every message after a threshold repeats.
 *
 * The plans of these examples declare the network unordered.
 */
import { findFlow, findFlowThrough, pathOf, type Flow } from "../../../analysis/footprints/flows.ts";
import type { OrderBlocker, RepeatedKey } from "../../../analysis/monotonicity/orderBlocker.ts";
import { names } from "../../../analysis/quote.ts";
import type { Divergence } from "../../../analysis/reordering/findDivergence.ts";
import type { Code } from "../../../diagnostics/catalog.ts";
import { createDiagnostic } from "../../../diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import { explainOpaque } from "../../../diagnostics/explainOpaque.ts";
import type { Provenance } from "../../../model/provenance.ts";
import { reasonParts } from "../../../model/reason.ts";
import { findHandler, type Handler } from "../../../model/protocol.ts";
import type { Effect, HandlerBody } from "../../../model/effect.ts";
import { contains, isSameSpan, type Span } from "../../../model/span.ts";
import { cellsRead, type Term, sameTerm } from "../../../model/term.ts";
import type { DecouplingStep, Verdict } from "../../rule.ts";
import { originalOf, type Split } from "../../split.ts";
import { requestedAt, cannotMove, columnsBehind, printColumn, AMBIGUITIES } from "../../wording.ts";
import { compoundOf } from "../../../analysis/dependencies/compoundKeys.ts";

interface Reason {
  readonly code: Code;
  /** The end of the headline. */
  readonly summary: string;
  readonly label: string;
  /** The code to change, if it is not the blocker's. @defaultValue the blocker's span */
  readonly span?: Span;
  readonly path?: Provenance;
  /** The label of the blocker's second span, if its kind has one. */
  readonly otherLabel?: string;
  readonly note: string;
  /** A change to the protocol, without a final period. */
  readonly help: string;
}

/** Reports the root cause among the blockers, and omits those that follow from it. */
export function refuseOrders(
  step: DecouplingStep,
  split: Split,
  blockers: readonly OrderBlocker[],
): Extract<Verdict<never>, { readonly kind: "refused" }> {
  const root = Math.min(...blockers.map(depthOf));
  const causes = blockers.filter((blocker) => depthOf(blocker) === root);
  const [first] = causes;
  // A send illustrates the problem better than the done marker next to it.
  const isIllustrative = ({ kind, handler, span }: OrderBlocker): boolean =>
    kind !== "state-in-output" && kind === first?.kind && isSend(split, handler, span);
  const diagnostics = [...causes.filter(isIllustrative), ...causes].map((blocker) => refuse(step, split, blocker));
  const isOneKind = causes.every(({ kind }) => kind === first?.kind);
  const hasQuery = blockers.some((blocker) => isQuery(split, blocker));
  return { kind: "refused", refusals: diagnostics.slice(0, 1), nearMiss: isOneKind && !hasQuery };
}

/**
 * Ranks a blocker by its distance from a root cause. A bad write makes its readers look wrong, and a bad read does the
 * same to the effects that it triggers. Done markers rank late, because they only reflect the effects that they mark.
 */
function depthOf(blocker: OrderBlocker): number {
  switch (blocker.kind) {
    case "opaque":
    case "key-repeats":
    case "counts":
    case "deletes":
    case "timer":
    case "random":
      return 0;
    case "not-a-join":
      if (blocker.marks === undefined) return 0;
      return blocker.marks === "something else" ? 3 : 5;
    case "not-monotone":
    case "state-in-output":
    case "order-observed":
      return 1;
    case "not-once":
    case "not-of-key":
      return 2;
    case "edge-triggered":
      return 4;
    case "late-throw":
      return 6;
  }
}

function isSend({ receiver }: Split, handler: string, span: Span): boolean {
  const effects = findHandler(receiver.role, handler)?.body?.effects ?? [];
  return effects.some((effect) => effect.kind === "send" && effect.span === span);
}

/**
 * Tests whether the blocker is in a read-only handler that reports the state. No small edit makes such a query tolerate
 * delay.
 */
function isQuery({ receiver }: Split, { kind, handler, span }: OrderBlocker): boolean {
  const effects = findHandler(receiver.role, handler)?.body?.effects ?? [];
  const isPerEntry = effects.some(
    (effect) =>
      effect.span === span && effect.guard.some(({ ofLoop, term }) => ofLoop === true && term.kind === "read"),
  );
  const listsEntries = kind === "not-once" && isPerEntry;
  const reportsState = kind === "state-in-output" || kind === "order-observed" || listsEntries;
  return reportsState && effects.every((effect) => effect.kind !== "write");
}

/** Reports a difference that execution has found although the proof has not. */
export function refuseDivergence(step: DecouplingStep, split: Split, divergence: Divergence): Diagnostic {
  const { handler, span } = divergence;
  if (divergence.kind === "too-large")
    return refuse(step, split, { kind: "opaque", handler, span, why: "a computation of this size", other: undefined });
  const print = (order: readonly string[]): string => order.map((name) => `\`${originalOf(split, name)}\``).join(", ");
  return report(
    step,
    split,
    { handler, span, other: undefined },
    {
      code: "RVN220",
      summary: "the order of arrival is observable",
      label: "this output depends on the order of messages",
      note: `for some messages, \`${step.component}\` produces this output when it runs ${print(divergence.more)}, but not as often when it runs ${print(divergence.fewer)}.`,
      help: "test the same condition after every update, and compute the output from the key of its mark",
    },
  );
}

function refuse(step: DecouplingStep, split: Split, blocker: OrderBlocker): Diagnostic {
  const name = originalOf(split, blocker.handler);
  const reason = reasonOf(step, split, blocker, name);
  const body = findHandler(step.role, name)?.body;
  const flow = body && flowOf(body, blocker);
  if (flow === undefined) return report(step, split, blocker, reason);
  const path = pathOf(flow, flow.condition === undefined ? reason.label : "the condition guards this effect");
  return report(step, split, { ...blocker, other: undefined }, { ...reason, path });
}

/** Traces the state that a blocker has found in an operand or a condition. */
function flowOf(body: HandlerBody, blocker: OrderBlocker): Flow | undefined {
  const effectAt = (span: Span): Effect | undefined => body.effects.find((effect) => isSameSpan(effect.span, span));
  if (blocker.kind === "state-in-output") {
    const effect = effectAt(blocker.span);
    const flow = effect && findFlow(body, effect, blocker.cell.field);
    // Without steps between them, the blocker's own two places say more.
    return flow?.condition === undefined && flow?.steps.length !== 0 ? flow : undefined;
  }
  if (blocker.kind !== "not-monotone") return undefined;
  const effect = effectAt(blocker.other);
  const condition = effect?.guard.find(({ span }) => isSameSpan(span, blocker.span));
  const [cell] = cellsRead(blocker.condition);
  if (effect === undefined || condition === undefined || cell === undefined) return undefined;
  const flow = findFlowThrough(body, effect, condition, cell.field);
  return flow && !contains(blocker.span, flow.read.span) ? flow : undefined;
}

function report(
  step: DecouplingStep,
  split: Split,
  { handler, span: blocked, other }: Pick<OrderBlocker, "handler" | "span" | "other">,
  { code, summary, span = blocked, label, path = [], otherLabel, note, help }: Reason,
): Diagnostic {
  const { component } = step;
  const name = originalOf(split, handler);
  const moved = split.slices[0]?.fragment;
  return createDiagnostic(code, cannotMove(moved?.field ?? name, component, summary), span, {
    label,
    path,
    related: [
      ...(other === undefined || isSameSpan(other, span) ? [] : [{ message: otherLabel ?? "", span: other }]),
      ...requestedAt(moved?.request, `\`${component}\``),
    ],
    scenario: [note],
    help: `${help}.`,
    planEdits: [{ kind: "hold", component }],
  });
}

function reasonOf({ component }: DecouplingStep, split: Split, blocker: OrderBlocker, name: string): Reason {
  switch (blocker.kind) {
    case "counts":
      return {
        code: "RVN218",
        summary: "a sum depends on the order of its terms",
        label: "this does not add a positive integer constant",
        note: `if an amount is negative, a fraction or a string, the order in which forwards reach \`${component}\` decides which values \`${blocker.cell.field}\` takes.`,
        help: "count in steps of a positive integer constant, or keep one total for each source in a `Counter`",
      };
    case "not-a-join":
      return { code: "RVN218", otherLabel: "the conflicting write", ...describeWrite(blocker, name, component) };
    case "key-repeats":
      return {
        code: "RVN218",
        summary: "a key can be used twice",
        otherLabel: "the entry is written here",
        note: `two activations of \`${name}\` could write one entry of \`${blocker.cell.field}\`. If their forwards reach \`${component}\` in reverse order, the entry keeps the older value.`,
        ...describeRepetition(blocker, blocker.cell.field),
      };
    case "deletes":
      return {
        code: "RVN218",
        summary: "a deletion races with late forwards",
        label: `this deletes from \`${blocker.cell.field}\``,
        otherLabel: "the entry is also used here",
        note: `a forward still in flight could reach \`${component}\` after the deletion. It would find no entry, and repeat finished work or never finish.`,
        help: "record finished keys in a `Set`, delete only when adding to it, and test it before every other use of the entry",
      };
    case "state-in-output": {
      const { field } = blocker.cell;
      return {
        code: "RVN220",
        summary: "an output could expose stale state",
        label: `this ${blocker.in} depends on \`${field}\``,
        otherLabel: `\`${field}\` is read here`,
        note: `forwards reach \`${component}\` late and in any order, so \`${name}\` could use a value of \`${field}\` that the original node would not have at that point.`,
        help: `compute the ${blocker.in} from the message alone`,
      };
    }
    case "not-monotone":
      return {
        code: "RVN220",
        summary: "a condition is not monotone",
        label: "a later update can make this condition false",
        otherLabel: "the condition guards this effect",
        note: `the update that makes the condition false could still be in flight to \`${component}\`. \`${name}\` would then act where the original node would not.`,
        help: "test only for the presence of updates, as `has(key)` and `size >= n` do",
      };
    case "not-once":
      return {
        code: "RVN222",
        summary: "an effect could be repeated",
        label: "this runs every time the condition holds",
        otherLabel: "the condition stays true",
        note: `every message after the threshold repeats this effect, and the order of arrival at \`${component}\` decides which messages those are.`,
        help: "run it once per key with `if (!this.done.has(key)) { this.done.add(key); ... }`",
      };
    case "not-of-key": {
      const handler = findHandler(split.receiver.role, blocker.handler);
      const isPeer = blocker.in === "destination" && blocker.term.kind === "element";
      const value = describeValue(handler, [blocker.term]) ?? (isPeer ? "the iteration of a loop" : "a computed value");
      const key = describeValue(handler, blocker.key);
      const segment = blocker.key
        .flatMap((part) => compoundOf(handler, part)?.segments ?? [])
        .find(({ term }) => sameTerm(term, blocker.term));
      const ambiguity = segment?.reason === undefined ? undefined : AMBIGUITIES[segment.reason];
      if (ambiguity !== undefined)
        return {
          code: "RVN222",
          summary: "a compound key is ambiguous",
          label: `this ${blocker.in} depends on ${value}, which cannot be recovered from the key`,
          otherLabel: "the effect runs once per key",
          note: `${ambiguity.collision}. The order in which two such messages reach \`${component}\` would decide which one is used.`,
          help: ambiguity.help,
        };
      return {
        code: "RVN222",
        summary: "an effect depends on which message is last",
        label: `this ${blocker.in} depends on ${value}`,
        otherLabel: key === undefined ? "the effect runs only once" : `the effect runs once per ${key}`,
        note: `two messages for the same entry can differ in ${value}. The order in which they reach \`${component}\` would decide which one is used.`,
        help: `add that value to the key, or declare with \`@Determines\` that the key determines it`,
      };
    }
    case "edge-triggered": {
      const writer = originalOf(split, blocker.by);
      return {
        code: "RVN220",
        summary: "a wake-up could be lost",
        label: `\`${name}\` tests this condition once per message`,
        otherLabel: `\`${writer}\` can make it true without testing it`,
        note: `if the update from \`${writer}\` reaches \`${component}\` late, \`${name}\` finds the condition false, and no handler tests it again.`,
        help: `test the condition after the update in \`${writer}\` too, in a shared helper`,
      };
    }
    case "order-observed":
      return {
        code: "RVN220",
        summary: "the order of arrival is observable",
        label: `this depends on the insertion order of \`${blocker.cell.field}\``,
        otherLabel: "the order is used here",
        note: `forwards reach \`${component}\` in any order, so \`${name}\` could see other entries than the original node, or see them in another order.`,
        help: "test only for the presence of entries, and compute outputs from the key alone",
      };
    case "timer":
      return {
        code: "RVN201",
        summary: "a timer depends on message order",
        label: "the last operation decides whether this timer is armed",
        note: `if \`${component}\` receives the forwards that arm and disarm the timer in reverse order, the timer fires after it was cancelled, or never fires.`,
        help: "keep the timer in the component of the handlers that arm and disarm it",
      };
    case "random":
      return {
        code: "RVN220",
        summary: "an effect is not deterministic",
        label: "this yields a new value each time",
        note: `the state of \`${component}\` must be a function of its messages, but \`${name}\` adds a value of its own.`,
        help: "let the sender put the value in the message",
      };
    case "late-throw":
      return {
        code: "RVN206",
        summary: "a handler may stop halfway",
        label: "this may throw after an effect",
        note: `the exception would keep the earlier effects and skip the later ones, such as the test of a threshold. Reordered forwards could then change the result in \`${component}\`.`,
        help: reasonParts(blocker.why).fix ?? "evaluate it before the first effect",
      };
    case "opaque": {
      const { construct, fix, ...location } = explainOpaque(blocker, "this may depend on the order of messages");
      return {
        code: "RVN212",
        summary: "the moved code is opaque",
        ...location,
        note: `the compiler cannot analyse ${construct}. Reordered forwards could change its result in \`${component}\`.`,
        help: fix,
      };
    }
  }
}

function describeRepetition({ source, why }: RepeatedKey, field: string): Pick<Reason, "label" | "help"> {
  switch (why) {
    case "goes-back":
      return {
        label: `this can give \`${source}\` a value that it has had before`,
        help: `change \`${source}\` only by adding 1`,
      };
    case "stands-still":
      return {
        label: `this does not run exactly once for each entry of \`${field}\``,
        help: `increment \`${source}\` once whenever an entry is made`,
      };
    case "obscured":
      return {
        label: `two values of \`${source}\` may yield the same key`,
        help: `start \`${source}\` at a constant, and use its value as the key`,
      };
    case "unmarked":
      return {
        label: `this lets a key pass the test of \`${source}\` again`,
        help: `never remove a key from \`${source}\``,
      };
    case "not-marked":
      return {
        label: `this does not run for every entry of \`${field}\``,
        help: `add the key to \`${source}\` whenever an entry is made`,
      };
    case "flag":
      return {
        label: `this may store a value that lets a key pass the test of \`${source}\` again`,
        help: `make \`${source}\` a \`Set\` of keys that only grows`,
      };
    case "other-key":
      return {
        label: `the key of \`${field}\` does not determine this key`,
        help: `use the same key for \`${source}\` and \`${field}\``,
      };
  }
}

function describeWrite(
  { cell: { field }, why }: Extract<OrderBlocker, { readonly kind: "not-a-join" }>,
  name: string,
  component: string,
): Omit<Reason, "code"> {
  switch (why) {
    case "overwrites":
      return {
        summary: "the last write wins",
        label: `this overwrites \`${field}\``,
        note: `if two writes reach \`${component}\` in reverse order, \`${field}\` keeps the older value.`,
        help: "use an update that commutes, such as adding to a set or merging into a `MaxReg`",
      };
    case "first-wins":
      return {
        summary: "the first write wins",
        label: `this keeps the first value that reaches \`${field}\``,
        note: `if the first message's forward is slow, a competing message wins in \`${component}\` although it loses on the original node.`,
        help: "pick the winner before the moved statement and forward the result",
      };
    case "separate-assumptions":
      return {
        summary: "two handlers may disagree about a key",
        label: "this relies on separate declarations of `@Determines`",
        note: `each handler may receive another value for one key, and the order of arrival at \`${component}\` then decides between them.`,
        help: "name the other handlers in `sharedWith` if their messages always agree",
      };
    case "copies":
      return {
        summary: "a collection is replaced by a copy",
        label: `this replaces a collection in \`${field}\``,
        note: `Riven cannot tell that the copy keeps every element, so a reordered forward of \`${name}\` could remove one in \`${component}\`.`,
        help: "add the element to the stored collection instead of copying it",
      };
    case "appends":
      return {
        summary: "appends do not commute",
        label: `this appends to \`${field}\` in order of arrival`,
        note: `forwards of \`${name}\` can be overtaken, so the entries of \`${field}\` could change places.`,
        help: "use a `Set`, or a `Map` with a key for each entry",
      };
  }
}

/** Names the message columns that the terms are computed from, or returns undefined if there are none. */
function describeValue(handler: Handler | undefined, terms: readonly Term[]): string | undefined {
  const columns = new Set(terms.flatMap(columnsBehind).map((column) => printColumn(handler, column)));
  return columns.size === 0 ? undefined : names([...columns]);
}
