import { compileInAnyOrder } from "../../../support/compileInAnyOrder.ts";
import { verifySystem } from "../../../../tools/verify/index.ts";
import { printVerification, removeScratchFolder } from "../../../support/fixtures.ts";
import { loadGenerated } from "../../../support/generatedClients.ts";
import { openInMemory } from "../../../support/openInMemory.ts";
import { filesOf, REFUSED, TAILS, type Proposer } from "./proposers.ts";
import { byTier } from "../../../support/tier.ts";

afterAll(removeScratchFolder);

function compile(name: string, proposer: Proposer, force = false) {
  const files = filesOf(proposer);
  const result = compileInAnyOrder(openInMemory(files), { forceUnsafe: force });
  const errors = result.diagnostics.filter(({ severity }) => severity === "error");
  const verify = async (seeds: number) => {
    const fixture = { name: name.replaceAll(/\W+/g, "-"), files };
    const { workloads, rewritten } = await loadGenerated(fixture, { ...result, schema: result.schema, errors });
    const system = workloads[0]?.system;
    if (system === undefined) throw new Error("There is no workload.");
    return verifySystem({ system, rewritten, seeds, operations: 8, faults: !force });
  };
  const [forward] = result.rewrite.roles.flatMap(({ components }) => components).flatMap(({ forwards }) => forwards);
  const messages = errors.map(
    ({ message, span }) => `${message}: ${files[span.file]?.slice(span.start, span.end) ?? ""}`,
  );
  return { messages, isHandedOff: forward?.handOff !== undefined, verify };
}

describe("a proposer hands off its tail if it", () => {
  it.each(Object.entries(TAILS))("%s", async (name, proposer) => {
    const { messages, isHandedOff, verify } = compile(name, proposer);
    expect({ messages, isHandedOff }).toEqual({ messages: [], isHandedOff: true });
    const verification = await verify(byTier({ standard: 8, nightly: 24 }));
    expect(printVerification(verification)).toMatch(/^refines/);
    expect(verification.coverage.forwards).toBeGreaterThan(0);
  });
});

describe("a hand-off is refused if the proposer", () => {
  it.each(Object.entries(REFUSED))("%s", async (name, { reason, isCaught = false, ...proposer }) => {
    const { messages, verify } = compile(name, proposer, isCaught);
    expect(messages).toEqual([expect.stringContaining(reason)]);
    if (isCaught) expect((await verify(300)).verdict).toBe("counterexample");
  });
});
