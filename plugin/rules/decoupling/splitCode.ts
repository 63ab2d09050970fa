/** The two halves of a split: the code that each component would have, and what is wrong with them whatever the rule. */
import { forwardName, freshName } from "../../analysis/slicing/freshNames.ts";
import { inferSlices } from "../../analysis/slicing/inferSlices.ts";
import { projectComponent } from "../../analysis/slicing/projectComponent.ts";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import type { SendEffect } from "../../model/effect.ts";
import { findHandler } from "../../model/protocol.ts";
import { refuseSlice } from "./refusals/sliceRefusals.ts";
import { refuseAskingBack, refuseDependentComponents } from "./refusals/dependentComponents.ts";
import { refuseSeparatedDurability } from "./refusals/separatedDurability.ts";
import { refuseSeparatedFifo, refuseOrderedParts } from "./refusals/separatedFifo.ts";
import { refuseOpaqueComponents } from "./refusals/opaqueCode.ts";
import { assertOneDirection, refuseForgottenBetween, refuseTriggers } from "./refusals/splitRefusals.ts";
import { refuseThrows } from "./refusals/separatedExceptions.ts";
import { statefulParts, type Decoupling, type MovedPart, type Part } from "../rule.ts";
import type { Half, Split, SplitSlice } from "../split.ts";

export type Prepared = { readonly split: Split } | { readonly refusals: readonly Diagnostic[] };

/** Effects on state of the new component leave the handlers of the others. */
export function prepareForwards(step: Decoupling): Prepared {
  const parts = statefulParts(step);
  const asking = refuseAskingBack(step);
  if (asking.length > 0) return { refusals: asking };
  const found = cutOut(step, parts, step.owned);
  if ("refusals" in found) return found;
  const { slices } = found;
  const senders = step.others.map((other): Half => ({
    component: other.name,
    role: projectComponent(step.role, { ...other, left: [...other.left, ...slices] }),
  }));
  const receiver = {
    component: step.component,
    role: projectComponent(step.role, { handlers: handlersOf(step), left: step.left, forwarded: slices }),
  };
  return judged(step, { slices, senders, receiver });
}

/** Effects on state of another component leave the handlers of the new one. */
export function prepareReturns(step: Decoupling, to: Part): Prepared {
  const staying = step.role.fields.map(({ name }) => name).filter((name) => !step.owned.includes(name));
  const timers = step.role.fields.flatMap(({ name, is }) =>
    is.kind === "timers" ? is.names.map((timer) => `${name}.${timer}`) : [],
  );
  const found = cutOut(step, step.returned, [...staying, ...timers.filter((name) => !step.owned.includes(name))]);
  if ("refusals" in found) return found;
  const { slices } = found;
  const sender = {
    component: step.component,
    role: projectComponent(step.role, {
      handlers: handlersOf(step),
      left: [...step.left, ...slices],
      forwarded: [],
    }),
  };
  const receiver = {
    component: to.name,
    role: projectComponent(step.role, { ...to, forwarded: [...to.forwarded, ...slices] }),
  };
  return judged(step, { slices, senders: [sender], receiver });
}

function handlersOf({ handlers }: Decoupling): readonly string[] {
  return handlers.map(({ handler }) => handler);
}

function judged(step: Decoupling, split: Split): Prepared {
  assertOneDirection(step);
  const refusals = [
    ...refuseTriggers(step, split),
    ...refuseOpaqueComponents(step, split),
    ...refuseDependentComponents(step, split),
    ...refuseThrows(step, split),
    ...refuseSeparatedDurability(step, split),
    ...refuseForgottenBetween(step, split),
    ...step.others.flatMap((other) => refuseSeparatedFifo(step, other)),
    ...split.slices.flatMap(({ part }) => {
      const handler = findHandler(step.role, part.handler);
      return handler === undefined ? [] : refuseOrderedParts(step, part, handler);
    }),
  ];
  return refusals.length > 0 ? { refusals } : { split };
}

function cutOut(
  step: Decoupling,
  parts: readonly MovedPart[],
  owned: readonly string[],
): { readonly slices: readonly SplitSlice[] } | { readonly refusals: readonly Diagnostic[] } {
  const { protocol, role } = step;
  const found = parts.flatMap((part) => {
    const handler = findHandler(role, part.handler);
    return handler === undefined
      ? []
      : [{ part, handler, ...inferSlices(protocol, role, handler, part.effects, owned) }];
  });
  const refusals = found.flatMap(({ part, refused }) => refused.map((one) => refuseSlice(step, part, one)));
  if (refusals.length > 0) return { refusals };
  const taken = new Set([...role.handlers, ...role.members, ...role.fields].map(({ name }) => name));
  const slices = found.flatMap(({ part, handler, slices: own }) =>
    own.map((slice): SplitSlice => {
      const sends = (handler.body?.effects ?? []).filter(
        (effect): effect is SendEffect => effect.kind === "send" && slice.effects.includes(effect.id),
      );
      const name = freshName(
        forwardName(
          handler.name,
          sends.map(({ message }) => message),
        ),
        taken,
      );
      taken.add(name);
      return { name, handler: handler.name, slice, part, whole: slice.whole };
    }),
  );
  return { slices };
}
