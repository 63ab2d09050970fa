/** Terms of a handler in words: as its author would write them, and with example values. */
import { findHandler, type Handler } from "../../../plugin/model/protocol.ts";
import type { Term } from "../../../plugin/model/term.ts";
import {
  columnsBehind,
  exampleCell,
  exampleOf,
  exampleRun,
  lowerFirst,
  printIn,
  upperFirst,
} from "../../../plugin/rules/wording.ts";
import { roleOf } from "../../support/protocolInMemory.ts";
import { readSource } from "../../support/readSource.ts";

const shop = roleOf(
  readSource(`
export interface Ballot { readonly id: string; readonly slot: number; readonly weight: bigint; readonly order: { readonly id: string } }
@Role({ external: true }) export abstract class Client { abstract done(m: { id: string }): void; }
@Role() export class Shop {
  private readonly due = timers<"late">();
  @On() vote(ballot: Ballot, from: Ref<Client>): void { this.due.late.set(9, ballot.id); from.done({ id: ballot.id }); }
  @On() late(m: Ballot & { readonly to: string }): void {}
  @On() more(m: { readonly to: string } & Ballot): void {}
  @On() take({ id }: { readonly id: string }): void {}
  @After("late") expire(lock: string): void {}
}`).protocol,
  "Shop",
);
const handler = (name: string): Handler | undefined => findHandler(shop, name);

const column = (...path: readonly string[]): Term => ({ kind: "payload", path });
const pure = (...args: readonly Term[]): Term => ({ kind: "pure", name: "join", args, injective: false });
const SENDER: Term = { kind: "sender" };
const TIMER: Term = { kind: "timerKey" };
const SEVEN: Term = { kind: "literal", value: 7 };

it.each<[string, Term, string]>([
  ["vote", column("slot"), "ballot.slot"],
  ["take", column("id"), "id"],
  ["expire", TIMER, "lock"],
  ["expire", SEVEN, "7"],
  ["vote", TIMER, "the timer's key"],
  ["vote", SENDER, "from.id"],
  ["nobody", column("id"), "m.id"],
])("writes a value in `%s` as there: %j", (name, term, text) => {
  expect(printIn(handler(name), term)).toBe(text);
});

it.each<[string, Term, string]>([
  ["vote", column("slot"), "7"],
  ["vote", column("weight"), "7"],
  ["vote", column("id"), "ballot1"],
  ["vote", column("order", "id"), "order1"],
  ["vote", column(), "message1"],
  ["late", column("id"), "id1"],
  ["late", column("to"), "to1"],
  ["more", column("id"), "id1"],
  ["nobody", column("slot"), "slot1"],
  ["vote", SENDER, "client1"],
  ["late", SENDER, "sender1"],
  ["expire", TIMER, "lock1"],
  ["vote", TIMER, "key1"],
  ["vote", { kind: "element", loop: 0, of: column("order") }, "x1"],
  ["vote", SEVEN, "7"],
  ["vote", { kind: "literal", value: "all" }, "all"],
  ["vote", { kind: "self" }, "self.id"],
])("gives an example of a value in `%s`: %j", (name, term, text) => {
  expect(exampleOf(handler(name), term)).toBe(text);
});

it("tells columns behind a value once each", () => {
  expect(columnsBehind(pure(column("id"), pure(SENDER, column("id")), SEVEN, SENDER))).toEqual([column("id"), SENDER]);
});

it("names the entry that a run is for, if it has to do with the message", () => {
  const cell = (...keys: readonly Term[]) => ({ field: "votes", keys, aspect: "value" }) as const;
  const run = (...keys: readonly Term[]): string =>
    exampleRun(shop, { handler: "vote", cell: cell(...keys), write: undefined, span: shop.nameSpan });
  expect(run(SEVEN, SENDER)).toBe("`vote` for client1");
  expect(run(SEVEN, column("id"))).toBe("`vote` for ballot1");
  expect(run(SEVEN)).toBe("`vote`");
  expect(exampleCell(handler("vote"), cell(column("id"), SENDER))).toBe("`votes[ballot1][client1]`");
});

it("begins sentences and names", () => {
  expect([upperFirst("what is"), lowerFirst("Client")]).toEqual(["What is", "client"]);
});
