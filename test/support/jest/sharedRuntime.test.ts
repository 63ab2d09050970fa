/** Runs Jest on small files, to check that sharing a realm neither hides a failure nor passes state to the next file. */
import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { basename, join } from "node:path";
import { writeFiles } from "../writeFiles.ts";

interface FileResult {
  readonly name: string;
  readonly status: string;
  readonly message: string;
}

/** Two copies run in one process, so the second sees whatever the first has left. */
const UNTIDY = `
  import { ambient } from "../../../decorators/ambient.ts";
  import { visits } from "./helper.ts";
  it("starts afresh", async () => {
    const found = [visits.length, process.env["LEFT"], Date.now() === 0, "clock" in setTimeout, ambient.isLoaded];
    expect(found).toEqual([0, undefined, false, false, undefined]);
    await import("./module.bound.ts");
    expect(ambient.isLoaded).toBe(true);
    visits.push(1);
    process.env["LEFT"] = "yes";
    jest.spyOn(Date, "now").mockReturnValue(0);
    jest.useFakeTimers();
  });`;

const FILES = {
  "helper.ts": "export const visits: number[] = [];",
  "module.bound.ts": "export const now = Date.now();",
  "first.case.ts": UNTIDY,
  "second.case.ts": UNTIDY,
  "assertion.case.ts": 'interface Erased {\n}\nit("fails", () => expect(1).toBe(2));',
  "loading.case.ts": 'import "./missing.ts";',
  "rejection.case.ts": `it("leaves a rejection", async () => {
    void Promise.reject(new Error("unhandled"));
    await new Promise((resolve) => setImmediate(resolve));
  });`,
};

let results: ReadonlyMap<string, FileResult>;

beforeAll(() => {
  mkdirSync("test/.tmp", { recursive: true });
  const folder = mkdtempSync("test/.tmp/jest-");
  try {
    writeFiles(folder, FILES);
    const report = join(folder, "report.json");
    const selection = [`--roots=${folder}`, "--testMatch=**/*.case.ts"];
    spawnSync(process.execPath, [
      "node_modules/jest/bin/jest.js",
      "-i",
      ...selection,
      "--json",
      "--outputFile",
      report,
    ]);
    const { testResults } = JSON.parse(readFileSync(report, "utf8")) as { readonly testResults: FileResult[] };
    results = new Map(testResults.map((result) => [basename(result.name, ".case.ts"), result]));
  } finally {
    rmSync(folder, { recursive: true });
  }
});

it("gives each file its own helpers, environment variables, mocks, timers and loader", () => {
  for (const name of ["first", "second"]) expect(results.get(name)).toMatchObject({ status: "passed", message: "" });
});

it.each([
  ["assertion", "assertion.case.ts:3:"],
  ["loading", "Cannot find module './missing.ts'"],
  ["rejection", "unhandled"],
])("reports a failed %s", (name, text) => {
  expect(results.get(name)).toMatchObject({ status: "failed", message: expect.stringContaining(text) as string });
});
