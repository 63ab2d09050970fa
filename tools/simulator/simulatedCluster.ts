/** The hosts of a deployment, in one process, run step by step by somebody who wants to know what each step did. */
import {
  type Acknowledgement,
  type Choose,
  ComponentHost,
  type DeadLetter,
  decodeRecord,
  type DeployedInstance,
  type Deployment,
  DurableReplay,
  type HostCoordination,
  type Incoming,
  type JournalEntry,
  type Outgoing,
} from "../../runtime/index.ts";
import { changesOf, type Access } from "./trace/access.ts";
import { Recorder } from "./trace/recorder.ts";
import { PASS_THROUGH, type Interceptor } from "./interceptor.ts";
import { HostCallError } from "./host/hostCalls.ts";
import { SimulatedClock, type PendingTimer } from "./host/simulatedClock.ts";
import { SimulatedStorage } from "./host/simulatedStorage.ts";
import { currentGuard, isRunaway } from "./host/watchdog.ts";
import type { DurableFields, Step } from "./trace/run.ts";

/** What an instance is to do: handle a message, run a handler, expire a one-shot timer, or (drivers) issue an operation. */
export type Command =
  | { readonly kind: "deliver"; readonly incoming: Incoming }
  | { readonly kind: "fire"; readonly handler: string }
  /** A coordinator forwards once more what was decided in an earlier life. */
  | { readonly kind: "repeat"; readonly round: number }
  | { readonly kind: "expire"; readonly timer: PendingTimer }
  | { readonly kind: "request"; readonly operation: number; readonly choose?: Choose };

/** What a sync has let go: messages of an earlier step. */
export interface Release<Owner> {
  readonly owner: Owner;
  readonly sent: readonly Outgoing[];
}

/** An activation that the watchdog ended may have made millions of accesses; the first ones place it in the run. */
const RUNAWAY_ACCESSES = 1000;

export interface SimulatedClusterOptions {
  /**
   * Holds a step's messages until its log records are stable. A replay turns this off, because it compares the messages
   * of each step immediately and checks durability separately.
   *
   * @defaultValue true
   */
  readonly waitsForSync?: boolean;
  readonly interceptor?: Interceptor;
}

interface Slot<Owner> {
  readonly storage: SimulatedStorage<Owner | undefined>;
  /** The process of the day. */
  current: RunningProcess<Owner>;
  /** The durable fields, and where the last record of each ends. */
  readonly durable: Map<string, number>;
}

interface RunningProcess<Owner> {
  readonly host: ComponentHost;
  readonly clock: SimulatedClock;
  /** Who performed which activation of the host, by its ordinal. */
  readonly owners: Map<number, Owner>;
}

/** `Owner` is what those who run steps want to be reminded of when messages of a step leave later. */
export class SimulatedCluster<Owner> {
  /** One sentence about each message that its handler did not accept. */
  readonly rejections: string[] = [];
  readonly #deployment: Deployment;
  readonly #slots: ReadonlyMap<DeployedInstance, Slot<Owner>>;
  readonly #recorder = new Recorder();
  #running: Owner | undefined;
  #command: Command | undefined;
  #released: Release<Owner>[] = [];
  #deadLetters: DeadLetter[] = [];
  #failure: { readonly error: unknown } | undefined;

  readonly #interceptor: Interceptor;
  readonly #waitsForSync: boolean;
  /** By processes that are no more. */
  readonly #countedBefore = { held: 0, parked: 0 };

  constructor(deployment: Deployment, instances: readonly DeployedInstance[], options: SimulatedClusterOptions = {}) {
    this.#deployment = deployment;
    this.#interceptor = options.interceptor ?? PASS_THROUGH;
    this.#waitsForSync = options.waitsForSync ?? true;
    this.#slots = new Map(instances.map((instance) => [instance, this.#createSlot(instance)]));
    this.#recorder.take();
  }

