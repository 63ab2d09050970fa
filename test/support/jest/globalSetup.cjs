"use strict";
require("./tuneV8.cjs");

/** Tunes V8 in Jest's workers and in every process that a test starts. */
module.exports = () => {
  const tuning = `--max-semi-space-size=64 --require ${JSON.stringify(require.resolve("./tuneV8.cjs"))}`;
  // Jest keeps each fixture that a suite has loaded. Those of two tiers can exceed the default 4 GB.
  const heap = ["push", "nightly"].includes(process.env.RIVEN_TIER) ? "--max-old-space-size=7168" : "";
  process.env.NODE_OPTIONS = `${tuning} ${heap} ${process.env.NODE_OPTIONS ?? ""}`;
};
