/**
 * The application's end of its port: the objects that a service uses from its threads. See system/applicationPort.ts.
 */
import type { EventEmitter } from "node:events";
import { isPromise } from "node:util/types";
import type { PartsByName } from "../../decorators/plainService.ts";
import {
  EMITTER,
  isFunctionHandle,
  type ApplicationPort,
  type HandleRelease,
  type ObjectUse,
} from "../system/applicationPort.ts";
import { hasIdentity } from "../state/constants/moduleConstant.ts";
import { describeError } from "../system/errors.ts";
import type { Packing } from "../system/packing.ts";
import { afterMicrotasks } from "../wire/asyncContext.ts";
import { targetOfSink } from "../../decorators/sink.ts";
import { rateLimited, type Log } from "../wire/log.ts";
import type { StateCopies } from "./stateCopies.ts";

export interface ApplicationOptions {
  readonly service: string;
  readonly emitter: EventEmitter | undefined;
  readonly sinks: readonly unknown[];
  /** Returns the object behind a port of a plain service. */
  readonly portOf: ((name: string) => Promise<object>) | undefined;
  readonly packing: Packing;
  readonly copies: StateCopies;
  readonly log: Log;
}

/** An object, and the number of messages that have named it and that no thread has released. */
interface Held {
  readonly object: unknown;
  sent: number;
  /** The state in the arguments of its calls, for each parameter as which it has been passed. */
  calls?: Set<PartsByName>;
}

/** A thread that awaits a call says so at once, but the call may fail before that message arrives. */
const KEEP_FAILURE_MILLISECONDS = 10_000;

export class ApplicationObjects implements ApplicationPort {
  readonly #options: ApplicationOptions;
  readonly #log: Log;
  readonly #held = new Map<number, Held>();
  readonly #numbers = new WeakMap<object, number>();
  /** The calls of `void` methods that are running, or have just failed. */
  readonly #calls = new Map<number, Promise<unknown>>();
  #next: number;

  constructor(options: ApplicationOptions) {
    const { emitter, sinks, copies, log } = options;
    this.#options = options;
    this.#log = rateLimited(log, "Further failures of handles are not logged.");
    for (const [index, object] of [emitter, ...sinks].entries())
      this.#held.set(EMITTER + index, { object, sent: Infinity });
    if (copies.events) this.#held.set(EMITTER, { object: emitter, sent: Infinity, calls: new Set([copies.events]) });
    this.#next = this.#held.size;
  }

  /** Returns the number that stands for an object in one message. */
  lend(object: object, messages = 1, calls?: PartsByName): number {
    let number = this.#numbers.get(object);
    if (number === undefined) {
      while (isFunctionHandle(this.#next) !== (typeof object === "function")) this.#next++;
      this.#numbers.set(object, (number = this.#next++));
    }
    const held = this.#held.getOrInsert(number, { object, sent: 0 });
    held.sent += messages;
    if (calls !== undefined) (held.calls ??= new Set()).add(calls);
    return number;
  }

  release(released: readonly HandleRelease[]): void {
    for (const [number, receipts] of released) {
      const held = this.#held.get(number);
      if (held !== undefined && (held.sent -= receipts) <= 0) this.#held.delete(number);
    }
  }

  tell(use: ObjectUse): void {
    const object = this.#held.get(use.target as number)?.object;
    // A sink's call has returned no object.
    if (object === undefined) return;
    try {
      const result = this.#call(object, use);
      if (use.result !== undefined && hasIdentity(targetOfSink(result)))
        this.#held.set(use.result, { object: result, sent: 1 });
      else if (isPromise(result)) this.#follow(use, result);
    } catch (error) {
      // No method is left on the stack to catch a listener's error.
      if (use.target === EMITTER) throwUncaught(error);
      else this.#follow(use, rejectWith(error));
    }
  }

  async ask(use: ObjectUse): Promise<unknown> {
    const { target, call } = use;
    if (call !== undefined) return this.#calls.get(call)?.then(() => undefined);
    const object = typeof target === "string" ? await this.#options.portOf?.(target) : this.#held.get(target)?.object;
    return this.#call(object, use);
  }

  set({ target, path, values }: ObjectUse): void {
    const owner = ownerOf(this.#held.get(target as number)?.object, path);
    const [value] = this.#options.packing.unwrap(values) as readonly unknown[];
    if (hasIdentity(owner)) Reflect.set(owner, path.at(-1) ?? "", value);
  }

  #call(object: unknown, { target, path, values }: ObjectUse): unknown {
    const owner = ownerOf(object, path);
    const method = path.length === 0 ? object : propertyOf(owner, path[path.length - 1] as string);
    if (typeof method !== "function") {
      const subject = typeof target === "string" ? `The port ${target}` : "The object that the service was given";
      throw new TypeError(`${subject} has no method ${path.join(".")}.`);
    }
    const receiver = path.length === 0 ? undefined : owner;
    const { packing, copies } = this.#options;
    const operands = packing.unwrap(values) as readonly unknown[];
    const described = typeof target === "string" ? undefined : this.#held.get(target)?.calls;
    if (described !== undefined) {
      const name = target === EMITTER ? String(operands[0]) : path.join(".");
      for (const calls of described) copies.protectArguments(operands, name, calls);
    }
    return Reflect.apply(method, receiver, operands);
  }

  #follow(use: ObjectUse, end: Promise<unknown>): void {
    const { call } = use;
    if (call === undefined) return void end.catch((error: unknown) => this.#report(use, error));
    const forget = (): void => void this.#calls.delete(call);
    this.#calls.set(call, end);
    end.then(forget, (error: unknown) => {
      this.#report(use, error);
      setTimeout(forget, KEEP_FAILURE_MILLISECONDS).unref();
    });
  }

  #report({ path }: ObjectUse, error: unknown): void {
    const subject = `${this.#options.service} has called ${path.join(".") || "a function"} of the application`;
    this.#log(`${subject}, which failed. ${(error instanceof Error && error.stack) || describeError(error).message}`);
  }
}

/** Follows a path up to its last name. */
function ownerOf(root: unknown, path: readonly string[]): unknown {
  return path.length > 1 ? path.slice(0, -1).reduce(propertyOf, root) : root;
}

function propertyOf(owner: unknown, name: string): unknown {
  return (owner as { readonly [name: string]: unknown } | undefined)?.[name];
}

function rejectWith(error: unknown): Promise<never> {
  return new Promise(() => {
    throw error;
  });
}

function throwUncaught(error: unknown): void {
  afterMicrotasks(() => {
    throw error;
  });
}
