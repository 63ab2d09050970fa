/**
 * Stage decoupling moves `@Stage()` methods to a new component C2, and turns each call from C1 into a forward. No caller
 * is sliced, so it may call in a loop, on several paths, or from code that the analysis cannot follow. (The rule applies
 * functional and state machine decoupling, of Chu et al., at a boundary that the author has declared.)
 *
 * Accepts `{ executor: { moves: ["apply"] } }` for:
 *
 *     @On() commit(m: { upTo: number }) { while (this.applied < m.upTo) this.apply(this.log[this.applied++]); }
 *     @Stage() private apply(entry: Entry) { this.store.set(entry.key, entry.value); }
 *
 * Refuses it (RVN216) if code that stays uses the stage's state:
 *
 *     @Ask() get(m: { key: string }) { return this.store.get(m.key); }
 *
 * Accepts that too with `moves: ["apply", "get"]`. A message to `get` then waits for the forwards that are in flight.
 *
 * Precondition:
 * - No code in C2 is opaque, and no other code uses its state. If other code is opaque, the symbols show that it cannot
 *   reach that state (`frontend/read/encapsulation.ts`).
 * - All calls from outside C2 come from one component C1, and none lies in a slice. If the stages have state, the callers
 *   are handlers of C1, and not its stages.
 * - A stage reads no clock and draws nothing. C2 has no timer, continuation, start handler or recovery handler.
 * - No `@Fifo` handler moves, and C2 sends to none.
 *
 * The decorator supplies the rest, in the original too. A stage gets validated copies of its arguments and returns
 * nothing, and its exception ends only the stage. So no value, object or exception passes from a stage to its caller.
 *
 * If the stages have no state, a call is a delayed send, as in `functional.ts`, and the handlers of C2 are independent of
 * C1, as in `mutuallyIndependent.ts`. Otherwise the forwards are ordered, and τ(a) is the instant at which a ran in C1.
 *
 * A message d to a handler of C2, such as a vote at a proxy leader, is parked. C2 asks C1 for its watermark, which C1
 * sends between two activations, behind all of its forwards so far. C2 handles d as soon as it has handled the watermark.
 * One watermark serves all messages that were parked when C2 asked. τ(d) is the instant at which C1 sent it, and messages
 * with one watermark keep the order in which they ran.
 * - Conflict order. C1 accesses its cells at τ. Each instance of C2 receives forwards and watermarks on one link, in the
 *   order of τ, and the forwards of one activation are adjacent there. So it accesses its cells in that order too.
 * - Causal and external order. Every message is sent at or after the τ of its activation. It is consumed in C1 at the τ of
 *   its consumer, or it has reached C2 before C2 asked for the watermark.
 * - Channel order. `@Fifo` messages neither enter nor leave C2.
 *
 * Every edge leads from an earlier τ to a later one, so there is no cycle. The argument uses no fact about the callers,
 * and none about keys. It therefore holds if C2 is partitioned, and if a key is proposed again or is deleted.
 *
 * Quiescence: the link loses neither a forward nor a watermark. A crash of either component restarts both, and the sends
 * of a forward that it has lost are omissions.
 *
 * Durability: if C2 writes durable state, C1 logs the calls, and gets a log for that if it has none. The argument of
 * `composition/loggedForwards.ts` needs no fact about the callers either.
 */
import { inferFootprint, usedFields } from "../../analysis/footprints/inferFootprints.ts";
import { isDurable } from "../../analysis/footprints/unstableReads.ts";
import { names } from "../../analysis/quote.ts";
import type { Slice } from "../../analysis/slicing/slice.ts";
import type { Proof } from "../../model/component.ts";
import { isStageCall, type LocalUse } from "../../model/effect.ts";
import { effectsIn, findColumn, type Handler, type Role } from "../../model/protocol.ts";
import { verdict, type HandlerSlice, type StageRule, type StageStep } from "../rule.ts";
import { refuseCallers, refuseCodeOfStages, refuseSharing, type StageCaller } from "./refusals/stageRefusals.ts";

export const stages: StageRule = {
  name: "stage decoupling",
  concerns: (step) => step.stages.length > 0,
  decide: (step) => {
    const hasState = isStateful(step);
    const callers = callersOf(step);
    const refusals = [...refuseSharing(step), ...refuseCodeOfStages(step), ...refuseCallers(step, callers, hasState)];
    return verdict(refusals, () => {
      const outcome = separateStages(step);
      return { proof: prove(step, outcome.slices[0]?.from ?? "", hasState), outcome };
    });
  },
};

