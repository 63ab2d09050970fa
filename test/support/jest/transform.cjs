"use strict";
/** Compiles TypeScript with swc, after Riven's loader has bound the modules that need it. */
const swc = require("@swc/jest");
const { bind, bindingKey } = require("../loader/bind.cjs");

module.exports = {
  createTransformer(config) {
    const inner = swc.createTransformer(config);
    return {
      ...inner,
      process: (text, path, options) => inner.process(bind(text, path), path, options),
      getCacheKey: (text, path, options) => inner.getCacheKey(text + bindingKey(path), path, options),
    };
  },
};
