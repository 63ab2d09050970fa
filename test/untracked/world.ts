/** Runs the hosts of a deployment under a seeded schedule, and records everything that they do. */
import { replayFields } from "../../runtime/parts/durable/durability/durableReplay.ts";
import type { ComponentHost } from "../../runtime/host/componentHost.ts";
import { createHost } from "../support/observedHost.ts";
import { originals, rawOf } from "../../runtime/state/membraneViews.ts";
import type { Deployment } from "../../runtime/system/deployment.ts";
import { describeError } from "../../runtime/system/errors.ts";
import { printInstance, type DeployedInstance } from "../../runtime/wire/address.ts";
import type { Message } from "../../runtime/wire/message.ts";
import { isBound } from "../../decorators/binding.ts";
import { seededInputs } from "../../tools/performance/measure/seededInputs.ts";
import { Random } from "../fuzz/generate/random.ts";

class Log {
  readonly records: Uint8Array[] = [];
  /** The state that recovery would restore. */
  content = "";

  append(record: Uint8Array): void {
    this.records.push(record);
    this.content = print(replayFields(this.records));
  }
}

export class World {
  readonly trace: string[] = [];
  /** The instances whose volatile state is untracked. */
  readonly untracked = new Set<number>();
  readonly #random: Random;
  readonly #logs = new Map<number, Log>();
  #hosts: readonly ComponentHost[] = [];
  /** The hosts that an ownership violation has stopped. */
  readonly #stopped = new Set<ComponentHost>();
  #inFlight: Message[] = [];
  #timers = new Map<string, () => void>();
  #syncs: (() => void)[] = [];
  #requests = 0;
  #incarnation = 0;

  constructor(
    readonly deployment: Deployment,
    private readonly tracksAll: boolean,
    seed: number,
    private readonly linked?: readonly string[],
  ) {
    this.#random = new Random(seed);
  }

