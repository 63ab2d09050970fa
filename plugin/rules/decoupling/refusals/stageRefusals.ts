/** The precondition of stage decoupling. stages.ts has its examples and its argument. */
import { inferFootprint, type StateAccess } from "../../../analysis/footprints/inferFootprints.ts";
import { mayBeFifo } from "../../../analysis/footprints/inferMessageFlow.ts";
import { createDiagnostic } from "../../../diagnostics/createDiagnostic.ts";
import type { Diagnostic, Related } from "../../../diagnostics/diagnostic.ts";
import { explainOpaque } from "../../../diagnostics/explainOpaque.ts";
import { isStageCall } from "../../../model/effect.ts";
import { distinctBy } from "../../../model/lists.ts";
import { effectsIn, isStage, type Handler } from "../../../model/protocol.ts";
import type { Span } from "../../../model/span.ts";
import type { StageStep } from "../../rule.ts";
import { cannotMove, neededInBoth, relatedAt, requestedAt, verbOf } from "../../wording.ts";
import { describeOrdered, orderedSends } from "./separatedFifo.ts";

/** A call of a stage from another component, or opaque code that may make one. */
export interface StageCaller {
  readonly component: string;
  readonly handler: Handler;
  readonly stage: string;
  readonly span: Span;
  readonly isSliced?: boolean;
}

interface Blocker {
  readonly summary: string;
  readonly span: Span;
  readonly label: string;
  readonly note: string;
  readonly help: string;
  readonly related?: readonly Related[];
}

function refuse(step: StageStep, subject: string, blocker: Blocker): Diagnostic {
  const { summary, span, label, note, help, related = [] } = blocker;
  return createDiagnostic("RVN230", cannotMove(subject, step.component, summary), span, {
    label,
    related: [...related, ...requestedAt(step.request, "the move")],
    scenario: [note],
    help,
  });
}

/** Refuses state that both sides use, or that opaque code may reach. */
export function refuseSharing(step: StageStep): readonly Diagnostic[] {
  const { role, component, stages, handlers, others } = step;
  const accessesOf = (handler: Handler): readonly StateAccess[] => inferFootprint(role, handler).accesses;
  const outside = others.flatMap((other) => other.handlers.map((handler) => ({ other: other.name, handler })));
  const [opaque] = [...role.opaque, ...outside.flatMap(({ handler }) => inferFootprint(role, handler).opaque)];
  const { leak } = role.encapsulations?.find((known) => known.component === component) ?? {};
  if (opaque !== undefined && leak !== undefined) {
    return [
      refuse(step, stages[0]?.name ?? "", {
        summary: leak.why,
        span: leak.span,
        label: `opaque code could reach the state of \`${component}\` through this`,
        related: relatedAt(opaque.span, "the compiler cannot analyse this code"),
        note: "a stage may have opaque callers only if the symbols show that nothing else reaches its fields.",
        help: `${leak.fix}.`,
      }),
    ];
  }
  const own = [...stages, ...handlers].flatMap(accessesOf);
  const shared = outside.flatMap(({ other, handler }) =>
    accessesOf(handler).flatMap((access) => {
      const here = own.find(({ cell }) => cell.field === access.cell.field);
      return here === undefined ? [] : [{ other, handler, access, here }];
    }),
  );
  return distinctBy(shared, ({ access, handler }) => `${access.cell.field} ${handler.name}`).map(
    ({ other, handler, access, here }) => {
      const { field } = access.cell;
      const isWrittenHere = own.some(({ cell, write }) => cell.field === field && write !== undefined);
      const mayMove = isWrittenHere && handler.trigger.kind === "message";
      return createDiagnostic(
        "RVN216",
        neededInBoth(field, other, component),
        isWrittenHere ? access.span : here.span,
        {
          label: isWrittenHere
            ? `this ${verbOf(access)} \`${field}\` in \`${other}\``
            : `this reads \`${field}\` in \`${component}\``,
          related: [
            isWrittenHere
              ? { message: `this ${verbOf(here)} it in \`${component}\``, span: here.span }
              : { message: `this ${verbOf(access)} it in \`${other}\``, span: access.span },
            ...requestedAt(step.request, "the move"),
          ],
          scenario: ["a stage runs later than its caller, in another process, so the two can share no state."],
          help: isWrittenHere
            ? `put this use of \`${field}\` into a \`@Stage()\` method, and add that to \`moves\`.`
            : `read \`${field}\` in the caller, and pass the value to the stage as an argument.`,
          ...(mayMove && {
            planEdits: [{ kind: "move", component, moves: [handler.variant?.message ?? handler.name] }],
          }),
        },
      );
    },
  );
}

/** Refuses the code that would run in the component. */
export function refuseCodeOfStages(step: StageStep): readonly Diagnostic[] {
  const { role, component, stages, handlers } = step;
  const { leak } = role.encapsulations?.find((known) => known.component === component) ?? {};
  const isAnyOpaque = role.handlers.some((handler) => inferFootprint(role, handler).opaque.length > 0);
  const isExplained = leak !== undefined && step.others.some((other) => other.handlers.some(isOpaque));
  if (isAnyOpaque && isExplained) return [];
  return [...stages, ...handlers].flatMap((handler) => {
    const blocker = findOpaque(step, handler) ?? findOwnSchedule(step, handler) ?? findOrder(step, handler);
    return blocker === undefined ? [] : [refuse(step, handler.name, blocker)];
  });

  function isOpaque(handler: Handler): boolean {
    return inferFootprint(role, handler).opaque.length > 0;
  }
}

