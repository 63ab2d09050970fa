/** Applications that use the samples through `connect()`, and record what they send and receive. */
import { setTimeout as elapse } from "node:timers/promises";
import { NotSent, OutcomeUnknown, type Client, type ExternalEvent, type Program } from "riven/runtime";
import type { RoleClass } from "../../decorators/binding.ts";
import * as locks from "../../samples/lock-server/protocol.ts";
import lockRewrite from "../../samples/lock-server/rewritten/index.ts";
import lockSystem from "../../samples/lock-server/run.ts";
import * as paxos from "../../samples/paxos/protocol.ts";
import paxosRewrite from "../../samples/paxos/rewritten/index.ts";
import paxosSystem from "../../samples/paxos/run.ts";
import * as twopc from "../../samples/twopc/protocol.ts";
import twopcRewrite from "../../samples/twopc/rewritten/index.ts";
import twopcSystem from "../../samples/twopc/run.ts";
import * as credits from "./credits/protocol.ts";
import creditsRewrite from "./credits/rewritten/index.ts";
import creditsSystem from "./credits/run.ts";
import * as leases from "./leases/protocol.ts";
import leasesRewrite from "./leases/rewritten/index.ts";
import leasesSystem from "./leases/run.ts";
import * as ledger from "./ledger/protocol.ts";
import ledgerRewrite from "./ledger/rewritten/index.ts";
import ledgerSystem from "./ledger/run.ts";

/** What the workers of one run share. */
export class Session {
  readonly history: ExternalEvent[] = [];
  /** The number of operations that completed, and that ended without an answer. */
  completed = 0;
  unanswered = 0;
  /** Multiplies the deadlines, and turns retransmission off, while no message may be lost. */
  isPatient = false;
  patientCalls = 0;
  isOver = false;
  isAbandoned = false;
  /** The first property that a worker has found violated. */
  broken: string | undefined;
  /** For each ledger, the deposits that were sent, and the lower bounds that its replies have established. */
  readonly ledgers = ["ledger-1", "ledger-2"].map((id) => ({ id, sent: 0, deposits: 0, transfers: 0, epoch: 0 }));
  /** For each `Role/id` that has crashed, the time at which it had recovered, or infinity until then. */
  readonly recoveredAt = new Map<string, number>();

  require(property: string, holds: boolean): void {
    if (!holds) this.broken ??= property;
  }

  sent(client: { readonly id: string }, message: string, payload: unknown): void {
    this.history.push({
      kind: "sent",
      node: { role: "Client", id: client.id },
      other: { role: "", id: "" },
      message,
      payload,
    });
  }

  /** Returns undefined if the call fails. */
  async attempt<T>(
    call: (options: { deadline: number; resend: number | undefined }) => Promise<T>,
  ): Promise<T | undefined> {
    const { isPatient } = this;
    if (isPatient) this.patientCalls++;
    try {
      return await call(isPatient ? { deadline: 15_000, resend: undefined } : { deadline: 1000, resend: 400 });
    } catch (error) {
      if (!(error instanceof NotSent || error instanceof OutcomeUnknown)) throw error;
      if (isPatient) this.unanswered++;
      return undefined;
    } finally {
      if (isPatient) this.patientCalls--;
    }
  }
}

export interface Workload {
  readonly program: Program;
  /** @defaultValue The sample of the same name. */
  readonly folder?: string;
  readonly role: RoleClass;
  /** Performs operations until the session is over, and then reads back what has been acknowledged. */
  readonly work: (client: never, session: Session) => Promise<void>;
}

const PAUSE_MILLISECONDS = 25;

async function paxosWorker(client: Client<paxos.Client>, session: Session): Promise<void> {
  const proposers = client.nodes(paxos.Proposer);
  const keys = new Set<string>();
  let [sequence, target] = [0, 0];
  const execute = async (operation: paxos.Operation): Promise<void> => {
    const command = { sequence, answered: sequence++, operation };
    session.sent(client, "request", command);
    while (!session.isAbandoned) {
      const answer = await session.attempt((options) =>
        client.call(paxos.Proposer, proposers[target] ?? "", "request", command, {
          ...options,
          answers: ["replied", "redirected"],
          by: "sequence",
        }),
      );
      if (answer?.kind === "replied") return;
      target = (target + 1) % proposers.length;
      await elapse(PAUSE_MILLISECONDS);
    }
  };
  while (!session.isOver) {
    // The workers share a key, which changes from time to time to keep the values short.
    const key = `key-${String(Math.floor(session.completed / 200))}`;
    keys.add(key);
    await execute(
      sequence % 3 === 2
        ? { kind: "get", key }
        : { kind: "append", key, value: `${client.id.slice(-1)}:${String(sequence)};` },
    );
    session.completed++;
    await elapse(PAUSE_MILLISECONDS);
  }
  for (const key of keys) await execute({ kind: "get", key });
}