  perform(instance: DeployedInstance, command: Command, owner: Owner): Step {
    const { current, storage, durable } = this.#slotOf(instance);
    this.#running = owner;
    this.#released = [];
    this.#deadLetters = [];
    this.#failure = undefined;
    storage.owner = owner;
    const before = storage.length;
    const sentBefore = current.host.counters.sent;
    if (command.kind === "expire") this.#expire(instance, current.clock, command.timer);
    const firing = this.#recorder.take();
    const returned = this.#interceptor.execute({ instance, storage }, () => {
      this.#command = command;
      const result = execute(current.host, command);
      this.#command = undefined;
      current.owners.set(current.host.counters.activations, owner);
      return result;
    });
    this.#running = undefined;
    if (!this.#waitsForSync) storage.notifyWaiters(storage.length);
    const accesses = this.#recorder.take();
    const failure = this.#failure as { readonly error: unknown } | undefined;
    if (isRunaway(failure?.error)) accesses.length = Math.min(accesses.length, RUNAWAY_ACCESSES);
    if (failure?.error instanceof HostCallError)
      failure.error.site ??= { role: instance.role, handler: handlerOf(command) };
    const sent = this.#released.flatMap((release) => release.sent);
    const wroteRecord = storage.length > before;
    return {
      accesses: [...firing, ...(failure === undefined ? accesses : accesses.filter(({ kind }) => kind === "read"))],
      sent,
      held: current.host.counters.sent - sentBefore - sent.length,
      deadLetters: this.#deadLetters,
      returned,
      failure,
      position: positionOf(accesses, durable, wroteRecord ? storage.length : undefined),
      wroteRecord,
      appended: storage.recordsFrom(before).flatMap(journalEntries),
    };
  }

  storageOf(instance: DeployedInstance): SimulatedStorage<Owner | undefined> {
    return this.#slotOf(instance).storage;
  }

  /** Takes what has arrived at an instance, and gives what it is to handle now, one after another. */
  accept(instance: DeployedInstance, incoming: Incoming): readonly Incoming[] {
    return this.#slotOf(instance).current.host.channels?.accept(incoming) ?? [incoming];
  }

  /** What has waited at an instance, and is to be handled now that something else was. */
  takeWoken(instance: DeployedInstance): readonly Incoming[] {
    return this.#slotOf(instance).current.host.channels?.takeWoken() ?? [];
  }

  /** What waits at an instance for an entry that nobody has made yet. */
  parked(instance: DeployedInstance): readonly Incoming[] {
    return this.#slotOf(instance).current.host.channels?.parked ?? [];
  }

  /** What a host says of coordination; undefined when it takes no part in any. */
  coordinationOf(instance: DeployedInstance): HostCoordination | undefined {
    return this.#slotOf(instance).current.host.coordination;
  }

  /** Whether an instance handles nothing but what its coordinator says. */
  isStopped(instance: DeployedInstance): boolean {
    return this.coordinationOf(instance)?.isStopped === true;
  }

  /** What waits at an instance because it is stopped. */
  deferred(instance: DeployedInstance): readonly Incoming[] {
    return this.#slotOf(instance).current.host.channels?.stopped ?? [];
  }

  /** The repeated timers that an instance runs. */
  repeatedTimers(instance: DeployedInstance): readonly string[] {
    return this.#slotOf(instance).current.host.timers.map(({ handler }) => handler);
  }

  /** What channels have made wait, in all lives. */
  get channelCounters(): { readonly held: number; readonly parked: number } {
    const incarnations = [...this.#slots.values()].map(({ current }) => current.host.counters);
    const sum = (count: "held" | "parked"): number =>
      incarnations.reduce((total, counters) => total + counters[count], this.#countedBefore[count]);
    return { held: sum("held"), parked: sum("parked") };
  }

  takeAcknowledgements(instance: DeployedInstance): readonly Acknowledgement[] {
    return this.#slotOf(instance).current.host.channels?.takeAcknowledgements() ?? [];
  }

  /** An instance hears that its forwards were applied. Gives what may leave now. */
  acknowledge(instance: DeployedInstance, acknowledgement: Acknowledgement): readonly Release<Owner>[] {
    this.#released = [];
    this.#slotOf(instance).current.host.channels?.acknowledge(acknowledgement);
    return this.#released;
  }

  /** A sync of an instance has ended: everything up to a position is stable. Gives what may leave now. */
  sync(instance: DeployedInstance, position: number): readonly Release<Owner>[] {
    this.#released = [];
    this.#slotOf(instance).storage.endSync(position);
    return this.#released;
  }

  /** What the log of an instance says of its durable fields. */
  durableFields(instance: DeployedInstance): DurableFields {
    const { storage, durable } = this.#slotOf(instance);
    const replay = new DurableReplay();
    for (const record of storage.recover()) replay.apply(decodeRecord(record));
    return new Map([...durable.keys()].map((field) => [field, replay.fields.get(field)]));
  }

  /** An instance as it is between two steps, to be looked at only. */
  inspect(instance: DeployedInstance): object {
    return this.#slotOf(instance).current.host.look();
  }

  /** What an instance has to run before anything else. */
  startHandlers(instance: DeployedInstance): readonly string[] {
    return this.#slotOf(instance).current.host.startHandlers;
  }

  hasVolatileState(instance: DeployedInstance): boolean {
    return this.#slotOf(instance).current.host.hasVolatileState;
  }

  /** The timers of an instance that are set. */
  pendingTimers(instance: DeployedInstance): readonly PendingTimer[] {
    return this.#slotOf(instance).current.clock.pending;
  }

  /** Has an instance crash, and come back with so many records. */
  crash(instance: DeployedInstance, survivors: number): void {
    this.#slotOf(instance).storage.crash(survivors);
    this.restart(instance);
  }

  /**
   * A new process takes the place of one that died: it has what the storage has, and nothing else.
   *
   * @param incarnation how often its node has lost its volatile state
   */
  restart(instance: DeployedInstance, incarnation = 0): void {
    const slot = this.#slotOf(instance);
    this.#countedBefore.held += slot.current.host.counters.held;
    this.#countedBefore.parked += slot.current.host.counters.parked;
    slot.storage.owner = undefined;
    for (const field of slot.durable.keys()) slot.durable.set(field, 0);
    slot.current = this.#boot(instance, slot.storage, incarnation);
    // A process is up when the first thing that it writes down is stable.
    slot.storage.endSync(slot.storage.length);
    this.#recorder.take();
  }

  /** A process that is to take the place of one that died has recovered, and what it writes down is not stable yet. */
  beginRestart(instance: DeployedInstance, incarnation: number): void {
    const { storage } = this.#slotOf(instance);
    storage.owner = undefined;
    this.#boot(instance, storage, incarnation);
    this.#recorder.take();
  }

  #slotOf(instance: DeployedInstance): Slot<Owner> {
    const slot = this.#slots.get(instance);
    if (slot === undefined) throw new Error(`Instance ${String(instance.number)} is not in this cluster.`);
    return slot;
  }

  #createSlot(instance: DeployedInstance): Slot<Owner> {
    const storage = new SimulatedStorage<Owner | undefined>(undefined);
    const components = this.#deployment.roles.get(instance.role)?.components ?? [];
    const durable = components.find(({ name }) => name === instance.component)?.durable ?? [];
    const current = this.#boot(instance, storage, 0);
    storage.endSync(storage.length);
    return { storage, current, durable: new Map(durable.map((field) => [field, 0])) };
  }

  /** Firing is an access like any other: it observes that the timer is set, and makes it one that is not. */
  #expire(instance: DeployedInstance, clock: SimulatedClock, timer: PendingTimer): void {
    this.#recorder.timer(instance, timer, "read", clock.isSet(timer) ? "set" : "not set");
    this.#recorder.timer(instance, timer, "write", "fired");
    clock.take(timer);
  }

  #boot(
    instance: DeployedInstance,
    storage: SimulatedStorage<Owner | undefined>,
    incarnation: number,
  ): RunningProcess<Owner> {
    const owners = new Map<number, Owner>();
    const clock = new SimulatedClock((timer, change) => this.#recorder.timer(instance, timer, "write", change));
    const host = this.#interceptor.boot(
      { instance, incarnation, storage, clock },
      () =>
        new ComponentHost({
          deployment: this.#deployment,
          instance,
          observer: this.#recorder.observerFor(instance),
          storage: () => storage,
          clock,
          incarnation,
          guard: currentGuard(() => this.#command && identify(this.#deployment, instance, this.#command)),
          emit: (sent, activation) => this.#release(owners.get(activation) ?? this.#running, sent),
          onFailure: ({ error }) => (this.#failure = { error }),
          onDeadLetter: (letter) => this.#deadLetters.push(letter),
          onRejected: (rejection) => this.rejections.push(rejection),
        }),
    );
    return { host, clock, owners };
  }

  #release(owner: Owner | undefined, sent: readonly Outgoing[]): void {
    if (owner === undefined) throw new Error("Messages were released without an owner.");
    this.#released.push({ owner, sent });
  }
}

