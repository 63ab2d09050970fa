/**
 * `npm run test:nightly -- faults`: runs the original and the rewrite of each sample as real processes in network namespaces, under
 * the same faults, and then checks that the same tests catch planted bugs. It needs root, iproute2 and nftables, and
 * leaves nothing behind but the logs of a failed run.
 */
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { runCampaign, Violation, type CampaignOptions } from "./campaign.ts";
import { WORKLOADS, type SampleName } from "./workloads.ts";

const USAGE = `Usage: npm run test:nightly -- faults [paxos] [twopc] [lock-server] [ledger] [credits] [leases] [planted]
         [--bug <part of a name>] [--rounds <n>] [--seed <n>] [--verbose]

Without names, runs everything. Each round injects one or two faults; the default is 30 rounds for each sample.
The original and the rewritten system suffer the same faults, and must keep the same invariants.

Examples:
  npm run test:nightly -- faults leases --rounds 13
  npm run test:nightly -- faults planted --bug "silence discards"`;

/** Replaces text that must occur in the bundle. */
const replacing = (pattern: RegExp, replacement: string) => (bundle: string) => {
  if (!pattern.test(bundle)) throw new Error(`The bundle no longer contains ${String(pattern)}.`);
  return bundle.replace(pattern, replacement);
};

const PLANTED: Record<
  string,
  Pick<CampaignOptions, "sample" | "faults" | "only" | "plant"> & { readonly symptom: RegExp }
> = {
  "silence discards state": {
    sample: "leases",
    faults: 1,
    only: { fault: "stop", victims: /east/ },
    plant: replacing(
      /const \{ suspension \} = silence;/,
      "$& if (silence.trouble.misses) return this.#restart(this.#current);",
    ),
    symptom: /only a crash frees a lease early.*The original keeps/,
  },
  "each process reads its own clock": {
    sample: "leases",
    faults: 1,
    only: { fault: "skewed clock", victims: /^stopwatch-coordinator/ },
    plant: replacing(/this\.#advanceTo\(reading\d*\.time\);/, ""),
    symptom: /a node measures no negative time.*The original keeps/,
  },
  "silence suspends nothing": {
    sample: "paxos",
    faults: 6,
    only: { fault: "stop", victims: /^proposer-\d-collector/ },
    plant: replacing(/this\.#stopsTogether \|\| isBacklogged/, "false"),
    symptom: /operations complete during stop/,
  },
  "no resumption": {
    sample: "twopc",
    faults: 20,
    only: { fault: "reset", victims: /^coordinator/ },
    plant: replacing(/(isReplaced = link\.peerToken !== void 0) && link\.peerToken !== token/, "$1"),
    symptom: /never answered/,
  },
  "a loan reaches one partition": {
    sample: "ledger",
    faults: 1,
    only: { fault: "kill", victims: /^ledger-1/ },
    plant: replacing(
      /\(ofPartition\) => (encodePayload\d*)\(ofPartition\)/,
      "(ofPartition, partition) => $1(partition === 0 ? ofPartition : {})",
    ),
    symptom: /the balances add up|the epoch never falls/,
  },
  "a repeated forward is skipped": {
    sample: "credits",
    faults: 4,
    only: { fault: "kill", victims: /executor/ },
    plant: replacing(/this\.#context\.runSilently\(.*\);/, "this.#applied++;"),
    symptom: /no credit is lost.*The original keeps/,
  },
  "an emptied directory serves": {
    sample: "lock-server",
    faults: 3,
    only: { fault: "lost disk", victims: /^store/ },
    // The peers would notice that the process has forgotten its incarnations, so their checks are removed too.
    plant: (bundle) =>
      [
        replacing(/incarnation < link\.incarnation/, "false"),
        replacing(/if \(!isForgotten\)/, "if (true)"),
        replacing(
          /await directory\.open\(\);/,
          "$& if (!directory.record) { await directory.format(0); directory.update({ admitted: true }); }",
        ),
      ].reduce((text, plant) => plant(text), bundle),
    symptom: /an old holder does not write after a new one/,
  },
};

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    rounds: { type: "string", default: "30" },
    bug: { type: "string", default: "" },
    seed: { type: "string", default: "1" },
    verbose: { type: "boolean", default: false },
    help: { type: "boolean", default: false },
  },
});
const known = [...Object.keys(WORKLOADS), "planted"];
const selected = positionals.length === 0 ? known : positionals;

