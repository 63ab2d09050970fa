/** Runs the `for await` loops of lowered functions, with the steps and the ticks of ECMA-262, 14.7.5.7 and 27.1.6. */
import { ambient, boundGlobals } from "../../../decorators/ambient.ts";

type Method = (this: unknown) => unknown;

interface Step {
  readonly done?: boolean;
  readonly value?: unknown;
}

/** The application may have replaced the global. */
const NativePromise = (async () => {})().constructor as PromiseConstructor;

function checked(result: unknown): Step {
  if (Object(result) !== result) throw new TypeError(`Iterator result ${String(result)} is not an object`);
  return result as Step;
}

function fromSync(step: () => unknown): Promise<Step> {
  const Promise = ambient.scope === globalThis ? NativePromise : boundGlobals().Promise;
  try {
    const { done = false, value } = checked(step());
    return Promise.resolve(value).then((awaited) => ({ done, value: awaited }));
  } catch (error) {
    // oxlint-disable-next-line typescript/prefer-promise-reject-errors
    return Promise.reject(error);
  }
}

/** The state of one loop. It is also the iterator, of at most one element, over which the lowered loop runs. */
export class AsyncLoop {
  source: { readonly next: Method; readonly return?: Method | null } | undefined = undefined;
  pull: Method | undefined = undefined;
  element: Step | undefined = undefined;
  isSync = false;
  isLeft = false;
  hasThrown = false;

  open(iterable: { readonly [key: symbol]: unknown }): this {
    const method = iterable[Symbol.asyncIterator] ?? ((this.isSync = true), iterable[Symbol.iterator]);
    if (typeof method !== "function") throw new TypeError("The value is not async iterable");
    this.source = method.call(iterable) as NonNullable<AsyncLoop["source"]>;
    this.pull = this.source.next;
    return this;
  }

  invoke(method: Method): unknown {
    return this.isSync ? fromSync(() => method.call(this.source)) : method.call(this.source);
  }

  /** Awaits the next element, and returns whether there is one. */
  *advance(): Generator<unknown, boolean> {
    if (this.isLeft) return false;
    const result = checked(yield this.invoke(this.pull as Method));
    if (result.done) return false;
    this.element = { done: false, value: result.value };
    return true;
  }

  *close(): Generator {
    if (!this.isLeft) return;
    try {
      const method = this.source?.return ?? undefined;
      if (method !== undefined) checked(yield this.invoke(method));
      else if (this.isSync) yield;
    } catch (error) {
      if (!this.hasThrown) throw error;
    }
  }

  [Symbol.iterator](): this {
    return this;
  }

  next(): Step {
    const { element = { done: true } } = this;
    this.element = undefined;
    return element;
  }

  return(): Step {
    this.isLeft = true;
    return {};
  }
}
