"use strict";
require("./tuneV8.cjs");

/** Tunes V8 in Jest's workers and in every process that a test starts. */
module.exports = () => {
  const tuning = `--max-semi-space-size=64 --require ${JSON.stringify(require.resolve("./tuneV8.cjs"))}`;
  // Jest keeps each fixture that a suite has loaded. A nightly suite loads those of two tiers, which exceeds the default 4 GB.
  const heap = process.env.RIVEN_TIER === "nightly" ? "--max-old-space-size=7168" : "";
  process.env.NODE_OPTIONS = `${tuning} ${heap} ${process.env.NODE_OPTIONS ?? ""}`;
};
