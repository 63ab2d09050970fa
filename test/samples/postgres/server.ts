/** Runs a private PostgreSQL on loopback, from Debian's packages. */
import { execFileSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { appendFileSync, chownSync, existsSync, mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { createServer, type AddressInfo } from "node:net";
import { join } from "node:path";

/** PostgreSQL refuses to run as root. */
const UNPRIVILEGED = 65_534;

export interface Postgres {
  /** Names no database. */
  readonly url: string;
  /** Ends every process of the server without a checkpoint, so that the next start recovers from its log. */
  crash(): void;
  start(): void;
}

/** @param directory An empty directory, in a place that any user can reach. */
export async function startPostgres(directory: string): Promise<Postgres> {
  const { programs, libraries } = findInstallation("/") ?? unpack(directory);
  const isRoot = process.getuid?.() === 0;
  if (isRoot) chownSync(directory, UNPRIVILEGED, UNPRIVILEGED);
  const env = { PGDATA: join(directory, "data"), LD_LIBRARY_PATH: libraries };
  const user = isRoot ? { uid: UNPRIVILEGED, gid: UNPRIVILEGED } : {};
  const run = (program: string, ...options: string[]): void =>
    void execFileSync(join(programs, program), options, { cwd: directory, env, stdio: "pipe", ...user });

  const password = randomUUID();
  writeFileSync(join(directory, "password"), password);
  run("initdb", "--username=riven", "--pwfile=password", "--auth=password", "--encoding=UTF8", "--no-sync");
  const port = String(await freePort());
  const settings = [
    "listen_addresses = '127.0.0.1'",
    `port = ${port}`,
    "unix_socket_directories = ''",
    "max_prepared_transactions = 400",
    "fsync = off", // Only processes crash, not the machine.
  ];
  appendFileSync(join(env.PGDATA, "postgresql.conf"), settings.join("\n"));
  const start = (): void => run("pg_ctl", "start", "--log=log");
  start();
  return {
    url: `postgres://riven:${password}@127.0.0.1:${port}`,
    start,
    crash: () => run("pg_ctl", "stop", "--mode=immediate"),
  };
}

interface Installation {
  readonly programs: string;
  readonly libraries: string;
}

function findInstallation(root: string): Installation | undefined {
  const list = (folder: string): readonly string[] =>
    existsSync(join(root, folder)) ? readdirSync(join(root, folder)).map((name) => join(root, folder, name)) : [];
  const version = list("usr/lib/postgresql").find((folder) => existsSync(join(folder, "bin/initdb")));
  const libraries = [...list("usr/lib"), ...list("lib")].filter((folder) => folder.includes("-linux-")).join(":");
  return version === undefined ? undefined : { programs: join(version, "bin"), libraries };
}

/** Unpacks the packages that the machine lacks. Installing them would need root, and would start a system service. */
function unpack(directory: string): Installation {
  const apt = join(directory, "apt");
  const root = join(directory, "root");
  for (const folder of ["lists/partial", "archives/partial"]) mkdirSync(join(apt, folder), { recursive: true });
  const options = [`Dir::State::lists=${apt}/lists`, `Dir::Cache=${apt}`, "Debug::NoLocking=1"].flatMap((option) => [
    "-o",
    option,
  ]);
  const help = "This test needs Debian's package postgresql, and apt-get could not download it.";
  try {
    for (const command of [
      ["update"],
      ["install", "--yes", "--download-only", "--no-install-recommends", "postgresql"],
    ])
      execFileSync("apt-get", [...options, ...command], { stdio: "pipe" });
  } catch (cause) {
    throw new Error(help, { cause });
  }
  for (const name of readdirSync(join(apt, "archives")))
    if (name.endsWith(".deb")) execFileSync("dpkg-deb", ["--extract", join(apt, "archives", name), root]);
  const installation = findInstallation(root);
  if (installation === undefined) throw new Error(help);
  return installation;
}

async function freePort(): Promise<number> {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  await once(server.close(), "close");
  return port;
}
