import { rmSync } from "node:fs";
import { writeTemporaryProject } from "../../../support/temporaryProject.ts";
import { riven } from "../riven.ts";

const cwd = writeTemporaryProject({
  "tally.ts": `import { Ahead, pure } from "riven";
    const square = pure((n: number) => n * n);
    export class Tally {
      sum = 0;
      @Ahead((n) => { square(n); }) add(n: number): void { this.sum += square(n); }
    }`,
  "notes/tsconfig.json": '{ "extends": "../tsconfig.json" }',
  "notes/notes.ts": `import { Ask, Service } from "riven";
    @Service() export class Notes { @Ask() echo(text: string): string { return text; } }`,
});
afterAll(() => rmSync(cwd, { recursive: true }));

it("names the folders of services that it skips beside the uses of Ahead", async () => {
  const { out } = await riven(["check"], { cwd });
  expect(out).toMatch(/1 handler with Ahead[^]*skipped.*: notes\./);
});
