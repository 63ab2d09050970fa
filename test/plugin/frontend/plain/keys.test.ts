import { describePlain } from "../../../../plugin/describe/describeServices.ts";
import type { PlainVerdict } from "../../../../plugin/frontend/plain/provePlain.ts";
import type { ProvedService } from "../../../../plugin/model/serviceVerdict.ts";
import { sourceOf, type Case } from "./cases.ts";
import { COMPUTED, HELPERS, SEVERAL_KEYS, SWEEPS } from "./keyCases.ts";
import { proveAll, summarise } from "./proveAll.ts";

const GROUPS = { "computed keys": COMPUTED, "helper objects": HELPERS, "several keys": SEVERAL_KEYS, sweeps: SWEEPS };
const CASES = Object.values(GROUPS).flatMap((group) => Object.values(group));

let verdicts: ReadonlyMap<string, PlainVerdict>;

const verdictOf = (given: Case | undefined): PlainVerdict | undefined =>
  verdicts.get(`case${String(CASES.findIndex((other) => other === given))}.ts`);

beforeAll(() => {
  verdicts = proveAll(Object.fromEntries(CASES.map((given, index) => [`case${String(index)}.ts`, sourceOf(given)])));
}, 120_000);

describe.each(Object.entries(GROUPS))("%s", (_, group) => {
  it.each(Object.entries(group))("%s", (_title, given) => {
    expect(summarise(verdictOf(given))).toBe(given.expected);
  });
});

it.each([
  ["two keys", "All threads take part in read, with only the named entries."],
  ["a key that an entry names", "All threads take part in read, with all their entries."],
  ["a tenant, and its documents", 'by tenant up to its first "/" in save, and by path.split("/")[1] in drop.'],
])("describes %s", (title, sentence) => {
  const verdict = verdictOf(SEVERAL_KEYS[title]);
  const plain = verdict?.kind === "proved" ? verdict.service : undefined;
  expect(describePlain({ name: "Subject", plain, promised: [] } as unknown as ProvedService)).toContain(sentence);
});

it("advises an export for a function that the caller cannot interpret", () => {
  const verdict = verdictOf(COMPUTED["the same function without an export"]);
  expect(verdict?.kind === "refused" && verdict.diagnostics[0]?.help).toContain("export `hostOf`");
});
