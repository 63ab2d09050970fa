import { resolve } from "node:path";
import type { CompiledClass } from "../../plugin/internal.ts";
import { compileCached } from "./compilation.ts";

/** Brings the compiled hot path of the protocol in a folder up to date, for a program that launches it without a command. */
export function compileForRuns(folder: string): readonly CompiledClass[] {
  return compileCached(resolve(folder)).storeHotPath();
}
