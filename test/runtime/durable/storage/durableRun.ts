/** A program that runs a durable system until it is stopped: `durableRun.ts memory|tcp <data>`. It prints the pid of the vault
 * once that has stored some records. */
import { fileURLToPath } from "node:url";
import { readJournal } from "../../../../runtime/durable/durability/readJournal.ts";
import { runInMemory } from "../../../../tools/cluster/load/runInMemory.ts";
import { launch } from "../../../../tools/cluster/supervisor/launch.ts";
import { saving } from "../durability/vault.ts";

const [transport, data = ""] = process.argv.slice(2);
const options = { data, seconds: 600, warmUpSeconds: 0, clients: 1, inflight: 1 };
const modulePath = fileURLToPath(new URL("../../../tools/cluster/supervisor/saving.run.ts", import.meta.url));
let vaultPid = process.pid;

const run =
  transport === "memory"
    ? runInMemory(saving, options)
    : launch(saving, {
        ...options,
        modulePath,
        injectFaults: (running) => {
          vaultPid = running.pids.get("Vault/vault#main.0") ?? 0;
          return Promise.resolve();
        },
      });
run.catch((error: unknown) => process.stderr.write(String(error)));

const poll = setInterval(() => {
  if (transport !== "memory" && vaultPid === process.pid) return;
  if (readJournal(data, { role: "Vault", id: "vault", component: "main", partition: 0 }, "ledger").length < 5) return;
  clearInterval(poll);
  process.stdout.write(String(vaultPid));
}, 10).unref();
