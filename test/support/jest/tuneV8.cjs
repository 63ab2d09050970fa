"use strict";
/**
 * Makes V8 wait longer before it optimizes a function. Tests run much code briefly, so with the default threshold the
 * optimizing compiler uses a third of their CPU time. The flag does not exist after Node 20.
 */
if (process.versions.node.startsWith("20.")) require("node:v8").setFlagsFromString("--interrupt-budget=1000000");
