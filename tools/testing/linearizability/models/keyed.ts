/** An input that may address one of many independent objects. */
import { keyOfValue, showValue } from "../plainValue.ts";

export interface Keyed {
  /** Plain data that identifies the object. */
  readonly key?: unknown;
}

const ARGUMENTS = ["key", "owner", "value", "from", "to"] as const;

type Input = { readonly f: string } & { readonly [Name in (typeof ARGUMENTS)[number]]?: unknown };

/** The built-in models are partitioned by the key of their input, and print an operation as `cas 1 2 → true`. */
export const keyed = {
  partition: ({ key }: Keyed): unknown => keyOfValue(key ?? null),
  describe: (input: Input, output: unknown): string => {
    const values = ARGUMENTS.filter((name) => name in input).map((name) => showValue(input[name]));
    return [input.f, ...values].join(" ") + (output === undefined ? "" : ` → ${showValue(output)}`);
  },
};
