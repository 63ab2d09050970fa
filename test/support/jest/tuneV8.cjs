"use strict";
/**
 * Makes V8 wait longer before it optimizes a function. Tests run much code briefly, so with the default threshold the
 * optimizing compiler uses a third of their CPU time.
 */
require("node:v8").setFlagsFromString("--invocation-count-for-turbofan=20000");
