import { spawnSync } from "node:child_process";
import { rmSync } from "node:fs";
import { join } from "node:path";
import { type Bundle, createBundle } from "../../../plugin/link/linkServer.ts";
import { writeFiles } from "../../support/writeFiles.ts";

const folder = join(process.cwd(), "test/.tmp", `shipped-${String(process.pid)}`);
const RUN = `// private note
import { instances, system } from "riven/runtime";
import { Role } from "riven";
@Role() export class Shop {
  /** private note */
  readonly prices = { /* private note */ tea: 1, url: "https://shop /* kept */" };
}
class Trace {
  // private note
  static print(): void { console.log(/* private note */ new Error().stack); }
}
process.on("exit", () => Trace.print());
export default system({ name: "shop", roles: [instances(Shop, 1)] });`;
let bundle: Bundle;

beforeAll(async () => {
  writeFiles(folder, { "run.ts": RUN });
  const modulePath = join(folder, "run.ts");
  bundle = await createBundle({ modulePath, rewrittenPath: undefined, schema: undefined, tsconfig: undefined });
});
afterAll(() => {
  rmSync(folder, { recursive: true });
});

it("ships neither comments nor the source", () => {
  expect(
    (bundle.text + bundle.sourceMap).match(/private note|sourcesContent|sourceMappingURL=data:\S{99}/g),
  ).toBeNull();
  expect(bundle.text.includes("https://shop /* kept */")).toBe(true);
});

it("refuses an empty path for the data", () => {
  writeFiles(folder, { "bundle.mjs": bundle.text });
  const args = ["bundle.mjs", "start", "shop-1-main-0", "--data", ""];
  const { status, stderr } = spawnSync(process.execPath, args, { cwd: folder, encoding: "utf8" });
  expect([status, stderr]).toEqual([2, expect.stringContaining("--data is empty")]);
});

it("names the author's line with its own source map, and not with that of another build", () => {
  const traceWith = (map: string): string => {
    writeFiles(folder, { "bundle.mjs": bundle.text, "bundle.mjs.map": map });
    return spawnSync(process.execPath, [join(folder, "bundle.mjs"), "--help"], { encoding: "utf8" }).stdout;
  };
  expect(traceWith(bundle.sourceMap)).toContain("print (run.ts:10:57)");
  expect(traceWith(bundle.sourceMap.replace(bundle.build, "other"))).toMatch(/print \(.*bundle\.mjs:\d+/);
});
