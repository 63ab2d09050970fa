"use strict";
require("./tuneV8.cjs");

/** Tunes V8 in Jest's workers and in every process that a test starts. */
module.exports = () => {
  const tuning = `--max-semi-space-size=64 --require ${JSON.stringify(require.resolve("./tuneV8.cjs"))}`;
  process.env.NODE_OPTIONS = `${tuning} ${process.env.NODE_OPTIONS ?? ""}`;
};
