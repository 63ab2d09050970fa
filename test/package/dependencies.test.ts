/** Checks that docs/internals/dependencies.md justifies every dependency in package.json. */
import { readFileSync } from "node:fs";
import { join } from "node:path";

const root = join(__dirname, "..", "..");
const packageJson = JSON.parse(readFileSync(join(root, "package.json"), "utf8")) as {
  readonly engines: { readonly node: string };
  readonly dependencies: { readonly [name: string]: string };
  readonly devDependencies: { readonly [name: string]: string };
  readonly peerDependencies: { readonly [name: string]: string };
  readonly peerDependenciesMeta: { readonly [name: string]: unknown };
};
const { packages } = JSON.parse(readFileSync(join(root, "package-lock.json"), "utf8")) as {
  readonly packages: { readonly [path: string]: object };
};
const [, production = "", development = "", peers = "", onDemand = ""] = readFileSync(
  join(root, "docs", "internals", "dependencies.md"),
  "utf8",
).split(/^## /m);

/** Parses a section's table, which has the package in its first column and the reason in its last. */
function rows(section: string): readonly { readonly name: string; readonly why: string }[] {
  return [...section.matchAll(/^\| `([^`]+)` .*\| +(.*?) +\|$/gm)].map(([, name = "", why = ""]) => ({ name, why }));
}

const developmentOnly = Object.fromEntries(
  Object.entries(packageJson.devDependencies).filter(([name]) => !(name in packageJson.peerDependencies)),
);

const tools = Object.fromEntries(
  ["docs/.vitepress", "test/mutation/stryker", "test/package/toolchains"].flatMap((folder) => {
    const manifest = JSON.parse(readFileSync(join(root, folder, "package.json"), "utf8")) as typeof packageJson;
    return Object.entries(manifest.devDependencies);
  }),
);

test.each([
  ["dependencies", production, packageJson.dependencies],
  ["devDependencies", development, developmentOnly],
  ["peerDependencies", peers, packageJson.peerDependencies],
  ["tools that are installed on demand", onDemand, tools],
])("lists exactly the %s", (_, section, declared) => {
  expect(rows(section).map(({ name }) => name)).toEqual(Object.keys(declared).sort());
});

test("gives a reason for every dependency", () => {
  const unexplained = [production, development, peers, onDemand].flatMap(rows).filter(({ why }) => why.length < 15);
  expect(unexplained).toEqual([]);
});

test.each(Object.entries(packageJson.peerDependencies))(
  "makes the peer %s optional and tests its lowest version",
  (name, range) => {
    expect(packageJson.peerDependenciesMeta[name]).toEqual({ optional: true });
    expect(range).toBe(`^${packageJson.devDependencies[name] ?? ""}`);
  },
);

test("pins every version", () => {
  const versions = Object.values({ ...packageJson.dependencies, ...packageJson.devDependencies, ...tools });
  expect(versions.filter((version) => !/^(npm:[a-z]+@)?\d+\.\d+\.\d+$/.test(version))).toEqual([]);
});

test("needs no package that is installed only as a peer", () => {
  const isNeeded = (entry: object): boolean => !["dev", "optional", "devOptional"].some((flag) => flag in entry);
  expect(Object.entries(packages).filter(([, entry]) => "peer" in entry && isNeeded(entry))).toEqual([]);
});

test("installs no test runner or linter for the demo, and no tool of the site or of mutation testing for the tests", () => {
  for (const name of ["jest", "@swc/core", "oxlint", "prettier", "knip", "dependency-cruiser"]) {
    expect([name, packages[`node_modules/${name}`]]).toMatchObject([name, { dev: true }]);
  }
  expect(Object.keys(tools).filter((name) => `node_modules/${name}` in packages)).toEqual(["typescript"]);
});
