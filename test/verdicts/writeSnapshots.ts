/**
 * Regenerates the snapshots of the refused fixtures, and reports unexpected verdicts and violations of the house style.
 *
 *     npm run generate -- snapshots                      all rules
 *     npm run generate -- snapshots co-hashing plan      the named rule folders
 */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { PROTOCOLS } from "../support/fixtureFolders.ts";
import { checkFixture, findMismatches, readFixtures } from "../support/fixtures.ts";
import { findStyleViolations, renderSnapshot, snapshotFile } from "./snapshots.ts";

const selected = process.argv.slice(2).map((rule) => join(PROTOCOLS, rule, "refused/diagnostics.txt"));
const sections = new Map<string, readonly string[]>();

for (const fixture of readFixtures()) {
  const { name, expectation } = fixture;
  const file = snapshotFile(name);
  if (expectation.kind !== "refused" || (selected.length > 0 && !selected.includes(file))) continue;
  const checked = checkFixture(fixture);
  sections.set(file, [...(sections.get(file) ?? []), renderSnapshot(fixture, checked.errors)]);
  for (const problem of [...findMismatches(checked, expectation.diagnostics), ...findStyleViolations(checked.errors)]) {
    process.stderr.write(`${name}: ${problem}\n`);
    process.exitCode = 1;
  }
}
if (sections.size === 0) throw new Error(`Name folders of ${PROTOCOLS} that have refused fixtures.`);
for (const [file, texts] of sections) writeFileSync(file, `${texts.join("\n\n\n")}\n`);
