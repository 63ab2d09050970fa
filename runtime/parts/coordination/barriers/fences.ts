/**
 * Keeps each sender's order across the barrier. A replicated message takes a longer path than a keyed one, so
 * `clear(); put()` would lose the entry. The sender therefore holds a message back (lane.ts), and sends a *fence* after
 * the earlier ones. A link's acknowledgement would not do, because it also covers messages that a partition has queued.
 *
 * - A partition returns a fence when it has passed the gate, so the earlier messages have run, with their loans.
 * - A coordinator returns it when the earlier rounds are decided. Every partition is then frozen, or has applied them.
 *
 * A fence is repeated until it returns, so after an omission or a restart it confirms whatever has survived. Only rounds
 * delay a fence, and their messages wait for none, so there is no deadlock. Waiting is network delay to every proof.
 */
import { randomUUID } from "node:crypto";
import { isAbandoned, withDeadline } from "../../../system/lifetime.ts";
import type { Fences } from "../../../host/interfaces/coordinationPart.ts";
import type { FencesOptions } from "../../../system/senderFences.ts";
import type { HostCoordination, ConfirmedLevel } from "../../../host/interfaces/participant.ts";
import type { Deployment } from "../../../system/deployment.ts";
import { targetOf } from "../../../system/targets.ts";
import { printInstance, printLogical, type DeployedInstance, UNLISTED } from "../../../wire/address.ts";
import { decodePayload } from "../../../wire/codec/payloadDecoder.ts";
import { encodePayload } from "../../../wire/codec/payloadEncoder.ts";
import { type Message, createMessage } from "../../../wire/message.ts";
import { FENCE, FENCE_PASSED, resumptionOf, isChannelControl } from "../../../wire/reservedHandlers.ts";
import { Lane, type RoundMembers } from "./lane.ts";
import { PATIENCE_SECONDS } from "./partitionGate.ts";

const REPEAT_SECONDS = 0.5;
/** As on a link, a receiver without progress exerts no back-pressure: a stopped acceptor must not stop Paxos. */
const STALLED_SECONDS = 1;
const LOGGED_SECONDS = 5;
/** Beyond this much, further messages to a node that has failed are omitted. */
const MAX_WAITING_BYTES = 64 * 1024 * 1024;
const MAX_ID_BYTES = 64;

export function createFences(options: FencesOptions): Fences | undefined {
  const groups = groupsOf(options.deployment);
  return groups.length === 0 ? undefined : new ProcessFences(options, groups);
}

class ProcessFences implements Fences {
  readonly #options: FencesOptions;
  /** By the instance number of each member. */
  readonly #groups: (RoundMembers | undefined)[] = [];
  /** By the instance number of the sender. */
  readonly #lanes = new Map<number, Map<RoundMembers, Lane>>();
  readonly #blocked = new Set<Lane>();
  #returning: { readonly isDue: () => boolean; readonly message: Message }[] = [];
  #timer: NodeJS.Timeout | undefined;

  constructor(options: FencesOptions, groups: readonly RoundMembers[]) {
    this.#options = options;
    for (const group of groups) for (const { number } of group.members) this.#groups[number] = group;
  }

  get held(): number {
    let held = this.#returning.length;
    for (const { waiting, stalledSeconds } of this.#blocked)
      if (stalledSeconds <= STALLED_SECONDS) held += waiting.weight;
    return held;
  }

  send(sender: DeployedInstance, messages: readonly Message[]): void {
    const { transport } = this.#options;
    let leaving: Message[] = [];
    for (const message of messages) {
      const group = message.stream === undefined ? this.#groupOf(message.destination) : undefined;
      // Whether a message that may escalate is wide depends on what its link holds already.
      if (group !== undefined && group.escalating.size > 0 && leaving.length > 0) {
        transport.send(leaving);
        leaving = [];
      }
      if (group === undefined || isChannelControl(message.handler) || this.#pass(sender, group, message))
        leaving.push(message);
    }
    if (leaving.length > 0) transport.send(leaving);
  }

  #groupOf({ number }: DeployedInstance): RoundMembers | undefined {
    return number === UNLISTED ? undefined : this.#groups[number];
  }

  #isClient({ role }: DeployedInstance): boolean {
    return this.#options.deployment.roles.get(role)?.external === true;
  }

