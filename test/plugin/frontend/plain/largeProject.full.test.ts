import { sourceOf } from "./cases.ts";
import { proveAll, summarise } from "./proveAll.ts";

const SITES = 2600;

/** Each of the reads sees each of the objects. */
const ENGINE = `export function run(n: number): number {
  const all: { size: number }[] = [];
  ${"all.push({ size: n });\n".repeat(SITES)}
  const first = all[n];
  ${"n += first.size;\n".repeat(SITES)}
  return n;
}`;

it("advises `isolated` for a service that reaches too much code, and accepts it with that", () => {
  const service = {
    module: 'import { run } from "./engine.js";',
    members:
      "private sizes = new Map<string, number>(); @Ask() put(id: string, n: number): void { this.sizes.set(id, run(n)); }",
  };
  const verdicts = proveAll({
    "engine.ts": ENGINE,
    "bare.ts": sourceOf(service),
    "promised.ts": sourceOf({ ...service, options: '{ isolated: ["sizes"] }' }),
  });
  expect([verdicts.get("bare.ts"), verdicts.get("promised.ts")].map(summarise)).toEqual(["RVN315", "id"]);
});

it("needs a host if the service's own module is too large, and then takes every copy for state", () => {
  const members = `@Ask() put(id: string, notify: (sizes: number[]) => void): number[] { notify([run(1)]); return [run(2)]; }`;
  const verdicts = proveAll({
    "plain.ts": sourceOf({ module: ENGINE, members }),
    "hosted.ts": sourceOf({ module: ENGINE, members, options: "{ hosted: true }" }),
  });
  expect(summarise(verdicts.get("plain.ts"))).toBe("RVN154");
  expect(verdicts.get("hosted.ts")).toMatchObject({
    kind: "ineligible",
    state: { results: [["put", true]], events: [[null, true]], handles: [{ member: "put", index: 1 }] },
  });
});
