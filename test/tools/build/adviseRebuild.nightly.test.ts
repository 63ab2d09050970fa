import { mkdirSync, rmSync, symlinkSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { writeTemporaryProject } from "../../support/temporaryProject.ts";
import { riven } from "../cli/riven.ts";

const STALE = "let n = 0; exports.ticket = () => String(++n);";

const cwd = writeTemporaryProject({
  "packages/ids/package.json": '{ "name": "ids", "main": "dist/index.js" }',
  "packages/ids/src/index.ts": "export function ticket(user: string): string { return user; }",
  "packages/ids/dist/index.d.ts": "export declare function ticket(user: string): string;",
  "packages/ids/dist/index.d.ts.map": '{ "sources": ["../src/index.ts"] }',
  "packages/ids/dist/index.js": STALE,
  "app/desk.ts": `import { Ask, Service } from "riven";
    import { ticket } from "ids";
    @Service() export class Desk {
      private readonly users = new Set<string>();
      @Ask() open(user: string): string { this.users.add(user); return ticket(user); }
    }`,
});
mkdirSync(join(cwd, "node_modules"));
symlinkSync(join(cwd, "packages/ids"), join(cwd, "node_modules/ids"), "junction");
const compiled = join(cwd, "packages/ids/dist/index.js");

afterAll(() => rmSync(cwd, { recursive: true }));

async function build(): Promise<{ readonly exitCode: number; readonly text: string }> {
  const { exitCode, out, err } = await riven(["build", "app"], { cwd });
  return { exitCode, text: (out + err).replace(/\s+/g, " ") };
}

it("names the stale workspace package that has caused a counterexample, and passes once that is rebuilt", async () => {
  utimesSync(compiled, 1, 1);
  const { text } = await build();
  expect(text).toMatch(/RVN432.*help: rebuild `ids` \(packages.ids\)/);
  expect(text).not.toContain("report a bug");

  const later = new Date(Date.now() + 60_000);
  utimesSync(compiled, later, later);
  expect((await build()).text).toMatch(/may be stale.*help: rebuild `ids`.*If this error stays/);

  writeFileSync(compiled, "exports.ticket = (user) => user;");
  expect((await build()).exitCode).toBe(0);

  writeFileSync(compiled, STALE);
  const { out, err } = await riven(["verify", "app", "--seeds", "20"], { cwd });
  expect((out + err).replace(/\s+/g, " ")).toMatch(/counterexample.*help: rebuild `ids`/);
});
