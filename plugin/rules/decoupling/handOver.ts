/**
 * Hand-over decoupling moves a table of pending requests to a new component C2. A handler in C1 creates each entry
 * under a key that it never uses again, and hands the entry over. From then on only C2 accesses it, so the code in C2
 * need not be monotone: it may count, overwrite, delete, arm timers, and answer with whichever message came first. (The
 * rule extends the parking of Chu et al., appendix A.2, to a cell with a single upstream write.)
 *
 * Accepts `{ desk: { moves: ["coats", "collect"] } }` here, because `collect` does nothing without its entry:
 *
 *     @On() leave(m: { n: number }, from: Ref<Client>) {
 *       const id = this.count++;
 *       this.coats.set(id, m.n);
 *       from.got({ n: id });
 *     }
 *     @On() collect(m: { id: number }, from: Ref<Client>) { if (this.coats.delete(m.id)) from.got({ n: m.id }); }
 *
 * Refuses it (RVN241) if `collect` also answers while the entry may be in flight:
 *
 *     @On() collect(m: { id: number }, from: Ref<Client>) { from.got({ n: this.coats.get(m.id) ?? 0 }); }
 *
 * The plans of these examples declare the network unordered.
 *
 * Precondition:
 * - No code in C1 accesses the moved state, and no code in C2 accesses other state. Values that a fragment needs are
 *   computed before it is forwarded.
 * - Each activation forwards at most one fragment, and a counter, a mark or a random id in C1 gives each its own key
 *   (`analysis/uniqueness/uniqueKeys.ts`).
 *   A fragment accesses state only under its key. The fields that it accesses are called fed.
 * - A message handler of C2 that accesses fed state has no effect unless one entry exists, and accesses fed state only
 *   under that entry's key. The field starts empty, and only forwards add keys to it. A timer handler accesses fed
 *   state only under its timer's key, and its timer counts as fed. No other handler accesses fed state
 *   (`analysis/uniqueness/inferGates.ts`).
 * - No output of C2 leads to a message for another component that follows the same handlers in order.
 * - A forwarded fragment cannot throw, and writes nothing durable.
 * - No `@Fifo` order spans the components, no `@Fifo` handler is parked, and C2 contains only exact code.
 *
 * C2 parks a message until its entry has been created. τ(a) is the instant at which a ran in the component where its
 * message entered. For a parked message, it is the instant at which it was handled with its entry. `parking.ts` covers
 * a message that runs without it.
 * - Conflict order: the cells of C1 are accessed at τ, and so are the cells of C2 that are not fed. Consider the fed
 *   cells under one key k. Only one activation a forwards under k. Every other access to them is by an activation d of
 *   C2 that ran after the entry was created or the timer was armed, and hence after a's fragment. So that fragment
 *   comes first and finds the initial values, τ(a) < τ(d), and the others follow one at a time, each at its τ.
 * - Causal order: a fragment sends or arms a timer after its activation took effect, and the consumer runs later.
 *   Parking only delays a consumer further.
 * - External order: no output leaves before its activation took effect, and no activation takes effect before its
 *   message was sent.
 * - Channel order: no forwarded fragment sends to a `@Fifo` handler, all `@Fifo` handlers enter at one component, and
 *   none of them is parked.
 *
 * Every edge leads from an earlier τ to a later one, so there is no cycle.
 *
 * Exceptions: the argument bounds what an activation of C2 accesses, and so holds for every prefix of it. A forward
 * wakes the messages for the entries that it has created, even if it then throws.
 *
 * Quiescence: each forward is applied exactly once. Every watermark is reached, so no message stays parked.
 *
 * Durability: as for monotonic decoupling. A volatile counter or mark may repeat a key after a crash, but the entries
 * are volatile too, and C2 rejects forwards of earlier incarnations.
 */
import { inferGates, type GateBlocker } from "../../analysis/uniqueness/inferGates.ts";
import { names } from "../../analysis/quote.ts";
import { createDiagnostic } from "../../diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { exactlyUntilThrow } from "../../model/exact.ts";
import { printTerm } from "../../model/printTerm.ts";
import { statefulFragments, type DecouplingRule, type DecouplingStep } from "../rule.ts";
import { originalOf, type Split } from "../split.ts";
import { cannotMove, describeSplit, relatedAt, requestedAt } from "../wording.ts";
import { refuseOrders } from "./refusals/orderRefusals.ts";
import { awaitedEntry, repeatedKeysOf, uniqueKeysOf, wakesOf } from "./parking.ts";
import { refuseDurableInAnyOrder } from "./refusals/separatedDurability.ts";
import { refuseParkedFifo } from "./refusals/separatedFifo.ts";
import { refuseSeveralFragments } from "./refusals/splitRefusals.ts";
import { prepareForwards } from "./splitCode.ts";
import { exactPartOf } from "../../analysis/footprints/exactPart.ts";

