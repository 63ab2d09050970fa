"use strict";
/** Compiles TypeScript with swc, after Riven's loader has bound the modules that need it. */
const { transformSync } = require("@swc/core");
const swc = require("@swc/jest");
const { bind, bindingKey } = require("../loader/bind.cjs");

/** The tests write thousands of modules there, which have been bound already, and so have lost their lines. */
const SCRATCH = /[\\/]test[\\/]\.tmp[\\/]fixtures-/;

module.exports = {
  createTransformer(config) {
    const inner = swc.createTransformer(config);
    return {
      ...inner,
      process(text, path, options) {
        if (!SCRATCH.test(path)) return inner.process(bind(text, path), path, options);
        return transformSync(text, {
          ...config,
          filename: path,
          swcrc: false,
          sourceMaps: false,
          inputSourceMap: false,
        });
      },
      getCacheKey: (text, path, options) => inner.getCacheKey(text + bindingKey(path), path, options),
    };
  },
};
