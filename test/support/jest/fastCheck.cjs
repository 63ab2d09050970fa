"use strict";
/** fast-check with a fixed seed, so that failures are reproducible. `RIVEN_SEED=7 npm test` tries another seed. */
const fc = require("../../../node_modules/fast-check/lib/cjs/fast-check.js");

fc.configureGlobal({ ...fc.readConfigureGlobal(), seed: Number(process.env.RIVEN_SEED ?? 1) });

module.exports = fc;
