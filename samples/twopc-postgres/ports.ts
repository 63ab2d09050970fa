/** The implementations of the port `ledger`. Riven does not analyse this file, so it may use any package. */
import type { Pool } from "pg";
import type { Branch, Ledger } from "./protocol.ts";

export const ACCOUNTS = 200;
export const OPENING_CENTS = 10_000;
const DOUBT_MILLISECONDS = 1000;
/** PostgreSQL's code for a prepared transaction that does not exist. */
const UNDEFINED_OBJECT = "42704";

export class PostgresLedger implements Ledger {
  private constructor(
    private readonly pool: Pool,
    private readonly nameOf: (branch: Branch) => string,
  ) {}

  /** Connects to the database that is named after the bank, and creates its accounts if it has none. */
  static async open(server: string, bank: string): Promise<PostgresLedger> {
    const { Pool, escapeLiteral } = await import("pg");
    const pool = new Pool({ connectionString: `${server}/${bank}`, max: 4 });
    // A broken connection rejects its query, and the pool replaces it. An unheard event would end the process.
    const ignore = (): void => undefined;
    pool.on("error", ignore).on("connect", (connection) => connection.on("error", ignore));
    await pool.query(`
      SELECT pg_advisory_xact_lock(0);
      CREATE TABLE IF NOT EXISTS accounts AS
        SELECT account, ${String(OPENING_CENTS)} AS cents FROM generate_series(0, ${String(ACCOUNTS - 1)}) AS account`);
    // The databases of one server share the names of prepared transactions.
    return new PostgresLedger(pool, ({ id, account }) => escapeLiteral(JSON.stringify({ bank, id, account })));
  }

  async prepare(branch: Branch, cents: number): Promise<boolean> {
    const connection = await this.pool.connect();
    try {
      await connection.query("BEGIN");
      // No server could detect a deadlock between two banks, so a transfer never waits for a lock.
      const { rowCount } = await connection.query(
        `UPDATE accounts SET cents = cents + $2 WHERE account =
           (SELECT account FROM accounts WHERE account = $1 AND cents + $2 >= 0 FOR UPDATE SKIP LOCKED)`,
        [branch.account, cents],
      );
      await connection.query(rowCount === 1 ? `PREPARE TRANSACTION ${this.nameOf(branch)}` : "ROLLBACK");
      connection.release();
      return rowCount === 1;
    } catch (error) {
      connection.release(true); // Closing the connection ends its transaction.
      throw error;
    }
  }

  async finish(branch: Branch, commit: boolean): Promise<void> {
    try {
      await this.pool.query(`${commit ? "COMMIT" : "ROLLBACK"} PREPARED ${this.nameOf(branch)}`);
    } catch (error) {
      if ((error as { code?: string }).code !== UNDEFINED_OBJECT) throw error;
    }
  }

  async inDoubt(): Promise<Branch[]> {
    const { rows } = await this.pool.query<Branch>(
      `SELECT gid::json->'id' AS id, gid::json->'account' AS account FROM pg_prepared_xacts
       WHERE database = current_database() AND prepared < now() - $1 * interval '1 ms'`,
      [DOUBT_MILLISECONDS],
    );
    return rows;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.pool.end();
  }
}

/** Stands in for the database in the simulator, and in a run without set-up. */
export class MemoryLedger implements Ledger {
  private readonly balances = Array.from({ length: ACCOUNTS }, () => OPENING_CENTS);
  /** By account. */
  private readonly prepared = new Map<number, { id: string; balance: number; since: number }>();

  prepare({ id, account }: Branch, cents: number): Promise<boolean> {
    const balance = this.balances[account];
    const isPossible = balance !== undefined && balance + cents >= 0 && !this.prepared.has(account);
    if (isPossible) this.prepared.set(account, { id, balance: balance + cents, since: Date.now() });
    return Promise.resolve(isPossible);
  }

  finish({ id, account }: Branch, commit: boolean): Promise<void> {
    const change = this.prepared.get(account);
    if (change?.id === id) {
      if (commit) this.balances[account] = change.balance;
      this.prepared.delete(account);
    }
    return Promise.resolve();
  }

  inDoubt(): Promise<Branch[]> {
    const old = [...this.prepared].filter(([, { since }]) => since < Date.now() - DOUBT_MILLISECONDS);
    return Promise.resolve(old.map(([account, { id }]) => ({ id, account })));
  }
}

const inMemory = new Map<string, Ledger>();

/** Opens a bank's database on the server in `POSTGRES_URL`, or else in the memory of this process. */
export function openLedger(bank: string): Ledger | Promise<Ledger> {
  const server = process.env["POSTGRES_URL"];
  if (server !== undefined) return PostgresLedger.open(server, bank);
  const ledger = inMemory.get(bank) ?? new MemoryLedger();
  inMemory.set(bank, ledger);
  return ledger;
}
