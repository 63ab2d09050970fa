/**
 * The entry point `riven/transformer`, in the shapes that ts-patch, Jest and the Nest CLI expect.
 *
 * @module riven/transformer
 */
import { createRequire } from "node:module";
import { join } from "node:path";
import type { RivenOptions } from "../../plugin/transformer/adaptModule.ts";
import { createJestTransformer } from "../../plugin/transformer/jest.ts";
import { patchProgram, type IncrementalProgram, type TypeScript } from "../../plugin/transformer/patchProgram.ts";
import { verifiedProtocols } from "./verifiedProtocols.ts";

/**
 * A transformer for ts-patch and for Jest. It builds and verifies the project's protocols, fails on their errors,
 * attaches each rewrite to its systems, and does the work of `riven/register`.
 *
 * @example
 * ```jsonc
 * // tsconfig.json, for ts-patch
 * { "compilerOptions": { "plugins": [{ "transform": "riven/transformer", "transformProgram": true }] } }
 * // jest.config.json
 * { "transform": { "\\.ts$": ["riven/transformer", { "compiler": "ts-jest" }] } }
 * ```
 */
const transformer = Object.assign(transformProgram, createJestTransformer(verifiedProtocols));

export default transformer;

function transformProgram(program: object, _host: unknown, options: RivenOptions, extras?: { ts: object }): object {
  if (extras === undefined) throw new Error('riven/transformer needs "transformProgram": true in tsconfig.json.');
  patchProgram(extras.ts as TypeScript, program as IncrementalProgram, options, verifiedProtocols);
  return program;
}

/**
 * Applies the transformer under the Nest CLI, which calls a plugin by this name.
 *
 * @example
 * ```jsonc
 * // nest-cli.json
 * { "compilerOptions": { "plugins": ["riven/transformer"] } }
 * ```
 */
export function before(options: RivenOptions, program: object): () => <File>(file: File) => File {
  // Nest does not pass its compiler, which it also takes from the working directory.
  const typescript = createRequire(join(process.cwd(), "package.json"))("typescript") as TypeScript;
  patchProgram(typescript, program as IncrementalProgram, options, verifiedProtocols);
  return () => (file) => file;
}