  /** Starts every instance from its log. Messages in flight and timers are lost. */
  restart(): void {
    [this.#inFlight, this.#timers, this.#syncs] = [[], new Map<string, () => void>(), []];
    this.#incarnation++;
    this.#hosts = this.deployment.instances.map((instance) => this.#host(instance));
    for (const host of this.#hosts) if (!host.membrane.canUndo) this.untracked.add(host.instance.number);
    for (const host of this.#hosts) {
      for (const round of host.coordination?.repeats ?? []) host.coordination?.repeat?.(round);
      if (host.coordination?.isStopped !== true) this.#activate(host, () => host.start());
    }
  }

  /** Delivers a message, fires a timer or issues an operation. */
  step(): void {
    const random = this.#random;
    if (this.#inFlight.length > 0 && random.chance(0.9)) {
      this.deliver(this.#takeInFlight(random.below(Math.min(3, this.#inFlight.length))));
      return;
    }
    const ticks = this.#hosts.flatMap((host) =>
      host.timers.map(
        ({ handler }) =>
          (): void =>
            this.#fire(host, () => host.fire(handler)),
      ),
    );
    const timers = [...this.#timers.values(), ...ticks];
    const clients = this.#hosts.filter(({ issuesOperations }) => issuesOperations);
    if (timers.length > 0 && (clients.length === 0 || random.chance(0.3))) random.pick(timers)();
    else if (clients.length > 0) {
      const client = random.pick(clients);
      this.#activate(client, () => client.request(Math.floor(this.#requests++ / clients.length), random.below));
    }
  }

  deliver(arrival: Message): void {
    const host = this.#hosts[arrival.destination.number];
    if (host === undefined) return;
    const { channels, turns } = host;
    const accepted = channels === undefined ? arrival : turns.within(() => channels.accept(arrival));
    const pending = accepted === undefined ? [] : [accepted];
    for (const message of pending) {
      this.#activate(host, () => host.deliver(message));
      pending.push(...(channels?.takeWoken() ?? []));
    }
  }

  /** Takes the n-th message in flight, or the first of its stream, because links keep the order of forwards. */
  #takeInFlight(n: number): Message {
    const { stream, destination } = this.#inFlight[n] as Message;
    const isOfStream = (other: Message): boolean =>
      other.stream?.sender === stream?.sender && other.destination === destination;
    const index = stream === undefined ? n : this.#inFlight.findIndex(isOfStream);
    return this.#inFlight.splice(index, 1)[0] as Message;
  }

  #fire(host: ComponentHost, activate: () => unknown): void {
    if (host.coordination?.isStopped !== true) this.#activate(host, activate);
  }

  #activate(host: ComponentHost, activate: () => unknown): void {
    const { instance } = host;
    activate();
    // An untracked instance may make a message wait for more records, so syncs complete at once.
    for (const done of this.#syncs) done();
    this.#syncs = [];
    if (this.deployment.roles.get(instance.role)?.external === true) return;
    // A tracked instance lists its fields in another order, and also those that have been deleted or hold a function.
    const fields = host.fields
      .filter(({ value }) => value !== undefined && typeof value !== "function" && !isBound(Object(value) as object))
      .sort((a, b) => (a.name < b.name ? -1 : 1))
      .map(({ name, value }) => [name, value]);
    // An untracked instance cannot undo the activation that has stopped it, but nothing reads its memory again.
    if (!this.#stopped.has(host)) this.trace.push(`${printInstance(instance)} holds ${print(fields)}`);
    // Either side may log a write that changes nothing, so the records themselves are not compared.
    this.trace.push(`${printInstance(instance)} would recover ${this.#logs.get(instance.number)?.content ?? ""}`);
  }

  #host(instance: DeployedInstance): ComponentHost {
    const note = (event: string): void => void this.trace.push(`${printInstance(instance)} ${event}`);
    const log = this.#logs.get(instance.number) ?? new Log();
    this.#logs.set(instance.number, log);
    const timerOf = (handler: string, key: string | undefined): string =>
      JSON.stringify([instance.number, handler, key]);
    const host: ComponentHost = createHost({
      deployment: this.deployment,
      instance,
      incarnation: this.#incarnation,
      inputs: seededInputs(instance.number, () => this.trace.length),
      tracksAll: this.tracksAll,
      linked: this.linked,
      emit: (messages) => {
        this.#inFlight.push(...messages);
        for (const { handler, destination, payload } of messages)
          note(`sends ${handler} to ${printInstance(destination)}: ${Buffer.from(payload).toString("latin1")}`);
      },
      // The texts of the engine's errors differ between a view and a container. A thrown view is reported as an Error.
      onFailure: ({ handler, error }) =>
        note(`fails in ${handler}: ${Object(error) === error ? describeError(error).name : typeof error}`),
      onViolation: ({ message }) => {
        this.#stopped.add(host);
        note(message);
      },
      onCrash: () => note("crashes"),
      onDeadLetter: ({ reason }) => note(reason),
      onRejected: note,
      storage: () => ({
        recover: () => [...log.records],
        append: (record) => log.append(record),
        snapshot: (record) => log.append(record),
        sync: (done) => void this.#syncs.push(done),
      }),
      clock: {
        set: (handler, key, milliseconds) => {
          note(`sets ${timerOf(handler, key)} to ${String(milliseconds)}`);
          this.#timers.set(timerOf(handler, key), () => {
            this.#timers.delete(timerOf(handler, key));
            this.#fire(host, () => host.expire(handler, key));
          });
        },
        clear: (handler, key) => {
          note(`clears ${timerOf(handler, key)}`);
          this.#timers.delete(timerOf(handler, key));
        },
      },
    });
    return host;
  }
}

/** Prints all that code can observe: order, holes, undefined properties, classes, and the identity of mutable objects. */
function print(value: unknown, seen = new Map<object, number>()): string {
  if (typeof value === "string") return JSON.stringify(value);
  if (typeof value === "function") return "function";
  if (typeof value !== "object" || value === null)
    return Object.is(value, -0) ? "-0" : `${String(value)}:${typeof value}`;
  const raw = rawOf(value) ?? value;
  if (isBound(raw)) return "bound";
  if (raw instanceof Date) return raw.toJSON();
  if (seen.has(raw)) return `#${String(seen.get(raw))}`;
  if (!Object.isFrozen(raw)) seen.set(raw, seen.size);
  const isCollection = raw instanceof Map || raw instanceof Set;
  const entries: readonly (readonly unknown[])[] = isCollection ? [...raw.entries()] : Object.entries(raw);
  const content = entries.map((entry) => entry.map((part) => print(part, seen)).join(" ")).join(", ");
  // Code sees the prototype of an anchored instance, and not that of the copy that holds its properties.
  return `${Array.isArray(raw) ? String(raw.length) : kindName(originals.get(raw) ?? raw)}{${content}}`;
}

function kindName(value: object): string {
  return (Object.getPrototypeOf(value) as object | null)?.constructor.name ?? "";
}
