/** Hosts a role whose handlers run whatever a test gives them, with a clock and a disk that the test controls. */
import { Ask, Durable, On, peer, Role, type Ref } from "../../../../decorators/index.ts";
import type { ComponentHost } from "../../../../runtime/host/componentHost.ts";
import { createHost, type HostOptions } from "../../../support/observedHost.ts";
import type { ActivationFailure } from "../../../../runtime/host/interfaces/step.ts";
import {
  decodePayload,
  deploy,
  instances,
  type DeployedInstance,
  type Message,
  type RoleRoutes,
  system,
} from "../../../../runtime/index.ts";
import { SimulatedClock } from "../../../../tools/simulator/host/simulatedClock.ts";
import { SimulatedStorage } from "../../../../tools/simulator/host/simulatedStorage.ts";
import { messageTo } from "../../../support/messages.ts";

export type Action = (node: Actor, say: (value: unknown) => void) => unknown;

let action: Action = () => undefined;

@Role({ external: true, asks: ["fetch"], deadline: 100 })
abstract class Audience {
  abstract said(m: { value: unknown }): void;
  abstract fetch(m: { what: string }): Promise<{ n: number }>;
}

class Idle extends Audience {
  request(): undefined {
    return undefined;
  }
  said(): void {}
  fetch(): Promise<{ n: number }> {
    throw new Error("The test replies.");
  }
}

export interface Entry {
  n: number;
  tags?: Set<string>;
  list?: number[];
  parts?: Map<string, { n: number }>;
  extra?: unknown;
}

export class Gauge {
  n = 0;
  read(): number {
    return this.n;
  }
}

@Role()
export class Actor {
  readonly audience = peer(() => Audience);
  @Durable({ classes: () => [Gauge] }) readonly stored = new Map<string, Entry>();
  readonly entries = new Map<string, Entry>();
  readonly waiting = new Map<string, { resolve: (value: unknown) => void; timer?: NodeJS.Timeout }>();
  promise: Promise<unknown> | undefined = undefined;
  timer: NodeJS.Timeout | undefined = undefined;
  count = 0;

  constructor(onConstruct?: (node: Actor) => void) {
    onConstruct?.(this);
  }

  @On() act(_m: { key: string }, from: Ref<Audience>): unknown {
    return action(this, (value) => from.said({ value }));
  }

  @Ask() answer(_m: { key: string }, from: Ref<Audience>): unknown {
    return action(this, (value) => from.said({ value }));
  }
}

interface StageOptions extends Partial<HostOptions> {
  /** A subclass that is also named `Actor`. */
  readonly role?: typeof Actor;
  readonly routes?: RoleRoutes;
  readonly isolated?: readonly string[];
  readonly onConstruct?: (node: Actor) => void;
  readonly disk?: SimulatedStorage<undefined>;
  /** Leaves the syncs to the test. */
  readonly isSlow?: true;
  /** Stores no field, so that the host tracks no changes of continuations. */
  readonly isVolatile?: boolean;
}

const AUDIENCE = { role: "Audience", id: "audience" };

export class Stage {
  readonly sent: Message[] = [];
  readonly failures: ActivationFailure[] = [];
  readonly stops: Error[] = [];
  readonly clock = new SimulatedClock(() => undefined);
  readonly disk: SimulatedStorage<undefined>;
  readonly host: ComponentHost;
  readonly #isSlow: boolean;
  readonly #role: typeof Actor;

  constructor({
    role = Actor,
    routes,
    isolated,
    onConstruct,
    disk = new SimulatedStorage(undefined),
    isSlow,
    isVolatile,
    ...options
  }: StageOptions = {}) {
    const roles = [instances(role, 1, onConstruct)];
    const rewritten = routes && { components: { Actor: { main: Actor } }, routing: { roles: { Actor: routes } } };
    const deployment = deploy(system({ name: "stage", roles, clients: { driver: Idle, nodes: ["audience"] } }), {
      rewritten,
    });
    const schema = { external: false, parameters: [], durable: {}, handlers: {}, isolated };
    if (isolated !== undefined) Object.assign(deployment, { schema: { roles: { Actor: schema }, definitions: {} } });
    if (isVolatile === true) Object.assign(deployment.roles.get("Actor")?.components[0] ?? {}, { durable: [] });
    this.disk = disk;
    this.#role = role;
    this.#isSlow = isSlow === true;
    this.host = createHost({
      tracksAll: true,
      deployment,
      instance: deployment.instances[0] as DeployedInstance,
      clock: this.clock,
      storage: () => disk,
      emit: (messages) => this.sent.push(...messages),
      onFailure: (failure) => this.failures.push(failure),
      onViolation: (error) => this.stops.push(error),
      onCrash: (error) => this.stops.push(error),
      onDeadLetter: ({ reason }) => this.stops.push(new Error(reason)),
      ...options,
    });
    this.sync();
  }

  /** The values that the actor has said. */
  get said(): readonly unknown[] {
    return this.payloadsOf("said").map((payload) => (payload as { value: unknown }).value);
  }

  payloadsOf(name: string): readonly unknown[] {
    return this.sent.filter(({ handler }) => handler === name).map(({ payload }) => decodePayload(payload));
  }

  act(run: Action, key = "a"): void {
    action = run;
    this.#step(() => this.host.deliver(messageTo(this.host.instance, "act", AUDIENCE, { key })));
  }

  ask(run: Action): void {
    action = run;
    const ask = { component: 0, partition: 0, id: "request" };
    this.#step(() => this.host.deliver(messageTo(this.host.instance, "answer", AUDIENCE, { key: "a" }, { ask })));
  }

  /** Answers the n-th request of the actor. */
  reply(n: number, payload: unknown, from = AUDIENCE): void {
    const ask = this.sent.filter(({ handler }) => handler === "fetch")[n]?.ask;
    this.#step(() => this.host.deliver(messageTo(this.host.instance, "fetch@reply", from, payload, { ask })));
  }

  /** Fires the n-th pending timer. */
  ring(n = 0): void {
    const timer = this.clock.pending[n];
    if (timer === undefined) throw new Error("No such timer is pending.");
    this.clock.take(timer);
    this.#step(() => this.host.expire(timer.handler, timer.key));
  }

  /** Returns what `read` sees in an activation of its own. */
  read<T>(read: (node: Actor) => T): T {
    this.act((node, say) => say(read(node)));
    return (decodePayload((this.sent.pop() as Message).payload) as { value: T }).value;
  }

  sync(): void {
    this.disk.endSync(this.disk.length);
  }

  restart(): Stage {
    this.disk.crash(this.disk.stable);
    return new Stage({ disk: this.disk, role: this.#role });
  }

  #step(run: () => unknown): void {
    run();
    if (!this.#isSlow) this.sync();
  }
}
