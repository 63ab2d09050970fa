/**
 * Turns the arguments of a call on threads into those of its messages.
 *
 *     await tables.sit("t1", socket);         // the socket stays here, and its number is sent
 *     await tabs.charge("ada", new Money(5)); // the instance is packed with its class
 *     await game.lobby();                     // each partition gets the call, and the first replies
 */
import { isMap, isSet } from "node:util/types";
import type { PlainMethod, PlainParameter, PlainService, StateParts } from "../../decorators/plainService.ts";
import type { Definitions } from "../../decorators/schema.ts";
import { NotSent } from "../client/notSent.ts";
import { createValidator } from "../schema/findMismatch.ts";
import { printMismatch } from "../schema/printMismatch.ts";
import { hasIdentity } from "../state/constants/moduleConstant.ts";
import { describeError } from "../system/errors.ts";
import type { Packing } from "../system/packing.ts";
import { evaluateKey, leadingOf, spansKeys } from "../system/plainSystem.ts";
import { partitionOf } from "../wire/routing/partitionOf.ts";
import type { ApplicationObjects } from "./applicationObjects.ts";

export type ServiceCall = (...values: readonly unknown[]) => Promise<unknown>;

export interface ArgumentContext {
  readonly objects: ApplicationObjects;
  readonly packing: Packing;
  readonly definitions: Definitions;
  readonly partitions: number;
}

/**
 * Returns the function that replaces the handles and instances among some arguments, if there can be any. It throws a
 * `TypeError` for an argument that lacks its type.
 *
 * @param messages The number of messages that will carry the result.
 */
export function converterOf(
  parameters: readonly PlainParameter[],
  { objects, packing, definitions }: ArgumentContext,
  messages: number,
): ((values: readonly unknown[]) => unknown[]) | undefined {
  if (parameters.every(({ handle, holdsInstances }) => (handle ?? holdsInstances) === undefined)) return undefined;
  const checks = parameters.map(({ name, schema, optional, handle, holdsInstances }) => {
    const validate = holdsInstances && createValidator(schema, definitions, "argument");
    return (value: unknown): unknown => {
      const isAbsent = value === undefined || value === null;
      if (handle !== undefined && !hasIdentity(value) && !isAbsent)
        throw new TypeError(`${name} must be an object or a function, not a ${typeof value}`);
      const mismatch = value === undefined && optional === true ? undefined : validate?.(value);
      if (mismatch !== undefined) throw new TypeError(printMismatch(name, mismatch));
      return validate === undefined ? value : packing.pack(value);
    };
  });
  return (values) =>
    checks
      .map((check, index) => check(values[index]))
      .map((value, index) => (parameters[index]?.handle && hasIdentity(value) ? objects.lend(value, messages) : value));
}

/** Wraps a method of a service, unless its arguments are sent as they are. */
export function sendingHandles(
  name: string,
  parameters: readonly PlainParameter[],
  context: ArgumentContext,
  send: (converted: readonly unknown[], given: readonly unknown[]) => Promise<unknown>,
  messages = 1,
): ServiceCall {
  const convert = converterOf(parameters, context, messages);
  if (convert === undefined) return (...values) => send(values, values);
  return async (...given) => {
    let values: readonly unknown[];
    try {
      values = convert(given);
    } catch (cause) {
      throw new NotSent(`${name} was not sent: ${describeError(cause).message.replace(/\.$/, "")}.`, { cause });
    }
    try {
      return await send(values, given);
    } catch (error) {
      const lent = values.filter((_, index) => parameters[index]?.handle !== undefined);
      if (error instanceof NotSent) context.objects.release(lent.map((number) => [number as number, messages]));
      throw error;
    }
  };
}

/** @param withoutDeadline The same as `call`, without a deadline. A partition that skipped its part would keep the first waiting. */
export function plainCall(
  service: PlainService,
  name: string,
  context: ArgumentContext,
  call: ServiceCall,
  withoutDeadline: ServiceCall,
): ServiceCall {
  const method = service.methods[name] as PlainMethod;
  const { parameters, route, state } = method;
  const leading = leadingOf(service, method);
  const keys = spansKeys(method) ? keyOfEach(context.partitions) : undefined;
  const send = (values: readonly unknown[], given: readonly unknown[]): Promise<unknown> => {
    if (leading.length === 0) return call(...values);
    const time = process.uptime();
    if (leading.length === 1) return call(time, ...values);
    if (route.kind === "key") {
      const named = Object.fromEntries(parameters.map((parameter, index) => [parameter.name, given[index]]));
      return call(evaluateKey(route.key, named), time, ...values);
    }
    const [first, ...others] = keys ?? [];
    const reply = call(first, time, ...values);
    // The events of a thread arrive before its reply. These fail only for a reason that fails the first too.
    const ends = Promise.allSettled(others.map((key) => withoutDeadline(key, time, ...values)));
    return reply.then((value) => ends.then(() => value));
  };
  const sendAll = sendingHandles(name, parameters, context, send, keys?.length);
  if (state === undefined) return sendAll;
  return (...values) => sendAll(...values).then((result) => (freezeParts(result, state), result));
}

/** Finds a key of each partition. */
function keyOfEach(partitions: number): readonly string[] {
  return Array.from({ length: partitions }, (_, partition) => {
    let key = 0;
    while (partitionOf(String(key), partitions) !== partition) key++;
    return String(key);
  });
}

function freezeParts(value: unknown, parts: StateParts): void {
  if (!hasIdentity(value) || ArrayBuffer.isView(value)) return;
  if (parts === true) return freezeDeeply(value);
  for (const [name, inner] of parts)
    for (const part of name === null ? partsOf(value) : [Object.getOwnPropertyDescriptor(value, name)?.value])
      freezeParts(part, inner);
}

function partsOf(value: object): readonly unknown[] {
  if (isMap(value)) return [...value.keys(), ...value.values()];
  return isSet(value) ? [...value] : Object.values(value);
}

function freezeDeeply(root: object): void {
  const values = [root];
  for (const value of values) {
    // A copy has no frozen object but those that have been visited.
    if (ArrayBuffer.isView(value) || !Object.isExtensible(value)) continue;
    for (const part of partsOf(value)) if (hasIdentity(part)) values.push(part);
    // Freezing does not cover the entries of a collection.
    if (isMap(value) || isSet(value))
      for (const name of WRITING_METHODS) if (name in value) Object.defineProperty(value, name, { value: refuseWrite });
    Object.freeze(value);
  }
}

const WRITING_METHODS = ["add", "set", "delete", "clear", "getOrInsert", "getOrInsertComputed"];

function refuseWrite(): never {
  throw new TypeError("This is a copy of a service's state, so the change would be lost. Make it in a method.");
}
