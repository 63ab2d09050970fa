/** Seeded runtime bugs, as interceptors for the simulator. The verifier's tests require that it catches each of them. */
import {
  type ComponentHost,
  coordinationKind,
  createMessage,
  type DeployedInstance,
  type DeployedNode,
  type Deployment,
  HEADER_BYTES,
  type Message,
  type MessageParts,
  OutgoingStream,
  type Segment,
  SEGMENT_HEAD,
} from "../../runtime/index.ts";
import { LoanRound } from "../../runtime/parts/coordination/loans/loanRound.ts";
import { PartitionParticipant } from "../../runtime/parts/coordination/barriers/partitionParticipant.ts";
import { ForwardCount } from "../../runtime/parts/coordination/channels/forwardCount.ts";
import { ForwardLog } from "../../runtime/parts/coordination/channels/forwardLog.ts";
import { Durability } from "../../runtime/parts/durable/durability/durability.ts";
import { Activations } from "../../runtime/host/activations.ts";
import { Outbox } from "../../runtime/host/outbox.ts";
import { encodePayload } from "../../runtime/wire/codec/payloadEncoder.ts";
import { ACKNOWLEDGEMENT } from "../../runtime/wire/reservedHandlers.ts";
import { isReliable } from "../../tools/simulator/forwards.ts";
import type { SimulatedClock } from "../../tools/simulator/host/simulatedClock.ts";
import type { SimulatedStorage } from "../../tools/simulator/host/simulatedStorage.ts";
import { layOutTorn, type RecoveredLog } from "../../tools/simulator/host/tornLog.ts";
import type { BootingProcess, InterceptorContext, InterceptorFactory } from "../../tools/simulator/index.ts";
import type { Packet } from "../../tools/simulator/network.ts";

type Mutant = InterceptorFactory;
type Selector = (instance: DeployedInstance) => boolean;

// Durability

/** Releases messages before the records that they depend on are stable. */
export const sendsBeforeSync: Mutant = () => ({
  execute({ storage }, next) {
    const result = next();
    storage.notifyWaiters(storage.length);
    return result;
  },
});

/** Like {@link sendsBeforeSync}, but only for the first activation that would wait for a slow disk. */
export const sendsBeforeSlowSync: Mutant = () => ({
  execute({ storage }, next) {
    const wasAwaited = storage.isAwaited;
    const result = next();
    if (storage.isBusy && !wasAwaited) storage.notifyWaiters(storage.length);
    return result;
  },
});

/** Loses the whole log of the selected instances in a crash. */
export function losesLog(isAffected: Selector): Mutant {
  return () => ({
    crash({ instance, storage }, next) {
      next();
      if (isAffected(instance)) storage.load([]);
    },
  });
}

/** Loses the last stable record in a crash. */
export const losesStableRecord: Mutant = () => ({
  crash({ storage }, next) {
    next();
    storage.load(storage.entries.slice(0, Math.max(1, storage.length - 1)));
  },
});

/** Recovers a torn record as if it were complete, provided that it can be decoded. */
export const trustsTornRecords: Mutant = () => {
  const intactLengths = new Map<SimulatedStorage<unknown>, number>();
  return {
    boot({ storage }, next) {
      if (!intactLengths.has(storage)) {
        intactLengths.set(storage, 0);
        skipChecksums(storage, (length) => intactLengths.set(storage, length));
      }
      try {
        return next();
      } catch {
        storage.load(storage.entries.slice(0, intactLengths.get(storage)));
        return next();
      }
    },
  };
};

/** Makes a storage ignore checksums when it recovers. `onCrash` receives the number of intact records. */
export function skipChecksums(storage: SimulatedStorage<unknown>, onCrash?: (intactLength: number) => void): void {
  const crash = storage.crash.bind(storage);
  storage.crash = (survivors, tear) => {
    const [entries, stable] = [[...storage.entries], storage.stable];
    crash(survivors, tear);
    onCrash?.(storage.length);
    if (tear === undefined) return;
    const { before, records } = readWithoutChecksums(layOutTorn(entries, stable, storage.length, tear));
    const recovered = entries.slice(0, before + records.length);
    storage.load(recovered.map((entry, index) => ({ ...entry, record: records[index - before] ?? entry.record })));
  };
}

/** Accepts every record whose header has the expected sequence number. */
function readWithoutChecksums(segments: readonly Segment[]): RecoveredLog {
  const first = segments[0]?.first ?? 1;
  const records: Uint8Array[] = [];
  for (const { bytes } of segments) {
    let start = SEGMENT_HEAD.length;
    while (bytes.length - start >= HEADER_BYTES && bytes.readUIntBE(start + 9, 6) === first + records.length) {
      const end = start + HEADER_BYTES + bytes.readUInt32BE(start + 4);
      records.push(bytes.subarray(start + HEADER_BYTES, end));
      start = end;
    }
  }
  return { before: first - 1, records };
}

