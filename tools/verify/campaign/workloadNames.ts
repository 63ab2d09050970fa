/** The names of workloads. Reports use them without loading the simulator. */

export const GENERATED = ["generated", "boundary", "long"] as const;

/** `declared` has the clients of `run.ts`, and `recorded-1` those of the first recorded test. See also `ClientStyle`. */
export type WorkloadName = "declared" | `recorded-${number}` | (typeof GENERATED)[number];

export function isWorkloadName(name: string): name is WorkloadName {
  return name === "declared" || isRecorded(name) || GENERATED.some((generated) => generated === name);
}

export function isRecorded(name: string): name is `recorded-${number}` {
  return /^recorded-[1-9]\d*$/.test(name);
}
