/** Runs a whole system in one process, and records the inputs of the busiest instance of each component. */
import { join } from "node:path";
import {
  type DeployedInstance,
  type Deployment,
  identityOf,
  printInstance,
  serverInstances,
} from "../../../runtime/index.ts";
import { sum } from "../../collections.ts";
import type { BusiestInstance, RecordOptions, Recordings } from "./measurements.ts";
import { Recorder } from "./recording.ts";
import type { Station } from "./station.ts";
import { describeFailures, inFlightOf, steadyRun, WINDOWS } from "./steadyRun.ts";
import { timeHandlers } from "./takeProfile.ts";

const LEAST_COMMANDS = 1200;
/** More could exhaust the heap if a role keeps every command, and the traffic of an instance must fit one buffer. */
const MOST_COMMANDS = 2_000_000;
/**
 * Trial runs grow by this factor, until one takes this many seconds, or this share of the time for the recording. Cold
 * code is several times as slow, so a shorter trial would leave most of that time unused.
 */
const TRIAL = { growth: 4, seconds: 2, share: 0.25, firstSeconds: 0.75 };
/** An instance with less than this share of the busiest one's time cannot be the slowest, even with its sockets. */
const NEGLIGIBLE = 0.01;

/**
 * The commands in flight queue up at a saturated process, which takes all that have arrived in one turn. With two batches,
 * the stand-ins prepare one while it handles the other.
 */
const BATCHES = 2;

interface Trial {
  /** The time per command of the whole system, and of the handlers of one instance, in microseconds. */
  readonly total: number;
  readonly timeOf: (instance: DeployedInstance) => number;
}

export function record(deployment: Deployment, options: RecordOptions, progress: (text: string) => void): Recordings {
  const trial = tryOut(deployment, options.seconds);
  const busiestFirst = rank(deployment, trial);
  const highest = Math.max(...busiestFirst.map(trial.timeOf));
  const chosen = busiestFirst
    .filter(
      (one) => one === busiestFirst.find(({ role, component }) => role === one.role && component === one.component),
    )
    .filter((one) => trial.timeOf(one) >= NEGLIGIBLE * highest);
  // At the rate of the busiest instance, timers fire as often for each command, and state lives as long, as at full
  // capacity.
  const realistic = (WINDOWS * 1e6) / highest;
  const affordable = (options.seconds * 1e6) / trial.total;
  const commands = Math.round(Math.max(LEAST_COMMANDS, Math.min(realistic, affordable, MOST_COMMANDS)));

  const recorders = new Map(chosen.map(({ number }) => [number, new Recorder(deployment, number)]));
  const recorderOf = ({ host }: Station): Recorder | undefined => recorders.get(host.instance.number);
  const stations = new Map<number, Station>();
  const load = { commands, inFlight: options.inFlight, batches: BATCHES };
  let windows = 0;
  const run = steadyRun(deployment, load, {
    beginTurn: (station) => void stations.set(station.host.instance.number, station),
    applied: (station, input) => recorderOf(station)?.applied(input),
    sent: (station, messages) => recorderOf(station)?.sent(messages),
    endTurn: (station) => recorderOf(station)?.endTurn(station.now),
    endWindow: (completed) => {
      for (const recorder of recorders.values()) recorder.endWindow(completed);
      progress(`${String(Math.round((100 * ++windows) / WINDOWS))} %`);
    },
  });
  const processes = chosen.map((instance) => {
    const { number, role, component } = instance;
    const file = join(options.directory, String(number));
    recorders.get(number)?.write(file, (stations.get(number) as Station).host.counters);
    return { name: printInstance(instance), role, component, file };
  });
  const identities = [...new Set(deployment.instances.map(identityOf))];
  return {
    commands,
    inFlight: inFlightOf(load),
    processes,
    identities,
    problem: describeFailures(run),
    failedShare: run.failedShare,
  };
}

/** Takes a few seconds, so that a benchmark can begin with an estimate. */
export function findBusiest(deployment: Deployment): BusiestInstance {
  const trial = tryOut(deployment, TRIAL.firstSeconds / TRIAL.share);
  const [busiest] = rank(deployment, trial) as [DeployedInstance];
  return { name: printInstance(busiest), microseconds: trial.timeOf(busiest) };
}

function rank(deployment: Deployment, { timeOf }: Trial): readonly DeployedInstance[] {
  return serverInstances(deployment).toSorted((a, b) => timeOf(b) - timeOf(a));
}

/** Finds out what a command costs. The short runs also make V8 optimise the code for the long one. */
function tryOut(deployment: Deployment, seconds: number): Trial {
  for (let commands = LEAST_COMMANDS / 2; ; commands *= TRIAL.growth) {
    const { totalMicroseconds: total, of } = timeHandlers(deployment, commands);
    const isShort = commands * total < Math.min(TRIAL.seconds, TRIAL.share * seconds) * 1e6;
    if (isShort && commands * TRIAL.growth < MOST_COMMANDS) continue;
    const times = deployment.instances.map((instance) => sum(of(instance).values()));
    return { total, timeOf: ({ number }) => times[number] ?? 0 };
  }
}