// Batches

/** Releases the batch of a turn before its sync, if the turn has at least this many activations. */
export function opensGate(activations: number): Mutant {
  const intact = Reflect.get(Durability.prototype, "endTurn");
  function endTurn(this: Durability, release: () => void): void {
    intact.call(this, () => undefined);
    release();
  }
  return patchHosts(({ turns, counters }) => {
    const end = turns.end.bind(turns);
    let before = counters.activations;
    turns.end = () => {
      const isAffected = counters.activations - before >= activations;
      before = counters.activations;
      overrideDuring(Durability.prototype, isAffected ? { endTurn } : {}, end);
    };
  });
}

const intactResume = Reflect.get(OutgoingStream.prototype, "resume");

/** A stream resumes behind the first batch that its peer lacks. */
export const resumesTooLate = patchPrototype(OutgoingStream.prototype, {
  resume(received) {
    const hasResumed = intactResume.call(this, received);
    this.take();
    return hasResumed;
  },
});

/** A stream resumes at the latest acknowledgement, although its peer has received more. */
export const resumesTooEarly = patchPrototype(OutgoingStream.prototype, {
  resume() {
    return intactResume.call(this, this.acknowledged);
  },
});

/** The messages of an activation that is undone stay in the batch. */
export const keepsFailedSends = patchPrototype(Outbox.prototype, { discard: () => undefined });

/** An activation that is undone takes back the messages of its whole turn. */
export const discardsWholeBatch = patchPrototype(Outbox.prototype, {
  discard() {
    this.takeBatch();
  },
});

// Restarts

/** Restarts two neighbouring partitions with each other's logs. */
export const swapsLogs: Mutant = () => {
  const storages = new Map<DeployedInstance, SimulatedStorage<unknown>>();
  const incarnations = new Map<DeployedNode, number>();
  const swap = (node: DeployedNode): void => {
    const all = [...storages].filter(([instance]) => instance.node === node);
    const [first, second] = all
      .filter(([{ partition, component }]) =>
        all.some(([other]) => other.component === component && other.partition === (partition || 2) - 1),
      )
      .map(([, storage]) => storage);
    if (first === undefined || second === undefined) return;
    const { entries } = first;
    first.load(second.entries);
    second.load(entries);
  };
  return {
    boot({ instance, incarnation, storage }, next) {
      storages.set(instance, storage);
      if (incarnation > (incarnations.get(instance.node) ?? 0)) swap(instance.node);
      incarnations.set(instance.node, incarnation);
      return next();
    },
  };
};

/** Replaces a crashed instance alone, although it has lost volatile state. */
export const restartsInstanceAlone = patchHosts((host) => override(host, { hasVolatileState: false }));

/** Runs start and recovery handlers twice. */
export const startsTwice = patchHosts((host) =>
  override(host, { startHandlers: [...host.startHandlers, ...host.startHandlers] }),
);

/** Never runs recovery handlers. */
export const skipsRecovery = patchHosts((host, { incarnation }) => {
  if (incarnation > 0) override(host, { startHandlers: [] });
});

/** Gives a restarted process the one-shot timers of the crashed one. */
export const keepsTimers: Mutant = () => {
  const clocks = new Map<DeployedInstance, SimulatedClock>();
  return {
    boot({ instance, clock }, next) {
      const host = next();
      for (const { handler, key } of clocks.get(instance)?.pending ?? []) clock.set(handler, key);
      clocks.set(instance, clock);
      return host;
    },
  };
};

/** Handles forwards from an earlier incarnation of the node. */
export const acceptsStaleForwards: Mutant = (context) => {
  const stale = new WeakSet<Packet>();
  return {
    arrive(packet, next) {
      const incarnation = context.incarnationOf(packet.origin.node);
      if (packet.content.kind !== "forward" || packet.incarnation === incarnation) {
        next(packet);
        return;
      }
      const renewed = { ...packet, incarnation };
      stale.add(renewed);
      next(renewed);
    },
    lose(packet, next) {
      // The process that would send a stale forward again has crashed.
      if (!stale.has(packet) || !isReliable(packet.content)) next();
    },
  };
};

// Channels

/** A link lets ordered forwards overtake each other. */
export const ignoresOrder: Mutant = () => ({
  transmit: (arrival, next) => next(isOrderedForward(arrival.packet) ? { ...arrival, fifo: false } : arrival),
});

