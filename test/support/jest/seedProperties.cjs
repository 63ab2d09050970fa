"use strict";
/** Gives fast-check a fixed seed, so that failures are reproducible. `RIVEN_SEED=7 npm test` tries another seed. */
require("fast-check").configureGlobal({ seed: Number(process.env.RIVEN_SEED ?? 1) });
