import type { PlainParameter } from "../../decorators/plainService.ts";
import type { Definitions, Json } from "../../decorators/schema.ts";
import { findMismatch } from "../schema/findMismatch.ts";
import { printMismatch } from "../schema/printMismatch.ts";
import { decodeValue } from "./recordedValues.ts";

/** Describes the first recorded argument that lacks the type of its parameter. A recording has no handles or prototypes. */
export function findMisfit(
  args: readonly Json[],
  parameters: readonly PlainParameter[],
  definitions: Definitions,
): string | undefined {
  for (const [index, { name, schema, optional, handle, holdsInstances }] of parameters.entries()) {
    const value = index < args.length ? decodeValue(args[index] ?? null) : undefined;
    const isOmitted = optional === true && value === undefined;
    const isUnchecked = handle !== undefined || holdsInstances === true || isOmitted;
    const mismatch = isUnchecked ? undefined : findMismatch(schema, value, definitions);
    if (mismatch !== undefined) return printMismatch(name, mismatch);
  }
  return undefined;
}
