/**
 * The entry point `riven/unplugin`.
 *
 * @module riven/unplugin
 */
import { createUnplugin, type UnpluginInstance } from "unplugin";
import type { BundlerOptions, RivenOptions } from "../../plugin/transformer/adaptModule.ts";
import { createBundlerPlugins } from "../../plugin/transformer/bundlers.ts";
import { verifiedProtocols } from "./verifiedProtocols.ts";

export type { BundlerOptions, RivenOptions };

/**
 * A plugin for Vite, Rollup, esbuild, webpack and the other bundlers that unplugin supports. It attaches the verified
 * rewrite to systems that the application imports or defines, and rebuilds `rewritten/` when it is out of date. Errors
 * in a protocol or its plan fail the build.
 *
 * @example
 * ```ts
 * // vite.config.ts
 * import riven from "riven/unplugin";
 *
 * export default { plugins: [riven.vite()] };
 * ```
 */
const riven: UnpluginInstance<BundlerOptions | undefined, true> = createUnplugin<BundlerOptions | undefined, true>(
  (options = {}, { framework }) => createBundlerPlugins(options, framework, verifiedProtocols),
);

export default riven;
