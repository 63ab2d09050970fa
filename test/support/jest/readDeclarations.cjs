"use strict";
/**
 * Makes the compiler read the runtime's types from declaration files, as it does in a user's project. In this repository
 * `paths` leads to the sources, and parsing the whole runtime for each protocol takes five times as long as all the rest.
 * Only the analysis gets the other paths, so the code that is linked and run is still that of the sources.
 */
const { resolve } = require("node:path");
const { emitDeclarations } = require("./declarations.cjs");

const OPTIONS = "../../../plugin/frontend/config/compilerOptions.ts";

jest.doMock(OPTIONS, () => {
  const actual = jest.requireActual(OPTIONS);
  // This cannot wait for the first compilation, whose cache would take the sources for inputs.
  const declarationOf = emitDeclarations();
  const optionsForAnalysis = (...args) => withDeclarations(actual.optionsForAnalysis(...args), declarationOf);
  return { ...actual, optionsForAnalysis };
});

function withDeclarations(options, declarationOf) {
  if (options.paths?.riven === undefined) return options;
  const base = options.baseUrl ?? options.pathsBasePath;
  const entries = Object.entries(options.paths).map(([name, files]) => [
    name,
    /^riven(\/|$)/.test(name) ? files.map((file) => declarationOf(resolve(base, file))) : files,
  ]);
  return { ...options, paths: Object.fromEntries(entries) };
}
