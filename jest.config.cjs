/** The name of a test file states its tier. Without RIVEN_TIER, and in the long tier, Jest runs any file. */
const FILES_OF_TIER = {
  standard: ["**/*.test.ts", "!**/*.{full,long}.test.ts"],
  full: ["**/*.full.test.ts"],
};

/** @type {import('jest').Config} */
module.exports = {
  roots: ["<rootDir>/test"],
  maxWorkers: "100%",
  // Ends tests that hang. Machines differ in speed by a factor of four, so no test has a tighter limit.
  testTimeout: 300_000,
  // A worker with a large heap can need more than the default half second to exit.
  workerGracefulExitTimeout: 10_000,
  // A worker's heap grows with each file. Once it is half full, compiled code gives its activations to the membrane.
  workerIdleMemoryLimit: "1GB",
  // In the sandbox, each access to a global calls into Node, which would double the time of a simulation.
  sandboxInjectedGlobals: [
    ...["Array", "Map", "Object", "Proxy", "Set", "WeakMap", "WeakSet"],
    ...["BigInt", "Boolean", "JSON", "Math", "Number", "Reflect", "String", "Symbol"],
    ...["ArrayBuffer", "Buffer", "Int32Array", "Uint8Array", "Uint32Array"],
  ],
  testMatch: FILES_OF_TIER[process.env.RIVEN_TIER] ?? ["**/*.test.ts"],
  testSequencer: "<rootDir>/test/support/jest/sequencer.cjs",
  testPathIgnorePatterns: ["/node_modules/", "/test/fixtures/"],
  globalSetup: "<rootDir>/test/support/jest/globalSetup.cjs",
  testEnvironment: "<rootDir>/test/support/jest/environment.cjs",
  moduleNameMapper: {
    "^ts-morph$": "<rootDir>/test/support/jest/tsMorph.cjs",
    "^magic-string$": "<rootDir>/test/support/jest/magicString.cjs",
    "^@peculiar/x509$": "<rootDir>/test/support/jest/x509.cjs",
    "^chokidar$": "<rootDir>/test/support/jest/chokidar.cjs",
    "^@hpcc-js/wasm-graphviz$": "<rootDir>/test/support/jest/graphviz.cjs",
    "^fast-check$": "<rootDir>/test/support/jest/fastCheck.cjs",
    "^riven$": "<rootDir>/decorators/index.ts",
    "^riven/runtime$": "<rootDir>/tools/cluster/index.ts",
    "^riven/testing$": "<rootDir>/tools/cluster/testing.ts",
    "^riven/simulator$": "<rootDir>/tools/simulator/index.ts",
    "^riven/linearizability$": "<rootDir>/tools/linearizability/index.ts",
    "^riven/verify$": "<rootDir>/tools/verify/index.ts",
    "^riven/compiler$": "<rootDir>/plugin/index.ts",
  },
  transform: {
    "^.+\\.ts$": [
      "<rootDir>/test/support/jest/transform.cjs",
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
