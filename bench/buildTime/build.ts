/** Runs one cold build, and reports the load time and the time of each pass to the parent process. */
const started = performance.now();
const { compile } = await import("../../plugin/index.ts");
const passes: { [pass: string]: number } = { "load the compiler": performance.now() - started };
const folder = process.argv[2];
if (folder === undefined) throw new Error("The folder of a protocol is missing.");
const { diagnostics } = compile(folder, {
  trace: (pass, _made, milliseconds) => {
    passes[pass] = milliseconds;
  },
});
if (diagnostics.some(({ severity }) => severity === "error")) throw new Error(`${folder} does not build.`);
process.send?.({ total: performance.now() - started, passes });
