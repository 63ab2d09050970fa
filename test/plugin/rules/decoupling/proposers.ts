/** Proposers that await their quorums, in the ways that people write them. */
export interface Proposer {
  /** The body of `propose`, after `const slot = this.next++`. */
  readonly body: string;
  readonly members?: string;
  readonly top?: string;
  readonly head?: string;
  readonly plan?: string;
  readonly isDurable?: true;
}

export function filesOf(proposer: Proposer): { readonly [path: string]: string } {
  const { body, members = "", top = "", isDurable } = proposer;
  const { head = "@Ask() async propose(m: { value: string }, from: Ref<Client>): Promise<number>" } = proposer;
  const { plan = '{ proxy: { moves: ["propose -> Acceptor.accept"], into: 2 } }' } = proposer;
  const stored = isDurable ? "@Durable()" : "";
  return {
    "protocol.ts": `import { Ask, Durable, Fifo, On, peers, port, quorum, Role, type Peers, type Ref } from "riven";
@Role({ external: true }) export abstract class Client { abstract told(m: { slot: number }): void; }
export interface Vote { slot: number; ballot: number; value: string }
${top}
@Role() export class Acceptor {
  private seen = 0;
  @Ask() accept(m: Vote, _from: Ref<Proposer>): boolean {
    if (++this.seen % 5 === 0) throw new RangeError("busy");
    return m.slot % 3 !== 2;
  }
  @On() commit(m: { slot: number }, from: Ref<Proposer>): void { from.learnt(m); }
  @On() @Fifo() append(_m: { slot: number }, _from: Ref<Proposer>): void {}
}
@Role() export class Proposer {
  private readonly acceptors = peers(() => Acceptor);
  private ballot = 1;
  ${stored} private next = 0;
  ${stored} private readonly log = new Map<number, string>();
  ${head} {
    const slot = this.next++;
    ${body}
  }
  @On() learnt(m: { slot: number }, _from: Ref<Acceptor>): void { if (!this.log.has(m.slot)) this.ballot++; }
  @Ask() status(): number[] { return [this.ballot++, this.next, this.log.size]; }
  ${members}
}`,
    "riven.plan.ts": `import { plan } from "riven";\nimport { Proposer } from "./protocol.ts";\nexport default plan(Proposer, ${plan});`,
  };
}

const VOTE = "{ slot, ballot: this.ballot, value: m.value }";
const asking = (vote: string): string => `[...this.acceptors].map((a) => a.accept(${vote}))`;
const ASK = asking(VOTE);
const FIXED = asking("{ slot, ballot: 1, value: m.value }");
const MAJORITY = "Math.floor(this.acceptors.size / 2) + 1";
const COMMIT = "for (const a of this.acceptors) a.commit({ slot });";
const RECORD = "this.log.set(slot, m.value); return slot;";
const ON = "@On() async propose(m: { value: string }, from: Ref<Client>): Promise<void>";
const BY_SLOT = '{ proxy: { moves: ["propose -> Acceptor.accept"], by: "slot", into: 2 } }';
const FIRST = `function first<T>(n: number, all: Promise<T>[]): Promise<T[]> {
  return new Promise((resolve, reject) => {
    const got: T[] = [];
    let failed = 0;
    for (const one of all) one.then((v) => { got.push(v); if (got.length === n) resolve(got); }, (e) => { if (++failed > all.length - n) reject(e); });
  });
}`;
const REPLICATE = `private async replicate(slot: number, m: { value: string }): Promise<number> {
  const votes = await quorum(${MAJORITY}, ${ASK});
  return votes.every(Boolean) ? slot : -1;
}`;
const TIMEOUT = "new Promise<boolean[]>((_, reject) => setTimeout(() => reject(new Error(`slot ${slot}`)), 50))";

type Table<T = Proposer> = { readonly [name: string]: T };

