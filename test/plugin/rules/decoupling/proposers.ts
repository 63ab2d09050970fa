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

/** Awaits `each` for every acceptor `a`, and tests the error `e`. */
const catching = (each: string, test: string): string =>
  `try { await Promise.all([...this.acceptors].map(${each})); } catch (e) { if (${test}) return -this.ballot; } ${RECORD}`;
const ACCEPT = "a.accept({ slot, ballot: 1, value: m.value })";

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
};

export const WAITS: Table = {
  "rejects with a new error": {
    body: catching(
      `(a) => ${ACCEPT}.then((ok) => ok || Promise.reject(new TypeError("no")))`,
      "e instanceof TypeError",
    ),
  },
  "logs an error and throws it again": {
    body: catching(
      `async (a) => { try { return await ${ACCEPT}; } catch (e) { if (e instanceof TypeError) console.error("failed", e); throw e; } }`,
      "e instanceof RangeError",
    ),
  },
  "is itself partitioned": {
    body: "return slot;",
    members: `private readonly keys = new Map<string, number>(); @Ask() async put({ value }: { value: string }): Promise<number> { const slot = this.keys.get(value) ?? 0; await quorum(1, ${asking("{ slot: slot + 1, ballot: 1, value }")}); this.keys.set(value, slot + 1); return slot; }`,
    plan: '{ store: { moves: ["put"], by: "value", into: 2 }, proxy: { moves: ["put -> Acceptor.accept"], into: 2 } }',
  },
  "passes callbacks to a helper that throws": {
    top: `export class NoQuorum extends Error {} async function gather<T>(to: Peers<Acceptor>, ask: (a: Ref<Acceptor>) => Promise<T>, isYes: (reply: T) => boolean): Promise<T[]> { const all = await Promise.allSettled([...to].map(ask)); const yes = all.flatMap((one) => (one.status === "fulfilled" && isYes(one.value) ? [one.value] : [])); if (2 * yes.length <= to.size) throw new NoQuorum(); return yes; }`,
    body: `try { await gather(this.acceptors, (a) => a.accept(${VOTE}), (yes) => yes); } catch (error) { return error instanceof NoQuorum ? -1 : -2; } ${RECORD}`,
  },
  "lists its parameters, and cleans up": {
    head: '@Ask({ parameters: ["value"] }) async propose(value: string): Promise<number>',
    body: `const { ballot } = this; try { return (await Promise.all(Array.from(this.acceptors, (a) => a.accept({ slot, ballot, value })))).length; } finally { this.log.set(slot, value); }`,
  },
  "records the decision": {
    body: `const votes = await quorum(${MAJORITY}, ${ASK}); if (!votes.every(Boolean)) return -1; ${COMMIT} ${RECORD}`,
    plan: BY_SLOT,
  },
  "records it durably": {
    isDurable: true,
    body: `const needed = ${MAJORITY}; await quorum(needed, ${ASK}); ${RECORD}`,
  },
  "inspects the rejections": {
    body: `const all = await Promise.allSettled(${ASK}); this.log.set(slot, m.value); return all.filter((one) => one.status === "rejected" && one.reason instanceof RangeError).length;`,
  },
  "steps down in a catch": {
    body: `try { await quorum(this.acceptors.size, ${ASK}); } catch (error) { this.ballot++; if (error instanceof AggregateError) return -error.errors.length; throw error; } ${RECORD}`,
  },
  "collects its requests first": {
    body: `const requests: Promise<boolean>[] = [];\nfor (const a of this.acceptors) requests.push(a.accept(${VOTE}));\nconst votes: boolean[] = await Promise.all(requests); if (votes.includes(false)) return -1; ${RECORD}`,
  },
  "awaits a private method": {
    body: `if ((await this.replicate(slot, m)) < 0) return -1; ${RECORD}`,
    members: REPLICATE,
    plan: BY_SLOT,
  },
  "shares a method with a timeout": {
    body: `await this.race(slot, m); ${RECORD}`,
    members: `private async race(slot: number, m: { value: string }): Promise<void> { await Promise.race([Promise.all(${ASK}), ${TIMEOUT}]); } @On() async fill(m: { value: string }): Promise<void> { await this.race(this.next++, m); this.ballot++; }`,
  },
  "reads the list of its own quorum function": {
    top: FIRST,
    body: `const votes = await first(1, ${ASK}); this.log.set(slot, m.value); return votes.filter((yes) => yes).length;`,
  },
  "broadcasts in a function of the module": {
    top: "async function tally(to: Peers<Acceptor>, vote: Vote): Promise<number> { return (await Promise.all([...to].map((a) => a.accept(vote)))).filter(Boolean).length; }",
    body: `if ((await tally(this.acceptors, ${VOTE})) === 0) return -1; ${RECORD}`,
  },
  "sends an entry that it changes later": {
    members: "private readonly open = new Map<number, Vote>();",
    body: `const vote = ${VOTE}; this.open.set(slot, vote); await quorum(1, ${asking("vote")}); vote.ballot = 0; return this.open.get(0)?.ballot ?? -1;`,
  },
  "counts in an executor": {
    head: ON,
    body: `const ok = await new Promise<boolean>((resolve) => { let yes = 0; for (const a of this.acceptors) a.accept(${VOTE}).then((v) => { if (v && ++yes === 1) resolve(true); }, () => resolve(false)); }); if (ok) this.log.set(slot, m.value); from.told({ slot });`,
  },
  "records in a callback": {
    head: "@Ask() propose(m: { value: string }): Promise<number>",
    body: `return quorum(1, ${ASK}).then(() => { ${RECORD} });`,
  },
  "retries with a higher ballot": {
    body: `for (let i = 0; i < 2; i++) { const votes = await quorum(1, ${ASK}); if (votes[0]) break; this.ballot++; } ${RECORD}`,
  },
  "sometimes needs no reply": {
    members: "private needed = 1; @On() resize(m: { isAlone: boolean }): void { this.needed = m.isAlone ? 0 : 1; }",
    body: `await quorum(this.needed, ${ASK}); ${RECORD}`,
  },
  "then hands off its commit": {
    body: `await quorum(1, ${ASK}); this.log.set(slot, m.value); ${COMMIT} return slot;`,
    plan: '{ proxy: { moves: ["propose -> Acceptor.accept", "propose -> Acceptor.commit"], into: 2 } }',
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
  "commits before it returns": {
    reason: "could overtake",
    isCaught: true,
    top: "async function both(to: Peers<Acceptor>, vote: Vote): Promise<void> { await quorum(1, [...to].map((a) => a.accept(vote))); for (const a of to) a.commit({ slot: vote.slot }); }",
    body: `await both(this.acceptors, ${VOTE}); ${RECORD}`,
  },
  "lets the message choose the quorum": {
    reason: "may not have to wait",
    body: `await quorum(m.value.length, ${ASK}); ${RECORD}`,
  },
  "counts late replies": {
    reason: "late replies",
    isCaught: true,
    top: FIRST,
    body: `const votes = await first(1, [...${ASK}, ...${ASK}]); await new Promise((go) => setTimeout(go, 1)); this.log.set(slot, m.value); return votes.length;`,
  },
  "shares a list with the requests": {
    reason: "need a variable",
    body: `const got: boolean[] = []; await Promise.all([...this.acceptors].map(async (a) => { got.push(await a.accept(${VOTE})); })); this.log.set(slot, m.value); return got.length;`,
  },
  "compares the outcome with a constant": {
    reason: "cannot return",
    isCaught: true,
    top: "export const NONE = { n: 0 }; function ask(to: Peers<Acceptor>, vote: Vote): Promise<{ n: number }> { return Promise.all([...to].map((a) => a.accept(vote))).then(() => NONE); }",
    body: `if ((await ask(this.acceptors, ${VOTE})) === NONE) return -1; ${RECORD}`,
  },
  "rejects with a constant": {
    reason: "cannot return",
    isCaught: true,
    top: 'export const NO = new Error("no");',
    body: catching(`(a) => ${ACCEPT}.then((ok) => ok || Promise.reject(NO))`, "e === NO"),
  },
  "rejects an inner promise with an instance": {
    reason: "cannot return",
    top: "export class Nack { n = 1; }",
    body: catching(
      `(a) => new Promise((yes, no) => { ${ACCEPT}.then(yes, () => no(new Nack())); })`,
      "e instanceof Nack",
    ),
  },
  "throws a constant in a pure function": {
    reason: "cannot return",
    top: 'import { pure } from "riven"; const NO = { n: 1 }; export const check = pure((ok: boolean) => { if (!ok) throw NO; return ok; });',
    body: catching(`async (a) => check(await ${ACCEPT})`, "e === NO"),
  },
  "adds a node to an error": {
    reason: "cannot return",
    body: catching(
      `async (a) => { try { return await ${ACCEPT}; } catch (e) { (e as { peer?: unknown }).peer = a; throw e; } }`,
      "e",
    ),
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
