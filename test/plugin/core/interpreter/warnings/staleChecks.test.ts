/** A test of the state may be stale after a wait. */
import { codesOfAccounts } from "../../accounts.ts";
import { expectTwins, type Service, type Twins } from "../../../../support/keyedService.ts";

const locked = (wait: string): Service => ({
  fields: "private readonly tails = new Map<string, Promise<unknown>>();",
  body: `const run = ${wait}.then(async () => {
      if (this.counts.has(m.k)) return;
      await new Promise((resolve) => setTimeout(resolve, 1));
      this.counts.set(m.k, m.n);
    });
    this.tails.set(m.k, run); return await run;`,
});

it.each<Twins>([
  ["a test under a lock", locked("(this.tails.get(m.k) ?? Promise.resolve())"), locked("Promise.resolve()"), "RVN172"],
])("accepts %s, and reports its twin", expectTwins);

it.each<[idiom: string, accepted: string, twin: string, code: string]>([
  [
    "a test of what the handler has just written",
    "a.post(m.n); await sleep(1); a.audits = 1; return 0;",
    "a.audits = 0; if (a.cents < m.n) return 0; await sleep(1); a.cents -= m.n; return 1;",
    "RVN172",
  ],
  [
    "a test that a loop repeats",
    "while (a.audits > 0) await sleep(1); a.audits = 1; return 0;",
    "if (a.audits > 0) return 0; await sleep(1); a.audits = 1; return 1;",
    "RVN172",
  ],
])("accepts %s, and reports its twin", (_, accepted, twin, code) => {
  expect([codesOfAccounts(accepted), codesOfAccounts(twin)]).toEqual([[], [code]]);
});
