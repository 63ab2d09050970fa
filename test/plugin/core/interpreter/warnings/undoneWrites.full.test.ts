/** A throw undoes the writes of a synchronous start, which an author may not expect. */
import { COUNT, expectTwins, type Service, type Twins } from "../../../../support/keyedService.ts";

const synchronous = (body: string): Service => ({
  fields: `@Ask() other(m: { k: string; n: number }): Promise<number> | number { ${body} }`,
  body: `${COUNT} return 0;`,
});

const BANNING = `private bans(key: string, n: number): boolean {
  if (n === 0) return false;
  if (this.counts.has(key)) return true;
  if (n > 5) { this.counts.set(key, n); return true; }
  return false;
}`;

it.each<Twins>([
  [
    "a throw before a write",
    { body: `if (m.n < 0) throw new Error("no"); ${COUNT} return 0;` },
    { body: `${COUNT} if (m.n < 0) throw new Error("no"); return 0;` },
    "RVN173",
  ],
  [
    "a throw after a write on another branch",
    { body: `if (m.n > 5) { ${COUNT} } if (!(m.n > 5)) throw new Error("no"); return 0;` },
    { body: `if (!this.counts.has(m.k)) { ${COUNT} } if (m.n < 0) throw new Error("no"); return 0;` },
    "RVN173",
  ],
  [
    "a throw after a deletion that finds nothing",
    { body: `if (!this.counts.delete(m.k)) throw new Error("no"); ${COUNT} return 0;` },
    { body: `if (this.counts.delete(m.k)) throw new Error("no"); ${COUNT} return 0;` },
    "RVN173",
  ],
  [
    "a throw if a stored entry is missing",
    { body: `${COUNT} if (!this.counts.has(m.k)) throw new Error("no"); return 0;` },
    { body: `const had = this.counts.has(m.k); ${COUNT} if (!had) throw new Error("no"); return 0;` },
    "RVN173",
  ],
  [
    "a rejection before a write",
    synchronous(`if (m.n < 0) return Promise.reject(new Error("no")); ${COUNT} return 0;`),
    synchronous(`${COUNT} if (m.n < 0) return Promise.reject(new Error("no")); return 0;`),
    "RVN173",
  ],
  [
    "a rejection that an `async` handler returns",
    { body: `${COUNT} return Promise.reject(new Error("no"));` },
    synchronous(`${COUNT} return Promise.reject(new Error("no"));`),
    "RVN173",
  ],
  [
    "a rejection that an `async` function passes on",
    synchronous(`${COUNT} return (async () => Promise.reject(new Error("no")))();`),
    synchronous(`${COUNT} return (async () => { throw new Error("no"); })();`),
    "RVN173",
  ],
  [
    "a ban that a method reports",
    { fields: BANNING, body: "return this.bans(m.k, m.n) ? 1 : 0;" },
    { fields: BANNING, body: 'if (this.bans(m.k, m.n)) throw new Error("no"); return 0;' },
    "RVN173",
  ],
  [
    "a throw after a wait",
    { body: `${COUNT} await 0; throw new Error("no");` },
    { body: `${COUNT} if (m.n < 0) throw new Error("no"); return await 0;` },
    "RVN173",
  ],
  [
    "a throw in an awaited function",
    { body: `const fail = async () => { ${COUNT} throw new Error("no"); }; await fail(); return 0;` },
    { body: `const fail = () => { ${COUNT} throw new Error("no"); }; fail(); return 0;` },
    "RVN173",
  ],
  [
    "a throw in a loop that waits",
    { body: `for (;;) { ${COUNT} if (Date.now() > m.n) throw new Error("no"); await 0; }` },
    { body: `for (;;) { ${COUNT} if (Date.now() > m.n) throw new Error("no"); }` },
    "RVN173",
  ],
  [
    "a throw that is caught",
    { body: `try { ${COUNT} if (m.n < 0) throw new Error("no"); } catch { return 1; } return 0;` },
    { body: `try { ${COUNT} if (m.n < 0) throw new Error("no"); } catch (e) { ${COUNT} throw e; } return 0;` },
    "RVN173",
  ],
])("accepts %s, and reports its twin", expectTwins);
