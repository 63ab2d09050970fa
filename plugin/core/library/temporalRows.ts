/**
 * The rows of `Temporal`. A value never changes, and has its time zone in itself, so each member is a function of its operands.
 *
 * Exact:
 *
 *     @On() begin(m: { day: string }) { this.end = Temporal.PlainDate.from(m.day).add({ days: 30 }).toString(); }
 *
 * `Temporal.Now` has no rows, because the host does not replace it, and neither has `toLocaleString`.
 */
import { pure, rows, type NamedRows } from "./pureRows.ts";
import type { CallResult } from "./row.ts";

/** For each result, the members that return it. A result is a class, or a primitive, with `?` if it may be undefined. */
type Members = { readonly [result: string]: string };

const OF_MONTH = { number: "year month daysInYear daysInMonth monthsInYear", boolean: "inLeapYear" };
const OF_YEAR = { string: "calendarId monthCode", "string?": "era", "number?": "eraYear" };
const OF_DAY = { number: "day dayOfWeek dayOfYear daysInWeek", "number?": "weekOfYear yearOfWeek" };
const OF_TIME = { number: "hour minute second millisecond microsecond nanosecond" };
const OF_EPOCH = { number: "epochMilliseconds", bigint: "epochNanoseconds" };
const OF_DATE = [OF_YEAR, OF_MONTH, OF_DAY];
const UNITS = "years months weeks days hours minutes seconds milliseconds microseconds nanoseconds";
const OF_POINTS = { Duration: "until since", boolean: "equals" };
const TO_PLAIN = { PlainDate: "toPlainDate", PlainTime: "toPlainTime" };

const CLASSES: { readonly [name: string]: readonly [accessors: readonly Members[], methods: Members] } = {
  Instant: [[OF_EPOCH], { ...OF_POINTS, Instant: "add subtract round", ZonedDateTime: "toZonedDateTimeISO" }],
  PlainTime: [[OF_TIME], { ...OF_POINTS, PlainTime: "add subtract with round" }],
  PlainYearMonth: [
    [OF_YEAR, OF_MONTH],
    { ...OF_POINTS, PlainYearMonth: "add subtract with", PlainDate: "toPlainDate" },
  ],
  PlainMonthDay: [
    [{ string: OF_YEAR.string, number: "day" }],
    { boolean: "equals", PlainMonthDay: "with", PlainDate: "toPlainDate" },
  ],
  PlainDate: [
    OF_DATE,
    {
      ...OF_POINTS,
      PlainDate: "add subtract with withCalendar",
      PlainYearMonth: "toPlainYearMonth",
      PlainMonthDay: "toPlainMonthDay",
      PlainDateTime: "toPlainDateTime",
      ZonedDateTime: "toZonedDateTime",
    },
  ],
  PlainDateTime: [
    [...OF_DATE, OF_TIME],
    {
      ...OF_POINTS,
      ...TO_PLAIN,
      PlainDateTime: "add subtract with withCalendar withPlainTime round",
      ZonedDateTime: "toZonedDateTime",
    },
  ],
  ZonedDateTime: [
    [...OF_DATE, OF_TIME, OF_EPOCH, { string: "timeZoneId offset", number: "offsetNanoseconds" }],
    {
      ...OF_POINTS,
      ...TO_PLAIN,
      ZonedDateTime: "add subtract with withCalendar withPlainTime withTimeZone round startOfDay",
      Instant: "toInstant",
      PlainDateTime: "toPlainDateTime",
    },
  ],
  Duration: [
    [{ number: `${UNITS} sign`, boolean: "blank" }],
    { Duration: "add subtract with round negated abs", number: "total" },
  ],
};

function resultOf(name: string): readonly CallResult[] {
  if (name in CLASSES) return [{ instance: `Temporal.${name}` }];
  return name.endsWith("?") ? [name.slice(0, -1) as CallResult, "undefined"] : [name as CallResult];
}

export const TEMPORAL_ROWS: NamedRows = [
  ...rows("", "Temporal", { class: "namespace" }),
  ...Object.entries(CLASSES).flatMap(([name, [accessors, methods]]) => {
    const owner = `Temporal.${name}`;
    return [
      ...rows("", owner, { class: "namespace" }),
      ...rows("", `${owner}.from`, pure(resultOf(name))),
      ...rows("new ", owner, pure(resultOf(name))),
      ...(name === "PlainMonthDay" ? [] : rows(owner, ".compare", pure("number"))),
      ...Object.entries({ ...methods, string: "toString toJSON" }).flatMap(([result, names]) =>
        rows(`${owner}.prototype.`, names, pure(resultOf(result))),
      ),
      ...accessors
        .flatMap((members) => Object.entries(members))
        .flatMap(([result, names]) =>
          rows(
            `${owner}.prototype.`,
            names,
            pure(resultOf(result), () => true, { getter: true }),
          ),
        ),
    ];
  }),
  ...rows("Temporal.Instant.fromEpoch", "Milliseconds Nanoseconds", pure(resultOf("Instant"))),
  ...rows("Date.prototype.", "toTemporalInstant", pure(resultOf("Instant"))),
];
