/**
 * One thread's instance of a plain service: the author's class, with native promises, timers, clock and I/O.
 * docs/internals/plain-services.md has the argument for that.
 */
import { BOUND, withBinding, type NodeBinding } from "../../../decorators/binding.ts";
import type { KeySegment } from "../../../decorators/keyTerm.ts";
import type { PlainParameter } from "../../../decorators/plainService.ts";
import { holdsHandles } from "../../../decorators/schemaTests.ts";
import { spreadRest } from "../../../decorators/serviceArguments.ts";
import { redirectSink } from "../../../decorators/sink.ts";
import { printKey } from "../../host/ownershipError.ts";
import type { Callbacks } from "../../parts/callbacks/callbacks.ts";
import { findConstant } from "../../state/constants/moduleConstant.ts";
import { EMITTER } from "../../system/applicationPort.ts";
import { argumentListOf } from "../../system/argumentLists.ts";
import { LONGEST_TIMEOUT } from "../../system/lifetime.ts";
import { OutcomeUnknown } from "../../system/replies.ts";
import { partitionOf } from "../../wire/routing/partitionOf.ts";
import { currentMethod } from "../currentMethod.ts";
import type { DescribedMethod, PlainDescription } from "./describePlain.ts";
import type { Entry } from "./entries.ts";
import { listKeys, ownerText, segmentOf } from "./keyOwners.ts";
import { OwnedField, type KeyRules } from "./ownedField.ts";
import { drawOnly } from "./ownedIds.ts";
import { SpanningCalls, type CallPart, type SpanningRoute } from "./spanningCalls.ts";
import type { SweepCall } from "./sweepRuns.ts";

export interface InstanceOptions {
  readonly description: PlainDescription;
  readonly configuration: readonly unknown[];
  readonly partition: number;
  readonly partitions: number;
  /** True on the thread of a test, which may replace a method. */
  readonly isOnThisThread?: true;
  readonly callbacks: Callbacks;
  readonly sendPart: (part: CallPart) => void;
  readonly markRound: SweepCall["mark"];
  /** Ends the service. */
  readonly crash: (error: Error) => void;
}

type Method = (this: object, ...values: unknown[]) => unknown;

export class PlainInstance implements KeyRules {
  readonly object: object;
  readonly spanning: SpanningCalls;
  readonly #options: InstanceOptions;
  readonly #methods: readonly ((entry: Entry) => unknown)[];
  readonly #segments: ReadonlyMap<string, KeySegment>;
  /** The call whose method is on the stack. */
  #running: Entry | undefined;

