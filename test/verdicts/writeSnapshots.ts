/**
 * Regenerates the snapshots of the refused fixtures, and reports unexpected verdicts and violations of the house style.
 *
 *     npm run generate -- snapshots                      all rules
 *     npm run generate -- snapshots co-hashing plan      the named rule folders
 */
import { writeFileSync } from "node:fs";
import { fixturePath, PROTOCOLS } from "../support/fixtureFolders.ts";
import { findMismatches, readFixtures, type Fixture } from "../support/fixtures.ts";
import { inBatches, openBatch } from "./compileFixtures.ts";
import { findStyleViolations, renderSnapshot, snapshotFile } from "./snapshots.ts";

const rules = process.argv.slice(2);
const sections = new Map<string, readonly string[]>();

function isSelected({ name, expectation }: Fixture): boolean {
  const isNamed = rules.length === 0 || rules.some((rule) => fixturePath(name).startsWith(`${rule}/`));
  return isNamed && expectation.kind === "refused";
}

for (const batch of inBatches(readFixtures().filter(isSelected))) {
  const compile = openBatch(batch);
  for (const fixture of batch) {
    const { name, expectation } = fixture;
    const [file, checked] = [snapshotFile(name), compile(fixture)];
    sections.set(file, [...(sections.get(file) ?? []), renderSnapshot(fixture, checked.errors)]);
    const expected = expectation.kind === "refused" ? expectation.diagnostics : [];
    for (const problem of [...findMismatches(checked, expected), ...findStyleViolations(checked.errors)]) {
      process.stderr.write(`${name}: ${problem}\n`);
      process.exitCode = 1;
    }
  }
}
if (sections.size === 0) throw new Error(`Name folders of ${PROTOCOLS} that have refused fixtures.`);
for (const [file, texts] of sections) writeFileSync(file, `${texts.join("\n\n\n")}\n`);
