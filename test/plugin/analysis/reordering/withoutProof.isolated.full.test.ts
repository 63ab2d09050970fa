/** The trials must refuse these plans without the help of the proof of monotonicity. */
import { checkFixture, readFixture } from "../../../support/fixtures.ts";

jest.mock("../../../../plugin/analysis/monotonicity/inferOrderSensitivity.ts", () => ({
  inferOrderSensitivity: () => ({ blockers: [], parks: {}, facts: [] }),
}));

test.each([
  "commit-votes-and-tells-only-itself",
  "exact-count-of-voters-behind-message-ids",
  "first-of-a-row-is-always-kept",
  "job-goes-to-the-first-ready-worker",
  "list-replaced-by-a-shorter-setting",
  "mark-set-before-its-test",
  "marks-with-two-prefixes",
  "no-objection-so-far",
  "own-vote-preset-and-an-exact-quorum",
  "parts-of-a-record-counted",
  "preset-false-entry-exists-or-is-set",
  "property-exists-or-is-set-for-a-share-of-five",
  "row-made-with-a-member-counts-exactly",
  "snapshot-counted-for-a-share-of-five",
  "stored-value-may-be-undefined",
  "sum-of-a-missing-row-for-a-share-of-five",
  "tally-entry-behind-a-tombstone",
  "text-maximum-against-a-number",
  "whole-message-with-further-properties",
])("%s is refused although the proof accepts everything", (name) => {
  const { errors } = checkFixture(readFixture(name));
  expect(errors.map(({ code, label }) => `${code} ${label ?? ""}`)).toEqual([
    "RVN220 this output depends on the order of messages",
  ]);
});
