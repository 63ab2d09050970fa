/** A program that runs a durable system until it is stopped: `durableRun.ts <data>`. It prints a line once it has stored some records. */
import { readJournal } from "../../../../../runtime/parts/durable/durability/readJournal.ts";
import { runInMemory } from "../../../../../tools/cluster/load/runInMemory.ts";
import { saving } from "../durability/vault.ts";

const [data = ""] = process.argv.slice(2);
const options = { data, seconds: 600, warmUpSeconds: 0, clients: 1, inflight: 1 };
runInMemory(saving, options).catch((error: unknown) => process.stderr.write(String(error)));

const poll = setInterval(() => {
  if (readJournal(data, { role: "Vault", id: "vault", component: "main", partition: 0 }, "ledger").length < 5) return;
  clearInterval(poll);
  console.log("stored");
}, 10).unref();
