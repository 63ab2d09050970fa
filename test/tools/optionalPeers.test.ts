import { readFileSync } from "node:fs";
import { join } from "node:path";
import { importOptionalPeers, OPTIONAL_PEERS } from "../../tools/optionalPeers.ts";
import { UsageError } from "../../tools/usageError.ts";

/** Creates the error that Node throws for an import of a missing package. */
function notFound(name: string): Error {
  const message = `Cannot find package '${name}' imported from /project/node_modules/vega/index.js`;
  return Object.assign(new Error(message), { code: "ERR_MODULE_NOT_FOUND" });
}

const loadPlotter = <T>(load: () => Promise<T>): Promise<T> =>
  importOptionalPeers("Drawing plots", ["vega", "vega-lite"], load);

test("returns the loaded module", async () => {
  expect(await loadPlotter(() => Promise.resolve("module"))).toBe("module");
});

test("reports a missing peer as a usage error with the install command", async () => {
  const loading = loadPlotter(() => Promise.reject(notFound("vega-lite")));
  await expect(loading).rejects.toBeInstanceOf(UsageError);
  await expect(loading).rejects.toMatchObject({
    message: "Drawing plots requires the optional packages vega and vega-lite.",
    help: "Run: npm install --save-dev vega@6 vega-lite@6",
  });
});

test.each([notFound("d3-array"), new SyntaxError("Unexpected token 'vega'")])("rethrows %s", async (error) => {
  await expect(loadPlotter(() => Promise.reject(error))).rejects.toBe(error);
});

test("suggests the major versions that package.json accepts", () => {
  const { peerDependencies } = JSON.parse(readFileSync(join(__dirname, "..", "..", "package.json"), "utf8")) as {
    readonly peerDependencies: { readonly [name: string]: string };
  };
  const majors = Object.entries(peerDependencies).map(([name, range]) => [name, Number(/\d+/.exec(range)?.[0])]);
  expect(Object.fromEntries(majors)).toEqual(OPTIONAL_PEERS);
});
