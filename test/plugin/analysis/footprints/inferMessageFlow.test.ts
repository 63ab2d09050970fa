import {
  fifoTargets,
  inferMessageFlow,
  sendersOf,
  type MessageFlow,
} from "../../../../plugin/analysis/footprints/inferMessageFlow.ts";
import { findPath } from "../../../../plugin/analysis/footprints/inferStaleReads.ts";
import type { Role } from "../../../../plugin/model/protocol.ts";
import { handlerOf, readSource, roleOf } from "../../../support/protocolInMemory.ts";

const { protocol } = readSource(`
@Role({ external: true }) export abstract class Client { abstract ok(m: { id: string }): void; }
@Role({ external: true }) export abstract class Auditor { abstract note(m: { id: string }): void; }
@Role() export class Leader {
  private readonly members = peers(() => Member);
  private readonly auditors = peers(() => Auditor);
  @On() ask(m: { id: string }, from: Ref<Client>): void { for (const p of this.members) p.vote({ id: m.id }); }
  @On() voted(m: { id: string }, from: Ref<Member>): void { for (const a of this.auditors) a.note({ id: m.id }); }
  @On() silent(m: { id: string }, from: Ref<Member>): void {}
}
@Role() export class Member {
  @On() vote(m: { id: string }, from: Ref<Leader>): void { from.voted({ id: m.id }); }
}`);

describe("inferMessageFlow", () => {
  it("finds a handler's senders from sends and from its sender type", () => {
    const flow = inferMessageFlow(protocol);
    expect(sendersOf(flow, "Member", "vote")).toMatchObject([{ kind: "send", role: "Leader", handler: "ask" }]);
    expect(sendersOf(flow, "Leader", "voted")).toMatchObject([{ kind: "send", role: "Member", handler: "vote" }]);
    expect(sendersOf(flow, "Leader", "ask")).toMatchObject([{ kind: "external", role: "Client" }]);
    expect(sendersOf(flow, "Leader", "silent")).toEqual([]);
  });

  it("follows messages through other nodes, and treats external roles as one node", () => {
    const flow = inferMessageFlow(protocol);
    expect(canLeadTo(flow, roleOf(protocol, "Leader"), "ask", "voted")).toBe(true);
    expect(canLeadTo(flow, roleOf(protocol, "Leader"), "voted", "ask")).toBe(true); // the auditor may talk to the client
    expect(canLeadTo(flow, roleOf(protocol, "Leader"), "silent", "voted")).toBe(false);
    expect(canLeadTo(flow, roleOf(protocol, "Leader"), "ask", "silent")).toBe(false);
  });

  it("distinguishes handlers with the same name in different roles", () => {
    const named = readSource(`
@Role({ external: true }) export abstract class Client { abstract ok(m: { id: string }): void; }
@Role() export class Left {
  private readonly right = peer(() => Right);
  @On() go(m: { id: string }, from: Ref<Client>): void { this.right.take({ id: m.id }); }
  @On() take(m: { id: string }, from: Ref<Client>): void {}
}
@Role() export class Right {
  private readonly end = peer(() => End);
  @On() go(m: { id: string }, from: Ref<Client>): void { this.end.take({ id: m.id }); }
  @On() take(m: { id: string }, from: Ref<Left>): void {}
}
@Role() export class End { @Fifo() @On() take(m: { id: string }, from: Ref<Right>): void {} }`).protocol;
    const flow = inferMessageFlow(named);
    expect(sendersOf(flow, "Right", "take")).toMatchObject([{ kind: "send", role: "Left", handler: "go" }]);
    expect(canLeadTo(flow, roleOf(named, "Right"), "go", "take")).toBe(false);
    const orderedBy = (role: string): readonly string[] =>
      (handlerOf(roleOf(named, role), "go").body?.effects ?? []).flatMap((effect) =>
        effect.kind === "send" ? fifoTargets(named, effect).map((handler) => handler.role) : [],
      );
    expect([orderedBy("Left"), orderedBy("Right")]).toEqual([[], ["End"]]);
  });

  it.each(["fetch", "eval"])("assumes that a handler that calls `%s` may send any message to any role", (call) => {
    const opaque = readSource(`
@Role() export class A { @On() odd(m: { id: string }): void { void ${call}(m.id); } }
@Role() export class B { @On() b(m: { id: string }, from: Ref<A>): void {} }`).protocol;
    expect(sendersOf(inferMessageFlow(opaque), "B", "b")).toMatchObject([
      { kind: "unknown", role: "A", handler: "odd" },
    ]);
  });

  it("gives an external role the same edges whether or not its class is opaque", () => {
    const constructs = [{ why: "a base class", span: roleOf(protocol, "Client").span }];
    const roles = protocol.roles.map((role) => (role.external ? { ...role, opaque: constructs } : role));
    expect(inferMessageFlow({ ...protocol, roles })).toEqual(inferMessageFlow(protocol));
  });
});

function canLeadTo(flow: MessageFlow, role: Role, handler: string, input: string): boolean {
  return findPath(flow, role, [{ handler, effects: undefined }], [input]) !== undefined;
}
