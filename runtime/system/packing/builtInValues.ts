/** The built-in classes whose instances are no plain data, but are determined by a few primitives. */
/// <reference lib="esnext.temporal" />
import { isRawJson, rawJson } from "../../wire/codec/plainData.ts";

interface BuiltInValue {
  /** The value of `Symbol.toStringTag`, or its equivalent. Unlike a prototype, it is the same in every realm. */
  readonly tag: string;
  readonly partsOf: (value: never) => readonly unknown[];
  readonly create: (...parts: never[]) => object;
}

/** The text of a duration would balance 1,500 milliseconds to a second and a half. */
const UNITS = "years months weeks days hours minutes seconds milliseconds microseconds nanoseconds".split(" ");

/** With its calendar, the text also has the reference day of a month. */
function byText(name: "Instant" | "PlainDate" | "PlainDateTime" | "PlainMonthDay" | "PlainTime" | "PlainYearMonth") {
  return {
    tag: `Temporal.${name}`,
    partsOf: (value: Temporal.PlainDate) => [value.toString({ calendarName: "always" })],
    create: (text: string) => Temporal[name].from(text),
  };
}

export const BUILT_IN_VALUES: readonly BuiltInValue[] = [
  ...(["Instant", "PlainDate", "PlainDateTime", "PlainMonthDay", "PlainTime", "PlainYearMonth"] as const).map(byText),
  {
    tag: "Temporal.ZonedDateTime",
    partsOf: (value: Temporal.ZonedDateTime) => [value.epochNanoseconds, value.timeZoneId, value.calendarId],
    create: (time: bigint, zone: string, calendar: string) => new Temporal.ZonedDateTime(time, zone, calendar),
  },
  {
    tag: "Temporal.Duration",
    partsOf: (value: Temporal.Duration) => UNITS.map((unit): unknown => Reflect.get(value, unit)),
    create: (...counts: number[]) => new Temporal.Duration(...counts),
  },
  {
    tag: "RegExp",
    partsOf: ({ source, flags, lastIndex }: RegExp) => [source, flags, lastIndex],
    create: (source: string, flags: string, lastIndex: number) =>
      Object.assign(new RegExp(source, flags), { lastIndex }),
  },
  { tag: "URL", partsOf: ({ href }: URL) => [href], create: (href: string) => new URL(href) },
  {
    tag: "URLSearchParams",
    partsOf: (query: URLSearchParams) => [[...query]],
    create: (pairs: [string, string][]) => new URLSearchParams(pairs),
  },
  {
    tag: "ArrayBuffer",
    partsOf: (buffer: ArrayBuffer) => [new Uint8Array(buffer)],
    create: (bytes: Uint8Array) => bytes.buffer,
  },
  {
    tag: "DataView",
    partsOf: ({ buffer, byteOffset, byteLength }: DataView) => [new Uint8Array(buffer), byteOffset, byteLength],
    create: (bytes: Uint8Array, offset: number, length: number) => new DataView(bytes.buffer, offset, length),
  },
  { tag: "raw JSON", partsOf: ({ rawJSON }: { readonly rawJSON: string }) => [rawJSON], create: rawJson },
];

const INDEXES = new Map(BUILT_IN_VALUES.map(({ tag }, index) => [`[object ${tag}]`, index]));

/** Returns the index of a value's class. An instance of a subclass has none. */
export function findBuiltIn(value: object): number | undefined {
  if (isRawJson(value)) return INDEXES.get("[object raw JSON]");
  const index = INDEXES.get(Object.prototype.toString.call(value));
  const base = index === undefined ? null : Reflect.getPrototypeOf(Reflect.getPrototypeOf(value) ?? {});
  return base !== null && Reflect.getPrototypeOf(base) === null ? index : undefined;
}