export const TAILS: Table = {
  "awaits a port": {
    members: 'private readonly store = port<{ save(slot: number): Promise<number> }>("store");',
    body: "return slot + (await this.store.save(slot));",
    plan: '{ proxy: { moves: ["propose -> store.save"], into: 2 } }',
  },
  "has variants": {
    head: '@Ask() async propose(m: { kind: "put"; value: string } | { kind: "skip" }): Promise<number>',
    body: `if (m.kind === "skip") return this.ballot++; const members = [...this.acceptors]; const ballot = this.ballot; await quorum(1, members.map((a) => a.accept({ slot, ballot, value: m.value }))); return slot;`,
    plan: '{ proxy: { moves: ["propose:put -> Acceptor.accept"], into: 2 } }',
  },
  "waits in two timers of one activation": {
    body: "void this.race(slot, m); void this.race(this.next++, m); return slot;",
    members: `private async race(slot: number, m: { value: string }): Promise<void> { await Promise.race([Promise.all(${ASK}), ${TIMEOUT}]).catch(() => undefined); ${COMMIT} }`,
  },
  "reads its ballot in the requests": {
    body: `await quorum(${MAJORITY}, ${ASK}); ${COMMIT} return slot;`,
    plan: BY_SLOT,
  },
  "is durable, and returns early": {
    isDurable: true,
    body: `if (slot === 1) return -1; this.log.set(slot, m.value); await Promise.all(${ASK}); return slot;`,
  },
  "tells its sender": { head: ON, body: `await Promise.any(${ASK}); from.told({ slot });` },
  "returns a private method": { body: "return this.replicate(slot, m);", members: REPLICATE, plan: BY_SLOT },
  "starts a private method twice": {
    body: "void this.replicate(slot, m); void this.replicate(this.next++, m); return slot;",
    members: REPLICATE,
  },
  "has its own quorum function": { top: FIRST, body: `return (await first(1, ${ASK})).length;` },
  "chains promises": {
    head: "@Ask() propose(m: { value: string }): Promise<number>",
    body: `return quorum(1, ${ASK}).then(() => slot, () => -1);`,
  },
  "retries after a pause": {
    body: `for (let i = 0; i < 2; i++) { try { await Promise.all(${FIXED}); return slot; } catch { await new Promise((go) => setTimeout(go, Math.random() * 9)); } } throw new Error("no quorum");`,
  },
  "counts in a variable": {
    body: `const ballot = this.ballot; let yes = 0; await Promise.allSettled([...this.acceptors].map(async (a) => { if (await a.accept({ slot, ballot, ...m })) yes++; })); return yes;`,
  },
  "logs and counts": {
    members: "private done = 0;",
    body: `await quorum(1, ${ASK}); this.done++; console.log(this.done, this.ballot); return slot;`,
  },
  "has a record as its ballot": {
    members: "private term = { n: 1 }; @On() lead(m: { n: number }): void { this.term = { n: m.n }; }",
    body: `const term = this.term; await quorum(1, ${asking("{ slot, ballot: this.term.n, value: m.value }")}); return term.n;`,
  },
  "commits after it has recorded the decision": {
    body: `await quorum(1, ${ASK}); this.log.set(slot, m.value); ${COMMIT} return slot;`,
    plan: '{ proxy: { moves: ["propose -> Acceptor.commit"], into: 2 } }',
  },
};

/** `isCaught` marks the plans that can be forced, and that the verifier then refutes. */
export const REFUSED: Table<Proposer & { readonly reason: string; readonly isCaught?: true }> = {
  "reads its ballot after a pause": {
    reason: "would use state",
    isCaught: true,
    body: `await Promise.all([...this.acceptors].map(async (a) => { await new Promise((go) => setTimeout(go, 1)); return a.accept(${VOTE}); })); return slot;`,
  },
  "reads its ballot in a timer": {
    reason: "would use state",
    body: `setTimeout(() => void Promise.allSettled(${ASK}), 1); return slot;`,
  },
  "reads its ballot in the next iteration": {
    reason: "would use state",
    body: `for (const a of this.acceptors) await a.accept(${VOTE}); return slot;`,
  },
  "records the decision": {
    reason: "would use state",
    body: `const votes = await quorum(${MAJORITY}, ${ASK}); if (!votes.every(Boolean)) return -1; ${COMMIT} ${RECORD}`,
  },
  "steps down in a catch": {
    reason: "not in the tail",
    body: `try { await quorum(1, ${ASK}); } catch { this.ballot++; } return slot;`,
  },
  "records the result of a private method": {
    reason: "would use state",
    body: `if ((await this.replicate(slot, m)) < 0) return -1; ${RECORD}`,
    members: REPLICATE,
  },
  "records in a callback": {
    reason: "would use state",
    head: "@Ask() propose(m: { value: string }): Promise<number>",
    body: `return quorum(1, ${ASK}).then(() => { ${RECORD} });`,
  },
  "passes a callback to its private method": {
    reason: "need a variable",
    body: `void this.poll(slot, m, () => undefined); ${RECORD}`,
    members: `private async poll(slot: number, m: { value: string }, done: () => void): Promise<void> { await quorum(1, ${FIXED}); done(); }`,
  },
  "reads its ballot through a getter": {
    reason: "would use state",
    members: "private get now(): number { return this.ballot; }",
    body: `await Promise.all([...this.acceptors].map(async (a) => (await a.accept({ slot, ballot: 1, ...m })) && this.now)); return slot;`,
  },
  "sends an entry that changes meanwhile": {
    reason: "would use state",
    members: "private last: Vote | undefined; @On() spoil(): void { if (this.last) this.last.ballot++; }",
    body: `const vote = ${VOTE}; this.last = vote; for (const a of this.acceptors) await a.accept(vote); return slot;`,
  },
  "moves an ordered send": {
    reason: "@Fifo",
    body: `await quorum(1, ${ASK}); for (const a of this.acceptors) a.append({ slot }); return slot;`,
    plan: '{ proxy: { moves: ["propose -> Acceptor.append"] } }',
  },
};
