/** A forward may read a record that is not stable, if its instance then releases nothing until it is. */
import { decodePayload } from "../../../runtime/index.ts";
import type { InterceptorFactory } from "../../../tools/simulator/index.ts";
import { verifySystem } from "../../../tools/verify/index.ts";
import { checkFixture, readFixture, removeScratchFolder } from "../../support/fixtures.ts";
import { loadGenerated } from "../../support/generatedClients.ts";
import { bypassesGate } from "../../support/runtimeMutants.ts";
import { serverFixture } from "../../support/serverFixture.ts";
import { byTier } from "../../support/tier.ts";

afterAll(removeScratchFolder);

async function violationsOf(name: string, interceptor: InterceptorFactory): Promise<readonly string[]> {
  const fixture = readFixture(name);
  const { workloads, rewritten } = await loadGenerated(fixture, checkFixture(fixture));
  return workloads.flatMap(({ system }) =>
    verifySystem({ system, rewritten, interceptor, clients: 3, seeds: 300, faults: true }).violations.map(
      ({ summary }) => summary,
    ),
  );
}

interface Output {
  readonly tag: string;
  readonly v: unknown;
}

// Each predicate selects the output of code that touches no durable field.
it.each<[string, (output: Output) => boolean, RegExp]>([
  [
    "skipped-write-reveals-an-unlogged-record",
    ({ v }) => typeof v === "string",
    /the instance that read locked for it released a message/,
  ],
  [
    "first-iteration-precedes-the-start-record",
    ({ tag }) => /^\d+$/.test(tag),
    /released a message before epoch, which it read/,
  ],
])("refutes %s if the receiver does not hold its later output", async (name, isEarly, report) => {
  const mutant = bypassesGate(({ handler, payload }) => handler === "out" && isEarly(decodePayload(payload) as Output));
  expect((await violationsOf(name, mutant)).join("\n")).toMatch(report);
});

it("reports no counterexample for a forward that a crash discards while its sender holds it", async () => {
  const fixture = serverFixture(
    `@Durable() private readonly counts = new Map<string, number>();
    private readonly copy = new Map<string, number>();
    @On() get(m: { k: string }, from: Ref<Client>): void { from.got({ text: String(this.copy.get(m.k)) }); }
    @On() put(m: { k: string }, from: Ref<Client>): void {
      const n = (this.counts.get(m.k) ?? 0) + 1;
      this.counts.set(m.k, n);
      this.copy.set(m.k, n);
      from.got({ text: String(n) });
    }`,
    '{ copies: { moves: ["copy", "get"], hold: true } }',
  );
  const { workloads, rewritten } = await loadGenerated(fixture, checkFixture(fixture));
  for (const { system } of workloads)
    expect(
      verifySystem({ system, rewritten, seeds: byTier({ standard: 50, nightly: 200 }), maxSteps: 1500, faults: true })
        .violations,
    ).toEqual([]);
});

it("reports no counterexample for an alias inside a durable entry", async () => {
  const fixture = serverFixture(
    `@Durable() private readonly all = new Map<string, { a: { n: number }; b: { n: number } }>();
    @On() go(m: { k: string }, from: Ref<Client>): void {
      const [entry, part] = [this.all.get(m.k), { n: 0 }];
      if (entry === undefined) return void this.all.set(m.k, { a: part, b: part });
      entry.a.n++;
      from.got({ text: String(entry.b.n) });
    }`,
    '{ main: { by: "k", into: 3 } }',
  );
  const { workloads, rewritten } = await loadGenerated(fixture, checkFixture(fixture));
  for (const { system } of workloads)
    expect(verifySystem({ system, rewritten, seeds: 100, faults: true }).violations).toEqual([]);
});
