/**
 * Regenerates the snapshots of the refused fixtures, and reports unexpected verdicts and violations of the house style.
 *
 *     npm run generate -- snapshots                      all rules
 *     npm run generate -- snapshots co-hashing plan      the named rule folders
 */
import { writeFileSync } from "node:fs";
import { compileProject } from "../../plugin/pipeline.ts";
import { fixturePath, PROTOCOLS } from "../support/fixtureFolders.ts";
import { findMismatches, readFixtures, toChecked, type Fixture } from "../support/fixtures.ts";
import { compileOnDisk, inBatches, openBatch, VERDICT_ONLY } from "./compileFixtures.ts";
import { findStyleViolations, renderSnapshot, snapshotFile } from "./snapshots.ts";

const rules = process.argv.slice(2);
const sections = new Map<string, readonly string[]>();

function isSelected({ name, expectation }: Fixture): boolean {
  const isNamed = rules.length === 0 || rules.some((rule) => fixturePath(name).startsWith(`${rule}/`));
  return isNamed && expectation.kind === "refused";
}

for (const batch of inBatches(readFixtures().filter(isSelected))) {
  const projects = openBatch(batch);
  for (const fixture of batch) {
    const { name, expectation } = fixture;
    const file = snapshotFile(name);
    const project = projects.get(fixture);
    const checked =
      project === undefined
        ? compileOnDisk(fixture, VERDICT_ONLY, toChecked)
        : toChecked(compileProject(project, VERDICT_ONLY));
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
