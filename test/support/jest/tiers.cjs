"use strict";
/** Assigns test files to tiers. `npm test` runs every file that is not in LONG. Without RIVEN_TIER, Jest runs any file. */

/** `npm run test:unit`: fast tests that start no process. */
const UNIT = [
  "test/decorators/!(markers).test.ts",
  "test/plugin/analysis/{dependencies,footprints,keys}/**/*.test.ts",
  "test/plugin/{diagnostics,model,planner,rules}/**/*.test.ts",
  "test/runtime/!(relay|schema)/**/!(processes|stopping|directoryLock).test.ts",
  "test/tools/linearizability/*.test.ts",
];

/** Only `npm run test:long -- broad` runs these. To make a smaller piece of a file long, see ../tier.ts. */
const LONG = [
  "test/fuzz/optimizer.test.ts",
  "test/samples/paxos/{failover,seededBugs}.test.ts",
  "test/tools/bench/stopping.test.ts",
  "test/tools/cli/watch.test.ts",
  "test/tools/simulator/schedulers/sameSeed.test.ts",
];

const ALL = "**/*.test.ts";
const patterns = {
  unit: UNIT.map((pattern) => `**/${pattern}`),
  standard: [ALL, ...LONG.map((pattern) => `!**/${pattern}`)],
};

module.exports = patterns[process.env.RIVEN_TIER] ?? [ALL];
