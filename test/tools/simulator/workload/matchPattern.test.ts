import { matchPattern } from "../../../../tools/simulator/workload/matchPattern.ts";

it.each([
  /^[^@\s]+@[^@\s]+\.\w+$/,
  /^[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}$/i,
  /^(?<scheme>https?|ftp):\/\/\S+?$/g,
  /^(?=.*\d)(?=.*[A-Z]).{8,}$/,
  /^\p{Lu}é\b[a-z\]]{1,64}$/u,
])("gives each key its own match of %s", (pattern) => {
  const matches = ["a", "b", "c", "a"].map((key) => matchPattern(pattern, key));
  for (const match of matches) expect(match).toMatch(pattern);
  expect(new Set(matches).size).toBe(3);
});

it.each(["(?!)x", "[z-a]"])("keeps the key if nothing matches %s", (source) => {
  expect(matchPattern({ source, flags: "" }, "a")).toBe("a");
});
