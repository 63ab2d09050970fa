/** @type {import('jest').Config} */
module.exports = {
  roots: ["<rootDir>/test"],
  // One for each core: a run is mostly computation.
  maxWorkers: "100%",
  // Only there to end a test that hangs. Machines differ by a factor of four, so no test has a limit of its own.
  testTimeout: 300_000,
  // In Jest's sandbox each look at a global is a call into Node, which takes half the time of a simulation.
  sandboxInjectedGlobals: [
    ...["Array", "Map", "Object", "Proxy", "Set", "WeakMap", "WeakSet"],
    ...["BigInt", "Boolean", "JSON", "Math", "Number", "Reflect", "String", "Symbol"],
    ...["ArrayBuffer", "Buffer", "Int32Array", "Uint8Array", "Uint32Array"],
  ],
  testMatch: ["**/*.test.ts"],
  testPathIgnorePatterns: ["/node_modules/", "/test/fixtures/"],
  // ts-morph takes a second to evaluate; the environment loads it once per worker instead of once per test file.
  // It loads magic-string too, Graphviz and chokidar: ES modules, which cannot be required from inside Jest's own module system.
  testEnvironment: "<rootDir>/test/support/environment.cjs",
  moduleNameMapper: {
    "^ts-morph$": "<rootDir>/test/support/tsMorph.cjs",
    "^magic-string$": "<rootDir>/test/support/magicString.cjs",
    "^chokidar$": "<rootDir>/test/support/chokidar.cjs",
    "^@hpcc-js/wasm-graphviz$": "<rootDir>/test/support/graphviz.cjs",
    "^fast-check$": "<rootDir>/test/support/fastCheck.cjs",
    "^riven$": "<rootDir>/decorators/index.ts",
    "^riven/runtime$": "<rootDir>/tools/cluster/index.ts",
    "^riven/simulator$": "<rootDir>/tools/simulator/index.ts",
    "^riven/linearizability$": "<rootDir>/tools/linearizability/index.ts",
    "^riven/verify$": "<rootDir>/tools/verify/index.ts",
    "^riven/compiler$": "<rootDir>/plugin/index.ts",
  },
  transform: {
    "^.+\\.ts$": [
      "@swc/jest",
      {
        sourceMaps: "inline",
        module: { type: "commonjs" },
        jsc: {
          target: "es2022",
          parser: { syntax: "typescript", decorators: true },
          transform: { decoratorVersion: "2022-03" },
        },
      },
    ],
  },
};
