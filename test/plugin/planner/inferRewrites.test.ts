import { inferRewrites } from "../../../plugin/planner/inferRewrites.ts";
import { readSource } from "../../support/protocolInMemory.ts";

const { protocol } = readSource(`
@Role({ external: true }) export abstract class Client { abstract decided(m: { id: string }): void; }
@Role() export class Leader {
  private readonly votes = new Map<string, Set<string>>();
  private round = 0;
  private readonly clients = peers(() => Client);
  private readonly members = peers(() => Member);
  @On() propose(m: { id: string }, from: Ref<Client>): void {
    for (const p of this.members) p.vote({ id: m.id, client: from.id });
  }
  @On() voted(m: { id: string; client: string }, from: Ref<Member>): void {
    const voters = this.votes.get(m.id) ?? new Set<string>();
    this.votes.set(m.id, voters.add(from.id));
    if (voters.size === this.members.size) this.clients.at(m.client).decided({ id: m.id });
  }
  @On() forget(m: { id: string }, from: Ref<Client>): void { this.votes.delete(m.id); }
  @Every(1000) next(): void { this.round += 1; this.members.ids.forEach((id) => this.members.at(id).ping({ round: this.round + id.length })); }
}
@Role() export class Member {
  @On() vote(m: { id: string; client: string }, from: Ref<Leader>): void { from.voted({ id: m.id, client: m.client }); }
  @On() ping(m: { round: number }): void {}
}`);

describe("inferRewrites", () => {
  it("omits external roles", () => {
    expect(inferRewrites(protocol).map(({ role }) => role)).toEqual(["Leader", "Member"]);
  });

  it("groups handlers that share state, with the refusal for moving each alone", () => {
    const [leader] = inferRewrites(protocol);
    expect(leader?.groups.map(({ handlers, fields }) => [handlers, fields])).toEqual([
      [["propose"], []],
      [["voted", "forget"], ["votes"]],
      [["next"], ["round"]],
    ]);
    expect(leader?.groups.every(({ proof }) => proof !== undefined)).toBe(true);
    expect(
      leader?.groups[1]?.singleMoves.map(({ handler, refusals }) => [handler, refusals.map(({ code }) => code)]),
    ).toEqual([
      ["voted", ["RVN201"]],
      ["forget", ["RVN201"]],
    ]);
  });

  it("finds the handlers that can move by forwarding their effects on shared state", () => {
    const read = readSource(`
@Role({ external: true }) export abstract class Client { abstract done(m: { id: string }): void; }
@Role() export class Server {
  private highest = 0;
  private readonly acks = new Map<string, Set<string>>();
  @On() ask(m: { id: string }, from: Ref<Client>): void { if (this.highest > 9) from.done({ id: m.id }); }
  @On() tell(m: { id: string; n: number }, from: Ref<Client>): void {
    if (m.n > this.highest) this.highest = m.n;
    this.acks.set(m.id, (this.acks.get(m.id) ?? new Set<string>()).add(from.id));
    from.done({ id: m.id });
  }
}`);
    const [server] = inferRewrites(read.protocol);
    expect(
      server?.handlers.map(({ handler, split, returned, proof }) => [handler, split, returned, proof.rule]),
    ).toEqual([["tell", [], ["highest"], "asymmetric decoupling"]]);
  });

  it("reports for each send whether it can move", () => {
    const [leader] = inferRewrites(protocol);
    expect(
      leader?.sends.map(({ name, refusals, proof }) => [name, refusals.map(({ code }) => code), proof !== undefined]),
    ).toEqual([
      ["propose -> Member.vote", [], true],
      ["voted -> Client.decided", [], true],
      ["next -> Member.ping", ["RVN205"], false],
    ]);
  });

  it("reports the accepted and refused keys of each group and of the whole role", () => {
    const [leader, member] = inferRewrites(protocol);
    const votes = leader?.groups[1]?.keys;
    expect(votes?.legal.map(({ by }) => by)).toEqual(["id"]);
    expect(votes?.refused.map(({ by, refusals }) => [by, refusals.map(({ code }) => code)])).toEqual([
      ["client", ["RVN305"]], // `forget` has no such column.
      ["from.id", ["RVN304"]],
    ]);
    expect(leader?.keys.legal.map(({ by }) => by)).toEqual(["id"]);
    expect(member?.keys.legal.map(({ by }) => by)).toEqual(["id", "client", "from.id", "round"]);
  });

  it("does not refer to a plan in its refusals", () => {
    const [leader] = inferRewrites(protocol);
    const refusals = leader?.groups.flatMap(({ singleMoves, keys }) => [
      ...singleMoves.flatMap((a) => a.refusals),
      ...keys.refused.flatMap((r) => r.refusals),
    ]);
    expect(refusals?.flatMap(({ related }) => related).filter(({ message }) => message.startsWith("the plan"))).toEqual(
      [],
    );
  });
});

it("lists handlers that can leave their group only together", () => {
  const [proposer] = inferRewrites(
    readSource(`
@Role({ external: true }) export abstract class Client { abstract told(m: { id: string; highest: number }): void; }
@Role() export class Proposer {
  private highest = 0;
  private readonly votes = new Map<string, number>();
  private readonly timers = timers<"votes">();
  private readonly clients = peers(() => Client);
  @On() ask(m: { id: string }, from: Ref<Client>): void { from.told({ id: m.id, highest: this.highest }); }
  @On() voted(m: { id: string; ballot: number }): void {
    if (m.ballot > this.highest) this.highest = m.ballot;
    this.votes.set(m.id, (this.votes.get(m.id) ?? 0) + 1);
    this.timers.votes.set(1000, m.id);
  }
  @After("votes") overdue(id: string): void { this.votes.delete(id); }
}`).protocol,
  );
  expect(proposer?.groups).toHaveLength(1);
  expect(proposer?.sets.map(({ handlers }) => handlers)).toContainEqual(["voted", "overdue"]);
});

it("finds a computed key although a sweep spans all keys", () => {
  const swept = readSource(`
    @Role({ external: true }) export abstract class Client {}
    @Role() export class Attempts {
      private readonly failures = new Map<string, number>();
      @On() fail(m: { user: string }): void { this.failures.set(m.user.toLowerCase(), 1); }
      @Every(1000) sweep(): void { for (const [key, n] of this.failures) if (n > 0) this.failures.delete(key); }
    }`);
  expect(inferRewrites(swept.protocol)[0]?.keys.legal.map(({ by }) => by)).toEqual(["user.toLowerCase()"]);
});

it("lists the default key if its columns differ and a handler spans keys", () => {
  const rooms = readSource(`
    @Role() export class Rooms {
      private readonly rooms = new Map<string, number>();
      @On() open(m: { id: string }): void { this.rooms.set(m.id, 0); }
      @On() close(m: { room: string }): void { this.rooms.delete(m.room); }
      @Every(100) sweep(): void { this.rooms.clear(); }
    }`);
  expect(inferRewrites(rooms.protocol)[0]?.keys.legal).toMatchObject([{ by: "open: id, close: room", chosen: true }]);
});
