"use strict";
/**
 * Loads Riven and test/support once per worker, so that optimized code and parsed libraries outlive a test file. The
 * tests, their local helpers, samples and generated code are evaluated afresh for each file, as in a sandbox.
 */
const { readFileSync } = require("node:fs");
const { createRequire } = require("node:module");
const { dirname, join, relative } = require("node:path");
const { fileURLToPath } = require("node:url");
const { compileFunction } = require("node:vm");

const SHARED = /^(decorators|runtime|plugin|tools|test[\\/]support)[\\/]/;
const PARAMETERS = ["exports", "require", "module", "__filename", "__dirname"];
/** jest-circus keeps the tests of a file under these symbols of the global object. */
const CIRCUS_STATE = new Set(["JEST_STATE_SYMBOL", "EVENT_HANDLERS"]);

const sharedModules = new Map();
const sourceMaps = new Map();
/** The runtime of the file that is running. A shared module that imports lazily must not use an earlier one. */
let current;

/** Implements the part of `jest-runtime` that jest-runner and jest-circus call. */
module.exports = class SharedRuntime {
  #ownModules = new Map();
  #config;
  #environment;
  #resolver;
  #transformer;

  constructor(config, environment, resolver, transformer) {
    this.#config = config;
    this.#environment = environment;
    this.#resolver = resolver;
    this.#transformer = transformer;
    // oxlint-disable-next-line typescript/no-this-alias
    current = this;
    this.#levelRealm();
  }

  /** Makes the marks that Riven leaves on a realm independent of the files that the worker has run before. */
  #levelRealm() {
    const load = (path) => this.requireModule(join(this.#config.rootDir, path));
    // The first host protects the built-ins for good, so every file starts with them protected.
    load("runtime/kernel/host/builtIns.ts").protectBuiltIns();
    // The first bound module of this file sets both again.
    const { ambient } = load("decorators/ambient.ts");
    delete ambient.isLoaded;
    delete ambient.wrap;
    // The watchdog may have terminated a constructor.
    delete globalThis[Symbol.for("riven.binding")];
  }

  requireModule(path) {
    if (!path.endsWith(".ts")) return require(path);
    const modules = SHARED.test(relative(this.#config.rootDir, path)) ? sharedModules : this.#ownModules;
    if (modules.has(path)) return modules.get(path).exports;
    const module = { exports: {} };
    modules.set(path, module);
    try {
      this.#evaluate(path, module);
    } catch (error) {
      modules.delete(path);
      throw error;
    }
    return module.exports;
  }

  #evaluate(path, module) {
    // The transformer would keep the text that it read first, although a test may have changed the file.
    const { code, sourceMapPath } = this.#transformer.transform(path, {}, readFileSync(path, "utf8"));
    sourceMaps.set(path, sourceMapPath);
    const load = (specifier) => current.requireModule(current.#resolve(specifier, path));
    const body = compileFunction(code, PARAMETERS, { filename: path });
    body(module.exports, load, module, path, dirname(path));
  }

  #resolve(specifier, parent) {
    if (specifier.startsWith("file:")) return fileURLToPath(specifier);
    return this.#resolver.resolveStubModuleName(parent, specifier, {}) ?? createRequire(parent).resolve(specifier);
  }

  /** Evaluates jest-circus again, because it expects to run only one file. */
  requireInternalModule(path) {
    for (const key of Object.getOwnPropertySymbols(globalThis))
      if (CIRCUS_STATE.has(key.description)) delete globalThis[key];
    delete require.cache[path];
    return createRequire(path)(path);
  }

  setGlobalsForRuntime(globals) {
    const { moduleMocker: mocker, fakeTimersModern: timers } = this.#environment;
    const jest = {
      ...methodsOf(mocker, ["fn", "spyOn", "restoreAllMocks"]),
      ...methodsOf(timers, ["useFakeTimers", "useRealTimers", "advanceTimersByTime", "getTimerCount"]),
      requireActual: (path) => this.requireModule(path),
      resetModules: () => this.#ownModules.clear(),
    };
    Object.assign(globalThis, globals, { jest });
  }

  getSourceMaps() {
    return sourceMaps;
  }

  unstable_shouldLoadAsEsm() {
    return false;
  }

  teardown() {
    this.#ownModules.clear();
  }

  getAllCoverageInfoCopy() {}
  enterTestCode() {}
  leaveTestCode() {}
};

function methodsOf(object, names) {
  return Object.fromEntries(names.map((name) => [name, object[name].bind(object)]));
}
