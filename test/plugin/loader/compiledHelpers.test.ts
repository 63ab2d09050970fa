import { readFileSync } from "node:fs";
import { COMPILED_HELPERS, compileHelpers } from "../../../scripts/compileHelpers.ts";

it("has compiled the present helpers, as `npm run generate -- helpers` does", () => {
  expect(readFileSync(COMPILED_HELPERS, "utf8")).toBe(compileHelpers());
});
