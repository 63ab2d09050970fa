/** Records the package's public names, so that adding or removing one is a visible decision. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { ts } from "ts-morph";

const MAX_NAMES = 161;

const root = join(__dirname, "..", "..");
const manifest = JSON.parse(readFileSync(join(root, "package.json"), "utf8")) as {
  readonly exports: { readonly [subpath: string]: string | { readonly import: string } };
};

/** Lists the values and types that a built module exports, from its source alone. */
function exportsOf(builtPath: string): readonly string[] {
  const path = join(root, builtPath.replace(/^\.\/dist\/(.*)\.js$/, "$1.ts"));
  const program = ts.createProgram([path], { noResolve: true, noLib: true, types: [] });
  const source = program.getSourceFile(path);
  const module = source && program.getTypeChecker().getSymbolAtLocation(source);
  if (module?.exports === undefined) throw new Error(`${path} is not a module.`);
  if (module.exports.has(ts.InternalSymbolName.ExportStar)) throw new Error(`${path} must name each export.`);
  return [...module.exports.values()].map(({ name }) => name).sort();
}

const namesByEntryPoint = Object.fromEntries(
  Object.entries(manifest.exports).flatMap(([subpath, target]) =>
    typeof target === "string" ? [] : [[subpath.replace(".", "riven"), exportsOf(target.import)] as const],
  ),
);

test("exports the recorded names", () => {
  expect(namesByEntryPoint).toMatchSnapshot();
});

test(`exports at most ${String(MAX_NAMES)} names`, () => {
  expect(Object.values(namesByEntryPoint).flat().length).toBeLessThanOrEqual(MAX_NAMES);
});
