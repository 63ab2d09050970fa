import { readFileSync } from "node:fs";
import { hasSystem, readFixtures } from "../support/fixtures.ts";
import { PAGE, readMeasurements, renderResultsPage } from "./resultsPage.ts";

const refused = readFixtures()
  .filter(hasSystem)
  .filter(({ expectation }) => expectation.kind === "refused");
const measurements = readMeasurements();

it("matches the fixtures and the measurements (npm run generate -- fixture-results)", () => {
  expect(readFileSync(PAGE, "utf8")).toBe(renderResultsPage(refused, measurements));
});

it("records a counterexample or an explanation for every refused fixture with clients", () => {
  const unexplained = refused.filter(({ name, expectation }) => {
    const measured = measurements[name];
    const isCaught = measured?.built === true && Object.values(measured.after).some((run) => run !== null);
    return !isCaught && expectation.kind === "refused" && expectation.notShown === undefined;
  });
  expect(unexplained.map(({ name }) => name)).toEqual([]);
});
