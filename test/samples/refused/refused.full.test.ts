/** The compiler refuses each plan in the samples' `refused` folders, and the verifier exposes the forced rewrite. */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import {
  removeScratchFolder,
  verifyFixture,
  checkFixture,
  printVerification,
  findMismatches,
  type Fixture,
} from "../../support/fixtures.ts";
import { byTier } from "../../support/tier.ts";
import { readRefusedSamples } from "./refusedSamples.ts";

const SEEDS = 300;

const refused = readRefusedSamples().map((fixture) => [fixture.folder, fixture] as const);

afterAll(removeScratchFolder);

describe.each(refused)("samples/%s", (folder, fixture) => {
  it("is refused at the expected place", () => {
    expect(findMismatches(checkFixture(fixture), [fixture.diagnostic])).toEqual([]);
  });

  it("has a counterexample when it is forced", async () => {
    const verification = await verifyFixture(fixture, checkFixture(fixture, true), SEEDS);
    expect(printVerification(verification)).toMatch(/^counterexample/);
  });

  it("is described in the sample's README", () => {
    const [sample = "", , variant = ""] = folder.split("/");
    const readme = readFileSync(join(process.cwd(), "samples", sample, "README.md"), "utf8");
    expect(readme).toContain(`refused/${variant}`);
    expect(readme).toContain(fixture.diagnostic.code);
  });
});

it("covers every refused variant of the samples", () => {
  const samples = join(process.cwd(), "samples");
  const variants = readdirSync(samples)
    .filter((sample) => existsSync(join(samples, sample, "refused")))
    .flatMap((sample) => readdirSync(join(samples, sample, "refused")).map((name) => `${sample}/refused/${name}`));
  expect(variants.sort()).toEqual(refused.map(([folder]) => folder).sort());
});

it("accepts the decoupled item count when there are no removals", async () => {
  const removal = refused.find(([folder]) => folder === "crdt-cart/refused/removal-by-arrival")?.[1];
  if (removal === undefined) throw new Error("There is no such sample any more.");
  const { files } = removal;
  const onlyAdds = (files["protocol.ts"] ?? "").replace(
    / {4}this\.holders\.get\(m\.item\)\?\.delete\(m\.cart\);\n/,
    "",
  );
  expect(onlyAdds).not.toBe(files["protocol.ts"]);
  const fixture: Fixture = { ...removal, name: "only-additions", files: { ...files, "protocol.ts": onlyAdds } };
  const checked = checkFixture(fixture);
  expect(findMismatches(checked, [])).toEqual([]);
  const seeds = byTier({ standard: 30, nightly: SEEDS });
  expect(printVerification(await verifyFixture(fixture, checked, seeds))).toMatch(/^refines/);
});
