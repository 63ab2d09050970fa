module.exports = globalThis.__requireOutsideSandbox("magic-string");
