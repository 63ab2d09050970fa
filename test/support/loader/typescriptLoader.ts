/** Provides the `--import` argument with which a test's child process can load TypeScript. */
import { join } from "node:path";
import { pathToFileURL } from "node:url";

export function typescriptLoaderUrl(): string {
  return pathToFileURL(join(process.cwd(), "test/support/loader/register.mjs")).href;
}
