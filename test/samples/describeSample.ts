/** Checks that a sample's committed output is current and refines the original, with and without faults. */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { withoutChecksum } from "../../plugin/emit/output/ownFiles.ts";
import { Engine } from "../../plugin/editor/engine/engine.ts";
import type { CompileResult } from "../../plugin/compileResult.ts";
import { compile } from "../../plugin/compile.ts";
import { verifySystem } from "../../tools/verify/index.ts";
import { builtPage, type BuiltPage } from "../../tools/viz/builtPage.ts";
import { computeLayout } from "../../tools/viz/layout/computeLayout.ts";
import { describePicture } from "../../tools/viz/picture/describePicture.ts";
import { byTier, isNightly, itNightly } from "../support/tier.ts";
import { folderOfSample, loadSample, VOLATILE } from "./sampleNames.ts";

/** The nightly seeds reach every instance; `riven verify` can run more. Runs with faults are longer. */
const SEEDS = 30;
const SEEDS_WITH_FAULTS = 15;
const SEEDS_ON_PUSH = 5;
/** Under faults, few runs of these samples keep a leader for long enough to reach every instance. */
const MORE_SEEDS_WITH_FAULTS: ReadonlyMap<string, number> = new Map([
  ["paxos-textbook", 80],
  ["viewstamped", 400],
]);

const results = new Map<string, CompileResult>();
const editor = new Engine();
let page: BuiltPage | undefined;

export function compiled(name: string): CompileResult {
  const result = results.get(name) ?? compile(join(process.cwd(), folderOfSample(name)));
  results.set(name, result);
  return result;
}

export function describeSample(name: string): void {
  describe(folderOfSample(name), () => {
    it("has no diagnostics", () => {
      expect(compiled(name).diagnostics.map(({ code, message }) => `${code}: ${message}`)).toEqual([]);
    });

    // The editor analyses the sample a second time.
    itNightly("has the same diagnostics in the editor", () => {
      const { folder, diagnostics } = compiled(name);
      expect(editor.analyse(folder).diagnostics).toEqual(diagnostics);
    });

    it("matches its committed output", () => expectCommitted(compiled(name)));

    it.each([false, true])("refines the original; with faults: %s", (faults) => expectRefinement(name, faults));

    const picture = join(folderOfSample(name), "picture.svg");
    if (existsSync(picture)) it("has the picture that riven viz draws", () => expectPicture(name, picture));
  });
}

export function expectCommitted({ files, root }: CompileResult): void {
  expect(files.length).toBeGreaterThan(0);
  for (const { path, text } of files) {
    const file = join(root, path);
    expect([path, existsSync(file) ? withoutChecksum(readFileSync(file, "utf8")) : "is missing"]).toEqual([path, text]);
  }
}

async function expectRefinement(name: string, faults: boolean): Promise<void> {
  const nightly = faults ? (MORE_SEEDS_WITH_FAULTS.get(name) ?? SEEDS_WITH_FAULTS) : SEEDS;
  const seeds = byTier({ standard: SEEDS_ON_PUSH, nightly });
  const { system: declared, rewritten } = await loadSample(name);
  const system = faults && VOLATILE.has(name) ? { ...declared, invariants: [] } : declared;
  const { verdict, violations, coverage } = verifySystem({ system, rewritten, faults, seeds });
  expect(violations).toEqual([]);
  expect(verdict).toBe("refines");
  if (!isNightly) return;
  expect(coverage.instancesTouched).toBe(coverage.instances);
  expect(coverage.crashes > 0).toBe(faults);
}

async function expectPicture(name: string, file: string): Promise<void> {
  const picture = describePicture(compiled(name), { name, folder: folderOfSample(name), file: (path) => path });
  page ??= builtPage();
  const isAsDrawn = readFileSync(file, "utf8") === page.renderStill(picture, await computeLayout(picture), "after");
  // A diff of the pictures would fill the screen.
  expect(isAsDrawn || "npm run generate -- samples").toBe(true);
}
