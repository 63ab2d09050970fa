/** Whose observations are whose, when two statements call one helper. */
import { findReads } from "../../../../plugin/analysis/footprints/regionReads.ts";
import type { Access, HandlerBody, Operand, Region } from "../../../../plugin/model/effect.ts";
import type { Span } from "../../../../plugin/model/span.ts";
import { cell, region } from "../../../support/model.ts";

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
const operand = (span: Span, reads: readonly Access[]): Operand => ({
  span,
  reads,
  throws: undefined,
  uses: [],
  type: "number",
  conditional: false,
});

const HELPER = at(500, 600);
const LONELY = at(700, 800);
const reads = {
  "in the statement": read(10),
  "in the helper, for the statement": read(510),
  "in the helper, for the other statement": read(510),
  "in the helper, for nobody knows whom": read(520),
  "in a helper that only the statement calls": read(710),
  "in the other statement": read(110),
  "in the helper, for what is evaluated before": read(530),
  "in what is evaluated before": read(50),
} satisfies { readonly [where: string]: Access };

const call = (span: Span): Region => region("call", [], { span });
const before = operand(at(40, 60), [reads["in the helper, for what is evaluated before"]]);
const statement = region("statement", [], {
  span: at(0, 100),
  children: [call(HELPER), call(LONELY)],
  operands: [operand(at(20, 30), [reads["in the helper, for the statement"]]), before],
});
const other = region("statement", [], {
  span: at(100, 200),
  children: [call(HELPER)],
  operands: [operand(at(120, 130), [reads["in the helper, for the other statement"]])],
});
const body: HandlerBody = {
  effects: [],
  reads: Object.values(reads),
  opaque: [],
  throws: [],
  root: region("block", [], { span: at(0, 200), children: [statement, other] }),
  members: [],
};

it.each<[where: keyof typeof reads, whose: string]>([
  ["in the statement", "its own"],
  ["in the helper, for the statement", "its own"],
  ["in a helper that only the statement calls", "its own"],
  ["in the helper, for nobody knows whom", "perhaps its own"],
  ["in the helper, for the other statement", "not its own"],
  ["in the other statement", "not its own"],
  ["in the helper, for what is evaluated before", "not its own"],
  ["in what is evaluated before", "not its own"],
])("an observation %s is %s", (where, whose) => {
  const { all, only } = findReads(body, { region: statement, hoisted: [{ operand: before }] });
  const access = reads[where];
  expect(only.has(access) ? "its own" : all.has(access) ? "perhaps its own" : "not its own").toBe(whose);
});
