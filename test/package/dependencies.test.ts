/** Checks that docs/internals/dependencies.md justifies every dependency in package.json. */
import { readFileSync } from "node:fs";
import { join } from "node:path";

const root = join(__dirname, "..", "..");
const packageJson = JSON.parse(readFileSync(join(root, "package.json"), "utf8")) as {
  readonly dependencies: { readonly [name: string]: string };
  readonly devDependencies: { readonly [name: string]: string };
};
const [, production = "", development = ""] = readFileSync(
  join(root, "docs", "internals", "dependencies.md"),
  "utf8",
).split(/^## /m);

/** Parses a section's table, which has the package in its first column and the reason in its last. */
function rows(section: string): readonly { readonly name: string; readonly why: string }[] {
  return [...section.matchAll(/^\| `([^`]+)` .*\| +(.*?) +\|$/gm)].map(([, name = "", why = ""]) => ({ name, why }));
}

test.each([
  ["dependencies", production, packageJson.dependencies],
  ["devDependencies", development, packageJson.devDependencies],
])("lists exactly the %s of package.json", (_, section, declared) => {
  expect(rows(section).map(({ name }) => name)).toEqual(Object.keys(declared).sort());
});

test("gives a reason for every dependency", () => {
  const unexplained = [...rows(production), ...rows(development)].filter(({ why }) => why.length < 15);
  expect(unexplained).toEqual([]);
});

test("pins every version", () => {
  const versions = Object.values({ ...packageJson.dependencies, ...packageJson.devDependencies });
  expect(versions.filter((version) => !/^(npm:[a-z]+@)?\d+\.\d+\.\d+$/.test(version))).toEqual([]);
});
