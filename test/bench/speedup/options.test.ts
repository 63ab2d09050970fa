import { parseOptions } from "../../../bench/speedup/options.ts";

it("lets only a run with the default load and transport replace the README's results", () => {
  const variant = parseOptions(["twopc", "--tls", "--in-flight", "64"]);
  expect(variant).toMatchObject({ suffix: "-64-in-flight-tls", settings: { inFlight: 64, plainTcp: false } });
  expect(parseOptions([])).toMatchObject({ suffix: "", saves: true });
  expect([parseOptions(["--quick"]).saves, parseOptions(["--quick", "--save"]).saves]).toEqual([false, true]);
});

it("records the options without the path of another checkout", () => {
  expect(parseOptions(["--quick", "--against", "../old"]).recorded).toEqual(["--quick", "--against <checkout>"]);
});

it.each([
  [["raft"], "There is no protocol raft"],
  [["--in-flight", "many"], "--in-flight needs a whole number"],
  [["--rounds", "0"], "--rounds needs a whole number"],
])("refuses %j", (args, message) => {
  expect(() => parseOptions(args)).toThrow(message);
});
