/** `riven build --watch`, driven by changes on disk; each step waits for what the command prints. */
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { repository, riven } from "./riven.ts";

let root: string;
let folder: string;

beforeEach(() => {
  root = realpathSync(mkdtempSync(join(tmpdir(), "riven-watch-")));
  folder = join(root, "echo");
  cpSync(join(repository, "test", "package", "echo"), folder, { recursive: true });
  const tsconfig = { extends: join(repository, "tsconfig.json"), compilerOptions: { types: [] } };
  writeFileSync(join(root, "tsconfig.json"), JSON.stringify(tsconfig));
});
let stop = (): void => undefined;
afterEach(() => {
  stop(); // what a failed test left running
  rmSync(root, { recursive: true });
});

/** What a command prints, for a test that waits for it. */
class Printed {
  #text = "";
  #look = (): void => undefined;

  readonly take = (text: string): void => {
    this.#text += text;
    this.#look();
  };

  /** Resolves with everything up to and with `wanted`, and forgets it. */
  async until(wanted: string): Promise<string> {
    while (!this.#text.includes(wanted)) await new Promise<void>((resolve) => (this.#look = resolve));
    const end = this.#text.indexOf(wanted) + wanted.length;
    const text = this.#text.slice(0, end);
    this.#text = this.#text.slice(end);
    return text;
  }

  get rest(): string {
    return this.#text;
  }
}

test("builds again after changes of the protocol, its plan and what it imports, also after errors, until interrupted", async () => {
  const printed = new Printed();
  let interrupt = (): void => undefined;
  const interrupted = new Promise<void>((resolve) => (interrupt = resolve));
  stop = () => interrupt();
  const edit = (file: string, from: string, to: string): void => {
    const text = readFileSync(join(root, file), "utf8");
    expect(text).toContain(from);
    writeFileSync(join(root, file), text.replace(from, to));
  };

  const ended = riven(["build", "echo", "--watch"], {
    cwd: root,
    out: printed.take,
    err: printed.take,
    interrupted: () => interrupted,
  });
  expect(await printed.until("press Ctrl-C to stop.\n")).toContain("wrote   echo/rewritten/index.ts\n");

  // Its own output was no reason to build again: the next that it prints is about the plan.
  edit("echo/riven.plan.ts", "into: 2", "into: 3");
  expect(await printed.until("\n\n")).toMatch(/^verified: .*\n\n$/);
  expect(await printed.until("\n")).toBe("wrote   echo/rewritten/routing.ts\n");

  edit("echo/riven.plan.ts", '"id"', '"nothing"');
  expect(await printed.until("Nothing was written.\n")).toContain("echo/riven.plan.ts:");

  // A burst of changes is one build: what is imported is there, and the plan is in order again.
  mkdirSync(join(root, "shared"));
  writeFileSync(join(root, "shared", "heard.ts"), "export type Heard = number;\n");
  edit("echo/protocol.ts", "Map<string, number>()", "Map<string, Heard>()");
  edit("echo/protocol.ts", "import ", 'import type { Heard } from "../shared/heard.ts";\nimport ');
  edit("echo/riven.plan.ts", '"nothing"', '"id"');
  expect(await printed.until("wrote   echo/rewritten/server.main.ts.map\n")).not.toContain("error");

  writeFileSync(join(root, "shared", "heard.ts"), "export type Heard = string;\n");
  expect(await printed.until("Nothing was written.\n")).toContain("Operator '+' cannot be applied");

  interrupt();
  expect(await ended).toMatchObject({ exitCode: 0 });
  expect(printed.rest).toBe("");
  expect(existsSync(join(folder, "rewritten", "index.ts"))).toBe(true);
});

test("--watch goes with no option that wants one result", async () => {
  for (const option of ["--check", "--json"]) {
    const { exitCode } = await riven(["build", "echo", "--watch", option], { cwd: root });
    expect(exitCode).toBe(2);
  }
});
