import { checkFixture, removeScratchFolder } from "../../support/fixtures.ts";
import { expectCaught, serverFixture } from "../../support/serverFixture.ts";

const BOARD = `@Role() export class Board {
  private readonly rows = new Map<string, number>();
  @On() put(m: { id: string; score: number; mean: number }): void { this.rows.set(m.id, m.score); }
  @Ask() list() { return [...this.rows].sort((a, b) => a[1] - b[1] || (a[0] < b[0] ? -1 : 1)); }
}`;
const MOVED = `{ sender: { moves: ["close -> Board.put"] } }`;

afterAll(removeScratchFolder);

function membersOf(receiver: string, columns: string): string {
  return `private readonly boards = peers(() => Board); private readonly board = peer(() => Board); private closed = 0;
    @Ask() close(m: { id: string; sum: number; count: number }): number {
      const closed = ++this.closed;
      ${receiver}.put({ id: m.id, ${columns} });
      return closed;
    }`;
}

it.each([
  ["this.board", "score: m.sum / m.count, mean: 0", ["this may send NaN, which a proof compares"]],
  ["this.board", "score: m.sum + m.count, mean: 0", ["this may send NaN, which a proof compares"]],
  ["this.board", "score: m.sum + 1, mean: m.sum / m.count", []],
  ["this.board", "score: 0, mean: m.id as unknown as number", ["this payload may lack its declared type"]],
  ["this.boards.at(m.id)", "score: 0, mean: 0", ["this id may name no server"]],
])("checks a moved send of a request to %s with %s", (receiver, columns, labels) => {
  const { files } = serverFixture(membersOf(receiver, columns), MOVED, BOARD);
  const plans = `import { plan } from "riven"; import { Board, Server } from "./protocol.ts";
    export default [plan(Server, ${MOVED}), plan(Board, { main: { by: "id", into: 2 } })];`;
  const { errors } = checkFixture({ files: { ...files, "riven.plan.ts": plans } });
  expect(errors.map(({ label }) => label)).toEqual(labels);
});

it("has a counterexample if such a plan is forced", () =>
  expectCaught(membersOf("this.boards.at(m.id)", "score: 0, mean: 0"), MOVED, BOARD));
