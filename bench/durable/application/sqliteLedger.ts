/** The ledger on better-sqlite3, with group commit: the calls of one turn share a transaction, and so a sync. */
import { createRequire } from "node:module";
import { join } from "node:path";
import type { Account } from "./ledger.ts";

/** The members that the benchmark uses. The package is not installed when the repository is type-checked. */
interface Database {
  exec(statements: string): void;
  prepare(statement: string): { run(...values: readonly unknown[]): void };
  transaction<T>(work: (argument: T) => void): (argument: T) => void;
}

interface Call {
  readonly key: string;
  readonly account: Account;
  readonly resolve: (cents: number) => void;
}

export type Put = (key: string, account: Account) => Promise<number>;

/** @param installation The folder in which better-sqlite3 is installed. */
export function openSqliteLedger(data: string, installation: string): Put {
  const require = createRequire(join(installation, "package.json"));
  const Sqlite = require("better-sqlite3") as new (file: string) => Database;
  const database = new Sqlite(join(data, "ledger.db"));
  database.exec(`pragma journal_mode = wal; pragma synchronous = full;
    create table accounts (key text primary key, owner text, cents integer, note text) without rowid`);
  const replace = database.prepare("insert or replace into accounts values (?, ?, ?, ?)");
  const commit = database.transaction((calls: readonly Call[]) => {
    for (const { key, account } of calls) replace.run(key, account.owner, account.cents, account.note);
  });
  const waiting: Call[] = [];
  const flush = (): void => {
    const calls = waiting.splice(0);
    commit(calls);
    for (const { account, resolve } of calls) resolve(account.cents);
  };
  return (key, account) =>
    new Promise((resolve) => {
      if (waiting.push({ key, account, resolve }) === 1) setImmediate(flush);
    });
}
