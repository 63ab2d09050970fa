import { readFileSync } from "node:fs";
import { withReadmeExcerpts } from "../../scripts/docs/readmeExcerpts.ts";

test("fills the home page with the README's examples, gain and installation", () => {
  const home = withReadmeExcerpts(readFileSync("docs/index.md", "utf8"), readFileSync("README.md", "utf8"));
  expect(home).toMatch(/@Role\(\).*await service\(.*gain over the plain class is \d.*npm pack.*```sh\nnpm install /s);
  const examples = [...home.matchAll(/^```ts.*\n(.*)/gm)].map(([, firstLine = ""]) => firstLine);
  expect(examples.length).toBeGreaterThan(2);
  expect(examples.filter((line) => !line.startsWith("import "))).toEqual([]);
});

test("takes one section, and relocates its relative links and images", () => {
  const readme = "## One\n\n[a](docs/a.md) ![b](docs/b.svg) [c](#c) [d](https://example.com)\n\n## Two\n";
  expect(withReadmeExcerpts("<!-- README: One -->", readme)).toBe(
    "## One\n\n[a](/docs/a.md) ![b](../docs/b.svg) [c](#c) [d](https://example.com)",
  );
});

test.each(["A protocol", "installation"])("names the excerpt %s if the README lacks it", (name) => {
  expect(() => withReadmeExcerpts(`<!-- README: ${name} -->`, "# Riven\n")).toThrow(`lacks "${name}"`);
});
