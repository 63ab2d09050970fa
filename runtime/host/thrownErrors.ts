/**
 * Prepares the errors of handlers for logs and reports, which read them after their activation has ended.
 *
 *     throw new Error("full");                          // is reported as it is
 *     throw { toString: () => String(this.count++) };   // is copied, because printing it would change the state
 */
import { descriptorOf } from "../../decorators/metadata.ts";
import { ERROR_CODES } from "../../decorators/conventions.ts";
import { rawOf } from "../state/membraneViews.ts";
import type { ActivationFailure, DeadLetter } from "./interfaces/step.ts";
import { printInstance, printLogical } from "../wire/address.ts";
import { describeHandler } from "../wire/reservedHandlers.ts";
import { describeError } from "../system/errors.ts";

const LANGUAGE_ERRORS: readonly ErrorConstructor[] = [TypeError, RangeError, ReferenceError, SyntaxError];

/**
 * Returns a thrown value if printing it neither runs the author's code nor reads the state, and otherwise an error with
 * its data.
 */
export function printableError(error: unknown): unknown {
  if (Object(error) !== error) return error;
  const raw = rawOf(error as object) ?? (error as object);
  const isPrimitive = (name: string): boolean => {
    // V8 keeps the stack behind an accessor of its own.
    if (name === "stack" && Error.isError(raw) && Object.hasOwn(raw, name)) return true;
    const property = descriptorOf(raw, name) ?? { value: undefined };
    return "value" in property && Object(property.value) !== property.value;
  };
  // V8 formats the stack when it is first read, from the name and the message.
  const names = [
    "name",
    "message",
    ...ERROR_CODES,
    ...(isPrimitive("name") && isPrimitive("message") ? ["stack"] : []),
  ];
  const toText = descriptorOf(raw, "toString")?.value;
  const isOrdinary = toText === Error.prototype.toString || toText === Object.prototype.toString;
  const printsWithoutUserCode = isOrdinary && !(Symbol.toPrimitive in raw);
  if (raw === error && printsWithoutUserCode && names.every(isPrimitive)) return error;
  const copy = Object.assign(new (LANGUAGE_ERRORS.find((kind) => raw instanceof kind) ?? Error)(), {
    stack: undefined,
  });
  for (const name of names) if (name in raw && isPrimitive(name)) Reflect.set(copy, name, Reflect.get(raw, name));
  return copy;
}

/** Tests for the error of an exhausted stack, to which V8 gives no code. It runs no getter of the author's. */
export function isStackOverflow(error: unknown): boolean {
  return Error.isError(error) && descriptorOf(error, "message")?.value === "Maximum call stack size exceeded";
}

/**
 * Tests for an error by which a handler says no to a request. The language's own errors are bugs, whose stacks matter.
 */
export function isRefusal({ error, isAnswered }: ActivationFailure): boolean {
  return isAnswered === true && !LANGUAGE_ERRORS.some((kind) => error instanceof kind);
}

export function describeFailure(failure: ActivationFailure): string {
  const { instance, handler, error, isRolledBack, isAnswered } = failure;
  const subject = `${printInstance(instance)}: ${describeHandler(handler)}`;
  const { name, message } = describeError(error);
  // An object that only implements `Error` converts to `[object Object]`.
  const text =
    error instanceof Error || message === "" || Object(error) !== error ? String(error) : `${name}: ${message}`;
  if (isRefusal(failure)) return `${subject} rejected a request${isRolledBack ? ", and was rolled back" : ""}. ${text}`;
  let detail = text;
  if (error instanceof Error) detail = typeof error.stack === "string" ? error.stack : error.message;
  const outcome = isRolledBack
    ? `failed, was rolled back and sent ${isAnswered === true ? "only its error" : "nothing"}`
    : "failed, and its earlier effects stand";
  return `${subject} ${outcome}. ${detail}`;
}

export function describeDeadLetter({ instance, to, handler, reason }: DeadLetter): string {
  return `${printInstance(instance)}: dropped message ${handler} to ${printLogical(to)}, because ${reason}.`;
}

/** Explains a native promise in protocol code. */
export const NATIVE_PROMISE =
  "The handler uses a native promise, which would resume it outside an activation. If the promise comes from a library, " +
  "model that service as an external role. If it comes from your own code, load that code through Riven: with the riven " +
  "command, riven/transformer, riven/unplugin, or node --import riven/register.";
