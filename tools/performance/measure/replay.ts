/**
 * Measures one process alone: a real runtime with real sockets and a real log, which stand-ins keep saturated with its
 * recorded traffic. Only its clock and its random numbers come from the recording. A process that waits for input pays
 * more for each command, so a run of many processes on few cores overstates their cost.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { join } from "node:path";
import {
  type Backlog,
  type DeployedInstance,
  type Deployment,
  listen,
  NodeRuntime,
  readGreeting,
  serverInstances,
  TcpTransport,
  type TcpTransportOptions,
  ALL_PARTS,
  takeThread,
} from "../../../runtime/index.ts";
import { sum } from "../../collections.ts";
import type { Replay, ReplayOptions } from "./measurements.ts";
import { readScript, type Script } from "./recording.ts";
import { endpointOf, HOST, standInName, SUBJECT } from "./replayLinks.ts";
import { ScriptPlayer, type Stage } from "./scriptPlayer.ts";
import { seededInputs } from "./seededInputs.ts";
import { FIRST_MEASURED } from "./steadyRun.ts";
import { cpuTime } from "./stopwatch.ts";

/** The number of turns in which a process plays one window, when several replays take turns. */
const SLICES = 8;
/** The recording of a process that is nearly idle would otherwise be repeated for minutes. */
const MOST_PASSES = 16;
/**
 * V8 has optimised the code after this many, however cheap they are. Further passes would only show it the objects of
 * several incarnations, which no deployed process has.
 */
const WARM_ACTIVATIONS = 200_000;
/** A replay whose counts differ from the recorded ones by more than this share has taken other paths. */
const DIVERGED = 0.01;
const STALLED_SECONDS = 15;

/** The other processes with which a replay cooperates. */
export interface Partners {
  /** Makes the stand-ins begin the recording again, and resolves when they are connected to the port. */
  readonly connect: (port: number) => Promise<void>;
  /** Resolves when no other replay runs. */
  readonly takeTurn: () => Promise<void>;
}

/** The totals of one window. Times are in microseconds, and exclude the turns of other replays. */
interface Window {
  readonly commands: number;
  readonly cpu: number;
  readonly wall: number;
  readonly messages: number;
  readonly writes: number;
}

class Diverged extends Error {}

/** Plays the recording, each time from an empty state, until the code is warm and enough time has been measured. */
export async function replay(deployment: Deployment, options: ReplayOptions, partners: Partners): Promise<Replay> {
  takeThread("process");
  const script = readScript(options.file);
  const warm = cpuTime() + options.warmUpSeconds * 1e6;
  const windows: Window[] = [];
  const total = (key: keyof Window): number => sum(windows.map((window) => window[key]));
  for (let pass = 1; pass <= MOST_PASSES && total("cpu") < options.seconds * 1e6; pass++) {
    const data = mkdtempSync(join(options.data, "replay-"));
    const subject = new Subject(deployment, script, options.tls, data);
    try {
      await subject.begin(partners);
      const isWarm = cpuTime() >= warm || subject.activations >= WARM_ACTIVATIONS;
      if (isWarm || pass === MOST_PASSES) windows.push(...(await subject.measure(partners)));
    } catch (error) {
      if (error instanceof Diverged) return { divergence: error.message };
      throw error;
    } finally {
      await subject.stop();
      rmSync(data, { recursive: true, force: true });
    }
  }
  return {
    microseconds: total("cpu") / total("commands"),
    utilisation: Math.min(1, total("cpu") / total("wall")),
    messagesPerWrite: total("messages") / Math.max(1, total("writes")),
  };
}

/**
 * One incarnation of the measured process. Its methods throw {@link Diverged} when it does not do what it did in the
 * recording.
 */
class Subject {
  readonly #script: Script;
  readonly #player: ScriptPlayer;
  readonly #endpoint: ReturnType<typeof endpointOf>;
  readonly #runtime: NodeRuntime;
  readonly #transport: TcpTransport;
  #onPaused: () => void = () => undefined;

