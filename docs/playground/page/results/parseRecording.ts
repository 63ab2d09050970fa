/**
 * Checks a run from the sandbox, where the visitor's code could have forged it. The renderer of sequence diagrams puts
 * marks into markup as they are.
 */
import type {
  Arrow,
  Detail,
  Lifeline,
  Mark,
  Panel,
  Row,
} from "../../../../tools/verify/counterexample/diagram/diagram.ts";
import {
  asBoolean,
  asList,
  asObject,
  asString,
  listOf,
  oneOf,
  recordOf,
  wholeNumber,
  type Parser,
} from "../../../../tools/verify/counterexample/parsers.ts";
import type { Recording, StateChange } from "../../../../tools/viz/run/recording.ts";

const asIndex = wholeNumber(-1);
const asMark = orElse(undefined, oneOf<Mark>(["difference", "cycle", "fault"]));
const asDetails = listOf(recordOf<Detail>({ text: asString, mark: asMark }));

const asRow = recordOf<Row>({
  number: orElse(undefined, asIndex),
  at: asIndex,
  arrow: orElse(undefined, recordOf<Arrow>({ lifeline: asIndex, row: orElse(undefined, asIndex) })),
  lost: asBoolean,
  name: asString,
  text: asString,
  mark: asMark,
  details: asDetails,
  full: listOf(asString),
});

const asPanel = recordOf<Required<Panel>>({
  heading: asString,
  lifelines: listOf(recordOf<Lifeline>({ node: asString, instance: orElse(undefined, asString), external: asBoolean })),
  rows: listOf(asRow),
  steps: orElse([], listOf(asIndex)),
  remarks: asDetails,
});

const asChange = recordOf<StateChange>({
  step: asIndex,
  node: asString,
  instance: orElse(null, asString),
  values: listOf((pair, path) => {
    const [cell, value] = asList(pair, path);
    return [asString(cell, path), orElse(null, asString)(value, path)] as const;
  }),
});

export const parseRecording = recordOf<Recording>({
  title: asString,
  roles: (roles, path) =>
    Object.fromEntries(Object.entries(asObject(roles, path)).map(([node, role]) => [node, asString(role, path)])),
  // The verdict already states these.
  headline: () => undefined,
  problem: () => null,
  run: asPanel,
  original: orElse(null, asPanel),
  changes: listOf(asChange),
});

function orElse<T, Absent>(absent: Absent, parse: Parser<T>): Parser<T | Absent> {
  return (value, path) => (value === undefined || value === null ? absent : parse(value, path));
}