  /** Runs the author's constructor. */
  constructor(options: InstanceOptions) {
    const { description, configuration, partition, partitions, callbacks, sendPart: send } = options;
    const { service, packing, rules, orderedFields } = description;
    const fields = new Map<string, OwnedField>();
    this.#options = options;
    this.#segments = new Map(Object.entries(service.segments ?? {}));
    this.#redirectSinks();
    const role = description.role as new (...values: unknown[]) => object;
    const binding = { port: (name: string, deadline = Infinity) => this.#portOf(name, deadline) } as NodeBinding;
    this.object = withBinding(binding, () => new role(...this.#configure(service.parameters, configuration)));
    callbacks.redirectEvents(this.object);
    this.spanning = new SpanningCalls({ fields, packing, admits: rules.server.admits, partition, partitions, send });
    this.#methods = description.methods.map((method) => this.#methodOf(method));
    if (partitions === 1) return;
    description.keyInputs.read(this.object);
    for (const name of service.keyed)
      fields.set(name, new OwnedField(this.object, name, orderedFields.includes(name), this));
    if (service.drawsKeys === true) drawOnly(service.drawnKeys, description.keyInputs, (text) => this.#owns(text));
  }

  /** Decodes a call, and runs its method. */
  readonly invoke = (entry: Entry): unknown => {
    this.#running = entry;
    try {
      return this.#methods[entry.index]?.(entry);
    } finally {
      this.#running = undefined;
    }
  };

  /** Returns a copy of the arguments of a call, for a predictor. */
  argumentsOf(entry: Entry): readonly unknown[] {
    const { description, callbacks } = this.#options;
    const { parameters, names, codec } = description.methods[entry.index] as DescribedMethod;
    const payload = description.packing.restore(codec.read(entry)) as { readonly [name: string]: unknown };
    return callbacks.receive(
      parameters,
      names.map((name) => payload[name]),
    );
  }

  requireOwn(field: string, key: unknown): void {
    if (this.#owns(segmentOf(key, this.#segments.get(field)))) return;
    const error = new Error(
      `${this.#options.description.name} has used ${field} at the key ${printKey(key)}, which belongs to another thread. ` +
        "Check that no value has another type than its declared one, and otherwise report a defect in Riven.",
    );
    // The method may catch the error.
    this.#options.crash(error);
    throw error;
  }

  /** Calls are ordered as they were made, and their continuations and timers as they run. */
  now(): number {
    return this.#running?.number ?? process.uptime();
  }

  rank(): number {
    return this.spanning.sweeps.rank;
  }

  #methodOf({ name, names, parameters, codec, route, spansKeys }: DescribedMethod): (entry: Entry) => unknown {
    const { object } = this;
    const own = this.#options.isOnThisThread ? currentMethod(object, name) : (Reflect.get(object, name) as Method);
    const method: Method = parameters.at(-1)?.isRest
      ? (...values) => own.call(object, ...spreadRest(parameters, values))
      : own;
    if (spansKeys && this.#options.partitions > 1)
      return (entry) => {
        const values = this.argumentsOf(entry);
        const named = Object.fromEntries(names.map((parameter, index) => [parameter, values[index]]));
        const context = { values: named, inputs: this.#options.description.keyInputs };
        const split = route.kind === "each" ? route.split : undefined;
        return this.spanning.run(route as SpanningRoute, {
          id: entry.call,
          values: named,
          method: () => method.apply(object, values as unknown[]),
          keysOf: (term) => listKeys(term, context),
          ownsElement: (chosen) => split !== undefined && this.#owns(ownerText(split, { ...context, chosen })),
          mark:
            route.kind === "each" && this.#options.description.ordersEvents ? this.#options.markRound : () => undefined,
        });
      };
    if (parameters.some(holdsHandles)) return (entry) => method.apply(object, this.argumentsOf(entry) as unknown[]);
    const takingPayload = argumentListOf(names).spread(method);
    const { packing } = this.#options.description;
    return (entry) => takingPayload.call(object, packing.restore(codec.read(entry)));
  }

  #portOf(name: string, deadline: number): object {
    const methodOf = (method: string): unknown => {
      const call = (...values: readonly unknown[]): unknown => {
        const reply = this.#options.callbacks.ask(name, [method], values);
        return deadline === Infinity ? reply : within(deadline, reply, `${method} of the port ${name}`);
      };
      return method === "then" ? undefined : call;
    };
    return new Proxy({}, { get: (_, key) => (typeof key === "string" ? methodOf(key) : key === BOUND || undefined) });
  }

  #owns(key: string): boolean {
    return partitionOf(key, this.#options.partitions) === this.#options.partition;
  }

  #configure(parameters: readonly PlainParameter[], values: readonly unknown[]): unknown[] {
    const { callbacks, description } = this.#options;
    const unpacked = values.map((value, index) =>
      parameters[index]?.holdsInstances ? description.packing.unpack(value as Uint8Array) : value,
    );
    return callbacks.receive(parameters, unpacked);
  }

  #redirectSinks(): void {
    const { callbacks, description } = this.#options;
    for (const [index, sink] of description.service.sinks.entries()) {
      const [number, object] = [EMITTER + 1 + index, findConstant(sink).value as object];
      const standIn = callbacks.sinkAt(number);
      if (sink.methods === undefined) redirectSink(object, () => standIn);
      for (const name of sink.methods ?? [])
        Object.defineProperty(object, name, { value: callbacks.sinkMethod(number, name) });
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
