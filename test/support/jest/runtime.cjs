"use strict";
/** Chooses how Jest loads the modules of a test file. A file asks for a sandbox with `@jest-environment node`. */
const { isBuiltin } = require("node:module");
const { default: JestRuntime } = require("jest-runtime");
const SharedRuntime = require("./sharedRuntime.cjs");

const PACKAGE = /^(?!riven(\/|$))[@\w][\w./@-]*$/;

/** Loads packages outside the sandbox. Some are ES modules, which it cannot require, and ts-morph is slow to evaluate. */
class SandboxRuntime extends JestRuntime {
  requireModuleOrMock(from, name) {
    const isOutside = PACKAGE.test(name) && !isBuiltin(name) && name !== "fast-check";
    return isOutside ? require(name) : super.requireModuleOrMock(from, name);
  }
}

module.exports = function Runtime(config, environment, ...rest) {
  const Chosen = environment.getVmContext() === null ? SharedRuntime : SandboxRuntime;
  return new Chosen(config, environment, ...rest);
};
