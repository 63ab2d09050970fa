/**
 * Records the calls that a program makes on the plain classes of roles and services. `riven verify -- COMMAND` preloads
 * this module, and `@Role` and `@Service` hand it each class.
 */
import { randomUUID } from "node:crypto";
import { readFileSync } from "node:fs";
import { CALL_RECORDER, type CallRecorder } from "../../decorators/callRecorder.ts";
import type { PlainParameter } from "../../decorators/plainService.ts";
import { gatherRest, replaceHandles } from "../../decorators/serviceArguments.ts";
import {
  type CallEntry,
  idsIn,
  printQuestion,
  RECORDED_METHODS_VARIABLE,
  type RecordedSignatures,
} from "./callEntries.ts";
import { encodeValue } from "./recordedValues.ts";
import { openRecorder, type Recorder } from "./recorder.ts";

/** A test with more calls is usually a loop, whose later rounds add little. */
const MOST_CALLS = 100;
/** The calls of each method that are recorded even after such a loop. */
const FIRST_CALLS = 5;
/** For each thread. A simulation within a test constructs far more. */
const MOST_TESTS = 2000;

const recorder: Recorder<CallEntry> | undefined = openRecorder();
const signaturesFile = process.env[RECORDED_METHODS_VARIABLE];
const signaturesByRole = new Map(
  Object.entries(
    JSON.parse(signaturesFile === undefined ? "{}" : readFileSync(signaturesFile, "utf8")) as Record<
      string,
      RecordedSignatures
    >,
  ),
);

interface Test {
  readonly id: string;
  instances: number;
  calls: number;
  readonly callsByMethod: Map<string, number>;
}

interface Instance {
  readonly test: Test;
  readonly index: number;
  answers: number;
  /** The observer of each handle. A service may compare two handles. */
  readonly observers: WeakMap<object, object>;
  /** A call during another is the object's own. */
  isRunning: boolean;
}

const THREAD = randomUUID();
const tests: Test[] = [];
const instances = new WeakMap<object, Instance>();

let isPaused = false;

function without<T>(work: () => T): T {
  const wasPaused = isPaused;
  isPaused = true;
  try {
    return work();
  } finally {
    isPaused = wasPaused;
  }
}

/** Adds an instance to the current test, or begins the next one. */
function addInstance(role: string, args: readonly unknown[]): Instance | undefined {
  if (tests.at(-1)?.calls !== 0) {
    if (tests.length === MOST_TESTS) return undefined;
    tests.push({ id: `${THREAD} ${String(tests.length)}`, instances: 0, calls: 0, callsByMethod: new Map() });
  }
  const test = tests.at(-1) as Test;
  recorder?.write({ kind: "constructed", test: test.id, role, args: args.map(encodeValue) });
  return { test, index: test.instances++, answers: 0, observers: new WeakMap(), isRunning: false };
}

const recordClass: CallRecorder["recordClass"] = (target, role) => {
  const signatures = signaturesByRole.get(role);
  if (signatures === undefined) return undefined;
  // A host calls a durable role on a view of the object. Such calls count for the first node of the latest system.
  let first: Instance | undefined;
  const instanceOf = (object: object): Instance | undefined => instances.get(object) ?? first;
  for (const [method, parameters] of Object.entries(signatures.methods))
    wrap(target.prototype as Record<string, unknown>, method, parameters, instanceOf);
  const recorded = new Proxy(target, {
    construct(_, args, newTarget) {
      const instance = isPaused ? undefined : addInstance(role, withoutHandles(args, signatures.parameters));
      if (first?.test !== instance?.test) first = instance;
      if (instance === undefined) return Reflect.construct(target, args, newTarget) as object;
      const object = Reflect.construct(target, observing(args, signatures.parameters, instance), newTarget) as object;
      instances.set(object, instance);
      return object;
    },
  });
  Object.defineProperty(target.prototype, "constructor", { value: recorded });
  return recorded;
};

const recordService: CallRecorder["recordService"] = (methods, role, args) => {
  const signatures = signaturesByRole.get(role);
  const instance = signatures && addInstance(role, withoutHandles(args, signatures.parameters));
  for (const [method, parameters] of Object.entries(signatures?.methods ?? {}))
    wrap(methods as Record<string, unknown>, method, parameters, () => instance);
};

function wrap(
  prototype: Record<string, unknown>,
  method: string,
  parameters: readonly PlainParameter[],
  instanceOf: (object: object) => Instance | undefined,
): void {
  const original = prototype[method] as ((...args: unknown[]) => unknown) | undefined;
  // A class of another folder may have the same name.
  if (original === undefined) return;
  const recorded = function (this: object, ...args: unknown[]): unknown {
    const instance = instanceOf(this);
    if (instance === undefined || isPaused) return original.apply(this, args);
    const observed = observing(args, parameters, instance);
    if (instance.isRunning) return original.apply(this, observed);
    const returned = recordCall(
      instance,
      method,
      withoutHandles(gatherRest(parameters, args), parameters),
      args[parameters.length],
    );
    instance.isRunning = true;
    try {
      const result = original.apply(this, observed);
      return isPromise(result) ? result.then(returned) : returned(result);
    } finally {
      instance.isRunning = false;
    }
  };
  Object.defineProperty(prototype, method, { value: recorded, writable: true, configurable: true });
}

/** Returns the function that records the result, and passes it on. */
function recordCall({ test, index }: Instance, method: string, args: readonly unknown[], from: unknown) {
  const earlier = test.callsByMethod.get(method) ?? 0;
  if (test.calls >= MOST_CALLS && earlier >= FIRST_CALLS) return (result: unknown): unknown => result;
  test.callsByMethod.set(method, earlier + 1);
  const call = test.calls++;
  const id = (from as { readonly id?: unknown } | null | undefined)?.id;
  const sender = typeof id === "string" ? id : undefined;
  recorder?.write({ kind: "called", test: test.id, instance: index, method, args: args.map(encodeValue), sender });
  return (result: unknown): unknown => {
    recorder?.write({ kind: "returned", test: test.id, call, ids: idsIn(result) });
    return result;
  };
}

/** A replay makes its own handles, and the fields of a real one may hold its credentials. */
function withoutHandles(args: readonly unknown[], parameters: readonly PlainParameter[]): readonly unknown[] {
  return replaceHandles(parameters, args, () => undefined);
}

/** Replaces each handle that can answer, such as a database, by one that records the answers. */
function observing(args: readonly unknown[], parameters: readonly PlainParameter[], instance: Instance): unknown[] {
  return replaceHandles(parameters, args, (value, methods) => {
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
          const answer = { method, question, value: encodeValue(resolved) };
          if (instance.answers++ < MOST_CALLS)
            recorder?.write({ kind: "answered", test: instance.test.id, instance: instance.index, answer });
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

Reflect.set(process, CALL_RECORDER, { recordClass, recordService, without } satisfies CallRecorder);
