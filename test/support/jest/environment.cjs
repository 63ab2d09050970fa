"use strict";
/** Runs a test file in the worker's own realm instead of a sandbox, and undoes what the file did to the process. */
const { ModernFakeTimers } = require("@jest/fake-timers");
const { ModuleMocker } = require("jest-mock");

module.exports = class SharedEnvironment {
  /** Jest would replace the console and `process.exit` of this object for good, so it is not the real global object. */
  global = {};
  moduleMocker = new ModuleMocker(globalThis);
  #before = { env: { ...process.env }, cwd: process.cwd(), exitCode: process.exitCode };

  constructor({ projectConfig }) {
    this.fakeTimersModern = new ModernFakeTimers({ config: projectConfig, global: globalThis });
  }

  getVmContext() {
    return null;
  }

  setup() {}

  teardown() {
    this.moduleMocker.restoreAllMocks();
    this.fakeTimersModern.dispose();
    const { env, cwd, exitCode } = this.#before;
    for (const name of Object.keys(process.env)) if (!Object.hasOwn(env, name)) delete process.env[name];
    Object.assign(process.env, env);
    process.chdir(cwd);
    process.exitCode = exitCode;
  }
};
