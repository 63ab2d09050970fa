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
import { callWithoutChange } from "../system/unchangedArguments.ts";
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

export class ApplicationObjects implements ApplicationPort {
  readonly #options: ApplicationOptions;
  readonly #log: Log;
  readonly #held = new Map<number, Held>();
  readonly #numbers = new WeakMap<object, number>();
  #next: number;

  constructor(options: ApplicationOptions) {
    const { emitter, sinks, log } = options;
    this.#options = options;
    this.#log = rateLimited(log, "Further failures of the application's objects are not logged.");
    for (const [index, object] of [emitter, ...sinks].entries())
      this.#held.set(EMITTER + index, { object, sent: Infinity });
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
      const result = this.#methodOf(object, use)(this.#operandsOf(use));
      if (use.result !== undefined && hasIdentity(targetOfSink(result)))
        this.#held.set(use.result, { object: result, sent: 1 });
      else if (isPromise(result)) result.catch((error: unknown) => this.#report(use, error));
    } catch (error) {
      // No method is left on the stack to catch a listener's error.
      if (use.target !== EMITTER) return this.#report(use, error);
      if (this.#options.copies.events && /read only property|not extensible/.test(describeError(error).message))
        this.#log(
          `${this.#options.service} still uses the objects in its events, so they are frozen. Change a copy. A listener runs later, so to change what a method does, await a handle there.`,
        );
      throwUncaught(error);
    }
  }

  async ask(use: ObjectUse): Promise<unknown> {
    const { target, path, isVoid } = use;
    const held = typeof target === "string" ? { object: await this.#options.portOf?.(target) } : this.#held.get(target);
    const [method, operands, name] = [this.#methodOf(held?.object, use), this.#operandsOf(use), path.join(".")];
    const subject = typeof target === "string" ? `${name} of the port ${target}` : `${name || "call"} of a handle`;
    const result: unknown = await callWithoutChange(subject, operands, () => method(operands), this.#log);
    // The handle may have kept an argument.
    for (const calls of (held as Held).calls ?? []) this.#options.copies.protectArguments(operands, name, calls);
    return isVoid === true ? undefined : result;
  }

  set({ target, path, values }: ObjectUse): void {
    const owner = ownerOf(this.#held.get(target as number)?.object, path);
    const [value] = this.#options.packing.unwrap(values) as readonly unknown[];
    if (hasIdentity(owner)) Reflect.set(owner, path.at(-1) ?? "", value);
  }

  #methodOf(object: unknown, { target, path }: ObjectUse): (operands: readonly unknown[]) => unknown {
    const owner = ownerOf(object, path);
    const method = path.length === 0 ? object : propertyOf(owner, path[path.length - 1] as string);
    if (typeof method !== "function") {
      const subject = typeof target === "string" ? `The port ${target}` : "The object that the service was given";
      throw new TypeError(`${subject} has no method ${path.join(".")}.`);
    }
    return (operands): unknown => Reflect.apply(method, path.length === 0 ? undefined : owner, operands);
  }

  #operandsOf({ target, values }: ObjectUse): readonly unknown[] {
    const { packing, copies } = this.#options;
    const operands = packing.unwrap(values) as readonly unknown[];
    if (target === EMITTER && copies.events) copies.protectArguments(operands, String(operands[0]), copies.events);
    return operands;
  }

  /** Logs the failure of an exported logger. `sink` discards that of a handle, as it does in the plain class. */
  #report({ target, path }: ObjectUse, error: unknown): void {
    if ((target as number) > EMITTER + this.#options.sinks.length) return;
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

function throwUncaught(error: unknown): void {
  afterMicrotasks(() => {
    throw error;
  });
}
