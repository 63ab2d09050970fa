/** The effect of signals on the logs and the lock of a real run. */
import { spawn, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { appendFileSync, mkdtempSync, readdirSync, rmSync, statSync, truncateSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { deploy } from "../../../../runtime/kernel/system/deployment.ts";
import { typescriptLoaderUrl } from "../../../support/loader/typescriptLoader.ts";
import { saving } from "../durability/vault.ts";
import { start } from "./dataFiles.ts";

const folder = mkdtempSync(join(tmpdir(), "riven-stopping-"));
afterAll(() => {
  rmSync(folder, { recursive: true });
});
const deployment = deploy(saving);

interface Run {
  readonly program: ChildProcess;
  readonly vaultPid: number;
  readonly data: string;
  readonly segment: string;
}

async function run(transport: string): Promise<Run> {
  const data = mkdtempSync(join(folder, "data-"));
  const args = ["--import", typescriptLoaderUrl(), join(__dirname, "durableRun.ts"), transport, data];
  const program = spawn(process.execPath, args, { env: { ...process.env, TMPDIR: folder } });
  const vaultPid = Number(String(await once(program.stdout, "data")));
  return { program, vaultPid, data, segment: join(data, "Vault/vault/main.0/000000000000001.log") };
}

it.each([
  ["memory", "SIGTERM", "parent"],
  ["tcp", "SIGINT", "parent"],
  ["tcp", "SIGTERM", "vault"],
] as const)("seals the logs of a run over %s when %s reaches the %s", async (transport, signal, target) => {
  const { program, vaultPid, data, segment } = await run(transport);
  if (target === "parent") program.kill(signal);
  else process.kill(vaultPid, signal);
  await once(program, "exit");
  expect(readdirSync(data).sort()).toEqual(["Vault", "layout.json"]);
  await start(deployment, data);
  truncateSync(segment, statSync(segment).size - 1);
  await expect(start(deployment, data)).rejects.toThrow(`${segment} is damaged at byte`);
});

it("drops a torn tail after kill -9", async () => {
  const { program, data, segment } = await run("memory");
  program.kill("SIGKILL");
  await once(program, "exit");
  truncateSync(segment, statSync(segment).size - 1);
  appendFileSync(segment, Buffer.alloc(30, 0xa5));
  await expect(start(deployment, data)).resolves.toBeUndefined();
});

it("keeps the directory locked while a process outlives its supervisor", async () => {
  const { program, vaultPid, data } = await run("tcp");
  process.kill(vaultPid, "SIGSTOP");
  try {
    program.kill("SIGKILL");
    await once(program, "exit");
    await expect(start(deployment, data)).rejects.toThrow(/Another run uses the data/);
  } finally {
    process.kill(vaultPid, "SIGKILL");
  }
});
