/** A baseline that skipped its work would flatter itself, and one that failed would flatter Riven. */
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { TLSSocket } from "node:tls";
import { issueCertificate } from "../../bench/handWritten/certificate.ts";
import { formatOf, FORMATS } from "../../bench/handWritten/formats.ts";
import { serve } from "../../bench/handWritten/leaders.ts";
import { Log } from "../../bench/handWritten/log.ts";
import { Proposer, type PaxosMessage } from "../../bench/handWritten/paxos.ts";
import { dial } from "../../bench/handWritten/sockets.ts";
import { connectStandIns } from "../../bench/handWritten/standIns.ts";
import { COMMIT_MESSAGES, Coordinator, type CommitMessage } from "../../bench/handWritten/twoPhaseCommit.ts";

let data: string;
beforeEach(() => (data = mkdtempSync(join(tmpdir(), "riven-hand-written-"))));
afterEach(() => rmSync(data, { recursive: true }));

const about = (kind: "yes" | "no" | "acked" | "commit" | "ended", id = "t"): CommitMessage => ({
  kind,
  id,
  client: "c",
});

describe.each(FORMATS)("the format %s", (name) => {
  const format = formatOf(name, COMMIT_MESSAGES);

  it("decodes a stream that arrives byte by byte", () => {
    const sent: CommitMessage[] = [{ kind: "begin", id: "né😀", client: "c", work: { a: "x\n" } }, about("yes")];
    const batch = format.batch();
    for (const message of sent) batch.add(message);
    const received: CommitMessage[] = [];
    const decode = format.decoder((message) => received.push(message));
    for (const byte of Buffer.from(batch.take())) decode(Buffer.of(byte));
    expect(received).toEqual(sent);
  });

  it("recovers the snapshot and the later records of a log", () => {
    const log = new Log(join(data, "log"), format);
    log.sync(() => [about("commit")]);
    log.append(about("ended"));
    log.sync(() => []);
    expect(new Log(join(data, "log"), format).recover()).toEqual([about("commit"), about("ended")]);
  });

  it.each([
    ["twopc", "TCP", 7 * 100],
    ["paper-paxos", "TCP", 3 + 6 * 101],
    ["paper-paxos", "TLS", 3 + 6 * 101],
  ] as const)("commits every command of %s over %s, and closes on invalid input", async (protocol, link, messages) => {
    const tls = link === "TLS" ? await issueCertificate(data) : undefined;
    const { ports, counters } = await serve(protocol, name, data, tls);
    const standIns = await connectStandIns(protocol, name, ports, { clients: 4, inFlight: 16 }, tls);
    const intruder = (await dial(tls, ports.clients)).on("error", () => undefined);
    expect(intruder instanceof TLSSocket).toBe(link === "TLS");
    intruder.resume().write('{"kind":"begin","id":7}\n');
    await once(intruder, "close");
    await standIns.run(100);
    standIns.close();
    expect(counters.messages).toBeGreaterThanOrEqual(messages);
    expect(counters.writes).toBeLessThan(messages / 4);
  });
});

describe("the coordinator", () => {
  beforeEach(() => jest.useFakeTimers());
  afterEach(() => jest.useRealTimers());

  function start(records: readonly CommitMessage[] = []) {
    const done: string[] = [];
    const peers = {
      participantCount: 2,
      toParticipants: ({ kind, id }: CommitMessage) => done.push(`send ${kind} ${id}`),
      toClient: (_: string, { kind }: CommitMessage) => done.push(`answer ${kind}`),
      log: ({ kind }: CommitMessage) => done.push(`log ${kind}`),
    };
    return { coordinator: new Coordinator(peers, records), done };
  }

  it("logs a commit after all votes, and repeats it until all have acknowledged it", () => {
    const { coordinator, done } = start();
    for (const participant of [0, 0, 1]) coordinator.receive(about("yes"), participant);
    coordinator.receive(about("acked"), 0);
    jest.advanceTimersByTime(2999);
    coordinator.receive(about("acked"), 1);
    jest.runAllTimers();
    expect(done).toEqual(["log commit", "send commit t", "send commit t", "log ended", "answer commit"]);
  });

  it.each(["yes", "no"] as const)("aborts once after a single %s", (vote) => {
    const { coordinator, done } = start();
    coordinator.receive(about(vote), 0);
    jest.runAllTimers();
    expect(done).toEqual(["send abort t", "answer abort"]);
  });

  it("resumes the commits that have not ended", () => {
    expect(start([about("commit", "a"), about("commit", "b"), about("ended", "a")]).done).toEqual(["send commit b"]);
  });
});

it("lets the proposer adopt the value of the highest ballot, and commit it once, at a majority", () => {
  const sent: PaxosMessage[] = [];
  const send = (message: PaxosMessage): void => void sent.push(message);
  const proposer = new Proposer({ acceptorCount: 3, toAcceptors: send, toReplicas: send }, 5);
  const valueOf = (text: string) => ({ client: "c", sequence: 0, data: text });
  const value = valueOf("newer");
  proposer.receive({ kind: "p1b", ballot: 5, log: [{ slot: 0, ballot: 3, value }] }, 0);
  proposer.receive({ kind: "p1b", ballot: 5, log: [{ slot: 0, ballot: 2, value: valueOf("older") }] }, 1);
  for (const acceptor of [0, 1, 2]) proposer.receive({ kind: "p2b", promised: 5, slot: 0, ballot: 5, value }, acceptor);
  expect(sent).toEqual([
    { kind: "p1a", ballot: 5 },
    { kind: "p2a", slot: 0, ballot: 5, value },
    { kind: "commit", slot: 0, value },
  ]);
});
