/** Reads the samples' refused variants. Each has a plan that the rules refuse at the place listed here. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { Fixture } from "../../support/fixtures.ts";
import type { ExpectedDiagnostic } from "../../support/expectedDiagnostics.ts";

/**
 * The code and the start of the source text at the diagnostic, by folder. The text is empty for a place in the plan.
 */
const REFUSED: { readonly [folder: string]: readonly [code: string, at: string] } = {
  "lock-server/refused/global-tokens": ["RVN301", "this.token += 1"],
  "lock-server/refused/statistics": ["RVN302", "this.holders.size"],
  "lock-server/refused/release-decoupled": ["RVN201", "this.holders.delete(m.lock)"],
  "notary/refused/global-numbers": ["RVN301", "this.latest += 1"],
  "crdt-cart/refused/numbered-orders": ["RVN301", "this.last += 1"],
  "crdt-cart/refused/removal-by-arrival": ["RVN319", ""],
};

export interface RefusedSample extends Fixture {
  /** Relative to `samples`. */
  readonly folder: string;
  readonly diagnostic: ExpectedDiagnostic;
}

export function readRefusedSamples(): readonly RefusedSample[] {
  return Object.entries(REFUSED).map(([folder, [code, at]]) => {
    const path = join(process.cwd(), "samples", folder);
    const files = Object.fromEntries(readdirSync(path).map((file) => [file, readFileSync(join(path, file), "utf8")]));
    const diagnostic = { code, at };
    const expectation = { kind: "refused", diagnostics: [diagnostic], reason: undefined, notShown: undefined } as const;
    return { folder, diagnostic, name: folder.replaceAll("/", "-"), files, expectation };
  });
}
