/**
 * Chooses the thread of each call of one method. The key comes from what was encoded, because a getter may give another
 * result each time.
 */
import { nodesOfKind } from "../../../decorators/keyCode.ts";
import { codeOfTerm, printTerm } from "../../../decorators/keyTerm.ts";
import type { WrittenPayload } from "../../schema/inputRules.ts";
import { followPath } from "../../wire/routing/fieldPaths.ts";
import { partitionOf } from "../../wire/routing/partitionOf.ts";
import type { DescribedMethod, PlainDescription } from "./describePlain.ts";
import { ownerText } from "./keyOwners.ts";
import { ALL_THREADS } from "./pendingCalls.ts";

type TextOf = (written: WrittenPayload) => string;

export function routerOf(
  description: PlainDescription,
  method: DescribedMethod,
  threads: number,
): (written: WrittenPayload) => number {
  const { route, spansKeys } = method;
  let turn = 0;
  if (threads === 1) return () => 0;
  if (spansKeys) return () => ALL_THREADS;
  if (route.kind !== "key") return () => (turn = (turn + 1) % threads);
  const { key, segment } = route;
  const evaluate = ({ payload }: WrittenPayload): string =>
    ownerText(route, { values: payload, inputs: description.keyInputs });
  if (!("path" in key) || segment !== undefined) {
    const isComputed = nodesOfKind(codeOfTerm(key), "call", "call?", "new").length > 0;
    const textOf = isComputed ? reportingCost(description, `${printTerm(key)} of ${method.name}`, evaluate) : evaluate;
    return (written) => partitionOf(textOf(written), threads);
  }
  return (written) => {
    // Most keys are one property, which the outline has. Completing that would take a fifth of the call's time.
    const found = followPath(written.outline ?? written.payload, key.path);
    if (typeof found === "string" || typeof found === "number") return partitionOf(String(found), threads);
    if (route.isOptional === true && followPath(written.payload, key.path) === undefined)
      return (turn = (turn + 1) % threads);
    return partitionOf(evaluate(written), threads);
  };
}

/** A key is timed once in so many calls, and at each call while it seems slow. */
const SAMPLING_PERIOD = 64;
/** In milliseconds. Sending a call takes about a hundredth of this. */
const SLOW_KEY = 0.2;
/** A single reading may include a garbage collection, or the loading of a module. */
const SLOW_READINGS = 8;

/** Logs once that a key limits the rate of calls, which more threads would not raise. */
function reportingCost({ name, keyInputs }: PlainDescription, subject: string, evaluate: TextOf): TextOf {
  // The first calls run code that V8 has not yet compiled.
  let untimed = SAMPLING_PERIOD;
  let readings: number[] = [];
  return (written) => {
    if (untimed-- > 0) return evaluate(written);
    const start = performance.now();
    const text = evaluate(written);
    const reading = performance.now() - start;
    if (reading < SLOW_KEY) [untimed, readings] = [SAMPLING_PERIOD, []];
    else if (readings.push(reading) === SLOW_READINGS) {
      untimed = Infinity;
      keyInputs.log?.(
        `${name}: the key ${subject} takes ${Math.min(...readings).toFixed(1)} ms of the application's thread in each ` +
          "call, so more threads will not help. Compute it in a method that uses no entry, and pass its result as the key.",
      );
    }
    return text;
  };
}