  /** Returns true if a message may leave. Otherwise it waits in its lane. */
  #pass(sender: DeployedInstance, group: RoundMembers, message: Message): boolean {
    const lane = this.#laneOf(sender, group);
    if (lane.waiting.size === 0 && this.#tryToLeave(lane, message)) return true;
    if (lane.waiting.bytes >= MAX_WAITING_BYTES && this.#hasFailed(lane))
      this.#options.onDrop(sender, message, describeStall(lane));
    else lane.waiting.push(withDeadline(this.#options.deployment, message));
    this.#blocked.add(lane);
    this.#timer ??= setInterval(() => this.#tick(), REPEAT_SECONDS * 1000).unref();
    return false;
  }

  withdraw(message: Message): boolean {
    this.#options.wake();
    return [...this.#blocked].some(({ waiting }) => waiting.delete(message));
  }

  receive(message: Message): boolean {
    const { destination, from, handler, ask } = message;
    const isFence = handler === FENCE_PASSED;
    const request = ask && resumptionOf(handler) && ask.id;
    if (!isFence && request === undefined) return false;
    for (const [{ coordinator }, lane] of this.#lanes.get(destination.number) ?? []) {
      if (coordinator.id !== from.id || coordinator.role !== from.role) continue;
      const passed = isFence ? readPassed(message.payload) : undefined;
      if (passed !== undefined) lane.learn(passed.id, passed.marks);
      const id = passed?.id ?? request;
      if (id !== undefined) lane.confirm(id);
    }
    return isFence;
  }

  forget(instances: readonly DeployedInstance[]): void {
    for (const instance of instances) {
      const group = this.#groups[instance.number];
      if (group !== undefined) for (const lanes of this.#lanes.values()) lanes.get(group)?.forget(instance);
    }
  }

  answer({ node }: DeployedInstance, coordination: HostCoordination | undefined, { from, payload }: Message): void {
    const id = idOf(payload);
    const role = this.#options.deployment.roles.get(from.role);
    const destination = role && targetOf(role, from.id).instances.flat()[Number.parseInt(id)];
    if (destination === undefined || coordination === undefined) return;
    const { begun = 0 } = coordination;
    const passed = encodePayload({ id, marks: coordination.marksFor?.(from) ?? [] } satisfies Passed);
    const message = createMessage({ destination, handler: FENCE_PASSED, from: node, payload: passed });
    this.#returning.push({ isDue: () => (coordination.decided ?? 0) >= begun, message });
  }

  flush(): void {
    if (this.#returning.length > 0) {
      const due = this.#returning.filter(({ isDue }) => isDue());
      this.#returning = this.#returning.filter(({ isDue }) => !isDue());
      this.#options.transport.send(due.map(({ message }) => message));
    }
    for (const lane of this.#blocked) this.#advance(lane, false);
  }

  stop(): void {
    clearInterval(this.#timer);
    this.#timer = undefined;
  }

  #laneOf(sender: DeployedInstance, group: RoundMembers): Lane {
    let lanes = this.#lanes.get(sender.number);
    if (lanes === undefined) this.#lanes.set(sender.number, (lanes = new Map<RoundMembers, Lane>()));
    let lane = lanes.get(group);
    if (lane === undefined) lanes.set(group, (lane = new Lane(sender, group)));
    return lane;
  }

  #tryToLeave(lane: Lane, message: Message): boolean {
    const isWide = this.#isWide(lane, message);
    if (lane.awaitedBy(message, isWide).length > 0) return false;
    if (isWide && this.#wouldStrand(lane, message)) return false;
    lane.record(message, isWide);
    return true;
  }

  #isWide(lane: Lane, message: Message): boolean {
    const { coordinator, escalating } = lane.group;
    if (!escalating.has(message.handler)) return message.destination.number === coordinator.number;
    return !lane.isCovered(message) || this.#options.transport.wouldHold?.(message) === true;
  }

  /**
   * Tests whether a wide message needs a missing process. While it stays here, it can expire or be withdrawn, and
   * its sender then reaches the other partitions again.
   */
  #wouldStrand(lane: Lane, message: Message): boolean {
    if (!this.#isClient(lane.sender) && message.ask === undefined) return false;
    const { escalating, members } = lane.group;
    return (escalating.has(message.handler) ? [message.destination] : members).some(this.#isDisconnected);
  }

  readonly #isDisconnected = (member: DeployedInstance): boolean =>
    this.#options.transport.isDisconnected?.(member) === true;

  #hasFailed({ stalledSeconds, group }: Lane): boolean {
    return stalledSeconds > (group.members.some(this.#isDisconnected) ? STALLED_SECONDS : PATIENCE_SECONDS);
  }

  /** Sends the messages that may leave, and the fences that the next one needs. */
  #advance(lane: Lane, repeats: boolean): void {
    const { transport } = this.#options;
    const { waiting, sender } = lane;
    let next = waiting.at(0);
    for (; next !== undefined; next = waiting.at(0)) {
      const hasExpired = isAbandoned(next);
      if (!hasExpired && !this.#tryToLeave(lane, next)) break;
      waiting.delete(next);
      if (!hasExpired) transport.send([next]);
    }
    if (next === undefined) return void this.#blocked.delete(lane);
    for (const awaited of lane.awaitedBy(next, this.#isWide(lane, next))) {
      const { member: destination, fence } = awaited;
      if ((fence !== undefined && !repeats) || this.#isDisconnected(destination)) continue;
      const id = fence ?? this.#createId(sender);
      if (fence === undefined) lane.recordFence(awaited, id);
      transport.send([createMessage({ destination, handler: FENCE, from: sender.node, payload: Buffer.from(id) })]);
    }
  }

  /** An id begins with the sender's position in its node. The rest differs from the ids of earlier incarnations. */
  #createId({ role, id, number }: DeployedInstance): string {
    const siblings = this.#options.deployment.roles.get(role)?.instances.get(id)?.flat() ?? [];
    return `${String(siblings.findIndex((sibling) => sibling.number === number))} ${randomUUID()}`;
  }

  #tick(): void {
    if (this.#blocked.size === 0) return this.stop();
    for (const lane of this.#blocked) {
      this.#advance(lane, lane.stalledSeconds > 0);
      lane.stalledSeconds += REPEAT_SECONDS;
      if (lane.stalledSeconds === LOGGED_SECONDS)
        this.#options.log(
          `${printInstance(lane.sender)}: ${describeStall(lane)}. Check that all of its processes run.`,
        );
    }
    this.#options.wake();
  }
}

function describeStall({ waiting, group, stalledSeconds }: Lane): string {
  const subject = `${String(waiting.size)} messages to ${printLogical(group.coordinator)}`;
  return `${subject} have waited at a fence for ${String(stalledSeconds)} seconds`;
}

function idOf(payload: Uint8Array): string {
  return Buffer.from(payload.subarray(0, MAX_ID_BYTES)).toString();
}

/** The payload with which a fence returns. */
interface Passed {
  readonly id: string;
  readonly marks: readonly ConfirmedLevel[];
}

/** Returns undefined for a malformed payload, which must not end the process. */
function readPassed(payload: Uint8Array): Passed | undefined {
  try {
    const { id, marks } = decodePayload(payload) as Passed;
    const isWellFormed = typeof id === "string" && marks.every(({ level }) => typeof level === "number");
    return isWellFormed ? { id, marks } : undefined;
  } catch {
    return undefined;
  }
}

function groupsOf({ roles }: Deployment): readonly RoundMembers[] {
  return [...roles.values()].flatMap(({ components, handlers, instances }) =>
    components.flatMap(({ coordinator: index, loans, route }, component) => {
      if (index === undefined) return [];
      const keyedLoans = [...handlers.values()].filter(
        (handler) => handler.component === component && loans.has(handler.carries ?? handler.name),
      );
      const escalating = new Map(
        route.network === "unordered" ? [] : keyedLoans.map((handler) => [handler.name, handler]),
      );
      return [...instances.values()].map((node) => {
        const coordinator = node[index]?.[0] as DeployedInstance;
        return { coordinator, members: [coordinator, ...(node[component] ?? [])], escalating };
      });
    }),
  );
}
