import { spawnSync } from "node:child_process";
import { rmSync } from "node:fs";
import { dirname, join } from "node:path";
import { compile } from "riven/compiler";
import { EXAMPLES, writeExamples } from "./examples.ts";

let root: string;
beforeAll(() => {
  root = writeExamples();
});
afterAll(() => rmSync(root, { recursive: true }));

test("every TypeScript block compiles, alone or in its context from test/docs/contexts", () => {
  const args = ["node_modules/typescript-7/bin/tsc", "--checkers", "1"];
  const { status, stdout } = spawnSync(process.execPath, args, { cwd: root, encoding: "utf8" });
  expect({ status, stdout }).toEqual({ status: 0, stdout: "" });
});

// `accounts` only supplies types.
const protocols = Object.keys(EXAMPLES).filter((path) => /(?<!\/accounts)\/protocol\.ts$/.test(path));

test.each(protocols.map(dirname))("Riven accepts %s, or refuses it with the code in that name", (folder) => {
  const errors = compile(join(root, folder)).diagnostics.filter(({ severity }) => severity === "error");
  const expected = folder.match(/RVN\d+/g) ?? [];
  expect(errors.map(({ code, message }) => ({ code, message }))).toMatchObject(expected.map((code) => ({ code })));
});
