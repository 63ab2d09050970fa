import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { compareEmitted } from "../../../../plugin/emit/output/compareEmitted.ts";
import { printHeader, printSourceMap, type EmittedFile } from "../../../../plugin/emit/text/emittedFile.ts";
import { withoutChecksum } from "../../../../plugin/emit/output/ownFiles.ts";
import { writeEmitted } from "../../../../plugin/emit/output/writeEmitted.ts";

let root: string;
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), "riven-emit-"));
});
afterEach(() => {
  rmSync(root, { recursive: true, force: true });
});

const generated = (path: string, body: string): EmittedFile => ({
  path,
  text: `${printHeader("p.ts", [])}${body}\n`,
});
const map: EmittedFile = { path: "out/a.ts.map", text: printSourceMap({ version: 3 }) };
const files = [generated("out/a.ts", "const a = 1;"), map, generated("out/index.ts", "export {};")];
const put = (path: string, text: string): void => {
  writeFileSync(join(root, path), text);
};

describe("writeEmitted", () => {
  it("writes missing files and leaves no temporary files", () => {
    expect(writeEmitted(root, "out", files)).toEqual({
      written: ["out/a.ts", "out/a.ts.map", "out/index.ts"],
      removed: [],
    });
    expect(readdirSync(join(root, "out")).sort()).toEqual(["a.ts", "a.ts.map", "index.ts"]);
    expect(withoutChecksum(readFileSync(join(root, "out/a.ts"), "utf8"))).toBe(files[0]?.text);
  });

  it("does not touch unchanged files", () => {
    writeEmitted(root, "out", files);
    const path = join(root, "out/a.ts");
    utimesSync(path, 1000, 1000);
    expect(writeEmitted(root, "out", files)).toEqual({ written: [], removed: [] });
    expect(statSync(path).mtimeMs).toBe(1_000_000);
  });

  it("replaces changed files and removes stale ones", () => {
    writeEmitted(root, "out", [...files, generated("out/old.ts", "stale"), { ...map, path: "out/old.ts.map" }]);
    const changed = files.map((file) => (file.path === "out/a.ts" ? generated("out/a.ts", "const a = 2;") : file));
    expect(writeEmitted(root, "out", changed)).toEqual({
      written: ["out/a.ts"],
      removed: ["out/old.ts", "out/old.ts.map"],
    });
    expect(readdirSync(join(root, "out")).sort()).toEqual(["a.ts", "a.ts.map", "index.ts"]);
  });

  it("preserves handwritten files", () => {
    writeEmitted(root, "out", files);
    put("out/notes.ts", "// mine\n");
    put("out/tsconfig.json", "{}\n");
    expect(writeEmitted(root, "out", files).removed).toEqual([]);
    expect(existsSync(join(root, "out/notes.ts"))).toBe(true);
  });

  it("changes nothing when it would overwrite a handwritten file", () => {
    mkdirSync(join(root, "out"));
    put("out/index.ts", "export const mine = true;\n");
    expect(() => writeEmitted(root, "out", files)).toThrow(`did not write ${join(root, "out/index.ts")}`);
    expect(readdirSync(join(root, "out"))).toEqual(["index.ts"]);
    expect(readFileSync(join(root, "out/index.ts"), "utf8")).toContain("mine");
  });

  it.each([
    ["replace", [generated("out/a.ts", "const a = 2;")]],
    ["remove", []],
  ])("does not %s a generated file that was edited", (_, next) => {
    writeEmitted(root, "out", files);
    const edited = readFileSync(join(root, "out/a.ts"), "utf8").replace("a = 1", "a = 7");
    put("out/a.ts", edited);
    expect(() => writeEmitted(root, "out", next)).toThrow("someone has edited it");
    expect(readFileSync(join(root, "out/a.ts"), "utf8")).toBe(edited);
  });

  it("replaces a file that only a formatter has changed, and one that a merge has left with the right text", () => {
    writeEmitted(root, "out", files);
    put("out/a.ts", readFileSync(join(root, "out/a.ts"), "utf8").replace("1;", "1").replaceAll("\n", "\r\n"));
    put("out/index.ts", files[2]?.text ?? "");
    expect(writeEmitted(root, "out", files).written).toEqual(["out/a.ts", "out/index.ts"]);
  });

  it("changes nothing when a write fails", () => {
    writeEmitted(root, "out", files);
    const blocked = generated("out/a.ts/b.ts", "below a file");
    expect(() => writeEmitted(root, "out", [generated("out/a.ts", "const a = 2;"), blocked])).toThrow();
    expect(withoutChecksum(readFileSync(join(root, "out/a.ts"), "utf8"))).toBe(files[0]?.text);
    expect(readdirSync(join(root, "out")).sort()).toEqual(["a.ts", "a.ts.map", "index.ts"]);
  });
});

describe("compareEmitted", () => {
  it("reports differences and ignores line endings", () => {
    writeEmitted(root, "out", [...files, generated("out/old.ts", "stale")]);
    put("out/a.ts", files[0]?.text.replaceAll("\n", "\r\n") ?? "");
    put("out/index.ts", "mine\n");
    rmSync(join(root, "out/a.ts.map"));
    expect(compareEmitted(root, "out", files)).toEqual([
      { path: "out/a.ts.map", kind: "missing" },
      { path: "out/index.ts", kind: "foreign" },
      { path: "out/old.ts", kind: "stale" },
    ]);
    put("out/a.ts", `${files[0]?.text ?? ""}// edited\n`);
    expect(compareEmitted(root, "out", files)[0]).toEqual({ path: "out/a.ts", kind: "foreign" });
  });

  it("reports every file before the first build, and none after it", () => {
    expect(compareEmitted(root, "out", files).map(({ kind }) => kind)).toEqual(["missing", "missing", "missing"]);
    writeEmitted(root, "out", files);
    expect(compareEmitted(root, "out", files)).toEqual([]);
  });
});
