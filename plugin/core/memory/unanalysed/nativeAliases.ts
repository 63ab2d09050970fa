/**
 * Decides whether a module keeps Node's own clock or scheduler under another name, which would bypass the host.
 *
 * Accepted, because the function names `Date.now` each time that a handler calls it:
 *
 *     const now = () => Date.now();
 *
 * A handler that calls this one is opaque:
 *
 *     const { now } = Date;
 *
 * The loader binds the clock and the timers where code names them; see plugin/loader/bindModule.ts. No host runs while
 * a module loads, so a value that the module keeps is Node's own, which the library table does not describe.
 */
import { SCHEDULERS } from "../../../../decorators/ambient.ts";
import type { HeapObject } from "../../domain/heap.ts";
import type { Data } from "../../domain/values.ts";
import type { Activation } from "../activation.ts";

/** Tests for a scheduler or a static member of one. A method of a prototype works on whichever object it receives. */
function schedules(name: string): boolean {
  const [owner = "", member] = name.split(".");
  return SCHEDULERS.includes(owner) && member !== "prototype";
}

export function nativeAlias(run: Activation, name: string): Data {
  const why = {
    what: `\`${name}\` under another name, which bypasses the node's inputs and scheduler`,
    fix: `name \`${name}\` where it is used, or in an arrow function`,
  };
  return run.foreign({ why, span: run.span, reported: false, ...(schedules(name) && { isNative: true }) });
}

/** Describes an object that outlives the loading of the modules. */
export function keptByModule(run: Activation, object: HeapObject): readonly HeapObject[] {
  const { callee } = object;
  if (object.kind === "promise") {
    const why = {
      what: "a promise that a module has created, which no handler can await",
      fix: "create it in the role",
    };
    run.heap.markEscaped(object, { why, span: object.createdAt ?? run.span, reported: false, isNative: true });
  }
  return callee?.kind === "library" && (schedules(callee.name) || callee.name === "Date")
    ? nativeAlias(run, callee.name).objects
    : [object];
}

/**
 * Names a member that the loader binds only where code writes its whole path. Inside a host, `Date` itself is bound.
 */
export function boundByPath({ phase }: Activation, { callee }: HeapObject): string | undefined {
  const name = callee?.kind === "library" ? callee.name : undefined;
  return name === "Math.random" || (name === "Date.now" && phase === "module") ? name : undefined;
}
