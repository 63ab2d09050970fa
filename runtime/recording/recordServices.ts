/**
 * Records the calls that a program makes on the plain classes of services. `riven verify -- COMMAND` preloads this
 * module, and `@Service` hands it each class.
 */
import { randomUUID } from "node:crypto";
import { serialize } from "node:v8";
import { SERVICE_RECORDER, type ServiceRecorder } from "../../decorators/serviceRecorder.ts";
import { openRecorder, type Recorder } from "./recorder.ts";
import { idsIn, MOST_CALLS, RECORDED_METHODS_VARIABLE, type ServiceEntry } from "./serviceEntries.ts";

/** Larger values would make the replay slow. */
const MOST_BYTES = 65_536;

const recorder: Recorder<ServiceEntry> | undefined = openRecorder();
const methodsByService = new Map(
  Object.entries(JSON.parse(process.env[RECORDED_METHODS_VARIABLE] ?? "{}") as Record<string, readonly string[]>),
);

interface Instance {
  readonly id: string;
  calls: number;
  /** A call during another is the service's own. */
  isRunning: boolean;
}

const instances = new WeakMap<object, Instance>();

const record: ServiceRecorder = (target, service) => {
  const methods = methodsByService.get(service);
  if (methods === undefined) return undefined;
  for (const method of methods) wrap(target.prototype as Record<string, unknown>, method);
  const recorded = new Proxy(target, {
    construct(_, args, newTarget) {
      const instance = randomUUID();
      recorder?.write({ kind: "constructed", service, instance, args: args.map(encode) });
      const object = Reflect.construct(target, args, newTarget) as object;
      instances.set(object, { id: instance, calls: 0, isRunning: false });
      return object;
    },
  });
  Object.defineProperty(target.prototype, "constructor", { value: recorded });
  return recorded;
};

function wrap(prototype: Record<string, unknown>, method: string): void {
  const original = prototype[method] as (...args: unknown[]) => unknown;
  function recorded(this: object, ...args: unknown[]): unknown {
    const instance = instances.get(this);
    if (instance === undefined || instance.isRunning || instance.calls >= MOST_CALLS) return original.apply(this, args);
    const call = instance.calls++;
    recorder?.write({ kind: "called", instance: instance.id, method, args: args.map(encode) });
    const returned = (result: unknown): unknown => {
      recorder?.write({ kind: "returned", instance: instance.id, call, ids: idsIn(result) });
      return result;
    };
    instance.isRunning = true;
    try {
      const result = original.apply(this, args);
      return isPromise(result) ? result.then(returned) : returned(result);
    } finally {
      instance.isRunning = false;
    }
  }
  Object.defineProperty(prototype, method, { value: recorded, writable: true, configurable: true });
}

/** Jest's sandbox has a `Promise` of its own. */
function isPromise(value: unknown): value is PromiseLike<unknown> {
  return typeof (value as { then?: unknown } | undefined)?.then === "function";
}

/** A handle cannot be copied, and the replay supplies a stand-in. */
function encode(value: unknown): string | null {
  try {
    const bytes = serialize(value);
    return bytes.length > MOST_BYTES ? null : bytes.toString("base64");
  } catch {
    return null;
  }
}

Reflect.set(process, SERVICE_RECORDER, record);
