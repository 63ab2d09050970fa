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
    "hosted.ts": sourceOf({ ...service, options: "{ hosted: true }" }),
  });
  expect(["bare.ts", "promised.ts", "hosted.ts"].map((name) => summarise(verdicts.get(name)))).toEqual([
    "RVN315",
    "id",
    "RVN315",
  ]);
});

it("refuses a service whose own module is too large, also if it is hosted", () => {
  const members = `@Ask() put(id: string, notify: (sizes: number[]) => void): number[] { notify([run(1)]); return [run(2)]; }`;
  const verdicts = proveAll({
    "plain.ts": sourceOf({ module: ENGINE, members }),
    "hosted.ts": sourceOf({ module: ENGINE, members, options: "{ hosted: true }" }),
  });
  expect([...verdicts.values()].map(summarise)).toEqual(["error RVN315", "error RVN315"]);
});
