import type { PlanRules } from "../../../../decorators/schema.ts";
import { checkFixture } from "../../../support/fixtures.ts";
import { serverFixture } from "../../../support/serverFixture.ts";

const ROW = "interface Row { id: string; score: number; mean: number }";
const BY_SCORE = "(a, b) => a.score - b.score || (a.id < b.id ? -1 : 1)";
const EACH = { each: "value" };

function rulesOf(members: string, plan: string, top = ROW): PlanRules {
  const { errors, schema } = checkFixture(serverFixture(members, plan, top));
  expect(errors.map(({ message }) => message)).toEqual([]);
  return schema?.plan ?? {};
}

it.each([
  ["this.rows.set(m.id, m);", [["score"]]],
  ["this.rows.set(m.id, { ...m, mean: 0 });", [["score"]]],
  ["this.rows.set(m.id, { id: m.id, score: m.mean, mean: m.score });", [["mean"]]],
  ["if (m.mean > 0) this.rows.set(m.id, { id: m.id, score: 1, mean: m.mean });", undefined],
])("excludes NaN from the columns that reach a sort through %s", (store, columns) => {
  const members = `@Durable() private readonly rows = new Map<string, Row>();
    @On() put(m: Row): void { ${store} }
    @Ask() list(): Row[] { return [...this.rows.values()].sort(${BY_SCORE}); }`;
  const { comparedColumns, comparedState } = rulesOf(members, `{ main: { by: "id", into: 2 } }`);
  expect(comparedColumns?.["Server.put"]).toEqual(columns);
  expect(comparedState).toEqual({ Server: [["rows", EACH, "score"]] });
});

it.each([
  ["this.rows.size", undefined],
  ["[...this.rows].sort((a, b) => a - b)", { "Front.add": [["rows", EACH, "score"]], "Server.put": [["id"]] }],
])("excludes NaN at the client's message on the way to %s", (reply, columns) => {
  const members = `private readonly rows = new Set<number>();
    @On() put(m: { id: number }): void { this.rows.add(m.id); }
    @Ask() all() { return ${reply}; }`;
  const top = `${ROW} @Role() export class Audit { @On() note(m: { mean: number }): void {} }
    @Role() export class Front { private server = peer(() => Server);
      @Ask() add(m: { rows: Row[] }): void { for (const row of m.rows) this.server.put({ id: row.score }); } }`;
  expect(rulesOf(members, `{ main: { by: "id", into: 2 } }`, top).comparedColumns).toEqual(columns);
});

it("excludes NaN from a maximum that a proof takes for a join, but not from a value that is only sent on", () => {
  const members = `private highest = 0;
    @On() put(m: Row, from: Ref<Client>): void {
      from.got({ text: String(m.mean) });
      if (m.score > this.highest) this.highest = m.score;
    }`;
  const { comparedColumns } = rulesOf(members, `{ tracker: { moves: ["highest"] } }`);
  expect(comparedColumns).toEqual({ "Server.put": [["score"]] });
});
