/** A loan stores what the original stores, and rejects what it rejects. Neither stops a partition. */
import { compileBothForms, expectAnswers } from "../../../../support/bothForms.ts";
import { readFixture } from "../../../../support/fixtures.ts";
import { serverFixture } from "../../../../support/serverFixture.ts";

const IDS = ["a", "b", "c", "d", "e", "f"];
const NO_OBJECT: unknown = expect.stringMatching(/^TypeError: A durable field that is declared as a primitive/);

it("commits an invalid date", () =>
  expectAnswers(compileBothForms(readFixture("loan-stores-an-invalid-date")), [
    ["Server.postpone", { ids: IDS, due: "31.12.2027" }, undefined],
    ...IDS.map((id) => ["Server.has", { id }, true] as const),
  ]));

it("throws where a collection of primitives receives an object, and keeps the earlier writes", () =>
  expectAnswers(compileBothForms(readFixture("loan-stores-the-wrong-type")), [
    ["Server.setQuota", { team: "b", quota: 3 }, undefined],
    ["Server.load", { json: '{"a":1,"b":{"max":5},"c":2}' }, NO_OBJECT],
    ["Server.quota", { team: "a" }, 1],
    ["Server.quota", { team: "b" }, 3],
    ["Server.quota", { team: "c" }, 0],
    // After this many keys, the whole collection is lent.
    ["Server.load", { json: '{"a":1,"b":2,"c":3,"d":4,"e":5,"f":6,"g":[]}' }, NO_OBJECT],
    ["Server.quota", { team: "f" }, 6],
  ]));

it("throws likewise for a primitive field", () => {
  const members = `@Durable() private readonly quotas = new Map<string, number>();
    @Durable() private fallback = 0;
    @Ask() quota(m: { team: string }): number { return this.quotas.get(m.team) ?? this.fallback; }
    @Ask() setQuota(m: { team: string; quota: number }): void { this.quotas.set(m.team, m.quota); }
    @Ask() load(m: { teams: string[]; fallback: string }): void {
      for (const team of m.teams) this.quotas.set(team, 4);
      this.fallback = JSON.parse(m.fallback);
    }`;
  const plan = `{ main: { by: { quota: "team", setQuota: "team" }, into: 2, borrows: ["load"] } }`;
  return expectAnswers(compileBothForms(serverFixture(members, plan)), [
    ["Server.load", { teams: ["a"], fallback: "{}" }, NO_OBJECT],
    ["Server.quota", { team: "a" }, 4],
    ["Server.quota", { team: "b" }, 0],
  ]);
});
