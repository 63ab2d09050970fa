import { runInNewContext } from "node:vm";
import { transformSync } from "esbuild";
import { ts } from "ts-morph";
import { bindModule } from "../../../plugin/loader/bindModule.ts";
import { accessorsOf } from "../../../runtime/threads/plain/fieldAccess.ts";

/** esbuild must rename the variables of the second class, and one of those names is also that of a field. */
const MODULE = `class Other { #n = 0; #n2 = 0; read() { return this.#n + this.#n2; } }
  class Counter { #n = 1; #n2 = 2; #twice() { return 2 * this.#n; } read() { return [this.#twice(), this.#n2]; } }
  var counter = new Counter();`;

const COMPILERS: Record<string, string> = {
  "as written": MODULE,
  "lowered by esbuild": transformSync(MODULE, { target: "es2021", sourcemap: "inline" }).code,
  "lowered by TypeScript": ts.transpile(MODULE, { target: ts.ScriptTarget.ES2021 }),
};

it.each(Object.entries(COMPILERS))("reads and writes the fields of a class %s", (_, code) => {
  const bound = bindModule(code, "/module.js", { onlyRecords: true })?.code ?? code;
  const counter = runInNewContext(`${bound}\n;counter`) as { read(): readonly number[] };
  const [[readFirst, writeFirst], [readSecond]] = [accessorsOf(counter, "#n"), accessorsOf(counter, "#n2")];
  expect([readFirst(counter), readSecond(counter)]).toEqual([1, 2]);
  writeFirst(counter, 5);
  expect([...counter.read()]).toEqual([10, 2]);
});
