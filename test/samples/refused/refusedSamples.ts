/**
 * The tempting plans that samples keep: each folder in `refused` of a sample is a protocol with a plan that the rules refuse, at
 * the place that is given here and in the sample's README.
 */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { Fixture } from "../../support/fixtures.ts";
import type { ExpectedDiagnostic } from "../../support/expectedDiagnostics.ts";

/** By folder: the code, and how the text at the diagnostic's place begins; nothing where the place is in the plan. */
const REFUSED: { readonly [folder: string]: readonly [code: string, at: string] } = {
  "lock-server/refused/global-tokens": ["RVN301", "this.token += 1"],
  "lock-server/refused/statistics": ["RVN302", "this.holders.size"],
  "lock-server/refused/release-decoupled": ["RVN201", "this.holders.delete(m.lock)"],
  "order-pipeline/refused/several-articles": ["RVN303", "this.stock.get(m.second)"],
  "order-pipeline/refused/check-decoupled": ["RVN202", "this.stock.get(m.sku)"],
  "crdt-cart/refused/numbered-orders": ["RVN301", "this.last += 1"],
  "crdt-cart/refused/removal-by-arrival": ["RVN319", ""],
};

export interface RefusedSample extends Fixture {
  /** Below `samples`. */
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
