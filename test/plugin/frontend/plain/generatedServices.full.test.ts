/** Whatever the proof accepts must answer like one instance, and must have no conflict of keys that the interpreter finds. */
import * as fc from "fast-check";
import type { PlainMethod, PlainService } from "../../../../decorators/plainService.ts";
import { provePlain } from "../../../../plugin/frontend/plain/provePlain.ts";
import { readPlans } from "../../../../plugin/frontend/read/readPlans.ts";
import { readProtocol } from "../../../../plugin/frontend/read/readProtocol.ts";
import { roleDeclarations } from "../../../../plugin/frontend/syntax/riven/roleDeclarations.ts";
import { applyPlans } from "../../../../plugin/planner/applyPlans.ts";

import { openInMemory } from "../../../support/openInMemory.ts";
import { byTier } from "../../../support/tier.ts";
import { METHODS, service } from "./generateService.ts";
import { SimulatedThreads } from "./simulatedThreads.ts";

const id = fc.constantFrom("a", "A", "b", "c", "a:b", "c:d");
const operands = fc.record({ a: id, b: id, n: fc.nat(2), m: fc.record({ id }), ids: fc.array(id, { maxLength: 5 }) });
const calls = fc.array(fc.tuple(fc.constantFrom(...METHODS), operands), { minLength: 60, maxLength: 60 });

async function expectSameAnswers(source: string, proved: PlainService): Promise<void> {
  for (const sequence of await fc.sample(calls, { numRuns: 3 })) {
    const [plain, threads] = [new SimulatedThreads(source, proved, 1), new SimulatedThreads(source, proved, 2)];
    const [expected, answers]: [string[], string[]] = [[], []];
    for (const [method, values] of sequence) {
      expected.push(await plain.call(method, values));
      answers.push(await threads.call(method, values));
    }
    expect({ source, answers }).toEqual({ source, answers: expected });
  }
}

/** The proof knows that such a Map stays empty under any key, while the interpreter assumes entries that a call could change. */
function readsUnfilledMap(source: string, { keyed }: PlainService): boolean {
  return ["lists", "rooms", "notes"].some((field) => !keyed.includes(field) && source.includes(`this.${field}.get(`));
}

/** The interpreter knows neither segments nor the code of keys, and takes a subclass of Map for one value. */
function needsOnlyTheProof({ keyed, segments, methods }: PlainService): boolean {
  const isComputed = ({ route }: PlainMethod): boolean => route.kind === "key" && !("path" in route.key);
  return segments !== undefined || keyed.includes("store.tags") || Object.values(methods).some(isComputed);
}

it(
  "accepts only generated services that answer like one instance",
  async () => {
    const sources = await fc.sample(service, { numRuns: byTier({ standard: 100, nightly: 2000 }) });
    const kinds = new Set<string>();
    let interpreted = 0;
    for (const source of sources) {
      const open = openInMemory({ "protocol.ts": source });
      const services = roleDeclarations(open.sources);
      for (const verdict of services.map((role) => provePlain(open, role))) {
        kinds.add(verdict.kind);
        if (verdict.kind !== "proved") continue;
        const routes = Object.values(verdict.service.methods).map(({ route }) => route.kind);
        for (const route of routes) kinds.add(route);
        await expectSameAnswers(source, verdict.service);
        if (readsUnfilledMap(source, verdict.service) || needsOnlyTheProof(verdict.service)) continue;
        if (routes.some((route) => route !== "key") || ++interpreted > byTier({ standard: 5, nightly: 300 })) continue;
        const { diagnostics } = applyPlans(readProtocol(open), readPlans(open, services).plans, {});
        const conflicts = diagnostics
          .filter(({ code }) => code === "RVN301" || code === "RVN303")
          .map(({ message }) => message);
        expect({ source, conflicts }).toEqual({ source, conflicts: [] });
      }
    }
    expect([...kinds]).toEqual(expect.arrayContaining(["proved", "refused", "key"]));
    expect(interpreted).toBeGreaterThan(0);
  },
  byTier({ standard: 120_000, nightly: 1_800_000 }),
);
