import { fork } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
import type { FromChild, RunPlan, ToChild } from "../../../../tools/cluster/supervisor/ipc.ts";
import { writeProgram } from "../../../../tools/cluster/supervisor/program.ts";

let project: string;
beforeEach(() => {
  project = mkdtempSync(join(tmpdir(), "riven-test-"));
});
afterEach(() => {
  rmSync(project, { recursive: true });
});

function write(files: Readonly<Record<string, string>>): void {
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(project, name)), { recursive: true });
    writeFileSync(join(project, name), text);
  }
}

/** Returns the error that a child process reports when its imported module throws. */
async function failureOf(modulePath: string): Promise<string> {
  const program = await writeProgram([modulePath], join(project, "tsconfig.json"));
  const child = fork(program.file, [], {
    execArgv: ["--enable-source-maps"],
    stdio: ["ignore", "pipe", "pipe", "ipc"],
  });
  const run: RunPlan = {
    modulePath,
    rewrittenPath: undefined,
    schema: undefined,
    clients: 1,
    inflight: 1,
    partitions: undefined,
    data: project,
    giveUpSeconds: undefined,
  };
  const plan = { name: "a", kind: "protocol", instances: [], port: 0 } as const;
  child.send({ kind: "initialize", run, process: plan, processes: [], tls: project } satisfies ToChild);
  const message = await new Promise<FromChild>((resolve) => child.once("message", resolve));
  await new Promise((resolve) => child.once("close", resolve));
  program.release();
  expect(existsSync(program.file)).toBe(false);
  return message.kind === "failed" ? message.message : message.kind;
}

describe("the program of a run", () => {
  it("preserves module locations, names and aliases, and keeps packages external", async () => {
    write({
      "tsconfig.json": `{ "compilerOptions": { "paths": { "#twin": ["./lib/twin.ts"] } } }`,
      "lib/twin.ts": "export class Twin {}\nexport const place: string = import.meta.url;\n",
      "node_modules/letter/package.json": `{ "name": "letter", "type": "module", "exports": "./letter.js" }`,
      "node_modules/letter/letter.js": `import { readFileSync } from "node:fs";
        export const text = readFileSync(new URL("./letter.txt", import.meta.url), "utf8");`,
      "node_modules/letter/letter.txt": "Dear reader",
      "system.ts": `import { text } from "letter";
        import { place, Twin as Other } from "#twin";
        class Twin {}
        throw new Error([place, import.meta.filename, Twin.name, Other.name, text].join(" "));`,
    });
    const system = join(project, "system.ts");
    expect(await failureOf(system)).toBe(
      `${pathToFileURL(join(project, "lib/twin.ts")).href} ${system} Twin Twin Dear reader`,
    );
  });

  it("prefers a source file to stale JavaScript beside it", async () => {
    write({
      "tsconfig.json": `{ "compilerOptions": { "paths": { "#lib/*": ["./*"] } } }`,
      "age.ts": 'export const age = "fresh";',
      "age.js": 'export const age = "stale";',
      "system.ts": `import { age } from "./age.js";
        import { age as aliased } from "#lib/age.js";
        throw new Error(age + " " + aliased);`,
    });
    expect(await failureOf(join(project, "system.ts"))).toBe("fresh fresh");
  });

  it("explains how to fix a computed import of TypeScript", async () => {
    write({
      "tsconfig.json": "{}",
      "late.tsx": "export {};\n",
      "system.ts": 'await import(new URL("late.tsx", import.meta.url).href);\nexport {};\n',
    });
    expect(await failureOf(join(project, "system.ts"))).toMatch(/late\.tsx.*a literal path/);
  });

  it("reports the location of a compile error, and leaves no files behind", async () => {
    write({ "system.ts": 'import "./missing.ts";\n' });
    await expect(writeProgram([join(project, "system.ts")], undefined)).rejects.toThrow(
      /system\.ts:1:8: Could not resolve "\.\/missing\.ts"$/,
    );
  });
});
