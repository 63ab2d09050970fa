import { findOrderDependence } from "../../../../plugin/analysis/replication/sealConsumers.ts";
import { applySource, handlerOf, readSource, roleOf } from "../../../support/protocolInMemory.ts";

const SORT = "sort((a, b) => (a.by < b.by ? -1 : a.by > b.by ? 1 : a.key < b.key ? -1 : 1))";
const KEYS = "const keys = [...this.scores.keys()];";
const PRUNE = "for (const [key, score] of this.scores) if (score === 0) this.scores.delete(key);";
const rowsBy = (value: string): string => `const rows = keys.map((key) => ({ key, by: ${value} }));`;
const OWN = rowsBy("this.scores.get(key)!");

const board = (body: string): string => `
@Role({ external: true }) export abstract class Client { abstract listed(m: { rows: unknown }): void; }
@Role() export class Board {
  private epoch = 0;
  private scores = new Map<string, number>();
  private ranks = new Map<string, number>();
  private users = new Map<string, { name: string; tags: string[]; notes: Record<string, string> }>();
  @On() put(m: { key: string; score: number; name: string; tags: string[]; notes: Record<string, string> }): void {
    this.scores.set(m.key, m.score);
    this.users.set(m.key, { name: m.name, tags: m.tags, notes: m.notes });
    if (m.score > 0) this.ranks.set(m.key, m.score);
  }
  @On() list(m: { rows: { key: string; score: number }[] }, from: Ref<Client>): void {
    this.epoch++;
    ${body}
    from.listed({ rows: rows.${SORT} });
  }
}`;
const usersBy = (value: string): string =>
  `const rows = [...this.users].map(([key, user]) => ({ key, by: ${value} }));`;

it.each([
  ["an entry of another field", KEYS + rowsBy("this.ranks.get(key)!"), ["RVN335"]],
  ["an element of a list", usersBy("user.tags[0]!"), ["RVN335"]],
  ["an entry of a nested record", usersBy('user.notes["city"]!'), ["RVN335"]],
  ["an entry that is deleted between listing and reading", KEYS + PRUNE + OWN, ["RVN335"]],
  [
    "an entry that its iteration then deletes",
    `const rows: { key: string; by: number }[] = [];
    for (const [key, by] of this.scores) { rows.push({ key, by }); this.scores.delete(key); }`,
    [],
  ],
  ["a required property", usersBy("user.name"), []],
  ["an entry that is listed after a deletion", PRUNE + KEYS + OWN, []],
  ["an entry that is read before a deletion", `${KEYS + OWN} this.scores.clear();`, []],
])("decides a sender that sorts by %s", (_name, body, codes) => {
  const { diagnostics } = applySource(board(body), 'plan(Board, { main: { by: "key", into: 2 } })');
  expect(diagnostics.filter(({ severity }) => severity === "error").map(({ code }) => code)).toEqual(codes);
});

it.each([
  ["this.ranks.get(row.key)!", true],
  ["row.score", false],
])("decides a receiver that sorts by `%s`", (value, observesOrder) => {
  const { protocol } = readSource(board(`const rows = m.rows.map((row) => ({ key: row.key, by: ${value} }));`));
  const role = roleOf(protocol, "Board");
  const seal = { column: { path: ["rows"] }, isList: true, isKey: (path: readonly string[]) => path.join() === "key" };
  expect(findOrderDependence(protocol, role, handlerOf(role, "list"), seal) !== undefined).toBe(observesOrder);
});
