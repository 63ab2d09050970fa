/**
 * A thread's end of the application's port: the proxies of handles and sinks, and the events.
 *
 *     @Ask() sit(table: string, socket: Pick<WebSocket, "send">) { this.seats.set(table, sink(socket)); }
 *
 * A call of a proxy is a request. A call of its sink is one message, without a reply.
 * A thread has one proxy for each object, so `===` holds. When it has collected that proxy, the application forgets the object.
 */
import { EventEmitter } from "node:events";
import { BOUND } from "../../../decorators/binding.ts";
import type { HandleSchema, NamedSchema, RoleSchema } from "../../../decorators/schema.ts";
import { handlesOf } from "../../../decorators/schemaTests.ts";
import { replaceHandles } from "../../../decorators/serviceArguments.ts";
import { copyForSink, declareSink } from "../../../decorators/sink.ts";
import {
  EMITTER,
  isFunctionHandle,
  type ApplicationPort,
  type HandleRelease,
  type ObjectUse,
} from "../../system/applicationPort.ts";
import { isSimpleData } from "../../system/isSimpleData.ts";
import type { Packing } from "../../system/packing.ts";
import { inEmptyContext, nextTurn } from "../../wire/asyncContext.ts";
import { MAX_PAYLOAD_BYTES } from "../../wire/message.ts";

const RELEASES_PER_MESSAGE = 10_000;
const OWNER = Symbol("riven.handle");

/** A handle that this thread has received. The application counts its messages too, because one may be on its way. */
interface Received {
  readonly number: number;
  readonly proxy: WeakRef<object>;
  /** The methods that may have a result, in any type as which the object has been passed. */
  readonly asked: Set<string>;
  receipts: number;
}

/** The way from one instance of a service to the application. */
export interface CallbackLink {
  readonly schema: RoleSchema;
  readonly packing: Packing;
  /** The number of this instance, and a bound on those of all. */
  readonly instance: number;
  readonly instances: number;
  /** Returns the promise of the reply to an `ask`. */
  send(method: keyof ApplicationPort, payload: ObjectUse | readonly HandleRelease[]): unknown;
  /** Logs an error that no caller gets. */
  report(error: unknown): void;
  /** Tests whether the call of a sink has to wait for the next turn. */
  isBusy(): boolean;
}

export class Callbacks {
  readonly #link: CallbackLink;
  readonly #packing: Packing;
  /** An object may be passed as several types, so its proxy has the methods of all. */
  readonly #methods = new Set<string>();
  readonly #handles = new Map<number, Received>();
  readonly #collected = new FinalizationRegistry<Received | number>((held) => this.#release(held));
  #released: HandleRelease[] = [];
  #results = 0;
  /** The messages of the constructor. Undefined once the service has started. */
  #early: (() => void)[] | undefined = [];

  constructor(link: CallbackLink) {
    this.#link = link;
    this.#packing = link.packing;
    for (const { handle } of handlesOf(link.schema)) for (const name of Object.keys(handle)) this.#methods.add(name);
  }

  start(): void {
    const early = this.#early ?? [];
    this.#early = undefined;
    for (const send of early) send();
  }

  /** Replaces the numbers of handles by their proxies. */
  receive(parameters: readonly NamedSchema[], values: readonly unknown[]): unknown[] {
    return replaceHandles(parameters, values, (value, handle) =>
      typeof value === "number" ? this.#proxyOf(value, handle) : value,
    );
  }

  /** Passes the events of an object to the application's listeners. */
  redirectEvents(object: object): void {
    if (!(object instanceof EventEmitter)) return;
    const emit = (...values: readonly unknown[]): boolean => {
      this.#post("tell", { target: EMITTER, path: ["emit"], values: this.#packing.wrap(values) });
      return true;
    };
    Object.defineProperty(object, "emit", { value: emit, writable: true, configurable: true });
  }

