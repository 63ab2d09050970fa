"use strict";
const { default: Sequencer } = require("@jest/test-sequencer");

const SLOW = /[\\/]test[\\/](verdicts|package|diagnostics|samples|tools[\\/](build|cli))[\\/]/;

/** Starts the slow files first. Without recorded timings Jest orders files by size, and these are short. */
module.exports = class extends Sequencer {
  sort(tests) {
    return super.sort(tests).sort((a, b) => Number(SLOW.test(b.path)) - Number(SLOW.test(a.path)));
  }
};
