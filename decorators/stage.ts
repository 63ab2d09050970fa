/**
 * A stage is a boundary that the author draws inside a role. The decorator gives the method, in the original too, the
 * two properties that it has when another process runs it: it gets a copy of its arguments, and its caller never sees
 * its exception.
 */
import { ambient, type StageBody, type StageRunner } from "./ambient.ts";
import { isInsideNode } from "./binding.ts";
import type { MethodMarker } from "./markerTypes.ts";
import { memberName, type MemberContext } from "./metadata.ts";

/**
 * Marks a method that a plan can move to another component as a whole. It returns nothing, and takes plain data.
 *
 * A stage runs at once, inside the activation of its caller. It gets a copy of its arguments. If it throws, the exception
 * is reported like that of a handler, and the caller goes on.
 *
 * @example
 * ```ts
 * @Stage() private apply(command: Command): void {
 *   this.store.set(command.key, command.value);
 *   this.clients.at(command.client).done({ id: command.id });
 * }
 *
 * plan(Replica, { executor: { moves: ["apply"], by: "command.key", into: 3 } });
 * ```
 */
export function Stage(): MethodMarker {
  return (target: object, context: MemberContext, descriptor?: PropertyDescriptor): StageBody | undefined => {
    const isStandard = typeof context === "object";
    const body: unknown = isStandard ? context.kind === "method" && target : descriptor?.value;
    if (typeof body !== "function") throw new TypeError("@Stage belongs on a method.");
    const stage = asStage(memberName("@Stage", context), body as StageBody);
    if (descriptor === undefined) return stage;
    descriptor.value = stage;
    return undefined;
  };
}

/** Makes a host responsible for the stages of an object that it has constructed. */
export function hostStages(node: object, runner: StageRunner): void {
  (ambient.stageRunners ??= new WeakMap()).set(node, runner);
}

function asStage(name: string, body: StageBody): StageBody {
  return function (...values) {
    const runner = ambient.stageRunners?.get(this) ?? runWithoutHost;
    runner(name, body, this, values);
  };
}

/** Serves a unit test, which has constructed the role itself and calls its handlers as methods. */
const runWithoutHost: StageRunner = (name, body, receiver, values) => {
  if (isInsideNode()) throw outsideActivation(name);
  try {
    body.apply(receiver, values.map(copyOf));
  } catch (error) {
    console.error(`The stage ${name} has failed.`, error);
  }
};

/** `structuredClone` would turn a `Buffer` into a `Uint8Array`, which a message does not. */
function copyOf(value: unknown): unknown {
  if (typeof value !== "object" || value === null) return value;
  if (value instanceof Uint8Array) return Uint8Array.prototype.slice.call(value);
  if (Array.isArray(value)) return value.map(copyOf);
  if (value instanceof Map) return new Map([...value].map(([key, entry]) => [copyOf(key), copyOf(entry)]));
  if (value instanceof Set) return new Set([...value].map(copyOf));
  if (value instanceof Date || ArrayBuffer.isView(value)) return structuredClone(value);
  return Object.fromEntries(Object.entries(value).map(([property, part]) => [property, copyOf(part)]));
}

export function outsideActivation(name: string): Error {
  return new Error(
    `The stage ${name} was called outside an activation of its node. Call it from a handler or from a timer of the role. ` +
      "In place of the constructor, use an @OnStart() method.",
  );
}