export const handOver: DecouplingRule = {
  name: "hand-over decoupling",
  obligation: "forwarded state",
  concerns: (step) => statefulFragments(step).length > 0 && step.handlers.length > 0,
  decide: (step) => {
    // Without unique keys, the other rules give the better reason.
    const silent = { kind: "refused", refusals: [] } as const;
    const prepared = prepareForwards(step);
    if ("refusals" in prepared || "why" in exactlyUntilThrow(prepared.split.receiver.role)) return silent;
    const { split } = prepared;
    const unique = uniqueKeysOf(step, split);
    const [first, ...others] = unique.values();
    if (first === undefined || unique.size < split.slices.length)
      return refuseRepeatedKey(step, split, unique) ?? silent;
    if (others.some(({ source }) => source !== first.source)) return silent;
    if ([...refuseSeveralFragments(step, split), ...refuseDurableInAnyOrder(step, split)].length > 0) return silent;

    const gates = inferGates(
      split.receiver.role,
      exactPartOf(step.role).exact,
      new Map([...unique].map(([name, { key }]) => [name, key])),
    );
    if ("blocker" in gates) return { kind: "refused", refusals: [refuse(step, split, gates.blocker)], nearMiss: true };
    const waiting = Object.entries(gates.parks);
    const parks = Object.fromEntries(
      waiting.flatMap(([name, gate]) => {
        const entry = awaitedEntry(split, name, gate);
        return entry === undefined ? [] : [[name, entry] as const];
      }),
    );
    const slices = split.slices.flatMap(({ handler, slice, name }) => {
      const wakes = wakesOf(split, name, parks);
      return wakes === undefined ? [] : [{ handler, slice, channel: "reliable" as const, ...wakes }];
    });
    if (Object.keys(parks).length < waiting.length || slices.length < split.slices.length) return silent;
    const ordered = refuseParkedFifo(step, parks);
    if (ordered.length > 0) return { kind: "refused", refusals: ordered, nearMiss: true };

    const creators = names([...new Set(split.slices.map(({ handler }) => handler))]);
    const proof = {
      rule: handOver.name,
      statement: `\`${first.field}\` ensures that ${creators} never hands the same key to \`${step.component}\` twice.`,
      facts: [
        ...describeSplit(step, split),
        ...waiting.map(
          ([name, { field, key }]) =>
            `\`${name}\` has no effect without \`${field}[${printTerm(key)}]\`, so its message is parked until that entry has arrived.`,
        ),
      ],
    };
    return { kind: "proved", proof, outcome: { slices, parks } };
  },
};

/** Blames the code that lets a key repeat, provided that the entries could be handed over if it did not. */
function refuseRepeatedKey(
  step: DecouplingStep,
  split: Split,
  unique: ReturnType<typeof uniqueKeysOf>,
): ReturnType<typeof refuseOrders> | undefined {
  const repeated = repeatedKeysOf(step, split).filter(({ blocker }) => !unique.has(blocker.handler));
  const keys = new Map([
    ...[...unique].map(([name, { key }]) => [name, key] as const),
    ...repeated.map(({ blocker, key }) => [blocker.handler, key] as const),
  ]);
  // With `hold`, the author asks for ordered forwards, which need no unique key.
  if (step.hold !== undefined || repeated.length === 0 || keys.size < split.slices.length) return undefined;
  if ("blocker" in inferGates(split.receiver.role, exactPartOf(step.role).exact, keys)) return undefined;
  return refuseOrders(
    step,
    split,
    repeated.map(({ blocker }) => blocker),
  );
}

function refuse(step: DecouplingStep, split: Split, { kind, handler, field, span }: GateBlocker): Diagnostic {
  const { component } = step;
  const name = originalOf(split, handler);
  const [slice] = split.slices;
  const forwarded = kind === "ungated-timer" ? "a forward for the timer's key" : `an entry of \`${field}\``;
  const late = `${forwarded} could still be in flight from \`${slice?.handler ?? name}\` to \`${component}\`.`;
  const { summary, label, note, help } = {
    ungated: {
      summary: `\`${name}\` cannot wait for its entry`,
      label: `this also happens if \`${field}\` has no entry`,
      note: `\`${name}\` would then act as if the entry did not exist, although the original node already has it.`,
      help: `make \`${name}\` return without any effect if the entry is absent`,
    },
    "ungated-timer": {
      summary: `\`${name}\` could use the timer too early`,
      label: "this uses the timer without waiting for a forwarded entry",
      note: "The timer could then change or fire before that forward, although the original node has already applied it.",
      help: `make \`${name}\` return without any effect unless a forwarded table has an entry for the timer's key`,
    },
    "other-entry": {
      summary: `\`${name}\` uses entries that may not have arrived`,
      label: `this uses more of \`${field}\` than the entry for one key`,
      note: `\`${name}\` would miss that entry, although the original node already has it.`,
      help: `use only one entry of \`${field}\` in \`${name}\``,
    },
    "no-table": {
      summary: `\`${name}\` cannot wait for its entry`,
      label: `\`${field}\` is not a \`Map\` or \`Set\` that starts empty`,
      note: `\`${name}\` cannot be parked, because it may also find an initial or inherited entry, for which no forward arrives.`,
      help: `keep the entries of \`${field}\` in a \`Map\` that starts empty`,
    },
    creates: {
      summary: "a wake-up could be lost",
      label: `this may create an entry of \`${field}\``,
      note: `only a forward wakes the messages that are parked for an entry, so those that wait for this one would never run.`,
      help: `create the entries of \`${field}\` in one handler`,
    },
  }[kind];
  return createDiagnostic("RVN241", cannotMove(field, component, summary), span, {
    label,
    related: [
      ...relatedAt(slice?.slice.region.span, `this is forwarded to \`${component}\``),
      ...requestedAt(slice?.fragment.request, `\`${component}\``),
    ],
    scenario: [kind === "creates" ? note : `${late} ${note}`],
    help: `${help}.`,
    planEdits: [{ kind: "hold", component }],
  });
}
