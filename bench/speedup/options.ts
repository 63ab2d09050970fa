/** The command line of `npm run bench -- speedup`. docs/internals/benchmarks.md describes the options. */
import { resolve } from "node:path";
import { parseArgs } from "node:util";
import type { Settings } from "../../tools/performance/bench/result.ts";
import { PROTOCOLS, type Protocol } from "./protocols.ts";

const DEFAULTS = { inFlight: 2048, partitions: 5 };
/** A longer recording would not fit the heap, because the paper's acceptors keep every slot. */
const COMPLETE = { pairs: 3, durations: { recordingSeconds: 15, warmUpSeconds: 2, replaySeconds: 0.5 } };
const QUICK = { pairs: 1, durations: { recordingSeconds: 3, warmUpSeconds: 0.8, replaySeconds: 0.2 } };

export interface Options {
  readonly protocols: readonly Protocol[];
  readonly settings: Settings;
  readonly partitions: number;
  readonly isQuick: boolean;
  readonly measures: boolean;
  readonly saves: boolean;
  /** The absolute path of another checkout. */
  readonly against: string | undefined;
  /** Ends the name of a result's folder. Empty for the run that the README quotes. */
  readonly suffix: string;
  /** The options as a result records them, without the path of a checkout. */
  readonly recorded: readonly string[];
}

/** @throws Error for an unknown protocol or option, or a malformed number. */
export function parseOptions(args: readonly string[]): Options {
  const [flag, text] = [{ type: "boolean", default: false }, { type: "string" }] as const;
  const { positionals: names, values } = parseArgs({
    args: [...args],
    allowPositionals: true,
    options: {
      render: flag,
      quick: flag,
      save: flag,
      tls: flag,
      "in-flight": text,
      partitions: text,
      rounds: text,
      against: text,
    },
  });
  const known = PROTOCOLS.map(({ name }) => name);
  const unknown = names.find((name) => !known.includes(name));
  if (unknown !== undefined) throw new Error(`There is no protocol ${unknown}. There are: ${known.join(", ")}.`);

  const numberOf = (option: "in-flight" | "partitions" | "rounds", otherwise: number): number => {
    const number = Number(values[option] ?? otherwise);
    if (!Number.isInteger(number) || number < 1) throw new Error(`--${option} needs a whole number above 0.`);
    return number;
  };
  const { pairs, durations } = values.quick ? QUICK : COMPLETE;
  const inFlight = numberOf("in-flight", DEFAULTS.inFlight);
  const partitions = numberOf("partitions", DEFAULTS.partitions);
  return {
    protocols: PROTOCOLS.filter(({ name }) => names.length === 0 || names.includes(name)),
    settings: { pairs: numberOf("rounds", pairs), inFlight, plainTcp: !values.tls, seconds: 2, durations, clients: 64 },
    partitions,
    isQuick: values.quick,
    measures: !values.render,
    saves: values.save || !values.quick,
    against: values.against === undefined ? undefined : resolve(values.against),
    suffix: [
      partitions === DEFAULTS.partitions ? "" : `-${String(partitions)}-partitions`,
      inFlight === DEFAULTS.inFlight ? "" : `-${String(inFlight)}-in-flight`,
      values.tls ? "-tls" : "",
    ].join(""),
    recorded: Object.entries({ ...values, against: values.against && "<checkout>" }).flatMap(([name, value]) => {
      if (typeof value === "string") return `--${name} ${value}`;
      return value === true ? `--${name}` : [];
    }),
  };
}