async function twopcWorker(client: Client<twopc.Client>, session: Session): Promise<void> {
  for (let n = 0; !session.isOver; n++) {
    const isTooLarge = n % 5 === 3;
    const transaction = {
      id: `${client.id}:${String(n)}`,
      work: { "participant-1": new Uint8Array(isTooLarge ? 2048 : 16) },
    };
    session.sent(client, "begin", transaction);
    // The protocol does not recognise a repeated transaction, so it is never sent again.
    const answer = await session.attempt(({ deadline }) =>
      client.call(twopc.Coordinator, "coordinator", "begin", transaction, { deadline, answers: ["decided"], by: "id" }),
    );
    if (answer?.payload.committed === true) session.completed++;
    await elapse(PAUSE_MILLISECONDS);
  }
}

/** A token below every real one. The store must fence it as soon as it has acknowledged any write. */
const STALE = 0.5;

async function lockWorker(client: Client<locks.Client>, session: Session): Promise<void> {
  const written = new Set<string>();
  const write = (lock: string, token: number) => {
    const payload = { lock, token, text: client.id };
    session.sent(client, "write", payload);
    return session.attempt((options) =>
      client.call(locks.Store, "store", "write", payload, {
        ...options,
        answers: ["written", "fenced"],
        by: ["lock", "token"],
      }),
    );
  };
  for (let request = 0; !session.isOver; request++) {
    await elapse(PAUSE_MILLISECONDS);
    const lock = `lock-${String(request % 4)}`;
    if (written.has(lock)) await write(lock, STALE);
    const wish = { lock, request, lease: 300 };
    session.sent(client, "acquire", wish);
    const grant = await session.attempt((options) =>
      client.call(locks.LockServer, "server", "acquire", wish, {
        ...options,
        answers: ["granted", "over"],
        by: ["lock", "request"],
      }),
    );
    if (grant?.kind !== "granted") continue;
    const held = { lock, token: grant.payload.token };
    if ((await write(lock, held.token))?.kind === "written") {
      written.add(lock);
      session.completed++;
    }
    session.sent(client, "release", held);
    await session.attempt((options) =>
      client.call(locks.LockServer, "server", "release", held, {
        ...options,
        answers: ["released"],
        by: ["lock", "token"],
      }),
    );
  }
  for (const lock of written) await write(lock, STALE);
}

const ACCOUNTS = ["a", "b", "c", "d", "e", "f", "g"];

/** It never pauses, so that most faults interrupt a loan. No request is sent twice. */
async function ledgerWorker(client: Client<ledger.Client>, session: Session): Promise<void> {
  const visit = async (known: Session["ledgers"][number], n: number, deadline: number): Promise<true> => {
    const { id, ...before } = known;
    const [source = "", target = ""] = [n, n * n + 1].map((i) => ACCOUNTS[i % ACCOUNTS.length]);
    const deposit = { account: source, epoch: n % 3 === 0 ? before.epoch + 1 : 0 };
    known.sent++;
    const epoch = await client.ask(ledger.Ledger, id, "deposit", deposit, { deadline });
    session.require("the epoch never falls", epoch >= before.epoch);
    known.epoch = Math.max(known.epoch, epoch);
    const acknowledged = ++known.deposits;
    const transfers = await client.ask(ledger.Ledger, id, "transfer", { source, target }, { deadline });
    session.require("no transfer is lost", transfers > before.transfers);
    known.transfers = Math.max(known.transfers, transfers);
    const { balances, deposits } = await client.ask(ledger.Ledger, id, "audit", { accounts: ACCOUNTS }, { deadline });
    session.require("no deposit is lost or repeated", acknowledged <= deposits && deposits <= known.sent);
    session.require("the balances add up", balances.reduce((sum, one) => sum + one) === deposits);
    return true;
  };
  for (let n = 0; !session.isOver; n++) {
    const visits = session.ledgers.map((known) => session.attempt(({ deadline }) => visit(known, n, deadline)));
    if ((await Promise.all(visits)).every(Boolean)) session.completed++;
    else await elapse(PAUSE_MILLISECONDS);
  }
}

