import { fixturePath } from "../support/fixtureFolders.ts";
import { findMismatches, type Fixture } from "../support/fixtures.ts";
import { inBatches, openBatch } from "./compileFixtures.ts";
import { findAlteredByLsp } from "./lspConversion.ts";
import { findStyleViolations, readSnapshot, renderSnapshot } from "./snapshots.ts";

/**
 * Declares a test for each fixture: the compiler reports exactly the errors in its header, and they are readable and
 * match their snapshot (`npm run generate -- snapshots`).
 */
export function describeVerdicts(fixtures: readonly Fixture[]): void {
  for (const batch of inBatches(fixtures)) {
    let compile: ReturnType<typeof openBatch> | undefined;
    it.each(batch.map((fixture) => [fixturePath(fixture.name), fixture] as const))("%s", (_, fixture) => {
      const { name, files, expectation } = fixture;
      const checked = (compile ??= openBatch(batch))(fixture);
      expect(findMismatches(checked, expectation.kind === "accepted" ? [] : expectation.diagnostics)).toEqual([]);
      if (expectation.kind === "accepted") return;
      expect(findAlteredByLsp(checked.errors, files)).toEqual([]);
      expect(findStyleViolations(checked.errors)).toEqual([]);
      expect(renderSnapshot(fixture, checked.errors)).toBe(readSnapshot(name));
    });
  }
}
