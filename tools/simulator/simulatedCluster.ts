import {
  type Choose,
  ComponentHost,
  type DeadLetter,
  decodeRecord,
  type DeployedInstance,
  type Deployment,
  replayFields,
  type Message,
  type OwnershipError,
  resumptionOf,
  isChannelControl,
  takeThread,
} from "../../runtime/index.ts";
import { changesOf, withoutIdleWrites, type Access } from "./trace/access.ts";
import { permutableOrders } from "./keyOrders.ts";
import { inOwnProcess } from "./loadedCode.ts";
import { ExactOwnership } from "./observe/exactOwnership.ts";
import { inspectHost } from "./observe/inspectState.ts";
import { observedParts } from "./observe/observedParts.ts";
import { Recorder } from "./trace/recorder.ts";
import { PASS_THROUGH, type Interceptor } from "./interceptor.ts";
import { takeDeferredCall } from "./host/deferredCalls.ts";
import { HostCallError } from "./host/hostCalls.ts";
import { SimulatedClock, type PendingTimer } from "./host/simulatedClock.ts";
import { SimulatedStorage } from "./host/simulatedStorage.ts";
import { currentGuard, isRunaway } from "./host/watchdog.ts";
import type { DeferredCall, DurableFields, Step } from "./trace/run.ts";
import { SimulatedInputs, type RecordedInput } from "./host/simulatedInputs.ts";
import type { Wires } from "./wires.ts";
import { simulatePort } from "./workload/simulatePort.ts";

const COUNTED = ["held", "parked", "predicted", "unpredicted"] as const;
type Counted = (typeof COUNTED)[number];

/** One step for an instance: handle a message, fire a timer or start handler, or issue a client operation. */
export type Command =
  | { readonly kind: "deliver"; readonly incoming: Message }
  | { readonly kind: "fire"; readonly handler: string }
  /** A coordinator repeats a round that an earlier incarnation decided. */
  | { readonly kind: "repeat"; readonly round: number }
  /** A coordinator takes the next step of a round that had to wait, or a receiver runs a repeated forward. */
  | { readonly kind: "advance"; readonly handler: string }
  | { readonly kind: "expire"; readonly timer: PendingTimer }
  | { readonly kind: "request"; readonly operation: number; readonly choose?: Choose };

/** Messages of an earlier step that a sync or an acknowledgement has released. */
export interface Release<Owner> {
  readonly owner: Owner;
  readonly sent: readonly Message[];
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
  /** Decides the readings of the clock, and seeds the random draws. */
  readonly choose?: Choose;
  /** The system whose run this cluster replays. Constructors receive the same inputs as they did there. */
  readonly replays?: Deployment;
  /** Without them, the receiver gets the very objects that the sender has created. */
  readonly wires?: Wires | undefined;
}

interface Slot<Owner> {
  readonly storage: SimulatedStorage<Owner | undefined>;
  current: RunningProcess<Owner>;
  /** Maps each durable field to the log position after its latest record. */
  readonly durable: Map<string, number>;
}

interface RunningProcess<Owner> {
  readonly host: ComponentHost;
  readonly clock: SimulatedClock;
  /** The owner of the step that has sent each message. */
  readonly owners: Map<Message, Owner>;
  readonly reports: Message[];
  /** The log position after a coordinator's latest decision. A loan that logs nothing may have read its changes. */
  lastDecision?: number;
}

/**
 * Runs the hosts of a deployment in one process, one step at a time, and reports the effects of each step. The caller
 * delivers the messages. It labels each step with an `Owner`, which is returned with any messages that are released
 * later.
 */
export class SimulatedCluster<Owner> {
  /** One sentence for each message that failed input validation. */
  readonly rejections: string[] = [];
  readonly deferred: DeferredCall[] = [];
  /** The first violation of ownership, which has stopped its instance. */
  violation: OwnershipError | undefined;
  /** One sentence for each instance that has stopped because it could not commit its continuations. */
  readonly crashes: string[] = [];
  /** The instances that have started a timer with a callback, or a request. */
  readonly continuing = new Set<DeployedInstance>();
  readonly #inputs: SimulatedInputs;
  readonly #replays: Deployment;
  readonly #deployment: Deployment;
  readonly #slots: ReadonlyMap<DeployedInstance, Slot<Owner>>;
  readonly #recorder = new Recorder();
  #command: Command | undefined;
  #released: Release<Owner>[] = [];
  #deadLetters: DeadLetter[] = [];
  #failure: Step["failure"];

  readonly #interceptor: Interceptor;
  readonly #waitsForSync: boolean;
  readonly #wires: Wires | undefined;
  /** The totals of crashed processes. */
  readonly #countedBefore = { held: 0, parked: 0, predicted: 0, unpredicted: 0 };

