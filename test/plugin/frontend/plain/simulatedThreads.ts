/** Runs a service as the threads would, with the runtime's own checks and merges, but in this thread. */
import { ts } from "ts-morph";
import type { PlainRoute, PlainService } from "../../../../decorators/plainService.ts";
import { Packing } from "../../../../runtime/system/packing.ts";
import { KeyInputs } from "../../../../runtime/threads/plain/keyInputs.ts";
import { listKeys, ownerText, segmentOf } from "../../../../runtime/threads/plain/keyOwners.ts";
import { OwnedField, type KeyRules } from "../../../../runtime/threads/plain/ownedField.ts";
import { SpanningCalls, type CallPart } from "../../../../runtime/threads/plain/spanningCalls.ts";
import { comparePositions, type RoundPosition } from "../../../../runtime/threads/plain/sweepRuns.ts";
import { partitionOf } from "../../../../runtime/wire/routing/partitionOf.ts";

type Values = { readonly [parameter: string]: unknown };

interface Thread {
  readonly instance: { readonly [method: string]: (...values: unknown[]) => unknown };
  readonly spanning: SpanningCalls;
}

export class SimulatedThreads {
  readonly #threads: readonly Thread[];
  readonly #inputs: KeyInputs;
  readonly #packing = new Packing([]);
  readonly #timers: (() => void)[] = [];
  readonly #events: { readonly position: RoundPosition; readonly values: readonly unknown[] }[] = [];
  readonly #foreignKeys: unknown[] = [];
  #position: RoundPosition = [0, 0, 0];
  #time = 0;

  /** One thread is the plain class, without any of the runtime. */
  constructor(
    source: string,
    private readonly service: PlainService,
    private readonly count: number,
  ) {
    const undecorated = source.replace(/^import .*/, "").replaceAll(/@\w+\(\)/g, "");
    const { outputText: javaScript } = ts.transpileModule(undecorated, {
      compilerOptions: { target: ts.ScriptTarget.ES2022, module: ts.ModuleKind.CommonJS },
    });
    this.#inputs = new KeyInputs(service, this.#packing);
    this.#threads = Array.from({ length: count }, (_, partition) => this.#start(javaScript, partition));
  }

  /** Prints the outcome of a call with its events. Its timers run at its end. */
  async call(method: string, values: Values): Promise<string> {
    const route = this.count === 1 ? undefined : this.service.methods[method]?.route;
    this.#time += 1;
    this.#position = [0, 0, 0];
    const outcome = await Promise.try(() => this.#route(route ?? { kind: "any" }, method, values)).catch(String);
    const result = JSON.stringify(outcome);
    for (const timer of this.#timers.splice(0)) timer();
    const events = this.#events.splice(0).sort((first, second) => comparePositions(first.position, second.position));
    return JSON.stringify([result, events.map((event) => event.values), this.#foreignKeys]);
  }

  #route(route: PlainRoute, name: string, given: Values): unknown {
    const results = this.#threads.map(({ instance, spanning }, partition) => {
      const values = structuredClone(given);
      const context = { values, inputs: this.#inputs };
      const owns = (text: string): boolean => partitionOf(text, this.count) === partition;
      const method = (): unknown => instance[name]?.(...Object.values(values));
      if (route.kind === "any") return this.#time % this.count === partition ? [method()] : [];
      if (route.kind === "key") return owns(ownerText(route, context)) ? [method()] : [];
      const split = route.kind === "each" ? route.split : undefined;
      const result = spanning.run(route, {
        id: this.#time,
        values,
        method,
        keysOf: (term) => listKeys(term, context),
        ownsElement: (chosen) => split !== undefined && owns(ownerText(split, { ...context, chosen })),
        mark: (position) => (this.#position = position ?? [0, 0, 0]),
      });
      return [result];
    });
    return results.flat()[0];
  }

  #start(javaScript: string, partition: number): Thread {
    const { service, count: partitions } = this;
    const exported: { Subject?: new () => Thread["instance"] } = {};
    const emit = (...values: unknown[]): number => this.#events.push({ position: this.#position, values });
    const emitter = class {
      readonly emit = emit;
    };
    // oxlint-disable-next-line no-implied-eval
    const load = new Function("exports", "EventEmitter", "setTimeout", javaScript) as (...given: unknown[]) => void;
    load(exported, emitter, (callback: () => void) => this.#timers.push(callback));
    const instance = new (exported.Subject as new () => Thread["instance"])();
    const fields = new Map<string, OwnedField>();
    const send = (part: CallPart): void => this.#threads[0]?.spanning.receive(part);
    const spanning = new SpanningCalls({
      fields,
      packing: this.#packing,
      admits: () => true,
      partition,
      partitions,
      send,
    });
    const rules: KeyRules = {
      requireOwn: (field, key) => {
        if (partitionOf(segmentOf(key, service.segments?.[field]), partitions) !== partition)
          this.#foreignKeys.push(key);
      },
      now: () => this.#time,
      rank: () => spanning.sweeps.rank,
    };
    this.#inputs.read(instance);
    for (const name of partitions === 1 ? [] : service.keyed)
      fields.set(name, new OwnedField(instance, name, true, rules));
    return { instance, spanning };
  }
}
