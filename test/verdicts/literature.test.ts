/**
 * Protocols from the literature, each with a plan whose verdict its author wrote in the first line before running Riven.
 * docs/internals/unseen-protocols.md records the first scores.
 */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { openInMemory } from "../support/openInMemory.ts";
import { compileProject } from "../../plugin/pipeline.ts";
import { checkFixture, findMismatches, removeScratchFolder } from "../support/fixtures.ts";
import { verifyGenerated } from "../support/generatedClients.ts";
import { describeLong } from "../support/tier.ts";

const FOLDER = join(process.cwd(), "test/fixtures/literature");

/** The code and the place of each refusal, by the number of the protocol. */
const REFUSALS: { readonly [number: string]: readonly [code: string, at: string] } = {
  "02": ["RVN225", "c.certified("],
  "05": ["RVN241", "this.waiting.get(this.committed + 1)"],
  "07": ["RVN313", "this.tail.update("],
  "08": ["RVN215", "this.clients.at(m.client).written("],
  "10": ["RVN301", "++this.token"],
  "13": ["RVN332", "from.snapshot("],
  "15": ["RVN241", "from.finished("],
  // This plan is safe, but no rule covers a join whose two sides have separate marks.
  "19": ["RVN220", "watchers.has(from.id)"],
  "20": ["RVN303", "this.adjust(m.target"],
  "28": ["RVN332", "from.sealed("],
  "31": ["RVN210", "f.propose("],
  "33": ["RVN303", "this.versions.get(m.dependsOn.key)"],
  "34": ["RVN302", "this.matchIndex.values()"],
  "37": ["RVN224", "c.startView("],
  "39": ["RVN215", "from.deleted("],
  "43": ["RVN303", "this.credit(m.payee"],
  "44": ["RVN225", "c.certificate("],
  "45": ["RVN219", "this.xid = (this.xid + 1) % 4"],
  "46": ["RVN330", "this.term = m.term"],
  "47": ["RVN335", "(a, b) => b.amount - a.amount"],
  "48": ["RVN335", "const winner ="],
  "49": ["RVN332", "total += n"],
  "50": ["RVN206", "JSON.parse(m.json)"],
  "51": ["RVN216", "this.values.set(key, value)"],
};

const protocols = readdirSync(FOLDER).map((name) => {
  const read = (file: string): [string, string] => [file, readFileSync(join(FOLDER, name, file), "utf8")];
  return {
    name,
    files: Object.fromEntries(["protocol.ts", "riven.plan.ts"].map(read)),
    refusal: REFUSALS[name.slice(0, 2)],
  };
});

afterAll(removeScratchFolder);

it.each(protocols)("$name has its verdict", ({ files, refusal }) => {
  const { protocol, diagnostics } = compileProject(openInMemory(files), { emit: false });
  const errors = diagnostics.filter(({ severity }) => severity === "error").slice(0, 1);
  expect(
    findMismatches({ protocol, errors }, refusal === undefined ? [] : [{ code: refusal[0], at: refusal[1] }]),
  ).toEqual([]);
  if (refusal === undefined) expect(files["protocol.ts"]).toMatch(/^\/\/ Safe/);
});

describeLong("the accepted plans", () => {
  it.each(protocols.filter(({ refusal }) => refusal === undefined))("$name refines its original", async (fixture) => {
    const { counterexample, brokenOutput, runs } = await verifyGenerated(fixture, checkFixture(fixture), 4000);
    expect({ problem: counterexample?.problem, brokenOutput }).toEqual({});
    expect(runs).toBeGreaterThan(0);
  });
});
