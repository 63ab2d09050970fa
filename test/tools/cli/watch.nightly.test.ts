/** Drives `riven build --watch` through changes on disk. Each step waits for the command's output. */
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type Files, writeFiles } from "../../support/writeFiles.ts";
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
  stop(); // in case a failed test left the command running
  rmSync(root, { recursive: true });
  const unmet = awaited?.();
  awaited = undefined;
  expect(unmet).toBeUndefined();
});

/** Explains a timeout. */
let awaited: (() => string) | undefined;

/** Buffers a command's output, so that a test can wait for it. */
class Printed {
  #text = "";
  #wake = (): void => undefined;

  readonly take = (text: string): void => {
    this.#text += text;
    this.#wake();
  };

  /** Waits for `expected`, then consumes and returns the output up to and including it. */
  async until(expected: string): Promise<string> {
    awaited = () => `${expected} is not in: ${this.#text}`;
    while (!this.#text.includes(expected)) await new Promise<void>((resolve) => (this.#wake = resolve));
    awaited = undefined;
    const end = this.#text.indexOf(expected) + expected.length;
    const text = this.#text.slice(0, end);
    this.#text = this.#text.slice(end);
    return text;
  }

  get rest(): string {
    return this.#text;
  }
}

test("rebuilds after the protocol, its plan or an import changes, and continues after errors", async () => {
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

  // Writing the output must not trigger a build, so the next output concerns this edit.
  edit("echo/riven.plan.ts", "into: 2", "into: 3");
  expect(await printed.until("\n\n")).toMatch(/^verified: .*\n\n$/);
  await printed.until("\n\n"); // what restarts together
  expect(await printed.until("\n")).toBe("wrote   echo/rewritten/routing.ts\n");
  expect(await printed.until("\n")).toBe("wrote   echo/rewritten/schema.ts\n");
  expect(await printed.until("\n")).toBe("wrote   echo/rewritten/manifest.json\n");

  edit("echo/riven.plan.ts", '"id"', '"nothing"');
  expect(await printed.until("Nothing was written.\n")).toContain("echo/riven.plan.ts:");

  // These changes form one batch, so no build sees an inconsistent intermediate state.
  mkdirSync(join(root, "shared"));
  writeFileSync(join(root, "shared", "count.ts"), "export type Count = number;\n");
  edit("echo/protocol.ts", "Map<string, number>()", "Map<string, Count>()");
  edit("echo/protocol.ts", "import ", 'import type { Count } from "../shared/count.ts";\nimport ');
  edit("echo/riven.plan.ts", '"nothing"', '"id"');
  expect(await printed.until("wrote   echo/rewritten/server.main.ts.map\n")).not.toContain("error");

  writeFileSync(join(root, "shared", "count.ts"), "export type Count = string;\n");
  expect(await printed.until("Nothing was written.\n")).toContain("Operator '+' cannot be applied");

  interrupt();
  expect(await ended).toMatchObject({ exitCode: 0 });
  expect(printed.rest).toBe("");
  expect(existsSync(join(folder, "rewritten", "index.ts"))).toBe(true);
});

test("rebuilds when a file appears, returns, shadows another, or configures the compiler", async () => {
  const printed = new Printed();
  const interrupted = new Promise<void>((resolve) => (stop = resolve));
  const protocol = readFileSync(join(folder, "protocol.ts"), "utf8");
  const plan = readFileSync(join(folder, "riven.plan.ts"), "utf8");
  const dependency = { "shared/deep/dep/index.ts": "export type Count = number;" };
  rmSync(join(folder, "riven.plan.ts"));
  rmSync(join(folder, "run.ts"));
  writeFiles(root, {
    "base.json": { extends: join(repository, "tsconfig.json") },
    "tsconfig.json": {
      extends: "./base.json",
      include: ["echo"],
      compilerOptions: { types: [], module: "esnext", moduleResolution: "bundler" },
    },
    "echo/protocol.ts": `import type { Count } from "../shared/deep/dep";\n${protocol.replace("string, number>", "string, Count>")}`,
  });
  const ended = riven(["build", "echo", "--watch", "--no-verify"], {
    cwd: root,
    out: printed.take,
    err: printed.take,
    interrupted: () => interrupted,
  });
  const after = (files: Files, expected: string): Promise<string> => {
    writeFiles(root, files);
    return printed.until(expected);
  };
  await printed.until("Cannot find module");
  await after(dependency, "wrote   echo/rewritten/index.ts");
  await after({ "echo/riven.plan.ts": plan }, "wrote   echo/rewritten/server.main.ts");
  rmSync(join(root, "shared"), { recursive: true });
  await printed.until("Cannot find module");
  await after(dependency, "all up to date");
  await after({ "shared/deep/dep.ts": "export type Count = string;" }, "Operator '+' cannot be applied");
  const counts = { "number.ts": "export type Count = number;", "string.ts": "export type Count = string;" };
  const mapping = (file: string): Files => ({ "package.json": { imports: { "#count": file } } });
  const indirect = { "shared/deep/dep.ts": 'export type { Count } from "#count";' };
  await after({ ...counts, ...indirect, ...mapping("./number.ts") }, "wrote   echo/rewritten/schema.ts");
  await after(mapping("./string.ts"), "Operator '+' cannot be applied");
  await after({ "base.json": "{ broken" }, "error RVN40");
  rmSync(join(root, "shared/deep/dep.ts"));
  await after({ "base.json": { extends: join(repository, "tsconfig.json") } }, "wrote   echo/rewritten/schema.ts");
  await after({ "echo/rewritten/routing.ts": "mine" }, "did not write echo/rewritten/routing.ts");
  rmSync(join(folder, "rewritten"), { recursive: true });
  await printed.until("wrote   echo/rewritten/routing.ts");
  stop();
  expect(await ended).toMatchObject({ exitCode: 0 });
});

test("rejects --watch with --check or --json", async () => {
  for (const option of ["--check", "--json"]) {
    const { exitCode } = await riven(["build", "echo", "--watch", option], { cwd: root });
    expect(exitCode).toBe(2);
  }
});
