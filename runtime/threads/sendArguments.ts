/**
 * Turns the arguments of a call on threads into those of its messages.
 *
 *     await tables.sit("t1", socket);         // the socket stays here, and its number is sent
 *     await tabs.charge("ada", new Money(5)); // the instance is packed with its class
 */
import type { PartsByName, PlainParameter } from "../../decorators/plainService.ts";
import type { Definitions } from "../../decorators/schema.ts";
import { NotSent } from "../client/notSent.ts";
import { createValidator } from "../schema/findMismatch.ts";
import { printMismatch } from "../schema/printMismatch.ts";
import { hasIdentity } from "../state/constants/moduleConstant.ts";
import { describeError } from "../system/errors.ts";
import type { Packing } from "../system/packing.ts";
import type { ApplicationObjects } from "./applicationObjects.ts";
import type { ServiceCall } from "./serviceMethods.ts";

export interface ArgumentContext {
  readonly objects: ApplicationObjects;
  readonly packing: Packing;
  readonly definitions: Definitions;
  /** Says which state the calls of the handle at an index may carry. */
  readonly callsOf: (index: number) => PartsByName | undefined;
}

/**
 * Returns the function that replaces the handles and instances among some arguments, if there can be any. It throws a
 * `TypeError` for an argument that lacks its type.
 *
 * @param messages The number of messages that will carry the result.
 */
export function converterOf(
  parameters: readonly PlainParameter[],
  { objects, packing, definitions, callsOf }: ArgumentContext,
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
  const calls = parameters.map((_, index) => callsOf(index));
  return (values) =>
    checks
      .map((check, index) => check(values[index]))
      .map((value, index) =>
        parameters[index]?.handle && hasIdentity(value) ? objects.lend(value, messages, calls[index]) : value,
      );
}

/** Wraps a method of a service, unless its arguments are sent as they are. */
export function sendingHandles(
  name: string,
  parameters: readonly PlainParameter[],
  context: ArgumentContext,
  send: ServiceCall,
  messages = 1,
): ServiceCall {
  const convert = converterOf(parameters, context, messages);
  if (convert === undefined) return send;
  return async (...given) => {
    let values: readonly unknown[];
    try {
      values = convert(given);
    } catch (cause) {
      throw new NotSent(`${name} was not sent: ${describeError(cause).message.replace(/\.$/, "")}.`, { cause });
    }
    try {
      return await send(...values);
    } catch (error) {
      const lent = values.filter((_, index) => parameters[index]?.handle !== undefined);
      if (error instanceof NotSent) context.objects.release(lent.map((number) => [number as number, messages]));
      throw error;
    }
  };
}
