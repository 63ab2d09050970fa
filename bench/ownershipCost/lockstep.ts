/**
 * Runs every instance of a deployment on one queue, in virtual time, without a network or a disk. Real processes add the
 * cost of both, so a share of this CPU time is an upper bound on the share in production.
 */
import { ComponentHost } from "../../runtime/host/componentHost.ts";
import type { Deployment } from "../../runtime/system/deployment.ts";
import { deliveryOf, type Delivery } from "../../runtime/transport/transport.ts";
import type { DeployedInstance } from "../../runtime/wire/address.ts";
import type { Incoming } from "../../runtime/wire/message.ts";

/** The virtual time that one operation of every client takes. */
const ROUND_MILLISECONDS = 1;
/** Long enough for an election. */
const SETTLING_MILLISECONDS = 2_000;
const MAX_IDLE_ROUNDS = 100;

interface Timer {
  due: number;
  readonly fire: () => void;
}

export class Lockstep {
  readonly #hosts: readonly ComponentHost[];
  readonly #clients: readonly ComponentHost[];
  readonly #timers = new Map<string, Timer>();
  #queue: Delivery[] = [];
  #syncs: (() => void)[] = [];
  #now = 0;
  #issued = 0;
  #completed = 0;

  constructor(deployment: Deployment) {
    this.#hosts = deployment.instances.map((instance) => this.#createHost(deployment, instance));
    this.#clients = this.#hosts.filter(({ issuesOperations }) => issuesOperations);
    for (const host of this.#hosts) {
      host.start();
      for (const { handler, milliseconds } of host.timers) {
        const timer: Timer = {
          due: milliseconds,
          fire: () => {
            timer.due += milliseconds;
            host.fire(handler);
          },
        };
        this.#timers.set(`${String(host.instance.number)} ${handler}`, timer);
      }
    }
    while (this.#now < SETTLING_MILLISECONDS) this.#advance();
  }

  /** Runs until at least `commands` operations have completed, and returns their number. */
  run(commands: number): number {
    const before = this.#completed;
    for (let idle = 0; this.#completed - before < commands; idle++) {
      if (idle > commands + MAX_IDLE_ROUNDS) throw new Error("The system completes no operations.");
      for (const client of this.#clients) client.request(this.#issued);
      this.#issued++;
      this.#advance();
    }
    return this.#completed - before;
  }

  #advance(): void {
    this.#drain();
    this.#now += ROUND_MILLISECONDS;
    // Most protocols arm a timer for each operation, so a scan in every round would dominate.
    if (this.#now % (16 * ROUND_MILLISECONDS) !== 0) return;
    for (const { due, fire } of this.#timers.values()) if (due <= this.#now) fire();
  }

  #drain(): void {
    do {
      const [queue, syncs] = [this.#queue, this.#syncs];
      [this.#queue, this.#syncs] = [[], []];
      for (const delivery of queue) {
        const host = this.#hosts[delivery.to];
        if (host === undefined) continue;
        for (const message of host.channels?.accept(delivery) ?? [delivery]) this.#deliver(host, message);
      }
      for (const done of syncs) done();
      for (const { channels } of this.#hosts)
        for (const one of channels?.takeAcknowledgements() ?? []) this.#hosts[one.sender]?.channels?.acknowledge(one);
    } while (this.#queue.length + this.#syncs.length > 0);
  }

  #deliver(host: ComponentHost, message: Incoming): void {
    if (typeof host.deliver(message) === "string") this.#completed++;
    for (const woken of host.channels?.takeWoken() ?? []) this.#deliver(host, woken);
  }

  #createHost(deployment: Deployment, instance: DeployedInstance): ComponentHost {
    const nameOf = (handler: string, key = ""): string => `${String(instance.number)} ${handler} ${key}`;
    const ignore = (): void => undefined;
    const host: ComponentHost = new ComponentHost({
      deployment,
      instance,
      emit: (messages) => {
        for (const message of messages) this.#queue.push(deliveryOf(message));
      },
      storage: () => ({ recover: () => [], append: ignore, snapshot: ignore, sync: (done) => this.#syncs.push(done) }),
      clock: {
        set: (handler, key, milliseconds) => {
          const fire = (): void => {
            this.#timers.delete(nameOf(handler, key));
            host.expire(handler, key);
          };
          this.#timers.set(nameOf(handler, key), { due: this.#now + milliseconds, fire });
        },
        clear: (handler, key) => this.#timers.delete(nameOf(handler, key)),
      },
      onFailure: ({ error }) => {
        throw error;
      },
      onRejected: (rejection) => {
        throw new Error(rejection);
      },
      onDeadLetter: ignore,
    });
    return host;
  }
}
