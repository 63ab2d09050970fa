/** The entry file through which tools use the transformer. Start reading at transform.ts. */
export type { RivenOptions } from "./adaptModule.ts";
export { BuiltProtocols } from "./builtProtocols.ts";
export { createBundlerPlugins } from "./bundlers.ts";
export { createJestTransformer } from "./jest.ts";
export { patchProgram, type Program, type TypeScript } from "./patchProgram.ts";