/** A link drops one in four ordered forwards. */
export const dropsForwards: Mutant = ({ scheduler }) => ({
  arrive(packet, next) {
    if (!isOrderedForward(packet) || scheduler.choose(4, "network") > 0) next(packet);
  },
});

/** Treats a forward as acknowledged when it is sent, which releases the messages that should wait for it. */
export const acknowledgesOnSend = patchHosts(({ channels, instance }) => {
  if (channels === undefined) return;
  const { pass } = channels;
  const counts = new Map<DeployedInstance, number>();
  const acknowledge = ({ destination }: Message): void => {
    const count = (counts.get(destination) ?? 0) + 1;
    counts.set(destination, count);
    const payload = encodePayload([destination.number, "acknowledged", count]);
    channels.accept(createMessage({ destination: instance, handler: ACKNOWLEDGEMENT, from: instance.node, payload }));
  };
  override(channels, {
    pass(messages) {
      pass(messages);
      for (const message of messages) if (message.stream?.channel === "acknowledged") acknowledge(message);
    },
  });
});

/** Acknowledges a forward before its record is stable. */
export const acknowledgesBeforeSync = bypassesGate(({ handler }) => handler === ACKNOWLEDGEMENT);

/** Leaves messages parked after the state that they wait for has arrived. */
export const losesWakeUps = patchHosts(({ channels }) => {
  if (channels === undefined) return;
  const takeWoken = channels.takeWoken.bind(channels);
  const forgotten: Message[] = [];
  override(channels, {
    takeWoken() {
      forgotten.push(...takeWoken());
      return [];
    },
    get parked() {
      const parked = Reflect.get(Object.getPrototypeOf(channels) as object, "parked", channels) as readonly Message[];
      return [...forgotten, ...parked];
    },
  });
});

/** A link between siblings does not send again what a broken connection has lost. */
export const neverResends: Mutant = () => ({
  lose({ content }, next) {
    if (!isReliable(content)) next();
  },
});

/** Lets messages to `@Fifo` handlers overtake each other. */
export const reordersFifoMessages: Mutant = () => ({ transmit: (arrival, next) => next({ ...arrival, fifo: false }) });

/** Handles some forwards twice. */
export const duplicatesForwards = duplicates(({ content }) => content.kind === "forward");

/** Handles some messages between nodes twice. */
export const duplicatesMessages = duplicates(({ content }) => content.kind === "message");

/** Duplicates one in four of the selected packets. The receiver's channels do not count the duplicates. */
function duplicates(isAffected: (packet: Packet) => boolean): Mutant {
  return (context) => {
    const copies = new WeakSet<Packet>();
    return {
      accept(packet, message, next) {
        if (copies.has(packet)) return [context.derive(message, { stream: undefined })];
        if (isAffected(packet) && context.scheduler.choose(4, "network") === 0) {
          const copy: Packet = { ...packet };
          copies.add(copy);
          context.transmit(copy);
        }
        return next();
      },
    };
  };
}

// Logged forwards

/** A sender omits its forwards from the record of their activation, and stores them with its next record. */
export const logsForwardsLate = patchHosts(({ coordination }) => {
  if (!(coordination instanceof ForwardLog)) return;
  const endRecord = coordination.endRecord.bind(coordination);
  let isLate = false;
  coordination.endRecord = (hasOtherChanges) => hasOtherChanges && (isLate = !isLate) && endRecord(hasOtherChanges);
});

/** A receiver stores the effects of its forwards with a count that is one too low. */
export const countsForwardsLate = patchHosts(({ coordination }) => {
  if (!(coordination instanceof ForwardCount)) return;
  const { slot } = coordination;
  coordination.report = (to) => {
    const applied = slot.value as number;
    slot.value = applied - 1;
    to.field(slot);
    slot.value = applied;
  };
});

/** A restarted receiver counts the repeated forwards without running them. */
export const skipsRepeatedForwards = patchHosts(({ coordination }) => {
  if (!(coordination instanceof ForwardCount)) return;
  const advance = coordination.advance.bind(coordination);
  coordination.advance = () => overrideDuring(Activations.prototype, { step: countOnly }, advance);
  const countOnly = (): "committed" => (coordination.endActivation(), "committed");
});

/** A restarted receiver handles its direct inputs before the repeated forwards. */
export const servesBeforeForwards = patchHosts(({ coordination }) => {
  if (coordination instanceof ForwardCount) coordination.gate.release();
});