function positionOf(
  accesses: readonly Access[],
  durable: Map<string, number>,
  written: number | undefined,
): number | undefined {
  let position = written;
  for (const { cell } of accesses) {
    const last = durable.get(cell.field);
    if (last !== undefined) position = Math.max(position ?? 0, last);
  }
  if (written !== undefined)
    for (const { cell } of changesOf(accesses)) if (durable.has(cell.field)) durable.set(cell.field, written);
  return position;
}

function journalEntries(record: Uint8Array): readonly JournalEntry[] {
  const decoded = decodeRecord(record);
  return decoded.kind === "changes" ? decoded.journals : [];
}

function handlerOf(command: Command): string {
  switch (command.kind) {
    case "deliver":
      return command.incoming.handler;
    case "fire":
      return command.handler;
    case "expire":
      return command.timer.handler;
    case "repeat":
    case "request":
      return command.kind;
  }
}

/** Identifies an activation in a way that is the same when a verification is repeated in another process. */
function identify(
  { rewritten }: Deployment,
  { role }: DeployedInstance,
  command: Command,
): [string, Uint8Array | string] {
  return [
    `${String(rewritten)} ${role}.${handlerOf(command)}`,
    command.kind === "deliver" ? command.incoming.payload : "",
  ];
}

function execute(host: ComponentHost, command: Command): unknown {
  switch (command.kind) {
    case "deliver":
      return host.deliver(command.incoming);
    case "fire":
      host.fire(command.handler);
      return undefined;
    case "expire":
      host.expire(command.timer.handler, command.timer.key);
      return undefined;
    case "repeat":
      host.coordination?.repeat(command.round);
      return undefined;
    case "request":
      return host.request(command.operation, command.choose);
  }
}
