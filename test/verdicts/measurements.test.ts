import { hasSystem, readFixtures } from "../support/fixtures.ts";
import { readMeasurements } from "./measurements.ts";

const refused = readFixtures()
  .filter(hasSystem)
  .filter(({ expectation }) => expectation.kind === "refused");
const measurements = readMeasurements();

// `npm run generate -- fixture-results` measures a new fixture.
it("records a counterexample or an explanation for every refused fixture with clients", () => {
  const unexplained = refused.filter(({ name, expectation }) => {
    const measured = measurements[name];
    const isCaught = measured?.built === true && measured.after !== null;
    return !isCaught && expectation.kind === "refused" && expectation.notShown === undefined;
  });
  expect(unexplained.map(({ name }) => name)).toEqual([]);
});
