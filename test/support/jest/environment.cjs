"use strict";
/**
 * Loads some packages outside Jest's sandbox, once per worker; the stubs in this folder hand them to the tests. ts-morph
 * takes a second to evaluate, and the others are ES modules, which the sandbox cannot require.
 */
const { TestEnvironment } = require("jest-environment-node");

module.exports = class extends TestEnvironment {
  async setup() {
    await super.setup();
    this.global.__requireOutsideSandbox = require;
  }
};
