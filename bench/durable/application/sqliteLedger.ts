/** The ledger on SQLite, with group commit: the calls of one turn share a transaction, and so a sync. */
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import type { Account } from "./ledger.ts";

interface Call {
  readonly key: string;
  readonly account: Account;
  readonly resolve: (cents: number) => void;
}

export type Put = (key: string, account: Account) => Promise<number>;

export function openSqliteLedger(data: string): Put {
  const database = new DatabaseSync(join(data, "ledger.db"));
  database.exec(`pragma journal_mode = wal; pragma synchronous = full;
    create table accounts (key text primary key, owner text, cents integer, note text) without rowid`);
  const replace = database.prepare("insert or replace into accounts values (?, ?, ?, ?)");
  const [begin, commit] = [database.prepare("begin"), database.prepare("commit")];
  const waiting: Call[] = [];
  const flush = (): void => {
    const calls = waiting.splice(0);
    begin.run();
    for (const { key, account } of calls) replace.run(key, account.owner, account.cents, account.note);
    commit.run();
    for (const { account, resolve } of calls) resolve(account.cents);
  };
  return (key, account) =>
    new Promise((resolve) => {
      if (waiting.push({ key, account, resolve }) === 1) setImmediate(flush);
    });
}
