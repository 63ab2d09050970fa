/** Draws the faults of a campaign in advance, so that the original and the rewritten system suffer the same ones. */
import { uniformInt } from "pure-rand/distribution/uniformInt";
import { xoroshiro128plus } from "pure-rand/generator/xoroshiro128plus";
import { nodeOfProcess, type ClusterFile, type ClusterProcess } from "../../runtime/tcp/cluster/clusterFile.ts";

/** These faults end a process. */
export const CRASHES = ["kill", "terminate", "full disk", "lost disk", "upgrade"] as const;
/** These faults may lose no state and no message. */
const DELAYS = ["stop", "isolate", "deafen", "mute", "cut", "reset", "stalled disk", "skewed clock"] as const;
export type Fault = (typeof CRASHES | typeof DELAYS)[number];

/** The processes are those of the rewritten system. In the original, the process of the same node stands for each. */
export interface Injection {
  readonly fault: Fault;
  readonly victim: ClusterProcess;
  /** The other end of a cut link. */
  readonly peer: ClusterProcess;
}

export interface Round {
  readonly injections: readonly [Injection, ...Injection[]];
  readonly milliseconds: number;
}

export interface ScheduleOptions {
  readonly seed: number;
  readonly faults: number;
  /** Restricts the faults and their victims, to reach a planted bug quickly. */
  readonly only?: { readonly fault: Fault; readonly victims: RegExp };
}

/** Outlasts the three seconds after which connections close and siblings are suspended. */
const LONG_MILLISECONDS = 4500;

/** A campaign begins with these, at full length and in a role with several nodes if there is one, so that they suspend. */
const OPENING: readonly Fault[] = ["stop", "cut", "stalled disk"];

/** Every kind of fault occurs once before any occurs again, so that a short campaign has them all. */
export function drawSchedule(
  { name, processes, roles }: ClusterFile,
  { seed, faults, only }: ScheduleOptions,
): readonly Round[] {
  const generator = xoroshiro128plus(100 * seed + name.length);
  const pick = <T>(choices: readonly T[]): T => choices[uniformInt(generator, 0, choices.length - 1)] as T;
  const replicated = processes.filter((one) => roles[nodeOfProcess(one).replace(/\/.*/, "")]?.nodes.length !== 1);
  let unused: readonly Fault[] = [];
  return Array.from({ length: faults }, (_, index): Round => {
    if (unused.length === 0) unused = [...CRASHES, ...DELAYS];
    const fault = only?.fault ?? OPENING[index] ?? pick(unused);
    unused = unused.filter((one) => one !== fault);
    const isOpening = only === undefined && index < OPENING.length;
    const candidates = isOpening && replicated.length > 0 ? replicated : processes;
    const victim = pick(candidates.filter((one) => only?.victims.test(one.name) ?? true));
    const strangers = processes.filter((one) => nodeOfProcess(one) !== nodeOfProcess(victim));
    const siblings = processes.filter((one) => one !== victim && !strangers.includes(one));
    const first = { fault, victim, peer: pick(siblings.length > 0 ? siblings : strangers) };
    if (fault === "reset") return { injections: [first], milliseconds: 0 };
    if (only !== undefined || isOpening) return { injections: [first], milliseconds: LONG_MILLISECONDS };
    const second = { fault: pick(["kill", "stop", "isolate"] as const), victim: pick(strangers), peer: victim };
    return {
      injections: pick([true, true, true, false]) ? [first] : [first, second],
      milliseconds: pick([0, 200, 1200, LONG_MILLISECONDS, LONG_MILLISECONDS]),
    };
  });
}
