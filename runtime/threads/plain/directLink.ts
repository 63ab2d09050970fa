/**
 * Runs one instance of a plain service on the thread of a test. Both ends exchange the entries that threads would.
 *
 * A method begins within its call, as that of the plain class does, and its output arrives before the event loop turns.
 * So a fake clock finds the timers that it would find with the plain class:
 *
 *     const reply = locks.acquire("a");
 *     await jest.advanceTimersByTimeAsync(1000);
 */
import type { Lifetime } from "../../client/serviceHandle.ts";
import { Callbacks } from "../../parts/callbacks/callbacks.ts";
import type { DataDirectory } from "../../parts/durable/durability/dataDirectory.ts";
import { partsOf } from "../../state/constants/digests.ts";
import { hasIdentity } from "../../state/constants/moduleConstant.ts";
import { describeError } from "../../system/errors.ts";
import { afterMicrotasks, inEmptyContext, nextTurn } from "../../wire/asyncContext.ts";
import { receiveAttachments, releaseAttachments } from "../../wire/codec/attachments.ts";
import { reshapedIn, restoreShapes } from "../constructorArguments.ts";
import { finishOnThisThread } from "../finishOnThisThread.ts";
import { ApplicationEnd, type ApplicationEndOptions } from "./applicationEnd.ts";
import { CallRunner } from "./callRunner.ts";
import { EntryWriter, readEntries, REPLY, type Entry } from "./entries.ts";
import { PlainInstance } from "./instance.ts";
import { NativeWork } from "./nativeWork.ts";
import { WorkerEnd } from "./workerEnd.ts";

/** A test that polls the service must let real timers and I/O run. */
const DELIVERIES_PER_TURN = 1000;

/** The entries of one direction. */
class Channel {
  readonly #writer = new EntryWriter((frame, _, attachments) => {
    for (const entry of readEntries(new Uint8Array(frame), attachments?.map(receiveAttachments)))
      this.#arrived.push(entry);
    attachments?.forEach(releaseAttachments);
  });
  /** Neither list is ever shifted. `#next` has its oldest entry last. */
  readonly #arrived: Entry[] = [];
  #next: Entry[] = [];
  #isClosed = false;
  readonly writerTo = (): EntryWriter => this.#writer;
  readonly flush = (): number => (this.#writer.seal(), 0);
  readonly close = (): void => void (this.#isClosed = true);
  readonly count = ignore;
  readonly waitForApplication = ignore;

  take(): Entry | undefined {
    if (this.#next.length === 0) this.#next = this.#arrived.splice(0).reverse();
    return this.#isClosed ? undefined : this.#next.pop();
  }
}

export function runOnThisThread(
  options: ApplicationEndOptions,
  configuration: readonly unknown[],
  data: DataDirectory | undefined,
): { readonly end: ApplicationEnd; readonly lifetime: Lifetime } {
  const { description, log } = options;
  const { name, methods, packing, roleSchema: schema, callsBack } = description;
  const [input, output] = [new Channel(), new Channel()];
  let [isRunning, isDeliveryDue, deliveries] = [false, false, 0];

  function runInput(): void {
    // A sink may call the service in the middle of a method.
    if (isRunning) return;
    isRunning = true;
    try {
      for (let entry; (input.flush(), (entry = input.take())) !== undefined;) runner.handle(entry);
    } finally {
      isRunning = false;
    }
    wake();
  }
  function wake(): void {
    if (isDeliveryDue) return;
    inEmptyContext(() => {
      if (deliveries++ === 0) nextTurn(() => (deliveries = 0));
      (deliveries > DELIVERIES_PER_TURN ? nextTurn : afterMicrotasks)(deliver);
    });
    isDeliveryDue = true;
  }
  function deliver(): void {
    own.flush();
    isDeliveryDue = false;
    for (let entry; (entry = output.take()) !== undefined;) {
      end.receive([entry], 0);
      // The caller's continuation precedes the next event.
      if (entry.kind === REPLY) return wake();
    }
  }

  data?.claim(new Map());
  data?.recordLogs();
  const link = { threads: 1, frames: input, requestFlush: runInput, onBusy: ignore, withdraw: ignore };
  const end = new ApplicationEnd(options, { ...link, send: (call, append) => append(call) });
  const native = new NativeWork();
  const own = new WorkerEnd({ description, links: output, main: 1, native, wake });
  const report = (error: unknown): void => log(`${name}: a call of a sink failed. ${describeError(error).message}`);
  const callbacks = new Callbacks({
    schema,
    packing,
    instance: 0,
    instances: 1,
    send: own.send,
    report,
    isBusy: () => false,
  });
  // A single instance owns every key, and nothing watches its code.
  const alone = { isOnThisThread: true, sendPart: ignore, markRound: ignore, crash: ignore } as const;
  let instance: PlainInstance;
  try {
    const settings = { ...alone, description, callbacks, partition: 0, partitions: 1 };
    instance = native.run(
      undefined,
      (copy) => new PlainInstance({ ...settings, configuration: copy }),
      cloneArguments(configuration),
    );
  } catch (error) {
    native.close();
    throw error;
  }
  // The service calls the application's sinks itself, and those expect the context of the caller.
  const inCaller = { run: native.runInCaller.bind(native), hasMicrotasks: false };
  const runner = new CallRunner({
    ...alone,
    methods,
    instance,
    native: inCaller,
    end: own,
    callsBack,
    watch: undefined,
    noteMethod: ignore,
  });
  callbacks.start();

  const { promise: stopped, resolve } = Promise.withResolvers<undefined>();
  const hasOpenCalls = (): boolean => runner.open > 0 || isDeliveryDue || own.hasOpenRequests;
  const stop = async (): Promise<void> => {
    await finishOnThisThread(
      () => hasOpenCalls() || native.waitsForFile,
      () => native.listDue(),
    );
    end.close(`${name} has been stopped.`);
    input.close();
    output.close();
    native.close();
    data?.release();
    resolve(undefined);
  };
  let stopping: Promise<void> | undefined;
  return { end, lifetime: { stop: () => (stopping ??= stop()), stopped } };
}

/** Makes the copy that the start of a thread makes. Under Jest, a clone has the prototypes of another realm. */
function cloneArguments(values: readonly unknown[]): readonly unknown[] {
  const [copy, reshaped] = structuredClone([values, reshapedIn(values)] as const);
  const objects = new Set<object>([copy]);
  for (const object of objects) {
    const { name } = (Reflect.getPrototypeOf(object) as object).constructor;
    const own = Reflect.get(globalThis, name) as { readonly prototype: object } | undefined;
    if (own !== undefined) Object.setPrototypeOf(object, own.prototype);
    for (const [, part] of partsOf(object)) if (hasIdentity(part)) objects.add(part);
  }
  restoreShapes(reshaped);
  return copy;
}

function ignore(): void {}
