/**
 * Rewrites that were once accepted and wrong, or that reviews aimed at gaps in the analysis. None has a `run.ts`. The static checker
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
  "bigint-shift-too-large",
  "change-of-an-object-from-a-recursion",
  "checksum-with-a-table-made-in-a-loop",
  "column-behind-a-flag",
  "column-hoisted-out-of-a-fixed-branch",
  "condition-in-a-constant",
  "configuration-narrowed",
  "constant-after-a-hidden-getter",
  "copy-compared-by-a-pure-function",
  "copy-compared-through-a-callback",
  "copy-of-a-class-with-a-private-name",
  "copy-of-a-list-frozen-later",
  "copy-scales-an-imported-table-again",
  "copy-takes-an-exported-iterator",
  "date-set-after-its-declaration",
  "element-narrowed",
  "endless-operand-before-an-empty-loop",
  "enum-of-a-decorated-entity",
  "enum-reads-a-table-before-it-grows",
  "export-throws-for-a-missing-argument",
  "field-after-a-hidden-getter",
  "field-scaled-through-the-third-parameter",
  "first-iteration-precedes-the-start-record",
  "first-of-an-empty-list",
  "first-segment-in-a-function",
  "flag-set-by-a-needless-operand",
  "forward-routed-by-a-replaced-message",
  "function-configured-by-a-declaration",
  "generic-record-changed-through-a-spread",
  "hand-over-beside-durable-payments",
  "handler-with-a-decorator-of-its-own",
  "has-after-a-get",
  "held-collector-reads-a-start-record",
  "held-ordered-messages-behind-a-stateless-reply",
  "id-from-an-alias-of-crypto",
  "id-from-crypto-in-a-parameter",
  "key-from-an-async-function",
  "list-sent-before-it-grows",
  "loop-condition-narrows",
  "maximum-lowered-in-the-same-forward",
  "maximum-of-two-kinds",
  "name-hoisted-out-of-a-guarded-list",
  "name-hoisted-out-of-a-while-condition",
  "name-hoisted-out-of-an-empty-loop",
  "nested-column-narrowed",
  "number-drawn-by-another-field",
  "optional-element-with-an-effect",
  "ordered-partitions-read-twice-around-a-lost-record",
  "parameters-that-alias",
  "price-named-like-a-parameter",
  "queue-sorted-by-ranks-stored-elsewhere",
  "record-of-times-sorted-as-numbers",
  "replayed-round-arms-timers",
  "replayed-round-misses-an-unlogged-write",
  "shares-that-add-up-to-one",
  "skipped-write-counted-by-a-request",
  "skipped-write-in-the-second-iteration",
  "skipped-write-reveals-an-unlogged-record",
  "skipped-write-shown-by-a-later-forward",
  "slot-that-is-no-number",
  "table-scaled-through-the-third-parameter",
  "throws-arrow-as-a-class",
  "throws-deep-message",
  "throws-freeze-of-a-float-array",
  "throws-optional-of-a-slice",
  "ticket-closure-in-a-loop",
  "typed-array-in-a-forward",
  "void-result-dropped-by-a-forward",
  "volatile-rounds-replayed-for-a-field-of-an-initialiser",
  "whole-and-narrowed",
]);

/** The plan is safe, but no component can repeat what the modules do while they load. */
const NOT_EMITTED = new Set([
  "copy-compared-through-this",
  "copy-of-a-class-in-an-argument",
  "copy-reads-a-static-that-is-assigned",
  "copy-reads-a-static-through-this",
  "copy-reads-a-table-before-a-static-block",
  "copy-reads-a-table-through-a-method",
  "method-of-the-role-replaced-on-load",
  "table-filled-by-a-static-block",
]);

/** These need the default libraries and options of a real project, or a second load of their modules. */
const ON_DISK = new Set([
  "address-that-does-not-parse",
  "bytes-written-by-an-encoder",
  "first-of-an-empty-list",
  "first-segment-in-a-function",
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
  expect(errors.filter((code) => code === "RVN100" || code.startsWith("RVN43"))).toEqual(
    NOT_EMITTED.has(name) ? ["RVN431"] : [],
  );
  expect(errors.length > 0 ? "refused" : "built").toBe(CORRECT.has(name) ? "built" : "refused");
});
