/** For each refused fixture with clients, the first seed whose run exposes the forced plan. */
import { readFileSync } from "node:fs";
import { hasSystem, type Fixture } from "../support/fixtures.ts";

export const SEEDS_FILE = "test/verdicts/seeds.json";

export function readSeeds(): { readonly [fixture: string]: number } {
  return JSON.parse(readFileSync(SEEDS_FILE, "utf8")) as { readonly [fixture: string]: number };
}

/** Tests whether the verifier must find a counterexample when the fixture's plan is forced. */
export function needsSeed(fixture: Fixture): boolean {
  const { expectation } = fixture;
  return expectation.kind === "refused" && expectation.notShown === undefined && hasSystem(fixture);
}
