/** Starts a service in surroundings that the application has chosen for itself. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import os from "node:os";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { service, stop } from "riven/runtime";
import { attachedBuilds } from "../../../runtime/embedded/attachBuild.ts";
import { prepareProgram } from "../../../runtime/threads/workerProgram.ts";
import services from "./bank/rewritten/service.ts";
import { Tickets } from "./bank/services.ts";
import { Rates } from "./loading/rates.ts";

const log = (): void => undefined;
const folder = mkdtempSync(join(os.tmpdir(), "riven-environment-"));
const before = process.env["NODE_OPTIONS"] ?? "";

afterEach(() => {
  process.env["NODE_OPTIONS"] = before;
  attachedBuilds.delete(Tickets);
  jest.restoreAllMocks();
});
afterAll(() => rmSync(folder, { recursive: true }));

async function takeTicket(): Promise<number> {
  const ports = { clerk: () => ({}) };
  const tickets = await service(Tickets, { args: [{ secret: Buffer.from("") }], threads: 1, ports, log });
  return tickets.next("ada").finally(() => stop(tickets));
}

it("runs no preload in the compiler's process", async () => {
  const preload = join(folder, "agent.cjs");
  writeFileSync(preload, 'if (require("node:worker_threads").isMainThread) throw new Error("The port is in use.");');
  process.env["NODE_OPTIONS"] = `--require ${JSON.stringify(preload)}`;
  expect(await takeTicket()).toBe(1);
  // No other test caches this kind of program, and its removal makes the next run compile again.
  const { module } = await prepareProgram([Tickets], "roles", log);
  rmSync(join(module as string, ".."), { recursive: true });
});

it("prepares the program again for another script, which may configure a package", async () => {
  const prepare = async (script: string): Promise<string> => {
    jest.replaceProperty(process, "argv", [process.execPath, join(folder, script)]);
    return (await prepareProgram([Tickets], "roles", log)).module as string;
  };
  const programs = [await prepare("main.ts"), await prepare("job.ts"), await prepare("main.ts")];
  for (const program of programs) rmSync(join(program, ".."), { recursive: true, force: true });
  expect(programs.map((program) => programs.indexOf(program))).toEqual([0, 1, 0]);
});

it("names the signal that has ended the compiler's process", async () => {
  process.env["NODE_OPTIONS"] = "--max-old-space-size=1";
  await expect(prepareProgram([Tickets], "roles", log)).rejects.toThrow(/process ended with SIG/);
});

it("runs a bundled program without a temporary directory", async () => {
  const { module } = await prepareProgram([Tickets], "service", log);
  attachedBuilds.set(Tickets, { services, program: gzipSync(readFileSync(module as string)).toString("base64") });
  jest.spyOn(os, "tmpdir").mockReturnValue(join(folder, "absent"));
  expect(await takeTicket()).toBe(1);
});

describe("after the import of a service", () => {
  const { env } = process;
  afterEach(() => void (process.env = env));

  it("gives a new variable to its constructor and its calls, but not to its constants", async () => {
    env["RIVEN_TEST_RATE"] = "2";
    const rates = await service(Rates, { threads: 2, log });
    expect([await rates.read(), new Rates().read()]).toEqual([
      [1, "2", "2"],
      [1, "2", "2"],
    ]);
    await stop(rates);
  });

  it("keeps the value of an exported constant too", async () => {
    env["FIRST_TICKET"] = "100";
    expect(await takeTicket().finally(() => delete env["FIRST_TICKET"])).toBe(1);
  });

  it("refuses a new time zone", async () => {
    process.env = { ...env, RIVEN_THREADS: "real", TZ: "Asia/Kathmandu" };
    await expect(service(Rates, { threads: 1, log })).rejects.toThrow(/changed the time zone .* for RATE of/);
  });

  it.each([
    ["its time zone", () => void (process.env = { ...env, TZ: "Asia/Kathmandu" }), "TZ has changed"],
    ["its clock", () => void jest.spyOn(Date, "now").mockReturnValue(0), "has a fake clock"],
  ])("stops when the application replaces %s", async (_, replace, message) => {
    const rates = await service(Rates, { threads: 1, log });
    expect(await rates.isLate(0)).toBe(true);
    replace();
    await expect(rates.isLate(0)).rejects.toThrow(message);
  });

  it("refuses a new directory", async () => {
    jest.spyOn(process, "cwd").mockReturnValue(join(process.cwd(), "test"));
    await expect(service(Rates, { threads: 1, log })).rejects.toThrow("changed the directory");
  });
});
