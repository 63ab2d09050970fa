/** Runs one role as a plain object, without a host or a loader, and lets a test play the rest of the system. */
import { withBinding, type NodeBinding, type RoleClass } from "../../decorators/binding.ts";
import { DEFAULT_DEADLINE, describeHandlers } from "../../decorators/markers.ts";
import type { Ref } from "../../decorators/references.ts";
import {
  membershipOf,
  referenceTo,
  unconnectedPort,
  withAnyMember,
  type MessageTrigger,
} from "../../decorators/standIns.ts";
import {
  copyPayload,
  defaultIds,
  OutcomeUnknown,
  roleOf,
  type HandlerOf,
  type PayloadOf,
  type ReplyOf,
} from "../../runtime/index.ts";
import { reactions, testClock } from "./testClock.ts";

/** A message that a {@link TestedRole} has sent. Matchers see only `to` and `payload`. */
export interface SentMessage<Payload, Reply> {
  /** The id of the receiver. */
  readonly to: string;
  /** A copy of the argument, or the list of arguments if the handler takes several. */
  readonly payload: Payload;
  /** Answers a request, and waits until the role has reacted. A second or late answer has no effect. */
  reply(value: Reply): Promise<void>;
  /** Rejects a request, and waits until the role has reacted. */
  reject(error: Error): Promise<void>;
}

/** A role that {@link testRole} has constructed. */
export interface TestedRole<R> {
  /** The object itself. A test calls its handlers as methods. */
  readonly role: R;
  /** The records of all its journals, oldest first. */
  readonly journal: readonly unknown[];
  /** Returns a reference, to pass to a handler as its sender. */
  ref<S extends object>(role: RoleClass<S>, id: string): Ref<S>;
  /** Lists the messages so far to one handler of a role, oldest first. */
  sent<S extends object, H extends HandlerOf<S>>(
    role: RoleClass<S>,
    handler: H,
  ): readonly SentMessage<PayloadOf<S, H>, ReplyOf<S, H>>[];
  /**
   * Lets time pass for `@After`, `@Every` and the deadlines of requests. If the role was constructed under fake timers,
   * it advances those, and so also `Date` and `setTimeout`.
   */
  advance(milliseconds: number): Promise<void>;
}

interface Topology {
  /** The node's id. @defaultValue The first id of its role. */
  readonly id?: string;
  /** The ids of each role's nodes. @defaultValue One node, such as `server-1` for the role `Server`. */
  readonly peers?: { readonly [role: string]: readonly string[] };
  /** Creates the object behind each port. @defaultValue Calls are rejected. */
  readonly ports?: { readonly [name: string]: () => object };
}

/**
 * Constructs one role for a unit test, and runs its `@OnStart` handlers. Its messages are recorded, not delivered.
 *
 * @param values The arguments of the constructor.
 * @example
 * const node = testRole(Leader, [], { peers: { Voter: ["a", "b"] } });
 * const elected = node.role.elect({ term: 1 });
 * for (const request of node.sent(Voter, "vote")) await request.reply(true);
 * expect(await elected).toBe(true);
 */
export function testRole<C extends new (...values: never[]) => object>(
  role: C,
  values: ConstructorParameters<C>,
  topology: Topology = {},
): TestedRole<InstanceType<C>> {
  return new TestNode(role, () => new role(...values) as InstanceType<C>, topology);
}

class TestNode<R extends object> implements TestedRole<R> {
  readonly role: R;
  readonly journal: unknown[] = [];
  readonly #clock = testClock();
  readonly #sent: { readonly role: string; readonly handler: string; readonly message: RecordedMessage }[] = [];
  /** The `@After` handler of each timer. */
  readonly #timerHandlers = new Map<string, string>();

