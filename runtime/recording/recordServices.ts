/**
 * Records the calls that a program makes on the plain classes of services. `riven verify -- COMMAND` preloads this
 * module, and `@Service` hands it each class.
 */
import { randomUUID } from "node:crypto";
import { serialize } from "node:v8";
import { SERVICE_RECORDER, type ServiceRecorder } from "../../decorators/serviceRecorder.ts";
import { openRecorder, type Recorder } from "./recorder.ts";
import {
  type Handles,
  idsIn,
  MOST_CALLS,
  printQuestion,
  type RecordedSignatures,
  RECORDED_METHODS_VARIABLE,
  type ServiceEntry,
} from "./serviceEntries.ts";

/** Larger values would make the replay slow. */
const MOST_BYTES = 65_536;

const recorder: Recorder<ServiceEntry> | undefined = openRecorder();
const signaturesByService = new Map(
  Object.entries(JSON.parse(process.env[RECORDED_METHODS_VARIABLE] ?? "{}") as Record<string, RecordedSignatures>),
);

interface Instance {
  readonly id: string;
  calls: number;
  answers: number;
  /** The observer of each handle. A service may compare two handles. */
  readonly observers: WeakMap<object, object>;
  /** A call during another is the service's own. */
  isRunning: boolean;
}

const instances = new WeakMap<object, Instance>();

const record: ServiceRecorder = (target, service) => {
  const signatures = signaturesByService.get(service);
  if (signatures === undefined) return undefined;
  for (const [method, handles] of Object.entries(signatures.methods))
    wrap(target.prototype as Record<string, unknown>, method, handles);
  const recorded = new Proxy(target, {
    construct(_, args, newTarget) {
      const instance: Instance = { id: randomUUID(), calls: 0, answers: 0, observers: new WeakMap(), isRunning: false };
      recorder?.write({ kind: "constructed", service, instance: instance.id, args: args.map(encode) });
      const object = Reflect.construct(target, observing(args, signatures.parameters, instance), newTarget) as object;
      instances.set(object, instance);
      return object;
    },
  });
  Object.defineProperty(target.prototype, "constructor", { value: recorded });
  return recorded;
};

function wrap(prototype: Record<string, unknown>, method: string, handles: Handles): void {
  const original = prototype[method] as (...args: unknown[]) => unknown;
  function recorded(this: object, ...args: unknown[]): unknown {
    const instance = instances.get(this);
    if (instance === undefined) return original.apply(this, args);
    const observed = observing(args, handles, instance);
    if (instance.isRunning || instance.calls >= MOST_CALLS) return original.apply(this, observed);
    const call = instance.calls++;
    recorder?.write({ kind: "called", instance: instance.id, method, args: args.map(encode) });
    const returned = (result: unknown): unknown => {
      recorder?.write({ kind: "returned", instance: instance.id, call, ids: idsIn(result) });
      return result;
    };
    instance.isRunning = true;
    try {
      const result = original.apply(this, observed);
      return isPromise(result) ? result.then(returned) : returned(result);
    } finally {
      instance.isRunning = false;
    }
  }
  Object.defineProperty(prototype, method, { value: recorded, writable: true, configurable: true });
}

/** Replaces each handle that can answer, such as a database, by one that records the answers. */
function observing(args: readonly unknown[], handles: Handles, instance: Instance): unknown[] {
  return args.map((value, index) => {
    const methods = handles[index] ?? {};
    if (Object(value) !== value || !Object.values(methods).includes("promise")) return value;
    const handle = value as Record<string, unknown>;
    const forward =
      (method: string) =>
      (...given: unknown[]): unknown => {
        const result: unknown = Reflect.apply(
          (method === "" ? handle : handle[method]) as () => unknown,
          handle,
          given,
        );
        const question = printQuestion(given);
        const answered = (resolved: unknown): void => {
          const answer = { method, question, value: encode(resolved) };
          if (instance.answers++ < MOST_CALLS) recorder?.write({ kind: "answered", instance: instance.id, answer });
        };
        if (isPromise(result)) result.then(answered, () => undefined);
        return result;
      };
    const create = (): object =>
      "" in methods ? forward("") : Object.fromEntries(Object.keys(methods).map((name) => [name, forward(name)]));
    const observer = instance.observers.get(handle) ?? create();
    instance.observers.set(handle, observer).set(observer, observer);
    return observer;
  });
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
