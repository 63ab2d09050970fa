/**
 * Finds the loggers of NestJS in the state of a new instance, and wraps each in `sink`, because the compiler has
 * treated them as sinks: objects that handlers write to, and from which nothing flows back.
 *
 *     private readonly logger = new Logger("Accounts"); // from `@nestjs/common`
 *
 * This package does not depend on that one, so it recognises the class by its name and its static methods. Any other
 * class called `Logger` stays ordinary state.
 */
import { isBound } from "../../decorators/binding.ts";
import { sink } from "../../decorators/sink.ts";
import { isMap, isObject } from "../wire/codec/plainData.ts";
import { dataEntries } from "./walkReferences.ts";
import { isFixed } from "./fixedObjects.ts";

/** Turns the loggers that some objects of a newly constructed instance reach into sinks. */
export function sinkLoggers(roots: readonly object[]): void {
  // The set grows during the iteration.
  const holders = new Set(roots);
  for (const holder of holders) {
    const entries: Iterable<readonly [unknown, unknown]> = isMap(holder) ? holder : dataEntries(holder);
    for (const [key, value] of entries) {
      if (!mayHoldLogger(value)) continue;
      if (!isNestLogger(value)) holders.add(value);
      else if (isFixed(holder)) continue;
      else if (isMap(holder)) holder.set(key, sink(value));
      else Reflect.set(holder, String(key), sink(value));
    }
  }
}

function mayHoldLogger(value: unknown): value is object {
  if (!isObject(value) || value === console) return false;
  return !isBound(value) && !ArrayBuffer.isView(value);
}

export function isNestLogger(value: object): boolean {
  const { constructor } = (Object.getPrototypeOf(value) ?? {}) as { readonly constructor?: { readonly name: string } };
  return constructor?.name === "Logger" && "overrideLogger" in constructor && "attachBuffer" in constructor;
}
