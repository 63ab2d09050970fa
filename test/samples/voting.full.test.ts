import { readFileSync } from "node:fs";
import { describeSample } from "./describeSample.ts";

describeSample("voting");

it("shows the current picture of voting in the README", () => {
  expect(readFileSync("docs/voting.svg").equals(readFileSync("samples/voting/picture.svg"))).toBe(true);
});
