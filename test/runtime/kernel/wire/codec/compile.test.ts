import { compile, generatedSource } from "../../../../../runtime/kernel/wire/codec/compile.ts";

it("names the source of a function that throws in its stack", () => {
  const fail = compile("Store.put\n*/", { Error }, '() => {\nreturn new Error("failed");\n}') as () => Error;
  const [, url = "", line] = /(riven:\/\/generated\/[^:]+):(\d+)/.exec(fail().stack ?? "") ?? [];
  expect(url).toMatch(/\/Store\.put___\/\d+$/);
  expect(generatedSource(url)?.split("\n")[Number(line) - 1]).toBe('return new Error("failed");');
});

it("prints code that does not compile", () => {
  expect(() => compile("broken", {}, "() => { return ] }")).toThrow(/SyntaxError[^]*return \]/);
});
