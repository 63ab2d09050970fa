/** Replaces `readSource` in unit tests during mutation testing. */
import type { SourceModel } from "../support/readSource.ts";
import { injected } from "./injected.ts";

export function readSource(source: string, plan?: string): SourceModel {
  const { protocol, plans } = injected.readSource(source, plan);
  // Analyses are cached per protocol object, so a copy has no results from the previous mutant.
  return { protocol: { ...protocol }, plans };
}
