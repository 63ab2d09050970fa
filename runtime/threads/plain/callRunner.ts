/** Runs the calls on one thread of a plain service, and answers them. */
import { ambient } from "../../../decorators/ambient.ts";
import { CHANGED_BUILT_IN, protectBuiltIns, restoreBuiltIns } from "../../host/builtIns.ts";
import type { ChangeWatch } from "../../state/constants/changeWatch.ts";
import type { Outcome } from "../../system/replies.ts";
import { bytesOf } from "../../wire/codec/block.ts";
import { decodePayload } from "../../wire/codec/payloadDecoder.ts";
import { isObject } from "../../wire/codec/plainData.ts";
import type { DescribedMethod } from "./describePlain.ts";
import { ANSWER, CALL, type Entry } from "./entries.ts";
import type { EntryHandler } from "./entryQueue.ts";
import type { PlainInstance } from "./instance.ts";
import type { NativeWork, Task } from "./nativeWork.ts";
import type { CallPart } from "./spanningCalls.ts";
import type { WorkerEnd } from "./workerEnd.ts";

export interface CallRunnerOptions {
  readonly methods: readonly DescribedMethod[];
  readonly instance: PlainInstance;
  readonly native: Pick<NativeWork, "run" | "hasMicrotasks">;
  readonly end: WorkerEnd;
  readonly callsBack: boolean;
  /** True on the thread of a test, which may replace a built-in. */
  readonly isOnThisThread?: true;
  /** Watches this thread's copies of the classes. */
  readonly watch: ChangeWatch | undefined;
  readonly noteMethod: (method: string | undefined) => void;
  /** Ends the service. */
  readonly crash: (error: Error) => void;
}

/** While a method runs, `__proto__` is an ordinary key, and a new sink belongs to no module. */
export const METHOD_SCOPE = Object.create(globalThis) as typeof globalThis;

export class CallRunner implements EntryHandler {
  /** The number of calls whose promises have not settled. */
  open = 0;
  readonly #options: CallRunnerOptions;

  constructor(options: CallRunnerOptions) {
    this.#options = options;
  }

  get callsBack(): boolean {
    return this.#options.callsBack;
  }

  resume(): void {
    protectBuiltIns();
  }

  handle(entry: Entry): boolean {
    const { instance, native, end } = this.#options;
    native.hasMicrotasks = entry.kind !== CALL;
    if (entry.kind === CALL) this.#call(entry);
    else if (entry.kind === ANSWER) end.receiveAnswer(entry);
    else instance.spanning.receive(decodePayload(bytesOf(entry)) as CallPart);
    return native.hasMicrotasks;
  }

  endTurn(): void {
    const { watch, end, crash } = this.#options;
    // The other threads would not see what a method has done to a class.
    const change = watch?.look();
    if (change === undefined) end.flush();
    else crash(change);
  }

  /** A call that spans keys is never skipped, because the other threads may have run their parts. */
  isExpired({ index, number: time }: Entry): boolean {
    const { deadline, spansKeys } = this.#options.methods[index] as DescribedMethod;
    return deadline !== Infinity && !spansKeys && (process.uptime() - time) * 1000 >= deadline;
  }

  #call(entry: Entry): void {
    const { methods, instance, native, end, callsBack, noteMethod, isOnThisThread } = this.#options;
    const { call } = entry;
    const method = methods[entry.index] as DescribedMethod;
    if (this.isExpired(entry)) return end.skip(call);
    const task = callsBack ? { call, holders: 0, isKept: false } : undefined;
    let outcome: Outcome;
    noteMethod(method.name);
    ambient.scope = METHOD_SCOPE;
    try {
      outcome = { value: native.run(task, instance.invoke, entry) };
    } catch (error) {
      outcome = { error };
    }
    ambient.scope = globalThis;
    noteMethod(undefined);
    const promise = "value" in outcome ? asPromise(outcome.value) : undefined;
    if (promise !== undefined) native.hasMicrotasks = true;
    if (!isOnThisThread && restoreBuiltIns()) end.reply(method, call, task, { error: new TypeError(CHANGED_BUILT_IN) });
    else if (promise === undefined) end.reply(method, call, task, outcome);
    else this.#follow(promise, method, call, task);
  }

  #follow(promise: Promise<unknown>, method: DescribedMethod, call: number, task: Task | undefined): void {
    const settle = (outcome: Outcome): void => {
      this.open--;
      this.#options.end.reply(method, call, task, outcome);
    };
    this.open++;
    promise.then(
      (value) => settle({ value }),
      (error: unknown) => settle({ error }),
    );
  }
}

/** A thenable, such as a query of a package, may call back twice, or throw. */
function asPromise(value: unknown): Promise<unknown> | undefined {
  const isThenable = isObject(value) && "then" in value && typeof value.then === "function";
  return isThenable ? Promise.resolve(value) : undefined;
}
