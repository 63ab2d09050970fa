/** Installs a folder as a user's project, and starts its contenders. */
import { execFileSync, fork, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { cpSync, rmSync, writeFileSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import { nodeOn } from "../../tools/performance/measure/cores.ts";
import { answerOf } from "../answerOf.ts";
import { createEmptyProject, TSCONFIG } from "../emptyProject.ts";
import type { Kind, Load, Start, Window } from "./application/messages.ts";

type Form = "compiled" | "sources" | "registered";

export interface Contender {
  readonly start: Start;
  readonly measure: (load: Load) => Promise<Window>;
  readonly stop: () => Promise<unknown>;
}

interface OtherFolders {
  /** The folder of the service, if that is not the program's. */
  readonly service?: string;
  readonly imports?: readonly string[];
}

export class Application {
  readonly #project = createEmptyProject(["fastify", "minisearch", "pino", "piscina", "tsx", "ws", "zod"]);
  readonly #program: string;
  readonly #service: string;

  /** Each folder keeps its path below `src`, so that relative imports resolve. */
  constructor(program: string, { service = program, imports = [] }: OtherFolders = {}) {
    this.#program = program;
    this.#service = service;
    const filter = (path: string): boolean => !["rewritten", "tsconfig.json"].includes(basename(path));
    for (const folder of new Set([program, service, ...imports]))
      cpSync(folder, join(this.#project, "src", folder), { recursive: true, filter });
    writeFileSync(join(this.#project, "tsconfig.json"), JSON.stringify(TSCONFIG));
  }

  /** Runs `riven build`, and then `tsc`. */
  compile(): void {
    this.riven("build");
    this.#run(resolve("node_modules/typescript-7/bin/tsc"));
  }

  /** Runs the installed command on the service, and returns its output. */
  riven(command: string, ...options: readonly string[]): string {
    return this.#run("node_modules/riven/dist/tools/cli/riven.js", command, `src/${this.#service}`, ...options);
  }

  clearCache(): void {
    rmSync(join(this.#project, "node_modules/.cache"), { recursive: true, force: true });
  }

  /** Starts the program's module `contender`. The form `sources` runs it with tsx, and `registered` adds the loader. */
  fork(kind: string, form: Form = "compiled", variables: NodeJS.ProcessEnv = {}): ChildProcess {
    const options = { cwd: this.#project, env: { ...process.env, ...variables } };
    if (form === "compiled") return fork(`dist/${this.#program}/contender.js`, [kind], { ...options, execArgv: [] });
    const loader = form === "registered" ? ["--import", "riven/register"] : [];
    return fork(`src/${this.#program}/contender.ts`, [kind], { ...options, execArgv: ["--import", "tsx", ...loader] });
  }

  async start(kind: Kind, form?: Form): Promise<Contender> {
    const child = this.fork(kind, form);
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
    return this.runOn(undefined, ...args);
  }

  /** Runs Node in the project, on one core if that is given, and returns its output. */
  runOn(core: number | undefined, ...args: readonly string[]): string {
    try {
      return execFileSync(...nodeOn(core, args), { cwd: this.#project, encoding: "utf8", stdio: "pipe" });
    } catch (error) {
      const { stdout, stderr } = error as { readonly stdout: string; readonly stderr: string };
      throw new Error(`${args.join(" ")} has failed.\n${stdout}${stderr}`);
    }
  }
}
