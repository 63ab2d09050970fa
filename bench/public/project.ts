/**
 * The benchmark's project. Unlike `Application`, it installs packages from npm, holds several services, and can be
 * kept between runs.
 */
import { execFileSync, fork, type ChildProcess } from "node:child_process";
import { cpSync, existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { partitionOf } from "../../runtime/index.ts";
import { createEmptyProject, TSCONFIG } from "../emptyProject.ts";
import { KEYS, WORKERS, type Kind } from "./application/messages.ts";
import { shardOf } from "./application/poolProtocol.ts";

const PACKAGES = "bench/public/packages";
const PROGRAMS = "dist/application";

const CONFIGURATION = { ...TSCONFIG, compilerOptions: { ...TSCONFIG.compilerOptions, lib: ["esnext"] } };

export class Project {
  readonly #folder: string;

  /** @param kept A folder to use in place of a temporary one. Its packages stay, and all else is replaced. */
  constructor(kept: string | undefined) {
    const empty = createEmptyProject();
    this.#folder = kept === undefined ? join(empty, "public") : resolve(kept);
    this.#installPackages();
    for (const part of ["node_modules/riven", "node_modules/@types", "node_modules/.cache", "src", "dist"])
      rmSync(join(this.#folder, part), { recursive: true, force: true });
    cpSync(join(empty, "node_modules"), join(this.#folder, "node_modules"), { recursive: true });
    for (const part of ["application", "subjects"])
      cpSync(join("bench/public", part), join(this.#folder, "src", part), { recursive: true });
    writeFileSync(join(this.#folder, "tsconfig.json"), JSON.stringify(CONFIGURATION));
  }

  /** Builds the subjects and records their scripts. `tsc` checks their types here, where their packages exist. */
  prepare(subjects: readonly string[]): void {
    for (const subject of subjects)
      this.#run("node_modules/riven/dist/tools/cli/riven.js", "build", `src/subjects/${subject}`);
    this.#run(resolve("node_modules/typescript-7/bin/tsc"));
    for (const subject of subjects) this.#run(`${PROGRAMS}/record.js`, subject, ...balancedKeys());
  }

  fork(subject: string, kind: Kind): ChildProcess {
    return fork(`${PROGRAMS}/contender.js`, [subject, kind], { cwd: this.#folder, execArgv: [] });
  }

  #installPackages(): void {
    const stamp = join(this.#folder, "installed-lock.json");
    const lock = readFileSync(join(PACKAGES, "package-lock.json"), "utf8");
    if (existsSync(stamp) && readFileSync(stamp, "utf8") === lock) return;
    if (!existsSync(stamp) && existsSync(this.#folder) && readdirSync(this.#folder).length > 0)
      throw new Error(`${this.#folder} is neither empty nor a project of this benchmark.`);
    cpSync(PACKAGES, this.#folder, { recursive: true });
    writeFileSync(stamp, "");
    // The optional packages and the install scripts serve only Showdown's server.
    const options = ["--include=dev", "--omit=optional", "--ignore-scripts", "--no-audit", "--no-fund"];
    execFileSync("npm", ["ci", ...options], { cwd: this.#folder, stdio: ["ignore", 2, 2] });
    writeFileSync(stamp, lock);
  }

  #run(...args: readonly string[]): void {
    execFileSync(process.execPath, args, { cwd: this.#folder, stdio: ["ignore", 2, 2] });
  }
}

/** Returns as many keys for each thread, such that Riven and the pool put the same keys together. */
function balancedKeys(): string[] {
  const keys: string[] = [];
  for (let number = 0; keys.length < KEYS; number++) {
    const [key, thread] = [`key-${String(number)}`, keys.length % WORKERS];
    if (partitionOf(key, WORKERS) === thread && shardOf(key) === thread) keys.push(key);
  }
  return keys;
}
