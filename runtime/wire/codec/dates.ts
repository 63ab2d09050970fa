/**
 * Dates are values: a received or stored one cannot change, because nothing would observe or undo that.
 *
 *     @On() book(m: { at: Date }) {
 *       new Date(m.at).setHours(0); // permitted, because it changes a copy
 *       m.at.setHours(0);           // would throw, if `m.at` is frozen
 *     }
 */
import { types } from "node:util";

/** Tag 1 of RFC 8949: the seconds since the epoch. */
export const TAG_DATE = 1;

/** The key under which the undo log reports the time of a date. */
export const TIME = "time";

export const isDate: (value: unknown) => value is Date = types.isDate;

function refuse(): never {
  throw new TypeError("A Date in a message or in the state cannot be changed. Change a copy: new Date(date).");
}

const setters = Object.getOwnPropertyNames(Date.prototype).filter((name) => name.startsWith("set"));
const FROZEN = Object.create(
  Date.prototype,
  Object.fromEntries(setters.map((name) => [name, { value: refuse }])),
) as object;

export function isFrozenDate(value: object): value is Date {
  return Object.getPrototypeOf(value) === FROZEN;
}

/** Disables the setters of a date, in place. */
export function freezeDate(date: Date): Date {
  if (Object.getPrototypeOf(date) !== FROZEN) Reflect.setPrototypeOf(date, FROZEN);
  return date;
}

/** Rounds the fraction separately, which recovers every millisecond in the range of a date. */
export function dateOfSeconds(seconds: number): Date {
  const whole = Math.trunc(seconds);
  return new Date(whole * 1000 + Math.round((seconds - whole) * 1000));
}
