/** The `#` fields and methods of a role are members like any other. */
import { checkFixture, readFixtures, type Fixture } from "../../support/fixtures.ts";
import { fixturePath } from "../../support/fixtureFolders.ts";
import { verifyGenerated } from "../../support/generatedClients.ts";
import { expectCaught, expectVerified } from "../../support/serverFixture.ts";

const PLAN = `{ main: { by: "id", into: 2 } }`;
const COUNTS = `#counts = new Map<string, number>(); #total = 0; #step = () => 1;
  #bump(id: string): number { this.#counts.set(id, (this.#counts.get(id) ?? 0) + this.#step()); return this.#counts.get(id)!; }`;
const MEMBER = /(?<!\) |\(|, )private (?:readonly )?(\w+)(?=\??:.*;| =|\()/g;

/** Replaces `private` by `#`, in the protocol and in the moves of the plan. */
function withPrivateNames({ name, files }: Fixture): Pick<Fixture, "name" | "files"> {
  const { "protocol.ts": protocol = "", "riven.plan.ts": plan = "" } = files;
  const names = [...protocol.matchAll(MEMBER)].map(([, member]) => member).join("|");
  return {
    name: `private-${name}`,
    files: {
      "protocol.ts": protocol.replaceAll(MEMBER, "#$1").replaceAll(new RegExp(`this\\.(${names})\\b`, "g"), "this.#$1"),
      "riven.plan.ts": plan.replaceAll(/moves: \[.*?]/g, (moves) =>
        moves.replaceAll(new RegExp(`"(${names})"`, "g"), '"#$1"'),
      ),
    },
  };
}

const ruleOf = ({ name }: Fixture): string | undefined => fixturePath(name).split("/")[0];
const isPlain = ({ expectation, files }: Fixture): boolean =>
  expectation.kind === "accepted" &&
  expectation.refuted === undefined &&
  (files["protocol.ts"] ?? "").search(MEMBER) >= 0 &&
  !/constructor|extends|from "\.|Invariant|= this;|this\[|\n\n(?:export )?class/.test(files["protocol.ts"] ?? "");
const FIRST_OF_EACH_RULE = readFixtures()
  .filter(isPlain)
  .filter((fixture, i, all) => all.findIndex((other) => ruleOf(other) === ruleOf(fixture)) === i);

it.each(FIRST_OF_EACH_RULE.map(withPrivateNames))("verifies $name", async (fixture) => {
  const checked = checkFixture(fixture);
  expect(checked.errors).toEqual([]);
  const { counterexample, brokenOutput } = await verifyGenerated(fixture, checked, 600);
  expect(counterexample?.problem ?? brokenOutput).toBeUndefined();
});

it("lends and merges them", () =>
  expectVerified(
    `${COUNTS} @Ask() add(m: { id: string }): number { this.#total += 1; return this.#bump(m.id); }
    @Ask() both(m: { a: string; b: string }): number { return this.#bump(m.a) + this.#bump(m.b) + this.#total; }`,
    `{ main: { by: "id", into: 2, borrows: ["both"] } }`,
    "@Role() export class Other { #counts = 0; @Ask() next(): number { return ++this.#counts; } }",
  ));

it.each(["this.#bump(m.other)", "++this.#total"])("refuses `%s`, which the verifier catches", (conflict) =>
  expectCaught(
    `${COUNTS} @Ask() add(m: { id: string; other: string }): number { return this.#bump(m.id) + ${conflict}; }`,
    PLAN,
  ),
);
