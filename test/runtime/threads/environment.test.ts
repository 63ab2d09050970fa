import { execFileSync } from "node:child_process";
import { pathToFileURL } from "node:url";
import { watchRandom } from "../../../runtime/threads/environment.ts";

/** Prints what a thread sees of a variable that is set before its start, and again afterwards. */
function seenByThread(before = ""): string {
  const script = `
    import { once } from "node:events";
    import { Worker } from "node:worker_threads";
    import { environmentOfThread } from "${pathToFileURL("runtime/threads/environment.ts").href}";
    ${before}
    process.env.MODE = "early";
    const names = Reflect.ownKeys(process.env).join();
    const answer = "const { parentPort: port } = require('node:worker_threads'); port.once('message', () => port.postMessage(process.env.MODE));";
    const worker = new Worker(answer, { eval: true, execArgv: [], env: environmentOfThread() });
    process.env.MODE = "late";
    worker.postMessage(0);
    console.log(...(await once(worker, "message")), names === Reflect.ownKeys(process.env).join());`;
  return execFileSync(process.execPath, ["--no-warnings", "--import=tsx", "--input-type=module"], {
    input: script,
    encoding: "utf8",
  }).trim();
}

it("shows a thread the application's later changes", () => {
  expect(seenByThread()).toBe("late true");
});

it("gives a thread a copy of an environment that a test runner has replaced", () => {
  expect(seenByThread("process.env = { ...process.env };")).toBe("early true");
});

it.each([
  ["a function", () => () => 0.5],
  ["a Proxy, as node:test does", () => new Proxy(Math.random, { apply: () => 0.5 })],
])("finds that Math.random has been replaced by %s", (_, fake) => {
  const [look, random] = [watchRandom("Dice"), Math.random];
  expect(look()).toBeUndefined();
  Math.random = fake();
  const found = [look(), watchRandom("Dice")()];
  Math.random = random;
  for (const error of found) expect(error?.message).toContain("has replaced Math.random");
});