/** Runs a campaign, and returns the violation that it finds, if any. */
async function attempt(
  options: Omit<CampaignOptions, "root" | "seed" | "report">,
  keepsLogs: boolean,
): Promise<Violation | undefined> {
  const root = mkdtempSync(join(tmpdir(), "riven-faults-"));
  const report = (line: string): void => {
    if (values.verbose) console.log(`  ${new Date().toISOString()} ${line}`);
  };
  try {
    const { injected, operations, survived } = await runCampaign({
      ...options,
      root,
      report,
      seed: Number(values.seed),
    });
    const counts = [...injected].sort().map(([fault, count]) => `${String(count)} ${fault}`);
    const total = [...injected.values()].reduce((sum, count) => sum + count, 0);
    console.log(
      `${options.sample}, ${options.version}: ${String(total)} faults (${counts.join(", ")}), ${String(operations)} operations, progress during ${String(survived)} faults`,
    );
    rmSync(root, { recursive: true });
    return undefined;
  } catch (error) {
    if (!(error instanceof Violation)) throw error;
    if (keepsLogs) console.log(`The logs are in ${root}.`);
    else rmSync(root, { recursive: true });
    return error;
  }
}

/** Runs both systems, and describes the first violation. One of the original fails too: it would hide the rewrite's. */
async function compare(
  options: Omit<CampaignOptions, "root" | "seed" | "report" | "version">,
  keepsLogs: boolean,
): Promise<string | undefined> {
  const original = await attempt({ ...options, version: "original" }, keepsLogs);
  const rewritten = await attempt({ ...options, version: "rewritten" }, keepsLogs);
  if (original === undefined) return rewritten && `${rewritten.message} The original keeps this under the same faults.`;
  return `${rewritten?.message ?? "The rewrite passes."} The original fails: ${original.message}`;
}

async function runInsideNamespaces(): Promise<boolean> {
  spawnSync("sh", ["-ec", "mount -t tmpfs tmpfs /run; ip link set lo up"], { stdio: "inherit" });
  const results: boolean[] = [];
  for (const sample of selected.filter((name): name is SampleName => name !== "planted")) {
    const violation = await compare({ sample, faults: Number(values.rounds) }, true);
    console.log(violation === undefined ? `PASS ${sample}` : `FAIL ${sample}, seed ${values.seed}: ${violation}`);
    results.push(violation === undefined);
  }
  for (const [name, bug] of selected.includes("planted") ? Object.entries(PLANTED) : []) {
    if (!name.includes(values.bug)) continue;
    const message = (await compare(bug, false)) ?? "it was not caught";
    const isCaught = bug.symptom.test(message.replace(/The original fails.*/s, ""));
    results.push(isCaught);
    console.log(`${isCaught ? "PASS" : "FAIL"} planted bug, ${name}: ${message}`);
  }
  return results.length > 0 && results.every(Boolean);
}

if (values.help || !selected.every((name) => known.includes(name))) {
  console.log(USAGE);
  process.exit(values.help ? 0 : 2);
} else if (process.pid === 1) {
  process.exit((await runInsideNamespaces()) ? 0 : 1);
} else if (process.getuid?.() !== 0 || spawnSync("sh", ["-c", "command -v ip && command -v nft"]).status !== 0) {
  console.error("The fault tests need root, and the packages iproute2 and nftables.");
  process.exit(2);
} else {
  const namespaces = ["--net", "--mount", "--pid", "--uts", "--fork", "--mount-proc", "--kill-child"];
  const command = [process.execPath, ...process.execArgv, ...process.argv.slice(1)];
  process.exit(spawnSync("unshare", [...namespaces, ...command], { stdio: "inherit" }).status ?? 1);
}
