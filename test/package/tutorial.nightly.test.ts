/** Follows the tutorial with the packed package, and then ships its result as the guide to deploying says. */
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, realpathSync, renameSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import { readClusterFile } from "../../runtime/tcp/cluster/clusterFile.ts";
import { blocksOf } from "../docs/markdown.ts";
import { outputPattern, parseTutorial, TUTORIAL } from "../docs/tutorial.ts";
import { withFreePorts } from "../runtime/tcp/process/localCluster.ts";
import { until } from "../runtime/tcp/transport/network.ts";
import { writeFiles } from "../support/writeFiles.ts";
import { installPackage, OFFLINE, offlineInstall } from "./installPackage.ts";

const scratch = realpathSync(mkdtempSync(join(tmpdir(), "riven-tutorial-")));
const project = join(scratch, "tutorial");
const env = { ...OFFLINE, PATH: [dirname(process.execPath), process.env["PATH"]].join(delimiter) };
const servers: Server[] = [];

interface Server {
  readonly pid: number;
  readonly closed: Promise<unknown>;
  readonly prints: (text: string) => Promise<void>;
}

function run(command: string, output = "", cwd = project): void {
  const { status, stdout } = spawnSync(`${command} 2>&1`, { cwd, env, encoding: "utf8", shell: true });
  // A slow machine also prints progress.
  const printed = stdout.replaceAll(/^\[\d+ s\] .*\n/gm, "");
  const hasFailed = /^error/i.test(output);
  if ((status !== 0) !== hasFailed) throw new Error(`${command} exited with ${String(status)}:\n${printed}`);
  expect(printed).toMatch(outputPattern(output));
}

/** Starts a command as another terminal would, and returns its output up to the line that shows it to be ready. */
function serve(command: string, ready: string, cwd = project): Promise<string> {
  const child = spawn(command, { cwd, env, shell: true, detached: true });
  let printed = "";
  const prints = async (text: string): Promise<void> => {
    while (!printed.includes(text)) await once(child.stderr, "data");
  };
  const server = { pid: Number(child.pid), closed: once(child, "close"), prints };
  servers.push(server);
  return new Promise((resolve, reject) => {
    child.stderr.on("data", (bytes: Buffer) => {
      printed += bytes.toString();
      if (printed.includes(ready)) resolve(printed);
    });
    child.on("close", () => {
      servers.splice(servers.indexOf(server), 1);
      reject(new Error(`${command} has ended:\n${printed}`));
    });
  });
}

/** Signals each server's process group, as Ctrl-C does. */
async function stopServers(signal = "SIGINT"): Promise<void> {
  for (const { pid } of servers) process.kill(-pid, signal);
  await Promise.all(servers.map(({ closed }) => closed));
}

afterEach(() => stopServers());
afterAll(() => rmSync(scratch, { recursive: true, force: true }));

test("produces the output that the tutorial shows, starting in an empty folder", async () => {
  const installed = installPackage(scratch);
  mkdirSync(project);
  for (const step of parseTutorial(join(installed.project, "node_modules/riven", TUTORIAL))) {
    if (step.kind === "file") {
      writeFiles(project, { [step.path]: step.text });
    } else if (step.kind === "server") {
      await stopServers();
      const printed = await serve(step.command, "Ctrl-C");
      expect(printed).toMatch(outputPattern(step.output));
      expect(printed).not.toContain('"level"');
    } else {
      const isInstall = step.command.startsWith("npm install ");
      run(isInstall ? offlineInstall(installed.tarball, "tsx") : step.command, step.output);
    }
  }
  await stopServers();
  expect(existsSync(join(project, ".riven-local"))).toBe(false);
  run("npx tsc");
});

test("riven up refuses a second start, leaves no process behind when it is killed, and restarts a server that is", async () => {
  const UP = "npx riven up";
  await serve(UP, "Ctrl-C");
  run(UP, "error: The cluster in .riven-local is still running.");
  await stopServers("SIGKILL");
  // This start would be refused too, if a process had survived.
  const pid = /accounts-1-main-1 +(\d+)/.exec(await serve(UP, "Ctrl-C"))?.[1];
  process.kill(Number(pid), "SIGKILL");
  await servers[0]?.prints("accounts-1-main-1 has started again");
  await stopServers();
  expect(existsSync(join(project, ".riven-local"))).toBe(false);
});

test("riven up does not invent the arguments of a service's constructor", () => {
  const folder = join(project, ".signer");
  writeFiles(folder, {
    "tsconfig.json": readFileSync(join(project, "tsconfig.json"), "utf8"),
    "signer.ts": `import { Ask, Service } from "riven";
      @Service() export class Signer {
        constructor(private readonly secret: string) {}
        @Ask() sign(text: string): string { return this.secret + text; }
      }`,
  });
  run("npx riven up --base", "error: There is no run.ts, from which a cluster could take the arguments", folder);
});

describe("shipped without the compiler", () => {
  const machine = join(scratch, "machine");
  const guide = blocksOf("docs/guides/deploy.md");
  const commands = (text: string): string[] =>
    guide
      .find((block) => block.text.includes(text))
      ?.text.trim()
      .split("\n") ?? [];
  const CALLED = "user-…true\nfalse";

  beforeAll(async () => {
    for (const command of commands("riven deploy")) run(command);
    writeFiles(project, {
      "riven.cluster.json": await withFreePorts(readClusterFile(join(project, "riven.cluster.json"))),
      "build.mjs": blocksOf("docs/guides/bundlers.md").find(({ caption }) => caption === "build.mjs")?.text ?? "",
    });
    const application = readFileSync(join(project, "app.ts"), "utf8");
    const options = { connect: '{ cluster: "riven.cluster.json", tls: "certs/Client/web" }', threads: "{}" };
    for (const [name, text] of Object.entries(options)) {
      writeFiles(project, { "app.ts": application.replace(/\{ cluster: .*\}/, text) });
      run("node build.mjs");
      renameSync(join(project, "dist/app.mjs"), join(project, `deploy/${name}.mjs`));
    }
    for (const path of ["deploy", "certs", "riven.cluster.json"])
      cpSync(join(project, path), join(machine, path), { recursive: true });
  });

  it.each(["bundle", "connect", "threads"])("%s.mjs contains no compiler", (name) => {
    // esbuild names each bundled module in a comment.
    const modules = readFileSync(join(machine, `deploy/${name}.mjs`), "utf8").match(/^\/\/ \S+\.[cm]?js$/gm) ?? [];
    expect(modules).toContainEqual(expect.stringContaining("runtime/wire/"));
    expect(modules.filter((path) => /ts-morph|typescript|esbuild|babel|dist\/plugin\//.test(path))).toEqual([]);
  });

  it("runs the service on threads, without node_modules or sources", () => {
    run("node deploy/threads.mjs", CALLED, machine);
  });

  it("serves and calls a cluster, without node_modules or sources", async () => {
    for (const command of commands("bundle.mjs start")) await serve(command.replace(/&$/, ""), "admit", machine);
    for (const command of commands("riven admit"))
      await until(() => spawnSync(command, { cwd: project, env, shell: true }).status === 0);
    run("node deploy/connect.mjs", CALLED, machine);
  });
});
