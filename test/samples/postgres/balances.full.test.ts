/** Crashes the sample twopc-postgres and its real database, and checks that no money appears or vanishes. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { setTimeout as elapse } from "node:timers/promises";
import { Client } from "pg";
import { start } from "../../../runtime/embedded/start.ts";
import { ACCOUNTS, OPENING_CENTS, PostgresLedger } from "../../../samples/twopc-postgres/ports.ts";
import { Coordinator, Customer } from "../../../samples/twopc-postgres/protocol.ts";
import rewritten from "../../../samples/twopc-postgres/rewritten/index.ts";
import system from "../../../samples/twopc-postgres/run.ts";
import { gather } from "../../../tools/cluster/data/transfer.ts";
import { restart, startUnderLoad } from "../../support/cluster/underLoad.ts";
import { itNightly } from "../../support/tier.ts";
import { startPostgres, type Postgres } from "./server.ts";

const BANKS = ["east", "west"];
const TIMEOUT = 180_000;
const directory = mkdtempSync(join(tmpdir(), "riven-postgres-"));
const log = (): void => undefined;
let postgres: Postgres;

/** Runs a statement, and returns the number that it selects. */
async function query(database: string, text: string): Promise<number> {
  const client = new Client(`${postgres.url}/${database}`);
  await client.connect();
  try {
    return Number((await client.query({ text, rowMode: "array" })).rows[0]?.[0]);
  } finally {
    await client.end();
  }
}

const countPrepared = (): Promise<number> => query("postgres", "SELECT count(*) FROM pg_prepared_xacts");
const totalOf = (bank: string): Promise<number> => query(bank, "SELECT sum(cents) FROM accounts");
const balancesOf = (account: number): Promise<number[]> =>
  Promise.all(BANKS.map((bank) => query(bank, `SELECT cents FROM accounts WHERE account = ${String(account)}`)));

async function until(holds: () => Promise<boolean>): Promise<void> {
  while (!(await holds())) await elapse(100);
}

async function untilMoneyMoves(): Promise<void> {
  const before = await totalOf("east");
  await until(async () => (await totalOf("east")) !== before);
}

beforeAll(async () => {
  postgres = await startPostgres(directory);
  process.env["POSTGRES_URL"] = postgres.url;
  for (const bank of BANKS) {
    await query("postgres", `CREATE DATABASE ${bank}`);
    await (await PostgresLedger.open(postgres.url, bank))[Symbol.asyncDispose]();
  }
}, TIMEOUT);

afterAll(() => {
  try {
    postgres.crash();
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
});

it(
  "commits a decided transfer after a restart, and rolls back an undecided one",
  async () => {
    const options = { system, rewritten, log, data: join(directory, "embedded") };
    const transfer = {
      id: "decided",
      source: { bank: "east", account: 1 },
      target: { bank: "west", account: 1 },
      cents: 70,
    };
    const ledger = async ({ id }: { id: string }): Promise<object> => {
      const real = await PostgresLedger.open(postgres.url, id);
      return id === "east" ? real : Object.assign(real, { finish: () => Promise.reject(new Error("unreachable")) });
    };
    const first = await start({ ...options, ports: { ledger } });
    const isCommitted = await first
      .connect(Customer)
      .at(Coordinator, "coordinator")
      .transfer(transfer)
      .finally(() => first.stop());
    const east = await PostgresLedger.open(postgres.url, "east");
    await east.prepare({ id: "undecided", account: 2 }, -5);
    await east[Symbol.asyncDispose]();
    postgres.crash();
    postgres.start();
    expect([isCommitted, await countPrepared()]).toEqual([true, 2]);
    expect(await balancesOf(1)).toEqual([OPENING_CENTS - 70, OPENING_CENTS]);

    const second = await start(options);
    try {
      await until(async () => (await countPrepared()) === 0);
      expect(await second.connect(Customer).at(Coordinator, "coordinator").transfer(transfer)).toBe(true);
    } finally {
      await second.stop();
    }
    expect(await balancesOf(1)).toEqual([OPENING_CENTS - 70, OPENING_CENTS + 70]);
    expect(await balancesOf(2)).toEqual([OPENING_CENTS, OPENING_CENTS]);
  },
  TIMEOUT,
);

itNightly("conserves money while the coordinator, a bank and the database are killed under load", async () => {
  const data = join(directory, "processes");
  const running = await startUnderLoad(system, {
    modulePath: resolve("samples/twopc-postgres/run.ts"),
    rewrittenPath: resolve("samples/twopc-postgres/rewritten/index.ts"),
    rewritten,
    log,
    clients: 2,
    inflight: 8,
    giveUpSeconds: 1,
  });
  const { cluster } = running;
  try {
    for (const victim of ["coordinator-main-0", "bank-west-main-1", "coordinator-main-1"]) {
      await cluster.unlessFailed(untilMoneyMoves());
      await restart(running, victim);
    }
    await cluster.unlessFailed(untilMoneyMoves());
    postgres.crash();
    postgres.start();
    await cluster.unlessFailed(untilMoneyMoves());
    await cluster.stop();
    await gather(cluster.file, cluster.data, data);
  } finally {
    await running.stop();
  }

  // Without customers, the banks only recover.
  const quiet = await start({ system, rewritten, data, log });
  await until(async () => (await countPrepared()) === 0).finally(() => quiet.stop());
  expect((await totalOf("east")) + (await totalOf("west"))).toBe(2 * ACCOUNTS * OPENING_CENTS);
  for (const bank of BANKS) expect(await query(bank, "SELECT min(cents) FROM accounts")).toBeGreaterThanOrEqual(0);
});
