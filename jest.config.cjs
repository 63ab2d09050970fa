const { paths } = require("./tsconfig.json").compilerOptions;

/** These packages are ES modules only, which Jest's `require` cannot load as they are. */
const ES_MODULES = [
  ...["@hpcc-js", "@noble", "@peculiar", "asn1js", "magic-string", "pvtsutils", "pvutils"],
  ...["@babel/code-frame", "@babel/helper-validator-identifier", "@babel/parser", "@nestjs", "commander"],
  ...["fast-check", "js-tokens", "sugar-high", "to-fast-properties", "unplugin"],
];

/**
 * In Jest's sandbox, each use of a global calls a proxy. Passing the frequent ones to each module as parameters avoids
 * that. The list omits those that tests or the simulator replace, such as `Date` and `Promise`.
 */
const FREQUENT_GLOBALS = [
  ...["Array", "ArrayBuffer", "BigInt", "Boolean", "DataView", "Error", "Function", "Infinity", "JSON", "Map"],
  ...["Math", "Number", "Object", "Proxy", "Reflect", "RegExp", "Set", "String", "Symbol", "Uint8Array"],
  ...["WeakMap", "WeakSet", "globalThis"],
];

/** @type {import('jest').Config} */
module.exports = {
  roots: ["<rootDir>/test"],
  // scripts/test.mjs runs a whole tier through test/suites instead, which is faster.
  testMatch: ["**/*.test.ts"],
  testPathIgnorePatterns: ["/node_modules/", "/test/fixtures/"],
  maxWorkers: "100%",
  // Ends tests that hang. Machines differ in speed by a factor of four, so no test has a tighter limit.
  testTimeout: 300_000,
  // A worker with a large heap can need more than the default half second to exit.
  workerGracefulExitTimeout: 10_000,
  // A worker's heap grows with each file.
  workerIdleMemoryLimit: "1GB",
  globalSetup: "<rootDir>/test/support/jest/globalSetup.cjs",
  setupFiles: ["seedProperties", "readDeclarations", "realThreads"].map(
    (name) => `<rootDir>/test/support/jest/${name}.cjs`,
  ),
  sandboxInjectedGlobals: FREQUENT_GLOBALS,
  moduleNameMapper: {
    "^riven/package.json$": "<rootDir>/package.json",
    ...Object.fromEntries(Object.entries(paths).map(([name, [path]]) => [`^${name}$`, `<rootDir>/${path}`])),
  },
  transformIgnorePatterns: [`/node_modules/(?!(${ES_MODULES.join("|")})/)`],
  transform: {
    "\\.ts$|\\bnode_modules\\b.*\\.m?js$": [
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
