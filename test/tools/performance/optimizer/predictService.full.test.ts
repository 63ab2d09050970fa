import { coloursFor } from "../../../../plugin/diagnostics/index.ts";
import { compileProject } from "../../../../plugin/internal.ts";
import { renderService } from "../../../../tools/cli/plan/renderThreads.ts";
import type { HandlerProfile, Profile } from "../../../../tools/performance/measure/measurements.ts";
import { askForPredictors } from "../../../../tools/performance/optimizer/askForPredictors.ts";
import { profiledRoles } from "../../../../tools/performance/optimizer/optimize.ts";
import { predictService } from "../../../../tools/performance/optimizer/predictService.ts";
import { findCheapRoles } from "../../../../tools/performance/optimizer/threadPrices.ts";
import { openInMemory } from "../../../support/openInMemory.ts";
import { CALIBRATION, FIXED_PRICES } from "./fixedProfile.ts";

function compileVisits(options: string, methods = "") {
  const source = `import { Ask, Service } from "riven";
    @Service(${options}) export class Visits {
      private readonly counts = new Map<string, Map<string, number>>();
      @Ask() count(site: string, page: string): number {
        const pages = this.counts.get(site) ?? new Map<string, number>();
        this.counts.set(site, pages);
        const count = (pages.get(page) ?? 0) + 1;
        pages.set(page, count);
        return count;
      }
      ${methods}
    }`;
  return compileProject(openInMemory({ "protocol.ts": source }), { emit: false, precise: true });
}

/** @param microseconds The time of one activation, of which the host takes two. */
function handler(microseconds: number, changes: Partial<HandlerProfile> = {}): HandlerProfile {
  const { activations = 1 } = changes;
  return {
    activations,
    microseconds: microseconds * activations,
    bytes: 0,
    senders: { Client: 16 },
    sends: { "Client.reply": { messages: activations, bytes: 0, nodes: 16, copies: [] } },
    operations: {},
    timers: 0,
    records: 0,
    paths: [{ effects: [], activations }],
    columns: { site: [], page: [], "from.id": [] },
    ...changes,
  };
}

function profileOf(handlers: { readonly [name: string]: HandlerProfile }, plain?: Profile["plain"]): Profile {
  const role = { node: "visits", nodes: 1, handlers, sizes: {}, ran: Object.keys(handlers), range: [1, 1] as const };
  const failures = { rejected: 0, error: undefined, unanswered: 0, ignored: 0, ignoredBy: undefined };
  const common = { failures, hops: 2, hasGeneratedClients: true, coversPeriod: true };
  return { ...common, roles: { Visits: role }, calibration: CALIBRATION, plain };
}

function predict(compiled: ReturnType<typeof compileVisits>, profile: Profile, cores = 2) {
  const roles = profiledRoles(compiled.protocol, profile, { oneAddress: false, isUnordered: false });
  const [prediction] = roles.map((role) => predictService(role, compiled, profile, cores));
  if (prediction === undefined) throw new Error("There is no service.");
  return { ...prediction, text: renderService(prediction, cores, coloursFor(false)).replaceAll(/\s+/g, " ") };
}

const visits = compileVisits('{ by: "site" }');
const overhead = FIXED_PRICES.callOnMain + FIXED_PRICES.callOnWorker;

it("predicts nearly the number of cores for an expensive handler", () => {
  const { text, better } = predict(visits, profileOf({ count: handler(50_000) }), 4);
  expect(text).toBe("Visits, by site on 4 threads: 4.0 times as fast as the plain class.");
  expect(better).toBeNull();
});

it("predicts no gain at the time from which it says that a call gains", () => {
  const { tooCheap, text } = predict(visits, profileOf({ count: handler(5) }));
  expect(text).toContain("Too cheap to gain against the plain class: `Visits.count` takes 3 µs.");
  expect(tooCheap?.breakEven).toBe(overhead);
  expect(predict(visits, profileOf({ count: handler(2 + overhead) })).existing?.gain).toBeCloseTo(1);
});

it("is limited by the application's thread on many cores", () => {
  const { existing } = predict(visits, profileOf({ count: handler(2 + 3 * FIXED_PRICES.callOnMain) }), 64);
  expect(existing?.gain).toBeCloseTo(3);
});

it("believes a direct call that is far cheaper than the profile says", () => {
  const { text } = predict(visits, profileOf({ count: handler(100) }, { "Visits.count": 0.3 }));
  expect(text).toMatch(/less than 0.1 times as fast.* `Visits.count` takes less than 1 µs/);
});

it("names the share of the partition that a hot key loads", () => {
  const count = handler(5000, { columns: { site: [["home", 0.6]], page: [] } });
  const { text, existing } = predict(visits, profileOf({ count }));
  expect(existing?.gain).toBeCloseTo(1 / 0.8, 1);
  expect(text).toContain(
    'it gets 80 % of the calls of `count`, instead of 50 %. Its most frequent keys: "home" (60 %).',
  );
});

it("prints the decorator that a refused service needs", () => {
  const move = `@Ask() move(site: string, to: string): void {
    if (this.counts.delete(site)) this.counts.set(to, new Map());
  }`;
  const profile = profileOf({ count: handler(5000), move: handler(5, { activations: 0.001 }) });
  const { existing, better } = predict(compileVisits("", move), profile);
  expect(existing).toBeNull();
  expect(better?.decorator).toMatch(/^@Service\(\{ .*borrows: \["move"\] \}\)$/);
  const repaired = compileVisits(better?.decorator.slice("@Service(".length, -1) ?? "", move);
  expect(repaired.diagnostics.filter(({ severity }) => severity === "error")).toEqual([]);
});

it("compares no role with a plain class that talks to other roles", () => {
  const sends = { "Backup.store": { messages: 1, bytes: 0, nodes: 1, copies: [] } };
  expect(findCheapRoles(visits.protocol, profileOf({ count: handler(5) }), 2)).toHaveLength(1);
  expect(findCheapRoles(visits.protocol, profileOf({ count: handler(5, { sends }) }), 2)).toEqual([]);
});

describe("a service without a key", () => {
  const pure = { weigh: { calls: 1, evaluations: 1, usable: 1, bytes: 10, microseconds: 4900 } };
  const profile = profileOf({ count: handler(5000, { pure }) });

  function compileWith(options: string, operand: string) {
    const source = `import { Ask, pure, Service } from "riven";
      const weigh = pure((page: string): number => page.length);
      @Service(${options}) export class Visits {
        private total = 0;
        @Ask() count(site: string, page: string): number { return weigh(${operand}) + this.total++; }
      }`;
    return compileProject(openInMemory({ "protocol.ts": source }), { emit: false, precise: true });
  }

  it("gets the predictor that the compiler can write", () => {
    const { better } = predict(compileWith("", "site"), profile);
    expect(better?.decorator).toBe("@Service({ ahead: { count: (site) => { weigh(site); } } })");
    const { text } = predict(compileWith(better?.decorator.slice("@Service(".length, -1) ?? "", "site"), profile, 4);
    expect(text).toMatch(/^Visits, with predictors on 4 threads: (3\.9|4\.0) times/);
  });

  it("otherwise learns which function takes the time", () => {
    const { protocol } = compileWith("", "page + this.total");
    const roles = profiledRoles(protocol, profile, { oneAddress: false, isUnordered: false });
    expect(roles.flatMap(askForPredictors)).toEqual([
      expect.stringMatching(/^`weigh` takes 98 % of the time of Visits, in `count`\. .* write a predictor/),
    ]);
  });
});
