module.exports = globalThis.__requireOutsideSandbox("@hpcc-js/wasm-graphviz");
