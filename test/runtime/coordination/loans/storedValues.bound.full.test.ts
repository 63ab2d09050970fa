/** A loan stores what the original stores, and rejects what it rejects. Neither stops a partition. */
import { compileBothForms, expectAnswers } from "../../../support/bothForms.ts";
import { readFixture } from "../../../support/fixtures.ts";
import { serverFixture } from "../../../support/serverFixture.ts";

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
  ]));

it("throws likewise for a primitive field, and for a collection that is lent whole", () => {
  const members = `@Durable() private readonly quotas = new Map<string, number>();
    @Durable() private fallback = 0;
    @Ask() quota(m: { team: string }): number { return this.quotas.get(m.team) ?? this.fallback; }
    @Ask() setQuota(m: { team: string; quota: number }): void { this.quotas.set(m.team, m.quota); }
    @Ask() load(m: { all: string; fallback: string }): string {
      try {
        for (const team of this.quotas.keys()) this.quotas.set(team, JSON.parse(m.all));
      } catch {
        return "refused";
      }
      this.fallback = JSON.parse(m.fallback);
      return "loaded";
    }`;
  const plan = `{ main: { by: "team", into: 2, borrows: ["load"], network: "unordered" } }`;
  return expectAnswers(compileBothForms(serverFixture(members, plan)), [
    ["Server.setQuota", { team: "a", quota: 3 }, undefined],
    ["Server.load", { all: "[]", fallback: "1" }, "refused"],
    ["Server.load", { all: "4", fallback: "{}" }, NO_OBJECT],
    ["Server.quota", { team: "a" }, 4],
    ["Server.quota", { team: "b" }, 0],
  ]);
});

it("rejects an instance that the log of a partition could not restore", () => {
  const top = "export class Label { constructor(readonly text: string) {} size() { return this.text.length; } }";
  const members = `@Durable() private readonly rows = new Map<string, unknown>();
    @Ask() has(m: { id: string }): boolean { return this.rows.has(m.id); }
    @Ask() put(m: { id: string }): void { this.rows.set(m.id, 1); }
    @Ask() label(m: { ids: string[] }): void { for (const id of m.ids) this.rows.set(id, [new Label(id)]); }`;
  const plan = `{ main: { by: { has: "id", put: "id" }, into: 2, borrows: ["label"] } }`;
  return expectAnswers(compileBothForms(serverFixture(members, plan, top)), [
    ["Server.label", { ids: IDS }, expect.stringContaining("would hold an instance of Label")],
    ...IDS.map((id) => ["Server.has", { id }, false] as const),
  ]);
});
