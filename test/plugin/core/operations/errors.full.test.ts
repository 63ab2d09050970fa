/** Errors that a handler creates, catches, prints or passes to its caller. */
import { codesOfAccounts } from "../accounts.ts";
import { codesOf, COUNT, expectTwins, type Service, type Twins } from "../../../support/keyedService.ts";

const missing = (argument: string, result: string): Service => ({
  top: 'import { NotFoundException } from "@nestjs/common";',
  body: `try { if (!this.counts.has(m.k)) throw new NotFoundException(${argument}); }
    catch (e) { ${COUNT} return e instanceof NotFoundException && ${result}; }
    throw new NotFoundException();`,
});

const failing = (statement: string): Service => ({
  top: `export class Failure extends Error {
    constructor() { super("failed"); this.name = "Failure"; Object.setPrototypeOf(this, Failure.prototype); }
    keyFor(k: string): string { return k; }
  }
  export class Missing extends Failure {
    constructor() { super(); this.name = "Missing"; Object.setPrototypeOf(this, Missing.prototype); }
    override keyFor(_: string): string { return "missing"; }
  }`,
  body: `if (m.n < 0) { ${statement} } ${COUNT} return 0;`,
});

const caughtList = (result: string): Service => ({
  top: "class Failed extends Error { constructor(readonly all: number[]) { super(); } }",
  body: `try { if (m.n < 0) throw new Failed([m.n]); } catch (e) { if (e instanceof Failed) return ${result}; }
    ${COUNT} return 0;`,
});

it.each<Twins>([
  ["an exception of NestJS", missing("m.k", "e.message"), missing("{ message: m.k }", "e.message"), "RVN315"],
  ["the name of such an exception", missing("m.k", "e.name"), missing("m.k", "e.stack"), "RVN315"],
  ["the text of such an exception", missing("m.k", "String(e)"), missing("m.k", '"status" in e'), "RVN315"],
  ["the class of such an exception", missing("m.k", "true"), missing("m.k", "({ ...e })"), "RVN315"],
  [
    "a list in a caught error",
    caughtList("e.all.filter((x) => x < -1).map((x) => ({ x })).length"),
    caughtList("e.all.map((x) => this.counts.get(String(x))).length"),
    "RVN3",
  ],
  [
    "error classes that set their prototypes",
    failing("throw new Missing();"),
    failing("return this.counts.get(new Missing().keyFor(m.k));"),
    "RVN3",
  ],
  [
    "a caught error that has set its prototype",
    failing("try { throw new Missing(); } catch (e) { return e instanceof Missing && e.keyFor(m.k); }"),
    failing("try { throw new Missing(); } catch (e) { return this.counts.get((e as Failure).keyFor(m.k)); }"),
    "RVN3",
  ],
  [
    "a change of the prototype of an error",
    failing("return this.counts.get(Object.setPrototypeOf(new Failure(), Failure.prototype).keyFor(m.k));"),
    failing("return this.counts.get(Object.setPrototypeOf(new Failure(), Missing.prototype).keyFor(m.k));"),
    "RVN3",
  ],
])("accepts %s, and reports its twin", expectTwins);

it.each(["status", "statusCode"])("counts the reads of an error's `%s`, which the caller receives", (name) => {
  const rejecting = (key: string): Service => ({
    body: `const { counts } = this; if (m.n < 0) throw { get ${name}() { return counts.get(${key}); } }; ${COUNT} return 0;`,
  });
  expect(codesOf(rejecting("m.k"))).toEqual([]);
  expect(codesOf(rejecting('"other"'))).not.toEqual([]);
});

it("does not take a part of a caught error for a payload", () => {
  const top = "class Invalid extends Error { path: string[] = []; }";
  const body =
    "try { throw new Invalid(); } catch (error) { if (error instanceof Invalid) error.path.push(m.k); } return 0;";
  expect(codesOf({ top, fields: "", body })).toEqual(["RVN315"]);
});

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
])("accepts %s, and reports its twin", (_, accepted, twin, code) => {
  expect([codesOfAccounts(accepted), codesOfAccounts(twin)]).toEqual([[], [code]]);
});