  constructor(role: RoleClass, construct: () => R, topology: Topology) {
    this.role = withBinding(this.#bind(roleOf(role).name, topology), construct);
    for (const [handler, trigger] of describeHandlers(role)) {
      if (trigger.kind === "after") this.#timerHandlers.set(trigger.timer, handler);
      if (trigger.kind === "every") this.#repeat(handler, trigger.milliseconds);
      if (trigger.kind === "start") this.#run(handler);
    }
  }

  ref<S extends object>(role: RoleClass<S>, id: string): Ref<S> {
    const { name } = roleOf(role);
    return referenceTo(role, id, (handler, values, trigger) =>
      this.#send(name, id, handler, values, trigger),
    ) as Ref<S>;
  }

  sent<Payload, Reply>(role: RoleClass, handler: string): readonly SentMessage<Payload, Reply>[] {
    return this.#sent
      .filter((entry) => entry.role === roleOf(role).name && entry.handler === handler)
      .map(({ message }) => message as SentMessage<Payload, Reply>);
  }

  async advance(milliseconds: number): Promise<void> {
    await this.#clock.tickAsync(milliseconds);
  }

  #bind(ownRole: string, { id, peers = {}, ports = {} }: Topology): NodeBinding {
    const idsOf = (role: string): readonly string[] =>
      peers[role] ?? (role === ownRole && id !== undefined ? [id] : defaultIds(role, 1));
    const selfId = id ?? idsOf(ownRole)[0] ?? fail(`peers lists no id of ${ownRole}.`);
    const timers = withAnyMember({}, (name) => this.#createTimer(name));
    return {
      selfId,
      peers: (role) => {
        const { name } = roleOf(role);
        return membershipOf(idsOf(name), (member) => this.ref(role, member), name === ownRole ? selfId : undefined);
      },
      component: () => fail("testRole takes a role as it is written, not a generated component."),
      port: (name, deadline = DEFAULT_DEADLINE) =>
        this.#openPort(name, ports[name]?.() ?? unconnectedPort(name), deadline),
      journal: () => ({ append: (record: unknown) => void this.journal.push(copyPayload(record)) }),
      timers: () => timers,
    };
  }

  #send(role: string, to: string, handler: string, values: readonly unknown[], trigger: MessageTrigger): unknown {
    const { deadline, parameters = [] } = trigger;
    const payload = parameters.length > 1 ? values.map(copyPayload) : copyPayload(values[0]);
    const record = (asker?: Asker): void =>
      void this.#sent.push({ role, handler, message: new RecordedMessage(to, payload, asker) });
    if (deadline === undefined) {
      record();
      return undefined;
    }
    return this.#request(`${role}/${to}`, handler, deadline, record);
  }

  #openPort(name: string, service: object, deadline: number): object {
    const call = async (method: string, values: readonly unknown[]): Promise<unknown> =>
      copyPayload(await Reflect.apply(Reflect.get(service, method) as () => unknown, service, values.map(copyPayload)));
    return withAnyMember(
      {},
      (method) =>
        (...values: unknown[]) =>
          this.#request(
            name,
            method,
            deadline,
            ({ resolve, reject }) => void call(method, values).then(resolve, reject),
          ),
    );
  }

  #request(receiver: string, handler: string, deadline: number, send: (asker: Asker) => void): Promise<unknown> {
    let alarm: unknown;
    const reply = new Promise((resolve, reject) => {
      send({ resolve, reject });
      const late = new OutcomeUnknown(`${receiver} did not answer ${handler} within ${String(deadline)} ms.`);
      alarm = this.#clock.setTimeout(() => reject(late), deadline);
    });
    const cancel = (): void => this.#clock.clearTimeout(alarm);
    reply.then(cancel, cancel);
    return reply;
  }

  #createTimer(name: string): object {
    const alarms = new Map<string | undefined, unknown>();
    const fire = (key?: string): void =>
      this.#run(this.#timerHandlers.get(name) ?? fail(`No method is marked @After("${name}").`), key);
    const clear = (key?: string): void => this.#clock.clearTimeout(alarms.get(key));
    const set = (milliseconds: number, key?: string): void => {
      clear(key);
      if (milliseconds === Infinity) return;
      const alarm = this.#clock.setTimeout(() => fire(key), milliseconds > 0 ? milliseconds : 0);
      alarms.set(key, alarm);
    };
    return { set, clear };
  }

  #repeat(handler: string, milliseconds: number): void {
    this.#clock.setTimeout(() => {
      this.#repeat(handler, milliseconds);
      this.#run(handler);
    }, milliseconds);
  }

  #run(handler: string, key?: string): void {
    Reflect.apply(Reflect.get(this.role, handler) as (key?: string) => unknown, this.role, [key]);
  }
}

interface Asker {
  readonly resolve: (value: unknown) => void;
  readonly reject: (error: Error) => void;
}

class RecordedMessage implements SentMessage<unknown, unknown> {
  readonly #asker: Asker | undefined;

  constructor(
    readonly to: string,
    readonly payload: unknown,
    asker: Asker | undefined,
  ) {
    this.#asker = asker;
  }

  reply(value: unknown): Promise<void> {
    this.#requireAsker().resolve(copyPayload(value));
    return reactions();
  }

  reject(error: Error): Promise<void> {
    this.#requireAsker().reject(error);
    return reactions();
  }

  #requireAsker(): Asker {
    return this.#asker ?? fail("This message is not a request, so it has no answer.");
  }
}

function fail(message: string): never {
  throw new Error(message);
}
