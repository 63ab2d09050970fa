/** The verification of a build, with generated clients alone, catches a value that only one of the two systems handles. */
import { Lender } from "../../../runtime/parts/coordination/loans/lender.ts";
import { joinPieces } from "../../../runtime/parts/coordination/loans/pieces.ts";
import { StateTracker } from "../../../runtime/parts/membrane/membraneTracker.ts";
import { encodedOf } from "../../../runtime/wire/codec/block.ts";
import { MessageCodec } from "../../../runtime/wire/codec/messageCodec.ts";
import type { RewrittenSystem } from "../../../runtime/index.ts";
import { buildBudget } from "../../../tools/build/verificationJob.ts";
import { verifyWithinBudget } from "../../../tools/verify/worker/verifyWithinBudget.ts";
import { checkFixture, readFixture, removeScratchFolder, type Fixture } from "../../support/fixtures.ts";
import { loadGenerated } from "../../support/generatedClients.ts";
import { serverFixture } from "../../support/serverFixture.ts";

afterEach(() => jest.restoreAllMocks());
afterAll(removeScratchFolder);

/** Returns the summary of the counterexample. */
async function verifyAsBuild(
  fixture: Pick<Fixture, "name" | "files">,
  plant = (rewritten: RewrittenSystem): RewrittenSystem => rewritten,
): Promise<string | undefined> {
  const checked = checkFixture(fixture);
  const { workloads, rewritten } = await loadGenerated(fixture, checked, true);
  const budget = buildBudget(checked.protocol);
  return verifyWithinBudget(workloads, plant(rewritten), { budget, shrink: 0 }).counterexample?.problem.summary;
}

function excludingNaN(handler: string, column: string): (rewritten: RewrittenSystem) => RewrittenSystem {
  return ({ schema, ...rewritten }) => ({
    ...rewritten,
    ...(schema && { schema: { ...schema, plan: { comparedColumns: { [handler]: [[column]] } } } }),
  });
}

describe("a value that the processes of a node cannot exchange", () => {
  it("is caught if a commit is decoded as a client's input", async () => {
    // oxlint-disable-next-line typescript/unbound-method -- it is applied to the lender below
    const { apply } = Lender.prototype;
    jest.spyOn(Lender.prototype, "apply").mockImplementation(function (this: Lender, instance, pieces) {
      new MessageCodec().readUntrusted(encodedOf(joinPieces(pieces)), 0);
      apply.call(this, instance, pieces);
    });
    expect(await verifyAsBuild(readFixture("loan-stores-an-invalid-date"))).toMatch(/cannot store the changes/);
  });

  it("is caught if a coordinator decides what a partition rejects", async () => {
    // oxlint-disable-next-line typescript/unbound-method -- it is applied to the tracker below
    const { adopt } = StateTracker.prototype;
    jest.spyOn(StateTracker.prototype, "adopt").mockImplementation(function (this: StateTracker, value, ...place) {
      const isOfCoordinator = this.instance === undefined;
      return isOfCoordinator ? value : adopt.call(this, value, ...place);
    });
    expect(await verifyAsBuild(readFixture("loan-stores-the-wrong-type"))).toMatch(/cannot store the changes/);
  });
});

describe("a rule of the plan that the original lacks", () => {
  it("is caught if it excludes the mean of an empty list", async () => {
    const summary = await verifyAsBuild(
      readFixture("plan-drops-a-computed-nan"),
      excludingNaN("Server.closed", "mean"),
    );
    expect(summary).toMatch(/payload.mean is NaN/);
  });

  it("is caught if a proof compares a number that a server parses", async () => {
    const top = `@Role() export class Parser { private readonly server = peer(() => Server);
      // riven-disable-next-line RVN382 -- the verifier must find this
      @On() read(m: { id: string; text: string }): void { this.server.put({ id: m.id, score: Number(m.text.trim()) }); } }`;
    const members = `private readonly rows = new Map<string, number>();
      @On() put(m: { id: string; score: number }): void { this.rows.set(m.id, m.score); }
      @Ask() list() { return [...this.rows].sort((a, b) => a[1] - b[1] || (a[0] < b[0] ? -1 : 1)); }`;
    const summary = await verifyAsBuild(serverFixture(members, `{ main: { by: "id", into: 2 } }`, top));
    expect(summary).toMatch(/payload.score is NaN/);
  });
});
