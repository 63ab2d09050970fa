/** Installs the folder `application` as a user's project, and starts its contenders. */
import { execFileSync, fork } from "node:child_process";
import { once } from "node:events";
import { cpSync, rmSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { answerOf } from "../answerOf.ts";
import { createEmptyProject } from "../emptyProject.ts";
import type { Kind, Load, Start, Window } from "./application/messages.ts";

const CONFIGURATION = {
  compilerOptions: {
    target: "es2022",
    module: "nodenext",
    strict: true,
    rewriteRelativeImportExtensions: true,
    skipLibCheck: true,
    types: ["node"],
    rootDir: "src",
    outDir: "dist",
  },
  include: ["src"],
};

export interface Contender {
  readonly start: Start;
  readonly measure: (load: Load) => Promise<Window>;
  readonly stop: () => Promise<unknown>;
}

export class Application {
  readonly #project = createEmptyProject(["piscina", "tsx"]);

  constructor() {
    cpSync("bench/threads/application", join(this.#project, "src"), { recursive: true });
    writeFileSync(join(this.#project, "tsconfig.json"), JSON.stringify(CONFIGURATION));
  }

  /** Runs `riven build`, and then `tsc`. */
  compile(): void {
    this.riven("build", "src");
    this.#run(resolve("node_modules/typescript-7/bin/tsc"));
  }

  /** Runs the installed command, and returns its output. */
  riven(...args: readonly string[]): string {
    return this.#run("node_modules/riven/dist/tools/cli/riven.js", ...args);
  }

  clearCache(): void {
    rmSync(join(this.#project, "node_modules/.cache"), { recursive: true, force: true });
  }

  /** @param form `sources` runs the TypeScript with tsx. */
  async start(kind: Kind, form: "compiled" | "sources" = "compiled"): Promise<Contender> {
    const child =
      form === "compiled"
        ? fork("dist/contender.js", [kind], { cwd: this.#project, execArgv: [] })
        : fork("src/contender.ts", [kind], { cwd: this.#project, execArgv: ["--import", "tsx"] });
    return {
      start: await answerOf<Start>(child),
      measure: (load) => {
        child.send(load);
        return answerOf<Window>(child);
      },
      stop: () => {
        child.disconnect();
        return once(child, "exit");
      },
    };
  }

  #run(...args: readonly string[]): string {
    try {
      return execFileSync(process.execPath, args, { cwd: this.#project, encoding: "utf8", stdio: "pipe" });
    } catch (error) {
      const { stdout, stderr } = error as { readonly stdout: string; readonly stderr: string };
      throw new Error(`${args.join(" ")} has failed.\n${stdout}${stderr}`);
    }
  }
}
