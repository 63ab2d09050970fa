/**
 * `riven/ahead`: the runtime of `@Ahead`. An application needs only {@link statistics}. The compiler adds the calls of
 * the other functions to the modules that use `Ahead` and `pure`.
 *
 * @module riven/ahead
 */
import { fileURLToPath } from "node:url";
import type { PureComponent } from "../../decorators/ahead.ts";
import type { PureFunction } from "../../decorators/ambient.ts";
import { callerFile } from "../../decorators/callerFile.ts";
import type { AnyFunction, DelayedHandler } from "../ahead/callQueue.ts";
import { HandlerHistory } from "../ahead/handlerHistory.ts";
import { addFunction, addHandler, pool, queue, readStatistics } from "../ahead/inPlace.ts";
import { currentPrediction, type CallPrediction } from "../ahead/prediction.ts";
import { ServiceLookahead, type WrittenPredictors } from "../ahead/serviceLookahead.ts";
import type { AheadStatistics } from "../ahead/statistics.ts";
import { OPEN_LOOKAHEAD, type LookaheadSource } from "../host/interfaces/lookahead.ts";

export type { AheadStatistics };

/**
 * Tells whether `@Ahead` is active on this thread, and how often its predictions have hit. With `NODE_DEBUG=riven`, a
 * program prints the same every ten seconds, and at its end.
 *
 * @example
 * for (const { name, hits, misses } of statistics().functions) console.log(name, hits / (hits + misses));
 */
export function statistics(): AheadStatistics {
  return readStatistics();
}

/**
 * Returns the active form of `Ahead` for one handler. Only generated code calls this.
 *
 * @example
 * class Tally { @(activate(Ahead, "Tally.onVote", false)(predictor)) onVote(vote: Vote): void {} }
 */
export function activate<Marker>(_marker: Marker, name: string, returnsPromise: boolean): Marker {
  addHandler(name);
  function marker(predictor?: AnyFunction, handler?: AnyFunction): unknown {
    const delay = (plain: AnyFunction): AnyFunction =>
      delayed({ name, returnsPromise, predictor, handler: plain, history: new HandlerHistory() });
    if (handler !== undefined) return delay(handler);
    // A standard decorator gets the method, and a legacy one its descriptor.
    return (method: AnyFunction, _context: unknown, descriptor?: PropertyDescriptor): unknown =>
      descriptor === undefined ? delay(method) : { ...descriptor, value: delay(descriptor.value as AnyFunction) };
  }
  return marker as Marker;
}

function delayed(target: DelayedHandler): AnyFunction {
  function wrapper(this: unknown, ...args: unknown[]): unknown {
    return queue.call(target, this, args);
  }
  const { name, length } = target.handler;
  // Another decorator may have stored metadata on the handler, which `reflect-metadata` also looks for in a prototype.
  Reflect.setPrototypeOf(wrapper, target.handler);
  return Object.defineProperties(wrapper, { name: { value: name }, length: { value: length } });
}

/**
 * Returns the active form of the option `ahead` of a service. Only generated code calls this.
 *
 * @example
 * @Service({ ahead: activateService({ append: (text) => digest(text) }, "Chain", ["append"]) }) class Chain {}
 */
export function activateService<Option>(written: Option, name: string, methods: readonly string[]): Option {
  const source: LookaheadSource = {
    [OPEN_LOOKAHEAD](host) {
      for (const method of methods) addHandler(`${name}.${method}`);
      pool.size = host.threads ?? pool.size;
      return new ServiceLookahead(written as WrittenPredictors, methods, host);
    },
  };
  return source as Option;
}

/**
 * Lets workers compute a `pure` function, and returns it. Only generated code calls this.
 *
 * @example
 * const isSigned = attach(pure(verifyVote), "isSigned", false, { program: "H4sIAAAA…", imports: [], worker: "H4sI…" });
 */
export function attach<Pure>(declared: Pure, name: string, isAsync: boolean, component: PureComponent): Pure {
  const caller = callerFile(attach) ?? process.execPath;
  addFunction(
    declared as PureFunction,
    name,
    isAsync,
    component,
    caller.startsWith("file:") ? fileURLToPath(caller) : caller,
  );
  return declared;
}

/**
 * Returns the prediction that a predictor's first statement belongs to. Only generated code calls this.
 *
 * @example
 * const $prediction = prediction();
 */
export function prediction(): Pick<CallPrediction, "bind" | "proceed" | "track"> {
  return currentPrediction() as CallPrediction;
}
