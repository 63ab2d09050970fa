/**
 * Runs a whole system in one process under a steady closed-loop load. Each round gives every instance the messages of
 * the round before. The clock is virtual and advances with the completed commands, so a run does not depend on the
 * speed of the machine, and timers fire about as often as they would in production. The simulator's schedulers would
 * fire them arbitrarily.
 */
import type { DeployedInstance, Deployment, Message } from "../../../runtime/index.ts";
import type { StateObserver } from "../../simulator/observe/stateObserver.ts";
import { entry } from "../../collections.ts";
import { Station, type Input } from "./station.ts";
import { ambient, type CallPure } from "../../../decorators/ambient.ts";

/** A run consists of this many windows, with equal numbers of commands and one virtual second each. */
export const WINDOWS = 6;
/**
 * The windows before this one are warm-up: the compiler optimizes the code, and the first timeouts have not expired.
 */
export const FIRST_MEASURED = 3;

/**
 * Drivers often choose an operation by `n % 100`. If the clients ran in step, a window would see only a few remainders.
 * The warm-up therefore spreads the clients over this many operation numbers, if it is long enough.
 */
export const PERIOD = 100;

export interface Load {
  readonly commands: number;
  /** An upper limit. A short run has fewer in flight, so that a command takes a small part of a virtual second. */
  readonly inFlight: number;
  /** The number of batches that the commands in flight form. @defaultValue Enough to give every round some. */
  readonly batches?: number;
}

/** Watches the instances that are not clients. */
export interface Probe {
  readonly observer?: StateObserver;
  readonly callPure?: CallPure;
  readonly onStage?: typeof ambient.onStage;
  /** Makes each input a turn of the host, so that its messages are sent before `applied`. */
  readonly separatesActivations?: true;
  readonly beginTurn?: (station: Station) => void;
  readonly applied?: (station: Station, input: Input) => void;
  readonly sent?: (station: Station, messages: readonly Message[]) => void;
  readonly endTurn?: (station: Station) => void;
  /** Receives the number of commands that completed in the window. */
  readonly endWindow: (commands: number) => void;
}

export interface RunSummary {
  /** The mean number of rounds from the start of a command to its completion. */
  readonly hops: number;
  /** The most common kind of failed activation or undeliverable message, if there was any. */
  readonly problem: string | undefined;
  /** The number of such failures, divided by that of the completed commands. A rejected request also completes. */
  readonly failuresPerCommand: number;
  /** The same for each request, if a command makes several. One of them may be a lookup that is meant to fail. */
  readonly failedShare: number;
  /** The commands that completed, and those that were abandoned without an answer. */
  readonly completed: number;
  readonly unanswered: number;
  /** False if the run was too short to spread the clients over a `PERIOD`. */
  readonly coversPeriod: boolean;
}

/** The workload stopped completing commands. */
export class Stalled extends Error {}

const WINDOW_MILLISECONDS = 1000;
/** The number of times that the commands in flight are replaced during a run, at least. */
const GENERATIONS = 48;
/** The load rises over this many rounds. Otherwise all commands would move in one batch. */
const RAMP_ROUNDS = 12;
/** The time without load at the start, in which a protocol can elect a leader. */
const SETTLE_MILLISECONDS = 1000;
/** After this many rounds without a completion, messages are circling, and only a timer can end that. */
const BARREN_ROUNDS = 64;
const BARREN_ROUND_MILLISECONDS = 20;
const GIVE_UP_MILLISECONDS = 2000;
const STALLED_MILLISECONDS = 30_000;
const MOST_QUEUED = 2_000_000;

interface Client {
  readonly station: Station;
  issued: number;
  /** The turns that the client skips before its first operation. */
  delay: number;
  readonly pending: Map<string, { readonly time: number; readonly round: number }>;
}

/** Describes the failures of a run, for example `12 failures for every 100 commands. The most common: …`. */
export function describeFailures({ problem, failuresPerCommand }: RunSummary): string | undefined {
  const rate = Number((100 * failuresPerCommand).toPrecision(2));
  return problem && `${String(rate)} failures for every 100 commands. The most common: ${problem}`;
}

export function inFlightOf({ commands, inFlight }: Load): number {
  return Math.max(1, Math.min(inFlight, Math.floor(commands / GENERATIONS)));
}

/** @throws Stalled when no command completes for a long virtual time. */
export function steadyRun(deployment: Deployment, load: Load, probe: Probe): RunSummary {
  ambient.onStage = probe.onStage;
  try {
    return new SteadyRun(deployment, load, probe).run();
  } finally {
    ambient.onStage = undefined;
  }
}

class SteadyRun {
  readonly #load: Load;
  readonly #probe: Probe;
  readonly #stations: readonly { readonly station: Station; readonly probe: Probe | undefined }[];
  readonly #clients: Client[] = [];
  #inboxes: Input[][];
  #queued = 0;
  #now = 0;
  #round = 0;
  #turn = 0;
  #inFlight = 0;
  #completed = 0;
  #hops = 0;
  /** The first line and the number of each kind of failure. */
  readonly #problems = new Map<string, { readonly line: string; count: number }>();
  #unanswered = 0;
  #failures = 0;
  #requests = 0;

  constructor(deployment: Deployment, load: Load, probe: Probe) {
    this.#load = load;
    this.#probe = probe;
    this.#stations = deployment.instances.map((instance) => this.#create(deployment, instance));
    this.#inboxes = this.#stations.map(() => [{ kind: "start" }]);
  }

