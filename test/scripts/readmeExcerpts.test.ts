import { readFileSync } from "node:fs";
import { excerptsOf } from "../../scripts/docs/readmeExcerpts.ts";

const readme = readFileSync("README.md", "utf8");

test("finds the example, the gain and the installation in the README", () => {
  const { example, gain, installation } = excerptsOf(readme);
  expect(example).toMatch(/^.+\n\n```ts\n[^`]*await service\([^`]*```$/);
  expect(gain).toMatch(/^.*gain over the plain class is \d.*$/);
  expect(installation).toMatch(/^.+\n\n```sh\nnpm install [^`]*```$/);
});

test("names an excerpt that the README lacks", () => {
  expect(() => excerptsOf(readme.replace("<!-- gain -->", ""))).toThrow("lacks the gain");
});
