"use strict";
/**
 * Orders the files of a whole tier, so that the workers finish together. In a fresh clone Jest knows no times, and goes
 * by the size of a file, which says nothing about a suite.
 */
const LONGEST_FIRST = [
  ...["plugin", "core", "tools", "runtime", "rules", "verifier", "analysis"].map((name) => `/${name}.suite.`),
  ...["cli", "package", "documentation", "samples"].map((name) => `/${name}.suite.`),
  ...["/verdicts/full/", "/host.suite.", "/commands.isolated.", "/verdicts/", ".suite.", ".full.", ""],
];

const rankOf = ({ path }) => LONGEST_FIRST.findIndex((part) => path.replaceAll("\\", "/").includes(part));

module.exports = class LongestFirst {
  sort(tests) {
    return tests.toSorted((a, b) => rankOf(a) - rankOf(b));
  }

  cacheResults() {}
};
