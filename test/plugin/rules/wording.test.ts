import { findHandler } from "../../../plugin/model/protocol.ts";
import type { Term } from "../../../plugin/model/term.ts";
import { cannotMove, columnsBehind, printColumn } from "../../../plugin/rules/wording.ts";
import { roleOf } from "../../support/protocolInMemory.ts";
import { readSource } from "../../support/readSource.ts";
import { operatorNamed } from "../../support/operators.ts";

const shop = roleOf(
  readSource(`
@Role() export class Shop {
  @On() vote(ballot: { readonly slot: number }): void {}
  @On() take({ id }: { readonly id: string }): void {}
}`).protocol,
  "Shop",
);

const column = (...path: readonly string[]): Term => ({ kind: "payload", path });
const pure = (...args: readonly Term[]): Term => ({ kind: "pure", op: operatorNamed("join"), args, injective: false });
const SENDER: Term = { kind: "sender" };

it.each<[string, string, Term]>([
  ["vote", "ballot.slot", column("slot")],
  ["take", "id", column("id")],
  ["vote", "from.id", SENDER],
  ["unknown", "m.id", column("id")],
])("prints a column of `%s` as %s", (name, text, term) => {
  expect(printColumn(findHandler(shop, name), term)).toBe(text);
});

it("lists each column behind a value once", () => {
  const term = pure(column("id"), pure(SENDER, column("id")), { kind: "literal", value: 7 }, SENDER);
  expect(columnsBehind(term)).toEqual([column("id"), SENDER]);
});

it("shortens a headline with long names by dropping the reason, then the component", () => {
  const reason = "an update is not idempotent";
  const [long, longer] = ["x".repeat(35), "x".repeat(50)];
  expect(cannotMove("jobs", "ledger", reason)).toBe(`cannot move \`jobs\` to \`ledger\`: ${reason}`);
  expect(cannotMove(long, long, reason)).toBe(`cannot move \`${long}\` to \`${long}\``);
  expect(cannotMove(longer, longer, reason)).toBe(`cannot move \`${longer}\``);
});
