import { readReleaseNotes } from "../../scripts/release/releaseNotes.ts";

const changelog =
  "# Changelog\n\n## 0.2.0 (unreleased)\n\nNext\n\n## 0.1.10\n\nLater\n\n## 0.1.1\n\n### Part\n\nText\n\n## 0.1.0\n\nFirst\n";

it("returns the section of the tag's version, with its subsections", () => {
  const versions = { "package.json": "0.1.1" };
  expect(readReleaseNotes("v0.1.1", { versions, changelog })).toEqual({ notes: "### Part\n\nText\n" });
});

it("refuses a tag that differs from any manifest", () => {
  const versions = { "package.json": "0.1.1", "extension/package.json": "0.1.0" };
  expect(readReleaseNotes("v0.1.1", { versions, changelog })).toEqual({
    problem: "The tag is v0.1.1, but extension/package.json has version 0.1.0.",
  });
});

it("refuses a version that the changelog calls unreleased", () => {
  const versions = { "package.json": "0.2.0" };
  expect(readReleaseNotes("v0.2.0", { versions, changelog })).toEqual({
    problem: 'CHANGELOG.md needs a section with the heading "## 0.2.0".',
  });
});
