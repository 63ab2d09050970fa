/** Scrapes a process whose project has its own copies of both clients of Prometheus. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { cpSync, rmSync } from "node:fs";
import { join } from "node:path";
import { createBundle } from "../../../../plugin/link/linkServer.ts";
import rewritten from "../../../fixtures/counter/rewritten/index.ts";
import system from "../../../fixtures/counter/run.ts";
import { writeFiles } from "../../../support/writeFiles.ts";
import { until } from "../transport/network.ts";
import { LocalCluster } from "./localCluster.ts";

const folder = join(process.cwd(), "test/.tmp", `metrics-${String(process.pid)}`);
const BOTH = /^(?=.*\nof_the_author 7\n)(?=.*\nof_the_successor 8\n)/s;
const NAME = "counters";
const RUN = `import { Gauge } from "prom-client";
import { Counter } from "@prometheus-io/client";
new Gauge({ name: "of_the_author", help: "A metric of the older package." }).set(7);
new Counter({ name: "of_the_successor", help: "A metric of another copy." }).inc(8);
export { default } from "../../fixtures/counter/run.ts";`;
const MAIN = `import { startNode } from "riven/runtime";
import rewritten from "../../fixtures/counter/rewritten/index.ts";
import system from "./run.ts";
const [cluster, data] = process.argv.slice(2);
await startNode({ system, rewritten, process: "${NAME}", cluster, data, insecureLoopback: true });`;

let cluster: LocalCluster;
beforeAll(() => {
  writeFiles(folder, { "run.ts": RUN, "main.ts": MAIN });
  for (const name of ["prom-client", "@prometheus-io/client"])
    cpSync(join("node_modules", name), join(folder, "node_modules", name), { recursive: true });
});
afterAll(() => rmSync(folder, { recursive: true }));
beforeEach(async () => {
  cluster = await LocalCluster.plan({ system, rewritten }, { partitions: 1 });
});
afterEach(() => cluster.close());

async function scrape(args: readonly string[]): Promise<string> {
  const child = spawn(process.execPath, args, { stdio: "ignore" });
  const exited = once(child, "exit");
  try {
    await until(async () => child.exitCode !== null || (await cluster.get(NAME, "/livez").then(Boolean, () => false)));
    return (await cluster.get(NAME, "/metrics")).text;
  } finally {
    child.kill("SIGKILL");
    await exited;
  }
}

it("serves the project's metrics from startNode", async () => {
  const args = ["--import", "tsx", join(folder, "main.ts"), cluster.path, cluster.dataOf(NAME)];
  expect(await scrape(args)).toMatch(BOTH);
});

it("serves the project's metrics from a bundle", async () => {
  const rewrittenPath = join(process.cwd(), "test/fixtures/counter/rewritten/index.ts");
  const modulePath = join(folder, "run.ts");
  const { text } = await createBundle({ modulePath, rewrittenPath, schema: undefined, tsconfig: undefined });
  writeFiles(folder, { "bundle.mjs": text });
  const options = ["--cluster", cluster.path, "--data", cluster.dataOf(NAME), "--insecure-loopback"];
  expect(await scrape([join(folder, "bundle.mjs"), "start", NAME, ...options])).toMatch(BOTH);
});
