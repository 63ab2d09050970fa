/**
 * The one-shot timers of a component, as in `this.timers.retry.set(100)` for the handler `@After("retry")`. Changes are
 * collected until the activation ends, so that one which is undone sets no timer.
 */
import { BOUND } from "../../../decorators/binding.ts";
import type { TimerChange } from "../../host/interfaces/asyncPart.ts";
import type { HostScope } from "../../host/scope/hostScope.ts";
import type { Cause } from "../../wire/cause.ts";

type OnChange = (timer: string, key: string | undefined) => void;

type Change = TimerChange & { readonly cause: Cause | undefined };

export class OneShotTimers {
  readonly #scope: HostScope;
  readonly #onChange: OnChange;
  /** The changes of the running activation, if any. */
  #changes: Change[] | undefined;
  /** The cause of the code that has last set each pending timer, by handler and key. */
  readonly #causes = new Map<string, Map<string | undefined, Cause>>();
  #running = false;

  constructor(scope: HostScope, onChange: OnChange) {
    this.#scope = scope;
    this.#onChange = onChange;
  }

  /**
   * Creates the object that `timers()` returns.
   *
   * @param handlers Maps timer names to their `@After` handlers, or to undefined for timers of other components.
   */
  bind(role: string, handlers: ReadonlyMap<string, string | undefined>): object {
    // Proxies are slow, so this one is the prototype and only unknown names reach it.
    const others = new Proxy(Object.freeze({ [BOUND]: true }), {
      get: (target, name): unknown => {
        if (typeof name === "symbol") return Reflect.get(target, name);
        return fail(`${role} sets the timer ${name}, but no method is marked @After("${name}").`);
      },
    });
    const timers = Object.create(others) as object;
    for (const [timer, handler] of handlers) {
      Object.defineProperty(timers, timer, { value: this.#timer(role, timer, handler) });
    }
    return Object.freeze(timers);
  }

  begin(): void {
    this.#running = true;
  }

  /** Ends an activation that commits, and returns its changes if it has any. */
  takeChanges(): readonly TimerChange[] | undefined {
    const changes = this.#changes;
    this.rollback();
    if (changes !== undefined) for (const change of changes) this.#keepCause(change);
    return changes;
  }

  /** Hands over the cause of a timer that expires. */
  takeCause(handler: string, key: string | undefined): Cause | undefined {
    const causes = this.#causes.get(handler);
    const cause = causes?.get(key);
    causes?.delete(key);
    return cause;
  }

  #keepCause({ handler, key, cause }: Change): void {
    if (this.#causes.size > 0) this.takeCause(handler, key)?.release();
    if (cause === undefined) return;
    const causes = this.#causes.get(handler) ?? new Map<string | undefined, Cause>();
    this.#causes.set(handler, causes.set(key, cause));
  }

  rollback(): void {
    this.#running = false;
    this.#changes = undefined;
  }

  #timer(role: string, timer: string, handler: string | undefined): object {
    const name = `${role}'s timer ${timer}`;
    const change = (key: string | undefined, milliseconds: number | undefined): void => {
      if (!this.#running) fail(`${name} was set or cleared outside a handler.`);
      this.#onChange(timer, key);
      if (handler === undefined) fail(`${name} belongs to another component of the node.`);
      const cause = milliseconds === undefined ? undefined : this.#scope.cause?.hold();
      const made: Change = { handler, key, milliseconds, cause };
      // A push would allocate room for 17 changes, and most activations make one or two.
      if (this.#changes === undefined) this.#changes = [made];
      else this.#changes.push(made);
    };
    return Object.freeze({
      set: (milliseconds: number, key?: string) => {
        // No delay is an error, as with `setTimeout`: the rules rely on `set` never throwing.
        const delay = milliseconds > 0 ? milliseconds : 0;
        change(key, delay === Infinity ? undefined : delay);
      },
      clear: (key?: string) => {
        change(key, undefined);
      },
    });
  }
}

function fail(message: string): never {
  throw new Error(message);
}
