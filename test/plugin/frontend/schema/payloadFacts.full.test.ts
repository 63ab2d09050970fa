import { checkFixture } from "../../../support/fixtures.ts";
import { serverFixture } from "../../../support/serverFixture.ts";

const PARTITIONED = `{ main: { by: "id", into: 2 } }`;

function factsOf(members: string, components?: string): readonly string[] {
  const top = "interface Row { id: string; n: number; tags: string[] }";
  const { files } = serverFixture(members, components ?? "", top);
  const unplanned = { "protocol.ts": files["protocol.ts"] ?? "" };
  const { errors, schema } = checkFixture({ files: components === undefined ? unplanned : files });
  expect(errors).toEqual([]);
  return [schema?.payloads, schema?.plan?.payloads].flatMap((facts) => facts?.["Server.put"] ?? []);
}

it.each([
  ["", "", ["frozen"], ["frozen"]],
  ["m.n++;", "", [], []],
  ["m.tags.push();", "", [], []],
  ["m.tags.sort();", "", [], []],
  ["", "row.tags.pop();", [], []],
  ["this.rows.set(m.id, { ...m });", "", ["frozen", "closed"], []],
  ["Object.assign({ owner: m.id }, m);", "", ["frozen", "closed"], []],
  ["", "if ((row as any).extra) this.rows.clear();", ["frozen", "closed"], []],
  ["", "for (const value of Object.values(row)) if (value === true) row.n++;", ["frozen", "closed"], []],
  ["", "if ((structuredClone(row) as any).extra) row.n++;", ["frozen", "closed"], []],
])("after %j, and later %j, a payload is %j with a plan and %j without", (now, later, planned, unplanned) => {
  const members = `private readonly rows = new Map<string, Row>();
    @On() put(m: Row): void { this.rows.set(m.id, m); ${now} }
    @Ask() get(m: { id: string }): Row | undefined { const row = this.rows.get(m.id); if (row) { ${later} } return row; }`;
  expect([factsOf(members, PARTITIONED), factsOf(members)]).toEqual([planned, unplanned]);
});

it("freezes nothing that unanalysed code may change", () => {
  expect(factsOf(`@On() put(m: Row): void { Reflect.set(m, "n", 1); }`)).toEqual([]);
});

it.each([
  ["", []],
  ["this.whole.set(m.id, m);", ["closed"]],
])("closes a payload that is kept, if partitions sort (%s)", (keep, closed) => {
  const members = `private readonly rows = new Map<string, number>(); private readonly whole = new Map<string, Row>();
    @On() put(m: Row): void { this.rows.set(m.id, m.n); ${keep} }
    @Ask() list(): [string, number][] { return [...this.rows].sort((a, b) => a[1] - b[1] || (a[0] < b[0] ? -1 : 1)); }`;
  expect([factsOf(members, PARTITIONED), factsOf(members)]).toEqual([["frozen", ...closed], ["frozen"]]);
});

it.each([
  ["", []],
  ["this.whole.set(m.id, m);", ["closed"]],
  ["setTimeout(() => this.whole.set(m.id, m), 5);", ["closed"]],
])("closes the payload of a request only if the role may keep it (%s)", (keep, closed) => {
  const members = `private readonly rows = new Set<string>(); private readonly whole = new Map<string, Row>();
    @Ask() put(m: Row): Row { this.rows.add(m.id); ${keep} return m; }
    @Ask() list(): string[] { return [...this.rows].sort(); }`;
  expect(factsOf(members, PARTITIONED)).toEqual(["frozen", ...closed]);
});
