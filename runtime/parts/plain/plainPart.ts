/**
 * Runs one thread's instance of a plain service: the author's class, with native promises, timers, clock and I/O.
 * docs/internals/plain-services.md has the argument for that.
 */
import { BOUND } from "../../../decorators/binding.ts";
import type { PlainMethod, PlainParameter, PlainService } from "../../../decorators/plainService.ts";
import { redirectSink } from "../../../decorators/sink.ts";
import type { ServiceAdapter, ServiceHost, ServicePart } from "../../host/interfaces/servicePart.ts";
import { printKey } from "../../host/ownershipError.ts";
import { findConstant } from "../../state/constants/moduleConstant.ts";
import { EMITTER } from "../../system/applicationPort.ts";
import type { Method } from "../../system/componentObject.ts";
import { MAIN } from "../../system/defaultRouting.ts";
import { LONGEST_TIMEOUT } from "../../system/lifetime.ts";
import { describePlain, leadingOf, orderedFields, PART, spansKeys } from "../../system/plainSystem.ts";
import { OutcomeUnknown } from "../../system/replies.ts";
import type { RewrittenSystem } from "../../system/system.ts";
import { partitionOf } from "../../wire/routing/partitionOf.ts";
import { Callbacks } from "../callbacks/callbacks.ts";
import { OwnedField, type KeyRules } from "./ownedField.ts";
import { NativeWork } from "./nativeWork.ts";
import { drawOnly } from "./ownedIds.ts";
import { SpanningCalls, type CallPart, type SpanningRoute } from "./spanningCalls.ts";

/** Returns what the generated entry passes to `runWorker`. */
export function linkPlain(service: PlainService): {
  readonly modules: readonly object[];
  readonly rewritten: RewrittenSystem;
  readonly parts: { readonly service: ServicePart };
} {
  const part: ServicePart = (host) => new PlainAdapter(service, host);
  return { modules: [[service.role]], rewritten: describePlain(service), parts: { service: part } };
}

class PlainAdapter implements ServiceAdapter, KeyRules {
  readonly native: NativeWork;
  readonly #service: PlainService;
  readonly #host: ServiceHost;
  readonly #callbacks: Callbacks;
  readonly #partitions: number;
  readonly #fields = new Map<string, OwnedField>();
  readonly #spanning: SpanningCalls;
  /** A method uses one key many times. */
  #ownKey: unknown = {};
  /** The time of the call whose method is on the stack. */
  #time: number | undefined;

  constructor(service: PlainService, host: ServiceHost) {
    const { deployment, instance, references } = host;
    this.#service = service;
    this.#host = host;
    this.native = new NativeWork(host);
    this.#callbacks = new Callbacks(host, () => this.native.cause);
    this.#partitions = deployment.table.roles[instance.role]?.components[MAIN]?.partitions ?? 1;
    const first = references.component(MAIN) as { readonly [PART]: (part: CallPart) => void };
    this.#spanning = new SpanningCalls({
      fields: this.#fields,
      packing: this.#callbacks.packing,
      admits: deployment.rules.server.admits,
      partition: instance.partition,
      partitions: this.#partitions,
      send: first[PART],
    });
  }

  construct(create: (values: readonly unknown[]) => object, values: readonly unknown[]): object {
    const service = this.#service;
    this.#redirectSinks();
    const object = this.native.run(() => create(this.#receive(service.parameters, values)));
    this.#callbacks.redirectEvents(object);
    if (this.#partitions === 1) return object;
    const ordered = orderedFields(service);
    for (const name of service.keyed)
      this.#fields.set(name, new OwnedField(object, name, ordered.includes(name), this));
    if (service.drawsKeys === true) drawOnly((id) => this.#owns(id));
    return object;
  }

  start(): void {
    this.#callbacks.start();
  }

  port(name: string, deadline: number): object {
    const methodOf = (method: string): unknown => {
      const call = (...values: readonly unknown[]): unknown => {
        const reply = this.#callbacks.ask(name, [method], values);
        return deadline === Infinity ? reply : within(deadline, reply, `${method} of the port ${name}`);
      };
      return method === "then" ? undefined : call;
    };
    return new Proxy({}, { get: (_, key) => (typeof key === "string" ? methodOf(key) : key === BOUND || undefined) });
  }

  methodOf(object: object, name: string): Method {
    if (name === PART) return (part) => this.#spanning.receive(part as CallPart);
    const described = this.#service.methods[name] as PlainMethod;
    const method = Reflect.get(object, name) as (...values: unknown[]) => unknown;
    const leading = leadingOf(this.#service, described).length;
    const spans = spansKeys(described) && this.#partitions > 1;
    return (...given: unknown[]): unknown => {
      const values = this.argumentsOf(name, given, leading);
      const call = (): unknown => method.apply(object, values);
      const time = given[leading - 1] as number | undefined;
      this.#time = time;
      try {
        return this.native.run(
          spans ? () => this.#spanning.run(described.route as SpanningRoute, time ?? 0, call) : call,
        );
      } finally {
        this.#time = undefined;
      }
    };
  }

  argumentsOf(name: string, values: readonly unknown[], leading?: number): unknown[] {
    const method = this.#service.methods[name] as PlainMethod;
    return this.#receive(method.parameters, values.slice(leading ?? leadingOf(this.#service, method).length));
  }

  requireOwn(field: string, key: unknown): void {
    if (key === this.#ownKey) return;
    if (this.#owns(String(key))) return void (this.#ownKey = key);
    const error = new Error(
      `${this.#host.instance.role} has used ${field} at the key ${printKey(key)}, which belongs to another thread. ` +
        "Check that no value has another type than its declared one, and otherwise report a defect in Riven.",
    );
    // The method may catch the error.
    this.#host.crash(error);
    throw error;
  }

  /** Calls are ordered as they were made, and their continuations and timers as they run. */
  now(): number {
    return this.#time ?? process.uptime();
  }

  #owns(key: string): boolean {
    return partitionOf(key, this.#partitions) === this.#host.instance.partition;
  }

  #receive(parameters: readonly PlainParameter[], values: readonly unknown[]): unknown[] {
    const received = this.#callbacks.receive(parameters, values);
    for (const [index, { holdsInstances }] of parameters.entries())
      if (holdsInstances === true) received[index] = this.#callbacks.packing.unpack(received[index] as Uint8Array);
    return received;
  }

  #redirectSinks(): void {
    for (const [index, sink] of this.#service.sinks.entries()) {
      const [number, object] = [EMITTER + 1 + index, findConstant(sink).value as object];
      const standIn = this.#callbacks.sinkAt(number);
      if (sink.methods === undefined) redirectSink(object, () => standIn);
      for (const name of sink.methods ?? [])
        Object.defineProperty(object, name, { value: this.#callbacks.sinkMethod(number, name) });
    }
  }
}

function within(milliseconds: number, reply: PromiseLike<unknown> | undefined, subject: string): Promise<unknown> {
  return new Promise((resolve, reject) => {
    const giveUp = (): void =>
      reject(new OutcomeUnknown(`${subject} was not answered within ${String(milliseconds)} ms.`));
    const timer = setTimeout(giveUp, Math.min(milliseconds, LONGEST_TIMEOUT));
    void Promise.resolve(reply)
      .then(resolve, reject)
      .finally(() => clearTimeout(timer));
  });
}
