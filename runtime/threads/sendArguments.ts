/**
 * Turns the arguments of a call on threads into those of its messages.
 *
 *     await tables.sit("t1", socket); // the socket stays here, and its number is sent
 */
import type { PartsByName, PlainParameter } from "../../decorators/plainService.ts";
import { holdsHandles } from "../../decorators/schemaTests.ts";
import { gatherRest, replaceHandles } from "../../decorators/serviceArguments.ts";
import { NotSent } from "../client/notSent.ts";
import { hasIdentity } from "../state/constants/moduleConstant.ts";
import { describeError } from "../system/errors.ts";
import { joinPath, printKey } from "../wire/codec/payloadError.ts";
import { isObject, kindOf } from "../wire/codec/plainData.ts";
import type { ApplicationObjects } from "./applicationObjects.ts";
import type { ServiceCall } from "./serviceMethods.ts";

export interface ArgumentContext {
  readonly objects: ApplicationObjects;
  /** Says which state the calls of the handle at an index may carry. */
  readonly callsOf: (index: number) => PartsByName | undefined;
}

/**
 * Returns the function that replaces the handles among some arguments, if there can be any. It throws a `TypeError` for a
 * handle that is a primitive.
 *
 * @param messages The number of messages that will carry the result.
 */
export function converterOf(
  parameters: readonly PlainParameter[],
  { objects, callsOf }: ArgumentContext,
  messages: number,
): ((values: readonly unknown[]) => unknown[]) | undefined {
  if (!parameters.some(holdsHandles)) return undefined;
  const calls = parameters.map((_, index) => callsOf(index));
  const lend = (value: unknown, _: unknown, index: number): unknown =>
    hasIdentity(value) ? objects.lend(value, messages, calls[index]) : value;
  return (values) => replaceHandles(parameters, replaceHandles(parameters, values, requireHandle), lend);
}

type Callable = (...values: unknown[]) => unknown;

const members = new WeakMap<object, Map<Callable, Callable>>();

/** A function that cannot tell its receiver keeps its identity, so that a method can remove a listener. */
function asMemberOf(record: object, member: Callable): Callable {
  if (!Function.prototype.toString.call(member).includes("this")) return member;
  return members.getOrInsertComputed(record, () => new Map()).getOrInsertComputed(member, () => member.bind(record));
}

function requireHandle(value: unknown, _: unknown, __: number, name: string, record?: object): unknown {
  if (typeof value === "function" && record !== undefined) return asMemberOf(record, value as Callable);
  if (hasIdentity(value) || value === undefined || value === null) return value;
  throw new TypeError(`${name} must be an object or a function, not a ${typeof value}`);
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
  const hasRest = parameters.at(-1)?.isRest === true;
  if (convert === undefined) return hasRest ? (...given) => send(...gatherRest(parameters, given)) : send;
  return async (...given) => {
    let values: readonly unknown[];
    try {
      values = convert(hasRest ? gatherRest(parameters, given) : given);
    } catch (cause) {
      throw new NotSent(`${name} was not sent: ${describeError(cause).message.replace(/\.$/, "")}.`, { cause });
    }
    try {
      return await send(...values);
    } catch (error) {
      if (error instanceof NotSent)
        replaceHandles(parameters, values, (number) => context.objects.release([[number as number, messages]]));
      throw error;
    }
  };
}

/**
 * Wraps a method of a hosted service that may change what it receives. Its analysis, its forwards and its log take the
 * arguments for a tree, so a write through one path would not show through another.
 */
export function refusingAliases(name: string, parameters: readonly PlainParameter[], send: ServiceCall): ServiceCall {
  return (...values) => {
    const alias = values.some(isObject) ? findAlias(values, parameters) : undefined;
    if (alias === undefined) return send(...values);
    const help = "A hosted service would change only one of the two. Pass the object once, or pass a copy.";
    return Promise.reject(new NotSent(`${name} was not sent: ${alias} are one object. ${help}`));
  };
}

/** An object, and the way to it. */
type Place = readonly [object: object, holder: Place | undefined, key: unknown];

/** Names two paths to one object. A typed array counts, and a date does not, because hosted code cannot change one. */
function findAlias(values: readonly unknown[], parameters: readonly PlainParameter[]): string | undefined {
  const places = new Map<object, Place>();
  const pathOf = ([, holder, key]: Place): string => {
    if (holder === undefined) return parameters[key as number]?.name ?? "payload";
    if (holder[0] instanceof Map) return `${pathOf(holder)}.get(${printKey(key)})`;
    return typeof key === "string" ? joinPath(pathOf(holder), key) : `${pathOf(holder)}[${String(key)}]`;
  };
  let alias: string | undefined;
  const visit = (value: unknown, holder: Place | undefined, key: unknown): void => {
    if (!isObject(value) || value instanceof Date) return;
    const [place, known] = [[value, holder, key] as const, places.get(value)];
    if (known === undefined) places.set(value, place);
    else alias ??= `${pathOf(known)} and ${pathOf(place)}`;
  };
  for (const [index, value] of values.slice(0, Math.max(parameters.length, 1)).entries())
    if (parameters[index]?.handle === undefined) visit(value, undefined, index);
  for (const [object, place] of places) {
    if (alias !== undefined) break;
    if (object instanceof Map || Array.isArray(object)) object.forEach((part: unknown, key) => visit(part, place, key));
    else if (kindOf(object) === "record") for (const key in object) visit(object[key as keyof object], place, key);
  }
  return alias;
}