  constructor(deployment: Deployment, script: Script, tls: string | undefined, data: string) {
    const player = new ScriptPlayer(deployment, script);
    const instance = deployment.instances[script.instance] as DeployedInstance;
    this.#script = script;
    this.#player = player;
    this.#endpoint = endpointOf(deployment, tls);
    const process = { ...this.#endpoint, name: SUBJECT, instances: [instance], incarnation: 0 };
    const wake = (): void => this.#runtime.wake();
    this.#runtime = new NodeRuntime({
      parts: ALL_PARTS,
      ...process,
      data,
      replayed: { inputs: seededInputs(instance.number, () => player.now) },
      transport: (receive) => {
        const advance = (): void => this.#advance({ runtime: this.#runtime, receive });
        return new PlayedTransport({ ...process, wake }, player, advance);
      },
    });
    this.#transport = this.#runtime.transport as TcpTransport;
    const peers = serverInstances(deployment).filter((one) => one !== instance);
    this.#transport.place(
      peers.map((one) => ({ name: standInName(one.number), instances: [one], address: undefined })),
    );
  }

  get activations(): number {
    return this.#runtime.counters.activations;
  }

  /** Connects the stand-ins, and plays the windows in which the state grows to its steady size. */
  async begin({ connect }: Partners): Promise<void> {
    const listener = await listen({
      ...this.#endpoint,
      address: { host: HOST, port: 0 },
      onConnection: async (connection) => {
        await readGreeting(connection, this.#endpoint.cluster);
        await this.#transport.accept(connection);
      },
    });
    await connect(listener.port);
    listener.close();
    this.#runtime.start();
    this.#transport.flow.serve();
    await this.#playUntil(this.#script.windows[FIRST_MEASURED - 1]?.end ?? 0);
  }

  /** Plays the remaining windows. */
  async measure({ takeTurn }: Partners): Promise<readonly Window[]> {
    const { counters } = this.#transport;
    const windows: Window[] = [];
    for (const { end, commands } of this.#script.windows.slice(FIRST_MEASURED)) {
      const [start, cpu, { messages, writes }] = [this.#player.limit, cpuTime(), counters];
      let milliseconds = 0;
      for (let slice = 1; slice <= SLICES; slice++) {
        await takeTurn();
        const begun = performance.now();
        await this.#playUntil(start + Math.round(((end - start) * slice) / SLICES));
        milliseconds += performance.now() - begun;
      }
      const sent = { messages: counters.messages - messages, writes: counters.writes - writes };
      windows.push({ commands, cpu: cpuTime() - cpu, wall: milliseconds * 1000, ...sent });
    }
    requireClose("activations", this.#runtime.counters.activations, this.#script.activations);
    requireClose("sent messages", this.#runtime.counters.sent, this.#script.sent);
    return windows;
  }

  stop(): Promise<void> {
    this.#transport.abort();
    return this.#runtime.stop();
  }

  #playUntil(turn: number): Promise<void> {
    let watchdog: NodeJS.Timeout | undefined;
    return new Promise<void>((resolve, reject) => {
      let { progress } = this.#player;
      watchdog = setInterval(() => {
        if (progress === this.#player.progress) reject(new Diverged("it stopped sending the recorded messages"));
        progress = this.#player.progress;
      }, STALLED_SECONDS * 1000);
      this.#onPaused = resolve;
      this.#player.limit = turn;
      this.#runtime.wake();
    }).finally(() => clearInterval(watchdog));
  }

  #advance(stage: Stage): void {
    this.#player.advance(stage);
    if (this.#player.isPaused) this.#onPaused();
  }
}

/** Hands its arrivals to the player, and lets the player advance at the end of each turn. */
class PlayedTransport extends TcpTransport {
  readonly #player: ScriptPlayer;
  readonly #advance: () => void;

  constructor(options: Omit<TcpTransportOptions, "receive">, player: ScriptPlayer, advance: () => void) {
    super({ ...options, receive: (arrival, peer) => player.receive(arrival, peer) });
    this.#player = player;
    this.#advance = advance;
  }

  /** The recording fixes the order. */
  override postpones(): boolean {
    return false;
  }

  override flush(backlog: Backlog): void {
    this.#advance();
    super.flush({ depth: backlog.depth + this.#player.backlog, held: backlog.held, unsynced: backlog.unsynced });
  }
}

function requireClose(what: string, replayed: number, recorded: number): void {
  if (Math.abs(replayed - recorded) <= DIVERGED * recorded) return;
  throw new Diverged(`it had ${String(replayed)} ${what}, and ${String(recorded)} in the recording`);
}