/** A sender drops a forward from its log once it has sent it. */
export const dropsSentForwards = patchHosts(({ coordination, channels }) => {
  if (!(coordination instanceof ForwardLog) || channels === undefined) return;
  const [acknowledged, { pass }] = [coordination.acknowledged.bind(coordination), channels];
  coordination.acknowledged = () => undefined;
  override(channels, {
    pass(messages) {
      pass(messages);
      for (const message of messages) acknowledged(message);
    },
  });
});

// Coordination

/** Lets a partition handle messages between its vote and the commit. */
export const ignoresFreeze: Mutant = () => {
  const hosts = new Map<DeployedInstance, ComponentHost>();
  return {
    boot({ instance }, next) {
      const host = next();
      hosts.set(instance, host);
      return host;
    },
    accept({ destination }, message, next) {
      const isFrozen = hosts.get(destination)?.coordination?.isStopped === true;
      return isFrozen && message.stream === undefined ? [message] : next();
    },
  };
};

/** The last partition ignores commits, by relabelling them with a round that it has already applied. */
export const skipsCommits = mutateCommits((commit, _state, context) => [context.derive(commit, { round: 0 })]);

/** The last partition applies a commit twice if no other round is open. */
export const repeatsCommits = mutateCommits((commit, { openRounds }, context) =>
  // The fractional round is new to the partition, yet precedes the next real round.
  openRounds === 0
    ? [commit, context.derive(commit, { round: (commit.round ?? 0) + 0.5, stream: undefined })]
    : [commit],
);

/** The last partition swaps two commits when several rounds are open. */
export const swapsCommits = mutateCommits((commit, state) => {
  const { delayed } = state;
  state.delayed = undefined;
  if (delayed !== undefined) return [commit, delayed];
  if (state.openRounds === 0) return [commit];
  state.delayed = commit;
  return [];
});

interface CommitState {
  readonly incarnation: number;
  /** The number of rounds in which the partition has voted and not yet received the commit. */
  openRounds: number;
  delayed?: Message | undefined;
}

/** Replaces each commit that the last partition of a component is about to handle. */
function mutateCommits(
  replace: (commit: Message, state: CommitState, context: InterceptorContext) => readonly Message[],
): Mutant {
  return (context) => {
    const states = new Map<DeployedInstance, CommitState>();
    return {
      accept({ destination }, _message, next) {
        const accepted = next();
        if (destination.partition === 0 || partitionsOf(context.deployment, destination).at(-1) !== destination)
          return accepted;
        const incarnation = context.incarnationOf(destination.node);
        const known = states.get(destination);
        const state = known?.incarnation === incarnation ? known : { incarnation, openRounds: 0 };
        states.set(destination, state);
        return accepted.flatMap((message) => {
          const kind = message.round === undefined ? "other" : (coordinationKind(message.handler) ?? "commit");
          if (kind === "prepare") state.openRounds++;
          if (kind !== "commit") return [message];
          state.openRounds--;
          return replace(message, state, context);
        });
      },
    };
  };
}

// Loans

/** Runs the later loans of a round on copies that lack the changes of the earlier ones. */
export const keepsStaleCopies = patchPrototype(LoanRound.prototype, { apply: () => undefined });

/** Lets a partition handle the messages of `served` while it lends to the handler `borrowing`. */
export function servesWhileLending(borrowing: string, served: string): Mutant {
  return () => {
    const lending = new Set<DeployedInstance>();
    return {
      transmit(arrival, next) {
        const { content, origin } = arrival.packet;
        if (content.kind === "forward" && coordinationKind(content.outgoing.handler) === "vote") {
          if (content.activation.handler === borrowing) lending.add(origin);
          else lending.delete(origin);
        }
        next(arrival);
      },
      accept: ({ destination }, message, next) =>
        lending.has(destination) && message.handler === served ? [message] : next(),
    };
  };
}

/** Releases the selected messages of a round before the records that they depend on are stable. */
export function leavesBeforeSync(kind: "vote" | "commit" | "reply"): Mutant {
  return bypassesGate(({ handler, stream }, { component }) =>
    kind === "reply"
      ? component === "coordinator" && stream === undefined && handler !== ACKNOWLEDGEMENT
      : coordinationKind(handler) === kind,
  );
}

/** Takes the selected messages out of each batch, and passes them to the channels at once. */
export function bypassesGate(isEarly: (message: Message, sender: DeployedInstance) => boolean): Mutant {
  return patchHosts(({ turns, channels, instance }) => {
    if (channels === undefined) return;
    const end = turns.end.bind(turns);
    const intact = Reflect.get(Outbox.prototype, "takeBatch");
    function takeBatch(this: Outbox): readonly Message[] {
      const batch = intact.call(this);
      const early = batch.filter((message) => isEarly(message, instance));
      channels?.pass(early);
      return batch.filter((message) => !early.includes(message));
    }
    turns.end = () => overrideDuring(Outbox.prototype, { takeBatch }, end);
  });
}