/** Each `append` credits every account once. It never pauses, so that most crashes leave forwards pending. */
async function creditsWorker(client: Client<credits.Client>, session: Session): Promise<void> {
  const visit = async (id: string, deadline: number): Promise<true> => {
    const replica = client.at(credits.Replica, id, { deadline });
    await replica.append({ accounts: ACCOUNTS });
    const before = await replica.commit();
    const balances = await Promise.all(ACCOUNTS.map((account) => replica.balance({ account })));
    const after = await replica.commit();
    session.require("no credit is lost", before <= ACCOUNTS.length * Math.min(...balances));
    session.require("no credit is repeated", ACCOUNTS.length * Math.max(...balances) <= after);
    return true;
  };
  while (!session.isOver) {
    const visits = client.nodes(credits.Replica).map((id) => session.attempt(({ deadline }) => visit(id, deadline)));
    if ((await Promise.all(visits)).every(Boolean)) session.completed++;
    else await elapse(PAUSE_MILLISECONDS);
  }
}

const LEASE_TABLES = [
  [leases.Leases, "east"],
  [leases.Leases, "west"],
  [leases.Seats, "seats"],
] as const;
/** A long lease outlasts the campaign. The short ones keep the disks and the timers busy. */
const LEASES = ACCOUNTS.flatMap((name) => [10, 86_400_000].map((ttl) => ({ name: `${name}-${String(ttl)}`, ttl })));

async function leasesWorker(client: Client<leases.Client>, session: Session): Promise<void> {
  const grants = new Map<string, { readonly token: number; readonly askedAt: number }>();
  const take = async (
    [role, id]: (typeof LEASE_TABLES)[number],
    lease: (typeof LEASES)[number],
    deadline: number,
  ): Promise<true> => {
    const [name, askedAt] = [`${client.id} ${id} ${lease.name}`, performance.now()];
    const token = await client.ask(role, id, "take", { ...lease, name }, { deadline });
    const before = grants.get(name);
    if (token > 0) grants.set(name, { token, askedAt });
    if (token === 0 || before === undefined) return true;
    const hasCrashed = before.askedAt < (session.recoveredAt.get(`${role.name}/${id}`) ?? 0);
    const hasExpired = performance.now() - before.askedAt >= lease.ttl;
    session.require("only a crash frees a lease early", hasCrashed || hasExpired);
    session.require("the tokens of a lease rise", token > before.token);
    return true;
  };
  const time = async (name: string, deadline: number): Promise<true> => {
    const stopwatch = client.at(leases.Stopwatch, "stopwatch", { deadline });
    await stopwatch.reset();
    session.require("a node measures no negative time", (await stopwatch.lap({ name })) >= 0);
    return true;
  };
  for (let n = 0; !session.isOver; n++) {
    const outcomes = await Promise.all([
      ...LEASE_TABLES.flatMap((table) =>
        LEASES.map((lease) => session.attempt(({ deadline }) => take(table, lease, deadline))),
      ),
      session.attempt(({ deadline }) => time(ACCOUNTS[n % ACCOUNTS.length] ?? "", deadline)),
    ]);
    if (outcomes.every(Boolean)) session.completed++;
    await elapse(4 * PAUSE_MILLISECONDS);
  }
}

export const WORKLOADS = {
  paxos: { program: { system: paxosSystem, rewritten: paxosRewrite }, role: paxos.Client, work: paxosWorker },
  twopc: { program: { system: twopcSystem, rewritten: twopcRewrite }, role: twopc.Client, work: twopcWorker },
  "lock-server": { program: { system: lockSystem, rewritten: lockRewrite }, role: locks.Client, work: lockWorker },
  ledger: {
    program: { system: ledgerSystem, rewritten: ledgerRewrite },
    folder: "test/faults/ledger",
    role: ledger.Client,
    work: ledgerWorker,
  },
  credits: {
    program: { system: creditsSystem, rewritten: creditsRewrite },
    folder: "test/faults/credits",
    role: credits.Client,
    work: creditsWorker,
  },
  leases: {
    program: { system: leasesSystem, rewritten: leasesRewrite },
    folder: "test/faults/leases",
    role: leases.Client,
    work: leasesWorker,
  },
} as const satisfies Record<string, Workload>;

export type SampleName = keyof typeof WORKLOADS;

/** Records everything that a client receives, and runs the sample's worker on it. */
export async function runWorker({ program, work }: Workload, client: Client<object>, session: Session): Promise<void> {
  for (const message of Object.keys(program.rewritten?.schema?.roles["Client"]?.handlers ?? {})) {
    client.on(message as never, (payload, other) => {
      session.history.push({ kind: "received", node: { role: "Client", id: client.id }, other, message, payload });
    });
  }
  await work(client as never, session);
}
