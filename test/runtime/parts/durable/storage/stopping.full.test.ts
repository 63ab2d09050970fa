/** The effect of signals on the logs of a real run. */
import { spawn, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { appendFileSync, mkdtempSync, readdirSync, rmSync, statSync, truncateSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { deploy } from "../../../../../runtime/system/deploy.ts";
import { typescriptLoaderUrl } from "../../../../support/loader/typescriptLoader.ts";
import { saving } from "../durability/vault.ts";
import { start } from "./dataFiles.ts";

const folder = mkdtempSync(join(tmpdir(), "riven-stopping-"));
afterAll(() => {
  rmSync(folder, { recursive: true });
});
const deployment = deploy(saving);

interface Run {
  readonly program: ChildProcess;
  readonly data: string;
  readonly segment: string;
}

async function run(): Promise<Run> {
  const data = mkdtempSync(join(folder, "data-"));
  const args = ["--import", typescriptLoaderUrl(), join(__dirname, "durableRun.ts"), data];
  const program = spawn(process.execPath, args, { env: { ...process.env, TMPDIR: folder } });
  await once(program.stdout, "data");
  return { program, data, segment: join(data, "Vault/vault/main.0/000000000000001.log") };
}

it("seals the logs of a run on SIGTERM", async () => {
  const { program, data, segment } = await run();
  program.kill("SIGTERM");
  await once(program, "exit");
  expect(readdirSync(data).sort()).toEqual(["Vault", "layout.json"]);
  await start(deployment, data);
  truncateSync(segment, statSync(segment).size - 1);
  await expect(start(deployment, data)).rejects.toThrow(`${segment} is damaged at byte`);
});

it("drops a torn tail after kill -9", async () => {
  const { program, data, segment } = await run();
  program.kill("SIGKILL");
  await once(program, "exit");
  truncateSync(segment, statSync(segment).size - 1);
  appendFileSync(segment, Buffer.alloc(30, 0xa5));
  await expect(start(deployment, data)).resolves.toBeUndefined();
});
