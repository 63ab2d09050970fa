/**
 * The loader binds the clock and the timers where code names them; see tools/loader/bindModule.ts. No host runs while a module
 * loads, so a value that the module keeps is Node's own, which the library table does not describe.
 */
import type { HeapObject } from "../../domain/heap.ts";
import type { Data } from "../../domain/values.ts";
import type { Activation } from "../activation.ts";

const BOUND_BY_NAME = /^(?:Date|Promise(?:\.\w+)?|queueMicrotask|(?:set|clear)(?:Timeout|Interval|Immediate))$/;

export function nativeAlias(run: Activation, name: string): Data {
  const why = `\`${name}\` under another name, which bypasses the node's inputs and scheduler; instead, name \`${name}\` where it is used, or in an arrow function`;
  return run.foreign({ why, span: run.span, reported: false });
}

/** Describes an object that outlives the loading of the modules. */
export function keptByModule(run: Activation, object: HeapObject): readonly HeapObject[] {
  const { callee } = object;
  if (object.kind === "promise") {
    const why = "a promise that a module has created, which no handler can await; instead, create it in the role";
    run.heap.markEscaped(object, { why, span: object.createdAt ?? run.span, reported: false });
  }
  return callee?.kind === "library" && BOUND_BY_NAME.test(callee.name)
    ? nativeAlias(run, callee.name).objects
    : [object];
}

/** Names a member that the loader binds only where code writes its whole path. Inside a host, `Date` itself is bound. */
export function boundByPath({ phase }: Activation, { callee }: HeapObject): string | undefined {
  const name = callee?.kind === "library" ? callee.name : undefined;
  return name === "Math.random" || (name === "Date.now" && phase === "module") ? name : undefined;
}
