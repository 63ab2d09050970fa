/**
 * Unsafe rewrites that the static checker once accepted, one per class of bug. None has a `run.ts`. The static checker
 * alone must refuse each of them, unless the compiler now rewrites it correctly; the verifier then confirms that.
 */
import { readdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { buildBudget, verifyOutput } from "../../../tools/build/verifyOutput.ts";
import { compile } from "../../../plugin/pipeline.ts";
import { verifyGenerated } from "../../support/generatedClients.ts";
import { removeScratchFolder, checkFixture } from "../../support/fixtures.ts";
import { writeTemporaryProject } from "../../support/temporaryProject.ts";

const FIXTURES = join(process.cwd(), "test/fixtures/soundness");

/** The compiler's output for these is correct, so a build must pass. */
const CORRECT = new Set([
  "address-that-does-not-parse",
  "first-of-an-empty-list",
  "optional-element-with-an-effect",
  "queue-sorted-by-ranks-stored-elsewhere",
  "checksum-with-a-table-made-in-a-loop",
  "list-sent-before-it-grows",
  "maximum-lowered-in-the-same-forward",
  "maximum-of-two-kinds",
  "number-drawn-by-another-field",
  "price-named-like-a-parameter",
  "shares-that-add-up-to-one",
  "slot-that-is-no-number",
  "typed-array-in-a-forward",
]);

/** These need the default libraries and options of a real project, or a second load of their modules. */
const ON_DISK = new Set([
  "address-that-does-not-parse",
  "bytes-written-by-an-encoder",
  "first-of-an-empty-list",
  "key-salted-when-the-module-loads",
]);

afterAll(removeScratchFolder);

async function errorsOf(name: string): Promise<readonly string[]> {
  const folder = join(FIXTURES, name);
  const files = Object.fromEntries(readdirSync(folder).map((file) => [file, readFileSync(join(folder, file), "utf8")]));
  if (ON_DISK.has(name)) {
    const root = writeTemporaryProject(files, {
      lib: ["es2023", "esnext.decorators", "dom"],
      noUncheckedIndexedAccess: false,
    });
    const compiled = compile(root);
    const diagnostics = [...compiled.diagnostics, ...verifyOutput(compiled).diagnostics];
    rmSync(root, { recursive: true });
    return diagnostics.filter(({ severity }) => severity === "error").map(({ code }) => code);
  }
  const checked = checkFixture({ files });
  if (checked.errors.length > 0) return checked.errors.map(({ code }) => code);
  const { counterexample, runs } = await verifyGenerated({ name, files }, checked, buildBudget(checked.protocol));
  if (counterexample === undefined) expect(runs).toBeGreaterThan(0);
  return counterexample === undefined ? [] : ["RVN432"];
}

it.each(readdirSync(FIXTURES))("%s", async (name) => {
  const errors = await errorsOf(name);
  // A type error, an internal error or the verifier would refuse the build for the wrong reason.
  expect(errors.filter((code) => code === "RVN100" || code.startsWith("RVN43"))).toEqual([]);
  expect(errors.length > 0 ? "refused" : "built").toBe(CORRECT.has(name) ? "built" : "refused");
});