  run(): RunSummary {
    const { commands } = this.#load;
    const clients = this.#clients.length;
    const coversPeriod = commands >= PERIOD * clients;
    if (coversPeriod)
      for (const [i, client] of this.#clients.entries()) client.delay = Math.floor((PERIOD * i) / clients);
    for (let barren = 0; this.#now < SETTLE_MILLISECONDS; barren++) {
      this.#runRound();
      this.#wait(barren);
    }
    const target = inFlightOf(this.#load);
    const first = this.#round;
    let progress = { round: this.#round, time: this.#now };
    for (let window = 0, before = 0; window < WINDOWS;) {
      this.#issue(Math.ceil(target * Math.min(1, (this.#round - first + 1) / (this.#load.batches ?? RAMP_ROUNDS))));
      const completed = this.#completed;
      this.#runRound();
      if (this.#completed > completed) {
        this.#now += ((this.#completed - completed) * WINDOWS * WINDOW_MILLISECONDS) / commands;
        progress = { round: this.#round, time: this.#now };
      } else if (this.#wait(this.#round - progress.round)) {
        if (this.#now - progress.time > STALLED_MILLISECONDS) throw this.#stalled();
        this.#giveUp();
      }
      if (this.#completed - before < commands / WINDOWS) continue;
      this.#probe.endWindow(this.#completed - before);
      this.#giveUp();
      before = this.#completed;
      window++;
    }
    const failuresPerCommand = this.#failures / this.#completed;
    const failedShare = this.#failures / Math.max(this.#completed, this.#requests);
    return {
      failedShare,
      hops: this.#hops / this.#completed,
      completed: this.#completed,
      unanswered: this.#unanswered,
      problem: this.#commonProblem(),
      failuresPerCommand,
      coversPeriod,
    };
  }

  #create(deployment: Deployment, instance: DeployedInstance) {
    const probe = deployment.roles.get(instance.role)?.external === true ? undefined : this.#probe;
    const pending: Client["pending"] = new Map();
    const station: Station = new Station(deployment, instance, {
      now: () => this.#now,
      observer: probe?.observer,
      callPure: probe?.callPure,
      onProblem: (line) => {
        // Words with digits and quoted texts, such as the id in `no account user-17`, do not tell failures apart.
        entry(this.#problems, line.replaceAll(/"[^"]*"|\S*\d\S*/g, ""), () => ({ line, count: 0 })).count++;
        this.#failures++;
      },
      emit: (messages) => {
        for (const message of messages)
          this.#inboxes[message.destination.number]?.push({ kind: "message", sender: instance.number, message });
        this.#queued += messages.length;
        if (probe === undefined) for (const { ask } of messages) if (ask !== undefined) this.#requests++;
        probe?.sent?.(station, messages);
      },
      onResult: (result) => {
        const started = typeof result === "string" ? pending.get(result) : undefined;
        if (started === undefined) return;
        pending.delete(result as string);
        this.#hops += this.#round - started.round;
        this.#completed++;
        this.#inFlight--;
      },
    });
    if (station.host.issuesOperations) this.#clients.push({ station, issued: 0, delay: 0, pending });
    return { station, probe };
  }

  /** Lets the clients take turns until `target` commands are in flight. */
  #issue(target: number): void {
    for (let missing = target - this.#inFlight; missing > 0; missing--) {
      const client = this.#nextClient();
      const id = client?.station.host.request(client.issued++);
      if (client === undefined || id === undefined || client.pending.has(id)) continue;
      client.pending.set(id, { time: this.#now, round: this.#round });
      this.#inFlight++;
    }
  }

  #nextClient(): Client | undefined {
    for (;;) {
      const client = this.#clients[this.#turn++ % this.#clients.length];
      if (client === undefined || client.delay-- <= 0) return client;
    }
  }

  #runRound(): void {
    const inboxes = this.#inboxes;
    this.#inboxes = inboxes.map(() => []);
    this.#queued = 0;
    this.#round++;
    for (const [number, { station, probe }] of this.#stations.entries()) {
      probe?.beginTurn?.(station);
      if (probe?.separatesActivations !== true) station.host.turns.begin();
      for (const inputs of [inboxes[number] ?? [], station.dueTimers()]) {
        for (const input of inputs) {
          station.apply(input);
          probe?.applied?.(station, input);
        }
      }
      if (station.host.turns.isOpen) station.host.turns.end();
      station.sync();
      probe?.endTurn?.(station);
    }
    if (this.#queued > MOST_QUEUED) throw new Stalled("The number of messages in flight grows without bound.");
  }

  /** Advances the clock if only a timer can help. Returns true if it did. */
  #wait(barrenRounds: number): boolean {
    if (this.#queued > 0) {
      if (barrenRounds > BARREN_ROUNDS) this.#now += BARREN_ROUND_MILLISECONDS;
      return barrenRounds > BARREN_ROUNDS;
    }
    const next = Math.min(this.#now + WINDOW_MILLISECONDS, ...this.#stations.map(({ station }) => station.nextDue));
    this.#now = Math.max(this.#now + 1, next);
    return true;
  }

  /** Abandons old commands, because some may never get a reply. */
  #giveUp(): void {
    for (const { pending } of this.#clients) {
      for (const [id, { time }] of pending) {
        if (time > this.#now - GIVE_UP_MILLISECONDS) break;
        pending.delete(id);
        this.#unanswered++;
        this.#inFlight--;
      }
    }
  }

  #stalled(): Stalled {
    const what =
      this.#completed === 0 ? "No command completed" : `Commands stopped completing after ${String(this.#completed)}`;
    const problem = this.#commonProblem();
    return new Stalled(problem === undefined ? `${what}.` : `${what}. The most common problem: ${problem}`);
  }

  #commonProblem(): string | undefined {
    return [...this.#problems.values()].sort((a, b) => b.count - a.count)[0]?.line;
  }
}