  ask(
    target: ObjectUse["target"],
    path: readonly string[],
    values: readonly unknown[],
    isVoid = false,
  ): PromiseLike<unknown> | undefined {
    const use = { target, path, values: this.#packing.wrap(values), ...(isVoid && { isVoid }) };
    return this.#link.send("ask", use) as PromiseLike<unknown> | undefined;
  }

  /**
   * Returns a stand-in for a sink, whose properties and results are further ones. As with `sink`, no use of it throws.
   *
   * @param root Is kept alive by everything that was derived from it.
   */
  sinkAt(target: number, path: readonly string[] = [], root: object = {}): object {
    const call = (...values: readonly unknown[]): object => {
      // The copy of `log.info.bind(log)` would lack its receiver.
      if (path.at(-1) === "bind" && values.length === 1 && typeof values[0] === "function")
        return this.sinkAt(target, path.slice(0, -1), root);
      const [result, holder] = [this.#numberResult(), {}];
      this.#postToSink("tell", { target, path, result }, values);
      this.#collected.register(holder, result);
      return this.sinkAt(result, [], holder);
    };
    return new Proxy(call, {
      get: (_, name) => {
        if (name === Symbol.toPrimitive) return () => "[sink]";
        return typeof name === "symbol" || name === "then" ? undefined : this.sinkAt(target, [...path, name], root);
      },
      set: (_, name, value) => (this.#postToSink("set", { target, path: [...path, String(name)] }, [value]), true),
    });
  }

  /** Passes on the calls of one method of a sink, whose results no code uses. */
  sinkMethod(target: number, name: string): (...values: readonly unknown[]) => void {
    return (...values) =>
      this.#post("tell", { target, path: [name], values: { packed: this.#packing.pack(values, "flatten") } });
  }

  /** No other thread chooses the same number. */
  #numberResult(): number {
    return -(++this.#results * this.#link.instances + this.#link.instance);
  }

  #postToSink(kind: "tell" | "set", at: Omit<ObjectUse, "values">, values: readonly unknown[]): void {
    this.#reporting(() => {
      const packed = this.#packing.pack(values, "flatten");
      // The outbox would fail the activation.
      if (packed.length > MAX_PAYLOAD_BYTES / 2) throw new RangeError("A sink's arguments are too large to be sent.");
      const use = { ...at, values: { packed } };
      const mustWait = this.#early === undefined && this.#link.isBusy();
      if (mustWait) inEmptyContext(() => nextTurn(() => this.#reporting(() => this.#post(kind, use))));
      else this.#post(kind, use);
    });
  }

  /** Makes a call through the sink of a handle. A broadcast makes many, so simple data takes the codec. */
  #tell(target: number, path: readonly string[], values: readonly unknown[]): void {
    if (this.#link.isBusy() || !isSimpleData(values)) this.#postToSink("tell", { target, path }, copyForSink(values));
    else this.#post("tell", { target, path, values: this.#packing.wrap(values) });
  }

  #reporting(work: () => void): void {
    try {
      work();
    } catch (error) {
      this.#link.report(error);
    }
  }

  #proxyOf(number: number, type: HandleSchema): object {
    const known = this.#handles.get(number);
    const alive = known?.proxy.deref();
    const asked = known?.asked ?? new Set<string>();
    for (const name in type) if (type[name] === "promise") asked.add(name);
    if (known !== undefined && alive !== undefined) {
      known.receipts++;
      return alive;
    }
    const proxy = this.#createProxy(number, asked);
    const received: Received = { number, proxy: new WeakRef(proxy), asked, receipts: 1 };
    this.#handles.set(number, received);
    this.#collected.register(proxy, received);
    return proxy;
  }

  #createProxy(target: number, asked: ReadonlySet<string>): object {
    const create = (methodOf: (path: string[], name: string) => object, owner?: object): object => {
      const proxy = Object.defineProperty(isFunctionHandle(target) ? methodOf([], "") : {}, BOUND, { value: true });
      // The application forgets the object with its proxy, and code may keep only the sink, or only a method.
      const keeping = (holder: object): object => Object.defineProperty(holder, OWNER, { value: owner ?? proxy });
      for (const name of this.#methods)
        if (name !== "") Object.defineProperty(proxy, name, { value: keeping(methodOf([name], name)) });
      return Object.freeze(keeping(proxy));
    };
    const proxy = create(
      (path, name) =>
        (...values: unknown[]) =>
          this.ask(target, path, values, !asked.has(name)),
    );
    declareSink(
      proxy,
      create(
        (path) =>
          (...values: unknown[]) =>
            this.#tell(target, path, values),
        proxy,
      ),
    );
    return proxy;
  }

  #release(held: Received | number): void {
    if (typeof held !== "number" && this.#handles.get(held.number) === held) this.#handles.delete(held.number);
    const count = this.#released.push(typeof held === "number" ? [held, 1] : [held.number, held.receipts]);
    if (count === 1) inEmptyContext(() => nextTurn(() => this.#sendReleases()));
  }

  #sendReleases(): void {
    const released = this.#released;
    this.#released = [];
    for (let start = 0; start < released.length; start += RELEASES_PER_MESSAGE)
      this.#post("release", released.slice(start, start + RELEASES_PER_MESSAGE));
  }

  #post(method: Exclude<keyof ApplicationPort, "ask">, payload: ObjectUse | readonly HandleRelease[]): void {
    if (this.#early === undefined) this.#link.send(method, payload);
    else this.#early.push(() => this.#link.send(method, payload));
  }
}