/** Returns the forwards of a step, whether or not it is safe. */
export function separateStages(step: StageStep): {
  readonly slices: readonly HandlerSlice[];
  readonly awaits?: string;
} {
  const hasState = isStateful(step);
  const logged = loggedStages(step);
  const callers = callersOf(step);
  const from = callers[0]?.component ?? step.others[0]?.name ?? "main";
  const slices = step.stages.flatMap((stage): readonly HandlerSlice[] => {
    const own = callers.filter((caller) => caller.stage === stage.name).map(({ handler }) => handler.name);
    const slice = bodyOf(stage);
    if (slice === undefined || own.length === 0) return [];
    const forward: HandlerSlice = { handler: stage.name, slice, from, callers: [...new Set(own)] };
    return [{ ...forward, ...(hasState && { channel: "ordered" }), ...(logged.includes(stage) && { isLogged: true }) }];
  });
  return { slices, ...(hasState && step.handlers.length > 0 && { awaits: from }) };
}

function isStateful({ role, stages: moved }: StageStep): boolean {
  return usedFields(role, moved).length > 0 || moved.flatMap(effectsIn).some(({ kind }) => kind === "append");
}

/** Lists the stages whose calls C1 logs. If only handlers of C2 write durable state, the stages that read it stand in. */
function loggedStages(step: StageStep): readonly Handler[] {
  const stores = (code: Handler): boolean => effectsIn(code).some((effect) => isDurable(step.role, effect));
  if (step.stages.some(stores)) return step.stages.filter(stores);
  return isStateful(step) && step.handlers.some(stores) ? step.stages : [];
}

/** Lists the calls from other components. Opaque code may call any stage. */
function callersOf({ role, stages: moved, others, left }: StageStep): readonly StageCaller[] {
  return others.flatMap(({ name: component, handlers }) =>
    handlers.flatMap((handler) => {
      const calls = effectsIn(handler)
        .filter(isStageCall)
        .filter(({ message }) => moved.some(({ name }) => name === message));
      const isSliced = (id: number): boolean =>
        left.some((placed) => placed.handler === handler.name && placed.slice.effects.includes(id));
      const [unknown] = inferFootprint(role, handler).opaque;
      return [
        ...calls.map(({ id, message, span }) => ({ component, handler, stage: message, span, isSliced: isSliced(id) })),
        ...(unknown === undefined ? [] : moved.map(({ name }) => ({ component, handler, stage: name, ...unknown }))),
      ];
    }),
  );
}

/** A stage is a trivial slice: its whole body, which captures its parameters. */
function bodyOf(stage: Handler): Slice | undefined {
  const { body, payload } = stage;
  const live = (payload?.parameters ?? []).map((name): LocalUse => {
    const { type = "unknown", keyable = false } = findColumn(stage, [name]) ?? {};
    return {
      name,
      type,
      binding: "variable",
      term: { kind: "payload", path: [name] },
      value: { primitive: keyable, received: true, flat: keyable },
      occurrences: [],
      isReassigned: false,
      columns: undefined,
      columnFacts: [],
    };
  });
  const effects = effectsIn(stage).map(({ id }) => id);
  return body && { region: body.root, whole: true, effects, live, references: [], hoisted: [] };
}

function prove(step: StageStep, from: string, hasState: boolean): Proof {
  const { role, component, stages: moved, handlers } = step;
  const logged = loggedStages(step);
  const listed = (some: readonly Handler[]): string => names(some.map(({ name }) => name));
  const waits = `Messages to ${listed(handlers)} wait until \`${component}\` has applied the calls that \`${from}\` has made so far.`;
  return {
    rule: stages.name,
    statement: hasState
      ? `\`${component}\` runs the calls of ${listed(moved)} in the order in which \`${from}\` makes them.`
      : `\`${component}\` runs the calls of ${listed(moved)}, which only send.`,
    facts: [
      describeState(role, component, [...moved, ...handlers]),
      "A stage gets a copy of its arguments, and its exception does not reach its caller.",
      ...(hasState && handlers.length > 0 ? [waits] : []),
      ...(logged.length > 0
        ? [`\`${from}\` logs the calls of ${listed(logged)}, and repeats them after a crash.`]
        : []),
    ],
  };
}

function describeState(role: Role, component: string, code: readonly Handler[]): string {
  const fields = usedFields(role, code);
  return fields.length === 0 ? `\`${component}\` has no state.` : `Only \`${component}\` uses ${names(fields)}.`;
}
