/**
 * Checks that each setting of a toolchain, and each flag of Node, has the same effect on threads as on the plain class.
 * One run of the packed package fills a row, and `-t "under Vite:"` selects one.
 */
import { execFileSync } from "node:child_process";
import { cpSync, mkdtempSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { writeFiles } from "../../support/writeFiles.ts";
import { TOOLCHAINS } from "../ahead/describeToolchain.ts";
import { installPackage, linkPackage } from "../installPackage.ts";
import { application, CHANGED, LATE_CALLS, meets, SUBJECTS, type Report, type Subject } from "./application.ts";
import { ROWS } from "./rows.ts";

let scratch: string;
let project: string;

beforeAll(() => {
  execFileSync(process.execPath, ["scripts/install.mjs", TOOLCHAINS]);
  scratch = realpathSync(mkdtempSync(join(tmpdir(), "riven-matrix-")));
  ({ project } = installPackage(scratch));
  linkPackage(project, "tsx");
  for (const name of ["typescript", "ts-jest", "ts-loader", "vite", "vitest", "webpack"])
    linkPackage(project, name, TOOLCHAINS);
});

afterAll(() => rmSync(scratch, { recursive: true, force: true }));

describe.each(ROWS.map((row) => [row.name, row] as const))("under %s:", (_, row) => {
  let output: string;
  let report: Report;

  beforeAll(async () => {
    const app = mkdtempSync(join(scratch, "app-"));
    cpSync(project, app, { recursive: true, verbatimSymlinks: true });
    writeFiles(app, { ...application([...row.effects, "thread"]), ...row.files });
    output = await row.run(app);
    expect(output).toContain("REPORT ");
    report = JSON.parse(/REPORT (.*)/.exec(output)?.[1] ?? "") as Report;
  });

  function answersOf(subject: Subject): Exclude<Report[Subject], { error: string }> {
    const answers = report[subject];
    if ("error" in answers) throw new Error(answers.error);
    return answers;
  }

  for (const [subject, title] of Object.entries(SUBJECTS) as [Subject, string][]) {
    it.each(row.effects.filter((effect) => meets(subject, effect)))(`%s reaches ${title}`, (effect) => {
      const { plain, threaded } = answersOf(subject);
      expect(plain[effect]).toEqual(Array.from({ length: LATE_CALLS }, () => CHANGED));
      expect(threaded[effect]).toEqual(plain[effect]);
    });
  }

  for (const subject of row.onThreads) {
    it(`${SUBJECTS[subject]} runs on several threads`, () => {
      expect(new Set(answersOf(subject).threaded.thread).size).toBeGreaterThan(1);
    });
  }

  it("nothing is refused or distrusted", () => {
    expect(output.replace(/REPORT .*/, "")).not.toMatch(/RVN\d|RivenWarning|did not exit/);
  });
});