/** A restarted coordinator repeats no decision. */
export const forgetsDecisions = patchHosts(({ coordination }) => {
  if (coordination !== undefined) override(coordination, { repeats: [] });
});

/** A restarted partition applies the repeated commit of a loan although it has stored that round. */
export const appliesLoansTwice = patchHosts(({ coordination }) => {
  if (!(coordination instanceof PartitionParticipant)) return;
  const begin = coordination.begin.bind(coordination);
  coordination.begin = (message, event) => {
    const { method } = event;
    begin(message, event);
    if (coordinationKind(message.handler) === "commit") event.method = method;
  };
});

/** A restarted partition handles messages before the coordinator has repeated its decisions. */
export const servesBeforeRepeat = patchGates((gate, { incarnation }) => {
  const admit = gate.admit.bind(gate);
  gate.admit = (message) =>
    incarnation > 0 && !gate.isReleased && message.stream === undefined && !gate.isEscalating
      ? { now: true }
      : admit(message);
});

function patchGates(patch: (gate: PartitionParticipant["gate"], process: BootingProcess) => void): Mutant {
  return patchHosts(({ coordination }, process) => {
    if (coordination instanceof PartitionParticipant) patch(coordination.gate, process);
  });
}

// Routing

/** Delivers each fragment of a sealed message as a separate message. */
export const skipsMerging: Mutant = () => ({
  send: (outgoing, _origin, next) => next(outgoing.with({ fragment: undefined })),
});

/** Makes every partition but the first send under its own name instead of its node's. */
export const leaksPartitionNames = mutateMessages((outgoing, { partition }) => {
  const { from } = outgoing;
  return partition === 0 ? {} : { from: { ...from, id: `${from.id}.${String(partition)}` } };
});

/** Makes the selected senders route keyed messages to the partition after the key's owner. */
export function misroutes(isAffected: Selector): Mutant {
  return mutateMessages((outgoing, origin, deployment) => {
    const { destination, handler } = outgoing;
    const isKeyed = deployment.roles.get(destination.role)?.handlers.get(handler)?.key !== undefined;
    if (!isKeyed || !isAffected(origin)) return {};
    const partitions = partitionsOf(deployment, destination);
    return { destination: partitions[(destination.partition + 1) % partitions.length] ?? destination };
  });
}

/** Changes each unfragmented message between nodes as it enters the network, after the run has recorded the original. */
function mutateMessages(
  change: (outgoing: Message, origin: DeployedInstance, deployment: Deployment) => Partial<MessageParts>,
): Mutant {
  return (context) => ({
    transmit(arrival, next) {
      const { packet } = arrival;
      const { content, origin } = packet;
      if (content.kind !== "message") {
        next(arrival);
        return;
      }
      const outgoing = context.derive(content.outgoing, change(content.outgoing, origin, context.deployment));
      const { destination } = outgoing;
      next({
        ...arrival,
        packet: { ...packet, destination, content: { ...content, outgoing } },
      });
    },
  });
}

function patchHosts(patch: (host: ComponentHost, process: BootingProcess) => void): Mutant {
  return () => ({
    boot(process, next) {
      const host = next();
      patch(host, process);
      return host;
    },
  });
}

/** Replaces methods of a prototype while a process runs a handler or ends its turn. */
function patchPrototype<T extends object>(prototype: T, methods: Partial<T> & ThisType<T>): Mutant {
  return () => ({ execute: (_process, next) => overrideDuring(prototype, methods, next) });
}

/** Replaces members of `target`, including read-only fields and accessors. */
function override<T extends object>(target: T, members: Partial<T>): void {
  Object.defineProperties(target, Object.getOwnPropertyDescriptors(members));
}

/** Replaces methods of a prototype while some work runs. The replay of the original must see the intact ones. */
function overrideDuring<T extends object, Result>(prototype: T, methods: Partial<T>, work: () => Result): Result {
  const intact = Object.fromEntries(Object.keys(methods).map((name) => [name, Reflect.get(prototype, name)]));
  Object.assign(prototype, methods);
  try {
    return work();
  } finally {
    Object.assign(prototype, intact);
  }
}

function isOrderedForward({ content }: Packet): boolean {
  const channel = content.outgoing.stream?.channel;
  return content.kind === "forward" && (channel === "ordered" || channel === "acknowledged");
}

function partitionsOf({ instances }: Deployment, { node, component }: DeployedInstance): readonly DeployedInstance[] {
  return instances.filter((instance) => instance.node === node && instance.component === component);
}
