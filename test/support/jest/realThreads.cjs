"use strict";
/** Gives Riven's own tests real threads. The property is hidden from copies, so a project that a test starts gets the default. */
Object.defineProperty(process.env, "RIVEN_THREADS", {
  value: "real",
  writable: true,
  configurable: true,
  enumerable: false,
});
