import type { PlainVerdict } from "../../../../plugin/frontend/plain/provePlain.ts";
import { sourceOf } from "./cases.ts";
import { COMPUTED, HELPERS, SEVERAL_KEYS, SWEEPS } from "./keyCases.ts";
import { proveAll, summarise } from "./proveAll.ts";

const GROUPS = { "computed keys": COMPUTED, "helper objects": HELPERS, "several keys": SEVERAL_KEYS, sweeps: SWEEPS };
const CASES = Object.values(GROUPS).flatMap((group) => Object.values(group));

let verdicts: ReadonlyMap<string, PlainVerdict>;

beforeAll(() => {
  verdicts = proveAll(Object.fromEntries(CASES.map((given, index) => [`case${String(index)}.ts`, sourceOf(given)])));
}, 120_000);

describe.each(Object.entries(GROUPS))("%s", (_, group) => {
  it.each(Object.entries(group))("%s", (_title, given) => {
    expect(summarise(verdicts.get(`case${String(CASES.indexOf(given))}.ts`))).toBe(given.expected);
  });
});
