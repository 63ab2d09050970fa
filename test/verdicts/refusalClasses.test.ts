import { readFixtures, REFUSAL_CLASSES } from "../support/fixtures.ts";

const MIN_FIXTURES = 3;

const reasons = readFixtures().flatMap(({ expectation }) =>
  expectation.kind === "refused" && expectation.reason !== undefined ? [expectation.reason] : [],
);

it.each(REFUSAL_CLASSES)("has several fixtures of the class: %s", (reason) => {
  expect(reasons.filter((one) => one === reason).length).toBeGreaterThanOrEqual(MIN_FIXTURES);
});
