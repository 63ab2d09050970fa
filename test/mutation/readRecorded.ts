/** Takes the place of `readSource` in unit tests while mutants are judged. */
import type { SourceModel } from "../support/readSource.ts";
import { injected } from "./injected.ts";

export function readSource(source: string, plan?: string): SourceModel {
  const { protocol, plans } = injected.readSource(source, plan);
  // What is known of a protocol is kept with it: a copy has nothing of the last mutant.
  return { protocol: { ...protocol }, plans };
}
