const { paths } = require("./tsconfig.json").compilerOptions;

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
  // A worker's heap grows with each file.
  workerIdleMemoryLimit: "1GB",
  testMatch: FILES_OF_TIER[process.env.RIVEN_TIER] ?? ["**/*.test.ts"],
  testSequencer: "<rootDir>/test/support/jest/sequencer.cjs",
  testPathIgnorePatterns: ["/node_modules/", "/test/fixtures/"],
  globalSetup: "<rootDir>/test/support/jest/globalSetup.cjs",
  testEnvironment: "<rootDir>/test/support/jest/environment.cjs",
  runtime: "<rootDir>/test/support/jest/runtime.cjs",
  moduleNameMapper: {
    "^fast-check$": "<rootDir>/test/support/jest/fastCheck.cjs",
    ...Object.fromEntries(Object.entries(paths).map(([name, [path]]) => [`^${name}$`, `<rootDir>/${path}`])),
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