function findOpaque({ role, component }: StageStep, handler: Handler): Blocker | undefined {
  const [opaque] = inferFootprint(role, handler).opaque;
  if (opaque === undefined) return undefined;
  const { construct, fix } = explainOpaque(opaque, "");
  return {
    summary: "it has opaque code",
    span: opaque.span,
    label: `this would run in \`${component}\``,
    note: `the compiler cannot analyse ${construct}. Only the callers of a stage may be opaque.`,
    help: `${fix}.`,
  };
}

/** Finds code that depends on the time at which it runs, or that no forward and no message starts. */
function findOwnSchedule({ component, left }: StageStep, handler: Handler): Blocker | undefined {
  const { name, nameSpan, trigger, body } = handler;
  const label = `this would run in \`${component}\``;
  const [input] = isStage(handler) ? (body?.inputs ?? []) : [];
  if (input !== undefined) {
    const note = "a stage runs later than its caller, so it would get another value than in the original.";
    const help = `call \`${input.name}()\` in the caller, and pass the value to the stage as an argument.`;
    return { summary: "it reads the clock or draws", span: input.span, label, note, help };
  }
  const slice = isStage(handler) ? left.find((placed) => placed.handler === name) : undefined;
  if (slice !== undefined) {
    const note = "a stage moves as a whole.";
    const help = "put this code into a `@Stage()` method of its own, and move that.";
    return {
      summary: "the plan also moves a part of it",
      span: slice.slice.region.span,
      label: "this part",
      note,
      help,
    };
  }
  const isTriggered = trigger.kind !== "message" && trigger.kind !== "stage";
  const timer = effectsIn(handler).find(({ kind }) => kind === "timer")?.span;
  const span = isTriggered ? nameSpan : (timer ?? body?.continues);
  return (
    span && {
      summary: "it would run without a call or a message",
      span,
      label,
      note: `\`${component}\` could run it between two calls that one activation makes, where the original cannot.`,
      help: "keep timers, waits and start handlers with the callers, and let them call a stage.",
    }
  );
}

function findOrder({ protocol, role, component }: StageStep, handler: Handler): Blocker | undefined {
  const summary = "a `@Fifo` order would be lost";
  const help = "remove `@Fifo` if the order does not matter, or keep this code with the callers.";
  const note = `messages to or from \`${component}\` could overtake those of the rest of the node.`;
  if (mayBeFifo(protocol, handler))
    return { summary, span: handler.nameSpan, label: "this handler relies on per-sender order", note, help };
  const [send] = orderedSends(protocol, role, handler.name);
  const label = `this would be sent from \`${component}\``;
  return send && { summary, span: send.span, label, related: [describeOrdered(send.target)], note, help };
}

/** Refuses calls that would not arrive as one sequence. */
export function refuseCallers(
  step: StageStep,
  callers: readonly StageCaller[],
  hasState: boolean,
): readonly Diagnostic[] {
  const { component, stages, handlers } = step;
  const [first] = callers;
  if (first === undefined) {
    const [stage] = stages;
    const note = `\`${component}\` would never receive a call.`;
    const blocker = {
      summary: "no other component calls it",
      label: "this stage",
      note,
      help: "remove it from `moves`.",
    };
    return stage === undefined ? [] : [refuse(step, stage.name, { ...blocker, span: stage.nameSpan })];
  }
  const second = callers.find((caller) => caller.component !== first.component);
  if (second !== undefined) {
    return [
      refuse(step, second.stage, {
        summary: "two components would call it",
        span: second.span,
        label: `this call would come from \`${second.component}\``,
        related: [{ message: `this call would come from \`${first.component}\``, span: first.span }],
        note: `the calls of two components have no common order, so \`${component}\` could apply them in the wrong one.`,
        help: `keep \`${first.handler.name}\` and \`${second.handler.name}\` in one component.`,
      }),
    ];
  }
  const relayed = callers.find(({ handler, isSliced }) => isSliced === true || (hasState && isStage(handler)));
  if (relayed !== undefined) {
    return [
      refuse(step, relayed.stage, {
        summary: "its call is forwarded already",
        span: relayed.span,
        label: `this call would not run where the message of its activation enters`,
        note: `\`${component}\` could apply the calls in another order than their activations have taken effect.`,
        help: `call \`${relayed.stage}\` from code that stays, or move it to the component of this call.`,
      }),
    ];
  }
  // The analysis inlines a call only in a handler that `moves` names.
  const unnamed = handlers.flatMap((handler) =>
    effectsIn(handler)
      .filter(isStageCall)
      .filter(({ message }) => stages.some(({ name }) => name === message))
      .map((call) => ({ handler, call })),
  )[0];
  if (unnamed === undefined) return [];
  const { handler, call } = unnamed;
  return [
    refuse(step, call.message, {
      summary: `\`moves\` does not name \`${handler.name}\``,
      span: call.span,
      label: `this call would run in \`${component}\``,
      note: `a field or a variant takes \`${handler.name}\` to \`${component}\`.`,
      help: `add \`${handler.variant?.message ?? handler.name}\` to \`moves\`.`,
    }),
  ];
}
