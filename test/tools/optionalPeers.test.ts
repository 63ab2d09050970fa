import { readFileSync } from "node:fs";
import { join } from "node:path";
import { importOptionalPeer } from "../../tools/optionalPeers.ts";
import { UsageError } from "../../tools/usageError.ts";

/** Creates the error that Node throws for an import of a missing package. */
function notFound(name: string): Error {
  const message = `Cannot find package '${name}' imported from /project/node_modules/riven/index.js`;
  return Object.assign(new Error(message), { code: "ERR_MODULE_NOT_FOUND" });
}

test("returns the loaded module", async () => {
  expect(await importOptionalPeer(() => Promise.resolve("module"))).toBe("module");
});

test("reports a missing peer as a usage error with the install command", async () => {
  const loading = importOptionalPeer(() => Promise.reject(notFound("@hpcc-js/wasm-graphviz")));
  await expect(loading).rejects.toBeInstanceOf(UsageError);
  await expect(loading).rejects.toMatchObject({
    message: "Drawing HTML or SVG requires the optional package @hpcc-js/wasm-graphviz.",
    help: "Run: npm install --save-dev @hpcc-js/wasm-graphviz@1",
  });
});

test.each([notFound("d3-array"), new SyntaxError("Unexpected token '@hpcc-js/wasm-graphviz'")])(
  "rethrows %s",
  async (error) => {
    await expect(importOptionalPeer(() => Promise.reject(error))).rejects.toBe(error);
  },
);

test("suggests the major versions that package.json accepts", async () => {
  const { peerDependencies } = JSON.parse(readFileSync(join(__dirname, "..", "..", "package.json"), "utf8")) as {
    readonly peerDependencies: { readonly [name: string]: string };
  };
  for (const [name, range] of Object.entries(peerDependencies)) {
    const help = `Run: npm install --save-dev ${name}@${String(/\d+/.exec(range)?.[0])}`;
    await expect(importOptionalPeer(() => Promise.reject(notFound(name)))).rejects.toMatchObject({ help });
  }
});
