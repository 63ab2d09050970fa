/** Runs the `async` functions that ../binding/lowerAsync.ts has turned into generators. */
import { ambient } from "../../../decorators/ambient.ts";

type Body = (...args: unknown[]) => Generator;

/** One call of a lowered function, which a host resumes synchronously. */
class Call {
  generator: Generator | undefined = undefined;
  /** What the generator has yielded or returned, and then what it resumes with. */
  value: unknown = undefined;
  hasFailed = false;

  constructor(
    readonly self: unknown,
    public args: unknown[] | undefined,
    readonly body: Body,
  ) {}

  fail(error: unknown): void {
    this.value = error;
    this.hasFailed = true;
  }

  /** Runs up to the next `await`. Returns false once the function has returned. */
  step(): boolean {
    const generator = (this.generator ??= this.body.apply(this.self, this.args as unknown[]));
    this.args = undefined;
    const result = this.hasFailed ? generator.throw(this.value) : generator.next(this.value);
    this.value = result.value;
    this.hasFailed = false;
    return result.done !== true;
  }
}

async function driveNatively(call: Call): Promise<unknown> {
  while (call.step()) {
    try {
      call.value = await call.value;
    } catch (error) {
      call.fail(error);
    }
  }
  return call.value;
}

const asyncPrototype = Object.getPrototypeOf(driveNatively) as object;

/** Libraries tell an `async` function from one that takes a callback by its prototype. */
function mark(lowered: object): unknown {
  return Object.setPrototypeOf(lowered, asyncPrototype);
}

/** A later member or a decorator may have replaced the lowered method of a key. */
function markMethods(keys: readonly string[], ...owners: readonly unknown[]): unknown {
  for (const owner of owners)
    for (const key of keys) {
      const method: unknown = Object.getOwnPropertyDescriptor(Object(owner), key)?.value;
      if (typeof method !== "function" || method.name !== key) continue;
      if (Function.prototype.toString.call(method).includes("__async")) Reflect.setPrototypeOf(method, asyncPrototype);
    }
  return owners[0];
}

/** Stands for the `super` of the original function. */
function forward(get: (key: PropertyKey) => unknown, set: (key: PropertyKey, value: unknown) => void): object {
  return new Proxy({}, { get: (_, key) => get(key), set: (_, key, value) => (set(key, value), true) });
}

const __async = (self: unknown, args: unknown[], body: Body, drive = driveNatively): unknown => {
  const call = new Call(self, args, body);
  if (ambient.scope === globalThis) return drive(call);
  return (ambient.scope as { rivenAsync(call: Call): unknown }).rivenAsync(call);
};

export const asyncHelpers = { mark, markMethods, forward, __async };
