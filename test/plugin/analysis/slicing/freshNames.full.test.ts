import { forwardName, operandName, visibleNames } from "../../../../plugin/analysis/slicing/freshNames.ts";
import type { ModuleSource } from "../../../../plugin/model/protocol.ts";
import { inferSlices } from "../../../../plugin/analysis/slicing/inferSlices.ts";
import { handlerOf, readSource, roleOf } from "../../../support/protocolInMemory.ts";
import { handler, protocolOf, read, region, role, freshSpan } from "../../../support/model.ts";

it.each([
  ["votes", "votes"],
  ["__votes", "votes"],
  ["my_votes", "my_votes"],
  ["Votes", "votes"],
  ["#rack.coats", "rackCoats"],
  ["_", "value"],
])("names a value read from %s %s", (field, expected) => {
  expect(operandName({ reads: [read(field)] })).toBe(expected);
});

describe("generated names", () => {
  const { protocol } = readSource(`
@Role() export class Member { @On() alive(m: { n: number; ok?: boolean }): void {} @On() vote(m: { n: number }): void {} }
@Role() export class Leader {
  private lsn = 0;
  private readonly log = new Set<number>();
  private readonly _votes = new Set<number>();
  private readonly member = peer(() => Member);
  @On() alive(m: { n: number }): void { this.lsn++; this.member.alive({ n: m.n, ok: this._votes.has(m.n) }); }
  @On() voted(m: { n: number }): void { this.member.vote({ n: m.n }); this._votes.add(m.n); }
  @On() retry(m: { n: number }): void { this.member.vote({ n: this._votes.size + 1 }); }
  @On() append(): void { const lsn = this.lsn++; this.log.add(lsn); }
  @On() count(m: { n: number }): void { this.member.vote({ n: m.n }); this.member.vote({ n: m.n }); }
}`);
  const leader = roleOf(protocol, "Leader");

  it.each<[handler: string, effects: readonly number[], taken: readonly string[], expected: string]>([
    ["alive", [1], [], "sendAlive"],
    ["alive", [1], ["sendAlive"], "sendAliveOnAlive"],
    ["voted", [0, 1], [], "updateVotes"],
    ["retry", [0], [], "sendVoteOnRetry"],
    ["count", [1], ["sendVoteOnCount"], "sendVoteOnCount2"],
  ])("names a forward of `%s` with effects %j, when %j is taken, `%s`", (name, effects, taken, expected) => {
    expect(forwardName(leader, name, effects, new Set(taken))).toBe(expected);
  });

  it.each<[handler: string, effects: readonly number[], expected: readonly string[]]>([
    ["alive", [1], ["ok"]],
    ["append", [1], ["forwardedLsn"]],
    ["retry", [0], ["n"]],
  ])("names the hoisted values of `%s` after their context", (name, effects, expected) => {
    const { slices } = inferSlices(protocol, leader, handlerOf(leader, name), effects, ["log"]);
    expect(slices.flatMap(({ hoisted }) => hoisted.map((value) => value.name))).toEqual(expected);
  });
});

it("collects the names in the handler and in its own module", () => {
  const module = (file: string, name: string): ModuleSource => ({
    file,
    text: "",
    declarations: [{ name, isType: false, span: freshSpan(), imported: undefined }],
  });
  const inner = region("call", [], { names: ["declared", "used", "set"] });
  const plain = handler("go", {});
  if (plain.body === undefined) throw new Error("no body");
  const go = { ...plain, body: { ...plain.body, root: region("block", [], { children: [inner] }) } };
  const node = role([], [go]);
  const protocol = { ...protocolOf(node), modules: [module("other.ts", "far"), module(node.file, "near")] };
  expect([...visibleNames(protocol, node, go)].toSorted()).toEqual(["declared", "from", "m", "near", "set", "used"]);
});
