/** Describes the pure calls of a profiled run, so that the optimizer can price computing them ahead. */
import { ambient, type CallPure, type PureFunction } from "../../../decorators/ambient.ts";
import { describeResult, describeValues } from "../../../runtime/index.ts";
import type { PureCalls } from "./measurements.ts";

const names = new WeakMap<PureFunction, string>();

/** Returns the name of the top-level constant that holds a function, which the loader has recorded. */
function nameOfPure(declared: PureFunction): string {
  return names.getOrInsertComputed(declared, () => {
    const variables = [...(ambient.modules?.scopes.get(declared)?.[0] ?? [])];
    return variables.find(([, value]) => value === declared)?.[0] ?? "";
  });
}

/** Wraps the calls that handlers make themselves. Those inside a pure function belong to that function. */
export function outermost(
  wrap: (name: string, operands: readonly unknown[], compute: () => unknown) => unknown,
): CallPure {
  let isInside = false;
  return (declared, operands, compute) => {
    if (isInside) return compute();
    isInside = true;
    try {
      return wrap(nameOfPure(declared), operands, compute);
    } finally {
      isInside = false;
    }
  };
}

export type CallCounts = Omit<PureCalls, "microseconds">;

/** Counts one call as a front would treat it. */
export function countCall(operands: readonly unknown[], result: unknown, compute: () => unknown): CallCounts {
  const [call, value] = [describeValues(operands), describeResult(result, compute)];
  const evaluations = typeof result === "object" ? 2 : 1;
  const isUsable = call !== undefined && value !== undefined;
  return { calls: 1, evaluations, usable: Number(isUsable), bytes: isUsable ? call.length + value.length : 0 };
}
