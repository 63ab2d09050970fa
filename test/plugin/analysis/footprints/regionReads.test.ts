/** Attribution of reads when two statements call the same helper. */
import { findReads } from "../../../../plugin/analysis/footprints/regionReads.ts";
import type { Access, HandlerBody, Region } from "../../../../plugin/model/effect.ts";
import type { Span } from "../../../../plugin/model/span.ts";
import { cell, operand, region } from "../../../support/model.ts";

const at = (start: number, end: number): Span => ({
  file: "protocol.ts",
  start,
  end,
  line: 1,
  column: start + 1,
  endLine: 1,
  endColumn: end + 1,
});
const read = (start: number): Access => ({ cell: cell("f", []), span: at(start, start + 1) });

const HELPER = at(500, 600);
const SINGLE_CALLER_HELPER = at(700, 800);
const reads = {
  "in the statement": read(10),
  "in the helper, for the statement": read(510),
  "in the helper, for the other statement": read(510),
  "in the helper, for an unknown caller": read(520),
  "in a helper that only the statement calls": read(710),
  "in the other statement": read(110),
  "in the helper, for a hoisted operand": read(530),
  "in a hoisted operand": read(50),
} satisfies { readonly [where: string]: Access };

const call = (span: Span): Region => region("call", [], { span });
const before = operand(at(40, 60), { reads: [reads["in the helper, for a hoisted operand"]] });
const statement = region("statement", [], {
  span: at(0, 100),
  children: [call(HELPER), call(SINGLE_CALLER_HELPER)],
  reads: [reads["in the helper, for the statement"], ...before.reads],
});
const other = region("statement", [], {
  span: at(100, 200),
  children: [call(HELPER)],
  reads: [reads["in the helper, for the other statement"]],
});
const body: HandlerBody = {
  effects: [],
  reads: Object.values(reads),
  opaque: [],
  inexact: [],
  throws: [],
  root: region("block", [], {
    span: at(0, 200),
    children: [statement, other],
    reads: [...statement.reads, ...other.reads],
  }),
  members: [],
};

it.each<[where: keyof typeof reads, expected: string]>([
  ["in the statement", "the statement's"],
  ["in the helper, for the statement", "the statement's"],
  ["in a helper that only the statement calls", "the statement's"],
  ["in the helper, for an unknown caller", "possibly the statement's"],
  ["in the helper, for the other statement", "not the statement's"],
  ["in the other statement", "not the statement's"],
  ["in the helper, for a hoisted operand", "not the statement's"],
  ["in a hoisted operand", "not the statement's"],
])("classifies a read %s as %s", (where, expected) => {
  const { all, only } = findReads(body, { region: statement, hoisted: [{ operand: before }] });
  const access = reads[where];
  expect(
    only.has(access) ? "the statement's" : all.has(access) ? "possibly the statement's" : "not the statement's",
  ).toBe(expected);
});
