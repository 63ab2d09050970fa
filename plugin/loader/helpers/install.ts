/**
 * Adds the functions that bound modules call as `$riven().name(…)` to the object of decorators/ambient.ts. A bound module
 * can import nothing from Riven, so `npm run generate -- helpers` compiles this folder into a text that follows each one.
 */
import { ambient } from "../../../decorators/ambient.ts";
import { asyncHelpers } from "./asyncCalls.ts";
import { AsyncLoop } from "./asyncLoops.ts";
import { stateHelpers } from "./hiddenState.ts";
import { moduleHelpers } from "./loadedModules.ts";
import { wrap } from "./wrap.ts";

/** Naming a class puts it in V8's dictionary mode, which slows `instanceof`. Enumerating an heir of the class ends that mode. */
function name(target: { readonly name: string }, value: string): object {
  if (target.name === value) return target;
  Object.defineProperty(target, "name", { value, configurable: true });
  for (const _ in Object.create(target));
  return target;
}

/** Tells the running host what the callback of a timer can reach; see ../binding/listCaptures.ts. */
function capture(callback: object, captures: () => unknown): object {
  (ambient.scope as { rivenCaptures?: WeakMap<object, unknown> }).rivenCaptures?.set(callback, captures);
  return callback;
}

Object.assign(ambient, asyncHelpers, stateHelpers, moduleHelpers, { name, capture, wrap, loop: () => new AsyncLoop() });
ambient.isLoaded = true;
ambient.boundModules = [];
