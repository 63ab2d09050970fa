/** Dates, formats, URLs, draws and functions of Node in a keyed service. */
import { removeScratchFolder } from "../../../support/fixtures.ts";
import {
  codesOf,
  COUNT,
  returning,
  expectTwins,
  expectServiceVerified,
  type Service,
  type Twins,
} from "../../../support/keyedService.ts";

afterAll(removeScratchFolder);

const dated = (date: string): Service => ({
  fields: "private readonly dates = new Map<string, Date>();",
  body: `const date = ${date}; date.setUTCDate(date.getUTCDate() + m.n); this.dates.set(m.k, date); return date.getTime();`,
});
const COPIED_DATE = dated("new Date(this.dates.get(m.k) ?? 0)");

/** Uses a value before and after a change as keys, which are equal only if the change is harmless. */
const changed = (create: string, change: string, read: string): Service => ({
  body: `const x = ${create}; const key = m.k + ${read}; ${change}; this.counts.set(key, 1); return this.counts.has(m.k + ${read});`,
});

const EXPIRY = "new Date(JSON.parse(JSON.stringify({ due: [m.n] })).due).getTime() > 0";

it.each<Twins>([
  ["a change to a copy of a date", COPIED_DATE, dated("this.dates.get(m.k) ?? new Date(0)"), "RVN315"],
  [
    "a date that changes between two keys",
    COPIED_DATE,
    changed("new Date(0)", "x.setTime(m.n)", "x.getTime()"),
    "RVN3",
  ],
  [
    "a change to a query",
    returning('((url) => (url.searchParams.set("k", m.k), url.href))(new URL("http://a"))'),
    changed('new URL("http://a")', 'x.searchParams.set("n", String(m.n))', "x.href"),
    "RVN3",
  ],
  [
    "a parsed date",
    returning("new Date(m.k).getTime() + Date.parse(m.k) > 0"),
    { top: 'const START = Date.parse("2024-01-01T00:00");', body: `${COUNT} return START;` },
    "RVN315",
  ],
  ["a number in English", returning('m.n.toLocaleString("en-US")'), returning("[m.n].toLocaleString()"), "RVN315"],
  [
    "a format",
    returning('new Intl.NumberFormat("en").format(m.n)'),
    returning("new Intl.NumberFormat().format(m.n)"),
    "RVN102",
  ],
  [
    "a random integer",
    returning("randomInt(1, 7)"),
    { body: `${COUNT} return this.counts.has(String(randomInt(7)));` },
    "RVN190",
  ],
  [
    "a computed expression",
    returning('new RegExp(m.k, "i").test("a")'),
    returning('new RegExp("a", m.k).test("a")'),
    "RVN315",
  ],
  [
    "a date from parsed data",
    returning(EXPIRY),
    { top: "const START = new Date(JSON.parse('[\"2024-01-01T00:00\"]')).getTime();", body: `${COUNT} return START;` },
    "RVN315",
  ],
])("accepts %s, and reports its twin", expectTwins);

it.each([
  ["copied-date", COPIED_DATE],
  ["random-integer", returning("randomInt(1, 7)")],
  ["date-from-parsed-data", returning(EXPIRY)],
])("verifies the rewrite of %s", expectServiceVerified);

it("accepts a function of `node:net` that only computes, behind `pure`", () => {
  const top =
    'import { pure } from "riven"; import { isIP } from "node:net"; const family = pure((ip: string) => isIP(ip));';
  expect(codesOf({ top, body: `${COUNT} return family(m.k);` })).toEqual([]);
});

it.each([
  ["HttpStatus.OK", []],
  ["HttpStatus.UNKNOWN", ["RVN315"]],
  ["statuses.OK", ["RVN315"]],
  ["nest.HttpStatus.OK", []],
  ["nest.statuses.OK", ["RVN315"]],
  ["(nest as unknown as { statuses: typeof HttpStatus }).statuses.OK", ["RVN315"]],
])("reads %s of a package only if its declaration gives the value", (member, codes) => {
  const top = 'import { HttpStatus, statuses } from "@nestjs/common"; import * as nest from "@nestjs/common";';
  expect(codesOf({ top, body: `${COUNT} return ${member};` })).toEqual(codes);
});

it("accepts `setImmediate` of `node:timers/promises`", () => {
  const top = 'import { setImmediate as later } from "node:timers/promises";';
  expect(codesOf({ top, body: `await later(); ${COUNT} return 0;` })).toEqual([]);
});
