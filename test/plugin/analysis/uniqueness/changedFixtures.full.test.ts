/** Changes accepted fixtures slightly. A refusal must mark the change, and a harmless change must stay accepted. */
import { checkFixture, findMismatches, readFixture, removeScratchFolder } from "../../../support/fixtures.ts";
import { verifyGenerated } from "../../../support/generatedClients.ts";

const [COUNTER, MARK, VOTES] = [
  "entry-under-a-running-number",
  "entry-made-once-behind-a-guard",
  "duplicate-votes-return-early",
];

afterAll(removeScratchFolder);

function twinOf(name: string, before: string, after: string): { readonly [path: string]: string } {
  const { files } = readFixture(name);
  expect(files["protocol.ts"]).toContain(before);
  return {
    "protocol.ts": files["protocol.ts"]?.replaceAll(before, after) ?? "",
    "riven.plan.ts": files["riven.plan.ts"] ?? "",
  };
}

it.each([
  [
    COUNTER,
    "@On() washed",
    "@On() newDay(): void { this.lastTicket = 0; }\n@On() washed",
    "this.lastTicket = 0",
    "has had before",
  ],
  [COUNTER, "++this.lastTicket;", "++this.lastTicket % 100;", "++this.lastTicket", "may yield the same key"],
  [
    COUNTER,
    "const ticket = ++",
    'if (bag !== "") this.lastTicket++;\nconst ticket = ',
    "this.lastTicket++",
    "exactly once",
  ],
  [
    MARK,
    "@On() surveyed",
    "@On() drop(m: { plot: string }): void { this.claimed.delete(m.plot); }\n@On() surveyed",
    "this.claimed.delete(",
    "pass the test",
  ],
  [
    MARK,
    "this.claimed.add(plot);",
    'if (from.id !== "") this.claimed.add(plot);',
    "this.claimed.add(",
    "for every entry",
  ],
  [
    VOTES,
    "voters.add(voter)",
    "this.votes.set(block, new Set([...voters, voter]))",
    "this.votes.set(block, new",
    "replaces a collection",
  ],
])("refuses %s with %s changed to %s", (name, before, after, at, label) => {
  const checked = checkFixture({ files: twinOf(name, before, after) });
  expect(findMismatches(checked, [{ code: "RVN218", at }])).toEqual([]);
  expect(checked.errors[0]?.label).toContain(label);
});

it.each(["{ count: number }", "{ title?: string; count: number }"])(
  "merges a sorted list whose elements the receiver declares as %s",
  async (type) => {
    const files = twinOf("sealed-list-sorted-by-text", "{ title: string; count: number }", type);
    const checked = checkFixture({ files });
    expect(checked.errors).toEqual([]);
    const { counterexample, runs } = await verifyGenerated(
      { name: `twin-${String(type.length)}`, files },
      checked,
      1000,
    );
    expect(counterexample).toBeUndefined();
    expect(runs).toBeGreaterThan(0);
  },
);

it("advises `hold` only if it gets the plan accepted", () => {
  const files = twinOf(COUNTER, "++this.lastTicket;", "++this.lastTicket % 100;");
  const plan = files["riven.plan.ts"]?.replace('"called"]', '"called"], into: 2') ?? "";
  expect(checkFixture({ files }).errors[0]?.help).toContain("hold");
  expect(checkFixture({ files: { ...files, "riven.plan.ts": plan } }).errors[0]?.help).not.toContain("hold");
});
