/** Finds the handlers that threw in every run. Both systems then agree, but the code behind the throw is untested. */
import { describeHandler, resumptionOf } from "../../runtime/wire/reservedHandlers.ts";
import type { HandlerCount, Reach } from "./reach.ts";

export function neverCompleted(reach: Reach | undefined): readonly HandlerCount[] {
  return (reach?.handlers ?? []).filter(
    ({ handler, activations, failures, unanswered = 0 }) =>
      // A deadline rejects the awaited promise by design.
      failures > 0 && failures + unanswered >= activations && resumptionOf(handler)?.kind !== "deadline",
  );
}

/** Tests whether every handler that a message or a timer has started only threw. */
export function completesNothing(reach: Reach | undefined): boolean {
  const failing = neverCompleted(reach);
  const written = reach?.handlers.filter(({ handler }) => resumptionOf(handler) === undefined) ?? [];
  return failing.length > 0 && written.every((count) => failing.includes(count));
}

/** Prints a `Role.handler`, which may stand for the code after an `await`. */
export function printHandler(handler: string, quote = ""): string {
  const [role = "", name = ""] = handler.split(/\.(.*)/);
  return resumptionOf(name) === undefined ? quote + handler + quote : `in ${role}, ${describeHandler(name)}`;
}

export function howToComplete(workloads: readonly string[]): string {
  return workloads.includes("recorded-1")
    ? "add a test whose call of the handler succeeds, and record again with `riven verify -- npm test`."
    : "generated calls seldom pass a validation. Record those of your tests or of a script with `riven verify -- npm test`, and later builds use them.";
}
