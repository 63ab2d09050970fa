module.exports = globalThis.__requireOutsideSandbox("chokidar");
