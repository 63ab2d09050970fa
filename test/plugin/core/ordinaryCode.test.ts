/** Each idiom of application code that the compiler accepts has a twin that it must report. */
import { openInMemory } from "../../support/openInMemory.ts";
import { compileProject } from "../../../plugin/pipeline.ts";

/** Returns the codes of the warnings and errors for a handler's statements. */
function codesOf(statements: string): readonly string[] {
  const source = `
import { Ask, Role } from "riven";
import { setTimeout as sleep } from "node:timers/promises";
class AppError extends Error {
  constructor(message: string, readonly code: string) { super(message); this.name = new.target.name; }
}
class Overdrawn extends AppError { constructor(readonly missing: number) { super(\`missing \${missing}\`, "E_FUNDS"); } }
class Named extends Error { override get name(): string { return "Named"; } }
class Printed extends Error { override toString(): string { return (this.message += "!"); } }
class Status { static readonly OPEN = new Status("open"); static readonly PAID = new Status("paid"); constructor(readonly name: string) {} }
class Account {
  cents = 0;
  audits = 0;
  status = Status.OPEN;
  prefs: Record<string, number> = {};
  tags = new Set<string>();
  post(cents: number): void { this.cents += cents; if (this.cents < 0) throw new Overdrawn(-this.cents); }
}
@Role() export class Node {
  private readonly accounts = new Map<string, Account>();
  @Ask() open(m: { k: string }): void { this.accounts.set(m.k, new Account()); }
  @Ask() async h(m: { k: string; n: number }): Promise<unknown> {
    const a = this.accounts.get(m.k);
    if (a === undefined) return 0;
    ${statements}
  }
}`;
  const { diagnostics } = compileProject(openInMemory({ "protocol.ts": source }));
  return [...new Set(diagnostics.filter(({ severity }) => severity !== "hint").map(({ code }) => code))];
}

const caught = (thrown: string, result: string): string =>
  `try { a.post(m.n); if (m.n > 9) throw ${thrown}; return 0; } catch (e) { return ${result}; }`;

it.each<[idiom: string, accepted: string, twin: string, code: string]>([
  [
    "the message of an error",
    caught("new Overdrawn(1)", 'e instanceof Overdrawn ? `${e.name} ${e.code} ${e.message}` : ""'),
    caught("new Overdrawn(1)", 'e instanceof Overdrawn ? e.stack : ""'),
    "RVN185",
  ],
  ["the text of an error", caught("new Overdrawn(1)", "String(e)"), caught("new Named()", "String(e)"), "RVN185"],
  ["an error in a template", caught("new Overdrawn(1)", "`${e}`"), caught("new Printed()", "`${e}`"), "RVN185"],
  [
    "AggregateError",
    caught('new AggregateError([m.n], "all")', "e instanceof AggregateError && e.errors.length"),
    caught('new AggregateError([new Printed()], "all")', "e instanceof AggregateError && String(e.errors[0])"),
    "RVN185",
  ],
  [
    "an assignment to a clone",
    'const c = structuredClone(a.prefs); c["z"] = 1; c[m.k] = 2; return c;',
    'const c: any = structuredClone(m.n > 0 ? a.prefs : a.tags); c["z"] = 1; return 0;',
    "RVN185",
  ],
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
  [
    "a comparison with a constant",
    "a.status = Status.PAID; return a.status.name === Status.OPEN.name;",
    "const was = a.status; a.status = Status.PAID; return was === Status.OPEN;",
    "RVN184",
  ],
])("accepts %s, and reports its twin", (_, accepted, twin, code) => {
  expect([codesOf(accepted), codesOf(twin)]).toEqual([[], [code]]);
});
