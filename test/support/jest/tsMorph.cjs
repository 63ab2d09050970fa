module.exports = globalThis.__requireOutsideSandbox("ts-morph");
