/** The tempting plans that samples keep are refused. Built all the same, the verifier shows what goes wrong. */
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
import { readRefusedSamples } from "./refusedSamples.ts";

const SEEDS = 300;

const refused = readRefusedSamples().map((fixture) => [fixture.folder, fixture] as const);

afterAll(removeScratchFolder);

describe.each(refused)("samples/%s", (folder, fixture) => {
  it("is refused there", () => {
    expect(findMismatches(checkFixture(fixture), [fixture.diagnostic])).toEqual([]);
  });

  it("is rightly refused", async () => {
    const verification = await verifyFixture(fixture, checkFixture(fixture, true), SEEDS);
    expect(printVerification(verification)).toMatch(/^counterexample/);
  });

  it("is in the README of the sample", () => {
    const [sample = "", , variant = ""] = folder.split("/");
    const readme = readFileSync(join(process.cwd(), "samples", sample, "README.md"), "utf8");
    expect(readme).toContain(`refused/${variant}`);
    expect(readme).toContain(fixture.diagnostic.code);
  });
});

it("holds everything that samples keep as refused", () => {
  const samples = join(process.cwd(), "samples");
  const kept = readdirSync(samples)
    .filter((sample) => existsSync(join(samples, sample, "refused")))
    .flatMap((sample) => readdirSync(join(samples, sample, "refused")).map((name) => `${sample}/refused/${name}`));
  expect(kept.sort()).toEqual(refused.map(([folder]) => folder).sort());
});

it("lets items be counted apart, in any order, where nothing is removed by order of arrival", async () => {
  const removal = refused.find(([folder]) => folder === "crdt-cart/refused/removal-by-arrival")?.[1];
  if (removal === undefined) throw new Error("There is no such sample any more.");
  const { files } = removal;
  const onlyAdds = (files["protocol.ts"] ?? "").replace(
    / {4}this\.holders\.get\(m\.item\)\?\.delete\(m\.cart\);\n/,
    "",
  );
  expect(onlyAdds).not.toBe(files["protocol.ts"]);
  const fixture: Fixture = { ...removal, name: "only-additions", files: { ...files, "protocol.ts": onlyAdds } };
  const judged = checkFixture(fixture);
  expect(findMismatches(judged, [])).toEqual([]);
  expect(printVerification(await verifyFixture(fixture, judged, SEEDS))).toMatch(/^refines/);
});
