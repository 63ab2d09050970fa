/** Runs parts of the runtime under flags of Node that an application may have. */
import { execFileSync } from "node:child_process";
import { resolve } from "node:path";
import { pathToFileURL } from "node:url";

const urlOf = (path: string): string => JSON.stringify(pathToFileURL(path).href);

function run(flags: readonly string[], input: string): string {
  const options = { input, encoding: "utf8", env: { ...process.env, NODE_OPTIONS: "" } } as const;
  return execFileSync(
    process.execPath,
    ["--no-warnings", "--import=tsx", ...flags, "--input-type=module"],
    options,
  ).trim();
}

it("gives a worker only the application's permissions", () => {
  const body = `const outcomeOf = (path) => { try { require("node:fs").readFileSync(path); return "read"; } catch (error) { return error.code; } };
    require("node:worker_threads").parentPort.postMessage(["package.json", process.execPath].map(outcomeOf).join());`;
  const script = `
    import { once } from "node:events";
    import { Worker } from "node:worker_threads";
    import { flagsOfWorker } from ${urlOf("runtime/host/exportConditions.ts")};
    process.execArgv = ["--import=tsx", "--permission", "--allow-fs-read", ${JSON.stringify(resolve("."))}];
    console.log(...(await once(new Worker(${JSON.stringify(body)}, { eval: true, execArgv: flagsOfWorker() }), "message")));`;
  expect(run([], script)).toBe("read,ERR_ACCESS_DENIED");
});

it("loads without `__proto__`", () => {
  const script = `import { sink } from ${urlOf("decorators/sink.ts")}; sink(console).log("loaded");`;
  expect(run(["--disable-proto=throw"], script)).toBe("loaded");
});
