/** Makes the given build folder need fewer packages and files, and adds the licences of the packages that it holds. */
import { existsSync, globSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { build } from "esbuild";
import { root } from "./lib/commands.mjs";
import { removeUnimported } from "./lib/removeUnimported.mjs";

const dist = resolve(process.argv[2]);
const readManifest = (folder) => JSON.parse(readFileSync(join(folder, "package.json"), "utf8"));
const { dependencies, exports } = readManifest(root);

/** Each of these modules serves one command, and uses a small part of packages that take 3 MB when installed. */
const WITH_PACKAGES = ["tools/cluster/deploy/certificates.js", "plugin/editor/lsp/serveStandardStreams.js"];

/** The packages that some bundle of the build holds. Those that they depend on are found from here. */
const BUNDLED = [
  ...["@peculiar/x509", "preact", "preact-render-to-string", "sugar-high", "ts-morph"],
  ...["@peculiar/asn1-schema", "asn1js", "vscode-languageserver", "vscode-languageserver-textdocument"],
];

/** The compiler runs from its bundle. Only these of its modules may be loaded by a path, without an import. */
const LOADED_BY_PATH = [
  "plugin/{link,loader,transformer}/**",
  "plugin/index.js",
  "plugin/editor/engine/builtThread.js",
];

/** Bundles a module with its development dependencies, and with the modules of its folder, in place. */
async function includePackages(module) {
  const folder = dirname(join(dist, module));
  const withoutOtherFolders = {
    name: "without-other-folders",
    setup({ onResolve }) {
      onResolve({ filter: /^\.\.\// }, ({ path, resolveDir }) =>
        resolveDir === folder ? { path, external: true } : undefined,
      );
    },
  };
  await build({
    ...{ absWorkingDir: dist, entryPoints: [module], outdir: folder, allowOverwrite: true },
    ...{ bundle: true, splitting: true, format: "esm", platform: "node", keepNames: true },
    ...{ minify: true, lineLimit: 200, logLevel: "warning" },
    banner: { js: 'import { createRequire } from "node:module"; const require = createRequire(import.meta.url);' },
    external: Object.keys(dependencies),
    nodePaths: [join(root, "node_modules")],
    plugins: [withoutOtherFolders],
  });
}

function printLicences() {
  const folders = new Set(BUNDLED.map((name) => join(root, "node_modules", name)));
  const texts = [];
  for (const folder of folders) {
    const { name, version, license, dependencies: needed = {} } = readManifest(folder);
    for (const other of Object.keys(needed))
      folders.add([folder, root].map((owner) => join(owner, "node_modules", other)).find(existsSync));
    const files = globSync(join(folder, "{licen[cs]e,LICEN[CS]E,Licen[cs]e}*"));
    texts.push(`${name} ${version}, ${license}`, ...files.map((file) => readFileSync(file, "utf8").trim()));
  }
  return `${texts.join("\n\n")}\n`;
}

await Promise.all(WITH_PACKAGES.map(includePackages));
const publicTypes = Object.values(exports).flatMap(({ types }) => types?.import.replace("./dist/", "") ?? []);
removeUnimported(dist, [
  ...globSync("plugin/**/*.js", { cwd: dist, exclude: LOADED_BY_PATH }),
  ...globSync("**/*.d.ts", { cwd: dist, exclude: publicTypes }),
]);
writeFileSync(join(dist, "LICENSES.txt"), printLicences());
