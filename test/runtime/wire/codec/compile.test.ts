import { spawnSync } from "node:child_process";
import { compile } from "../../../../runtime/wire/codec/compile.ts";

it("prints the source to which the stack of a generated function refers", () => {
  const script = `import { compile } from "./runtime/wire/codec/compile.ts";
    console.log(compile("Store.put\\n*/", { Error }, '() => {\\nreturn new Error("failed");\\n}')().stack);`;
  const { stdout, stderr } = spawnSync(process.execPath, ["--import", "tsx", "--input-type=module", "--eval", script], {
    env: { ...process.env, NODE_DEBUG: "riven-code" },
    encoding: "utf8",
  });
  const [, url = "", line] = /(riven:\/\/generated\/[^:]+):(\d+)/.exec(stdout) ?? [];
  expect(url).toMatch(/\/Store\.put___\/\d+$/);
  const printed = stderr.slice(stderr.indexOf(url)).split("\n");
  expect(printed[Number(line)]).toBe('return new Error("failed");');
});

it("prints code that does not compile", () => {
  expect(() => compile("broken", {}, "() => { return ] }")).toThrow(/SyntaxError[^]*return \]/);
});