  constructor(deployment: Deployment, instances: readonly DeployedInstance[], options: SimulatedClusterOptions = {}) {
    takeThread("process");
    this.#deployment = deployment;
    this.#interceptor = options.interceptor ?? PASS_THROUGH;
    this.#inputs = new SimulatedInputs(options.choose, () => this.#recorder.lastCell);
    this.#replays = options.replays ?? deployment;
    this.#waitsForSync = options.waitsForSync ?? true;
    this.#wires = options.wires;
    takeDeferredCall(); // the watchdog may have ended an earlier run in mid-step
    this.#slots = new Map(instances.map((instance) => [instance, this.#createSlot(instance)]));
    this.#recorder.take();
  }

  /** @param inputs The clock readings and draws that the step receives, if it repeats a recorded one. */
  perform(instance: DeployedInstance, command: Command, owner: Owner, inputs: readonly RecordedInput[] = []): Step {
    this.#inputs.begin(inputs);
    const { current, storage, durable } = this.#slotOf(instance);
    this.#released = [];
    this.#deadLetters = [];
    this.#failure = undefined;
    storage.owner = owner;
    const before = storage.length;
    const { counters, turns } = current.host;
    const earlier = contentOf([turns.peekRecord()]);
    const { sent: sentBefore, abandoned, rounds, predicted, unpredicted } = counters;
    const isRound = command.kind === "deliver" && command.incoming.round !== undefined;
    const orders = isRound ? permutableOrders(this.#deployment, current.host) : undefined;
    if (command.kind === "expire") this.#expire(instance, current.clock, command.timer);
    const firing = this.#recorder.take();
    const forwards: Message[] = [];
    const run = (): unknown => {
      this.#command = command;
      const result = execute(current.host, command);
      this.#command = undefined;
      for (const message of turns.batch) {
        if (current.owners.has(message)) continue;
        current.owners.set(message, owner);
        if (message.stream !== undefined) forwards.push(message);
      }
      return result;
    };
    const returned = this.#interceptor.execute({ instance, storage }, () => turns.within(run));
    if (!this.#waitsForSync) storage.notifyWaiters(storage.length);
    const isAbandoned = counters.abandoned > abandoned;
    const recorded = this.#recorder.take();
    this.#noteDeferred(instance, handlerOf(command), recorded);
    const accesses = isAbandoned ? [] : withoutIdleWrites(recorded, this.#deployment, instance, handlerOf(command));
    const failure = this.#failure as Step["failure"];
    if (isRunaway(failure?.error)) accesses.length = Math.min(accesses.length, RUNAWAY_ACCESSES);
    if (failure?.error instanceof HostCallError)
      failure.error.site ??= { role: instance.role, handler: handlerOf(command) };
    const sent = this.#released.flatMap((release) => release.sent);
    // The changes of a long turn will be in the next record.
    const unwritten = turns.peekRecord();
    const logged = contentOf([...storage.recordsFrom(before), unwritten]);
    const changes = logged.changes.slice(earlier.changes.length);
    const appended = logged.journals.slice(earlier.journals.length);
    const wroteRecord = storage.length > before || changes.length + appended.length > 0;
    const written = wroteRecord ? storage.length + Number(unwritten !== undefined) : undefined;
    const hasChanges = logged.hasSnapshot || changes.some(changesField);
    const hasDecided = counters.rounds > rounds;
    if (hasDecided && written !== undefined) current.lastDecision = written;
    // A replicated round that is rolled back still logs its number, but none of its writes.
    const kept = failure?.isRolledBack !== true ? accesses : accesses.filter(({ kind }) => kind === "read");
    const position = positionOf(kept, durable, written, hasChanges);
    const hasPureCalls = counters.predicted + counters.unpredicted > predicted + unpredicted;
    return {
      accesses: [...firing, ...kept],
      sent,
      held: current.host.counters.sent - sentBefore - sent.length,
      deadLetters: this.#deadLetters,
      inputs: isAbandoned ? [] : this.#inputs.drawn,
      outcome: isAbandoned ? "abandoned" : hasDecided ? "decided" : undefined,
      orders,
      wasPredicted: hasPureCalls ? counters.predicted > predicted : undefined,
      returned,
      failure,
      position: hasDecided ? current.lastDecision : position,
      wroteRecord,
      logged: forwards.filter(
        ({ handler }) => this.#deployment.roles.get(instance.role)?.handlers.get(handler)?.logged,
      ),
      appended,
    };
  }

  /** Lets the following steps of an instance share one turn. Otherwise each step is a turn of its own. */
  beginTurn(instance: DeployedInstance): void {
    this.hostOf(instance).turns.begin();
  }

  /** Ends that turn, and returns the messages that leave at once. */
  endTurn(instance: DeployedInstance): readonly Release<Owner>[] {
    const { current, storage } = this.#slotOf(instance);
    this.#released = [];
    this.#interceptor.execute({ instance, storage }, () => current.host.turns.end());
    return this.#released;
  }

  /** Returns a read-only view of an instance between activations. */
  inspect(instance: DeployedInstance): object {
    return inspectHost(this.#deployment, this.hostOf(instance));
  }

  /** Returns the host of an instance's current process. Only {@link perform} may make it run a handler. */
  hostOf(instance: DeployedInstance): ComponentHost {
    return this.#slotOf(instance).current.host;
  }

  storageOf(instance: DeployedInstance): SimulatedStorage<Owner | undefined> {
    return this.#slotOf(instance).storage;
  }

  /** Tests whether an instance currently handles only its coordinator's messages. */
  isStopped(instance: DeployedInstance): boolean {
    return this.hostOf(instance).coordination?.isStopped === true;
  }

  /** The numbers of held and parked messages, over all incarnations. */
  get channelCounters(): Readonly<Record<Counted, number>> {
    const incarnations = [...this.#slots.values()].map(({ current }) => current.host.counters);
    const sum = (count: Counted): number =>
      incarnations.reduce((total, counters) => total + counters[count], this.#countedBefore[count]);
    return { held: sum("held"), parked: sum("parked"), predicted: sum("predicted"), unpredicted: sum("unpredicted") };
  }

  /** Offers a message to the channels of an instance. Returns it if it may be handled now, and what it has released. */
  offer(instance: DeployedInstance, arrived: Message): { accepted?: Message; releases: readonly Release<Owner>[] } {
    const { channels, turns } = this.hostOf(instance);
    this.#released = [];
    const accepted = channels === undefined ? arrived : turns.within(() => channels.accept(arrived));
    return { ...(accepted && { accepted }), releases: this.#released };
  }

  /** Removes the acknowledgements and watermarks that an instance has sent. */
  takeReports(instance: DeployedInstance): readonly Message[] {
    const { host, reports } = this.#slotOf(instance).current;
    // Parking a message that a barrier has queued takes no activation.
    if (host.channels !== undefined && host.channels.parked.length > 0) host.turns.within(() => undefined);
    return reports.splice(0);
  }

  /** Makes an instance's log stable up to `position`, and returns the messages that this releases. */
  sync(instance: DeployedInstance, position: number): readonly Release<Owner>[] {
    this.#released = [];
    this.#slotOf(instance).storage.endSync(position);
    return this.#released;
  }

  /** Returns the values of an instance's durable fields according to its log. */
  durableFields(instance: DeployedInstance): DurableFields {
    const { storage, durable } = this.#slotOf(instance);
    const fields = replayFields(storage.recover());
    return new Map([...durable.keys()].map((field) => [field, fields.get(field)]));
  }

  pendingTimers(instance: DeployedInstance): readonly PendingTimer[] {
    return this.#slotOf(instance).current.clock.pending;
  }

  /** Crashes an instance and restarts it with `survivors` log records. */
  crash(instance: DeployedInstance, survivors: number, incarnation = 0): void {
    this.#slotOf(instance).storage.crash(survivors);
    this.restart(instance, incarnation);
  }

  /**
   * Replaces a crashed process with one that recovers from its log.
   *
   * @param incarnation The number of times that the node has lost its volatile state.
   */
  restart(instance: DeployedInstance, incarnation = 0): void {
    const slot = this.#slotOf(instance);
    for (const count of COUNTED) this.#countedBefore[count] += slot.current.host.counters[count];
    slot.storage.owner = undefined;
    for (const field of slot.durable.keys()) slot.durable.set(field, 0);
    slot.current = this.#boot(instance, slot.storage, incarnation);
    // A process is up only once its first record is stable.
    slot.storage.endSync(slot.storage.length);
    this.#recorder.take();
  }

  /** Runs recovery without syncing its records or installing the process, to simulate a crash during recovery. */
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

  /** Records a firing as two accesses: it reads that the timer is set, and clears it. */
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
    const owners = new Map<Message, Owner>();
    const reports: Message[] = [];
    const clock = new SimulatedClock((timer, change) => {
      if (resumptionOf(timer.handler) !== undefined) this.continuing.add(instance);
      this.#recorder.timer(instance, timer, "write", change);
    });
    const isExternal = this.#deployment.roles.get(instance.role)?.external === true;
    const create = (): ComponentHost =>
      new ComponentHost({
        parts: observedParts(isExternal ? undefined : this.#recorder.observerFor(instance)),
        inputs: this.#inputs,
        onCrash: ({ message, cause }) => {
          // State that cannot be undone stops its instance after a runaway. Only the replay can tell if that is a fault.
          if (isRunaway(cause)) this.#failure = { error: cause, isRolledBack: true };
          else this.crashes.push(message);
        },
        deployment: simulatePort(inOwnProcess(this.#deployment, instance), instance),
        instance,
        storage: () => storage,
        clock,
        incarnation,
        guard: currentGuard(() => this.#command && identify(this.#deployment, instance, this.#command)),
        emit: (batch) => {
          const carried = this.#wires?.carry(batch, instance);
          for (const [index, message] of batch.entries()) {
            const sent = carried?.[index] ?? [message];
            if (isChannelControl(message.handler)) reports.push(...sent);
            else this.#release(owners.get(message), sent);
          }
        },
        onFailure: ({ error, isRolledBack, isAnswered, handler }) => {
          const stages = this.#deployment.roles.get(instance.role)?.stages ?? [];
          const [stage] = [...stages].find(([name, { forward }]) => [name, forward].includes(handler)) ?? [];
          const request = isAnswered && !isRolledBack && { request: handler };
          this.#failure ??= { error, isRolledBack, ...request, ...(stage !== undefined && { stage }) };
        },
        Ownership: ExactOwnership,
        callerAdvances: true,
        onViolation: (error) => {
          this.#failure = { error, isRolledBack: true };
          this.violation ??= error;
        },
        onDeadLetter: (letter) => this.#deadLetters.push(letter),
        onRejected: (rejection) => this.rejections.push(rejection),
      });
    const seed = `${instance.role} ${instance.id} ${String(instance.partition)} ${String(incarnation)}`;
    const isPartial = this.#replays.roles.get(instance.role)?.components.length !== 1;
    const host = this.#interceptor.boot({ instance, incarnation, storage, clock }, () =>
      this.#inputs.construct(seed, isPartial, create),
    );
    this.#noteDeferred(instance, "constructor", undefined);
    host.startTimers();
    return { host, clock, owners, reports };
  }

  #noteDeferred({ role }: DeployedInstance, handler: string, accesses: readonly Access[] | undefined): void {
    const call = takeDeferredCall();
    if (call === undefined || this.#deployment.roles.get(role)?.external === true) return;
    this.deferred.push({ role, handler, call, fields: accesses?.map(({ cell }) => cell.field) });
  }

  #release(owner: Owner | undefined, sent: readonly Message[]): void {
    if (owner === undefined) throw new Error("Messages were released without an owner.");
    this.#released.push({ owner, sent });
  }
}

function positionOf(
  accesses: readonly Access[],
  durable: Map<string, number>,
  written: number | undefined,
  hasChanges: boolean,
): number | undefined {
  let position = written;
  for (const { cell } of accesses) {
    const last = durable.get(cell.field);
    if (last !== undefined) position = Math.max(position ?? 0, last);
  }
  if (written !== undefined && hasChanges)
    for (const { cell } of changesOf(accesses)) if (durable.has(cell.field)) durable.set(cell.field, written);
  return position;
}

type Changes = Extract<ReturnType<typeof decodeRecord>, { kind: "changes" }>;

function contentOf(encoded: readonly (Uint8Array | undefined)[]): Omit<Changes, "kind"> & { hasSnapshot: boolean } {
  const records = encoded.filter((record) => record !== undefined).map(decodeRecord);
  const changing = records.filter((record) => record.kind === "changes");
  return {
    changes: changing.flatMap(({ changes }) => changes),
    journals: changing.flatMap(({ journals }) => journals),
    hasSnapshot: changing.length < records.length,
  };
}

/**
 * A round records its number even if its writes change nothing, as when it clears an empty map. The runtime's fields
 * begin with `#`.
 */
function changesField([container, , name]: Changes["changes"][number]): boolean {
  return container !== 0 || !String(name).startsWith("#");
}

function handlerOf(command: Command): string {
  switch (command.kind) {
    case "deliver":
      return command.incoming.handler;
    case "fire":
    case "advance":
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
      return host.fire(command.handler);
    case "expire":
      return host.expire(command.timer.handler, command.timer.key);
    case "repeat":
      host.coordination?.repeat?.(command.round);
      return undefined;
    case "advance":
      host.coordination?.advance?.();
      return undefined;
    case "request":
      return host.request(command.operation, command.choose);
  }
}
