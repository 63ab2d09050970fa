/** `riven cluster plan`, `certs` and `diff`, which need no running process. */
import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { Option } from "commander";
import { count, renderTable } from "../../../plugin/diagnostics/index.ts";
import { readPrediction } from "../../../plugin/internal.ts";
import { readClusterFile, type ClusterFile } from "../../../runtime/index.ts";
import { CERTIFICATE_DAYS } from "../../cluster/deploy/certificates.ts";
import { compareVersions } from "../../cluster/deploy/diff.ts";
import { issueCertificates } from "../../cluster/deploy/issueCertificates.ts";
import {
  planCluster,
  restartGroups,
  TARGETS,
  type RestartGroup,
  type Target,
} from "../../cluster/deploy/planCluster.ts";
import type { Version } from "../../cluster/process/processCommands.ts";
import { UsageError } from "../../usageError.ts";
import type { RivenCommand } from "../command.ts";
import type { Context } from "../context.ts";
import type { Io } from "../io.ts";
import { wholeNumber } from "../numbers.ts";
import type { Outcome } from "../outcome.ts";
import { loadProgram, readCluster, withClusterOption, writeWhole, type ClusterOption } from "./options.ts";

interface PlanCommandOptions extends ClusterOption {
  readonly for?: Target;
  readonly name?: string;
  readonly base?: true;
  readonly partitions?: number;
  readonly processes?: number;
  readonly port?: number;
  readonly hosts?: readonly string[];
  readonly client?: readonly string[];
  readonly force?: true;
  readonly reset?: true;
}

export function declarePlan(cluster: RivenCommand): void {
  withClusterOption(cluster.command("plan"))
    .summary("write the cluster file")
    .description(
      "Writes the cluster file, which lists the nodes of run.ts and places their instances in processes. Edit and " +
        "commit it. The output shows which processes restart together. See docs/reference/cluster.md.",
    )
    .folderArgument()
    .addOption(
      new Option(
        "--for <target>",
        "where the processes will run, which decides their addresses (default: local)",
      ).choices(TARGETS),
    )
    .option("--name <name>", "name of the cluster (default: that of the system)")
    .option("--base", "run the original protocol instead of the rewritten one")
    .partitionsOption()
    .option("--processes <n>", "most processes for one node (default: one for each instance)", wholeNumber(1, 10_000))
    .option("--port <port>", "first port (default: 7400)", wholeNumber(1, 65_000))
    .option("--hosts <names>", "comma-separated machines, for systemd", (text) => text.split(","))
    .option("--client <Role/id...>", "list these clients, for a protocol that uses peer() or counts their role")
    .option("--force", "update an existing file, keeping its nodes, configuration and addresses")
    .option("--reset", "replace an existing file, keeping only the cluster's name and id")
    .examples(
      "riven cluster plan counter",
      "riven cluster plan counter --for kubernetes --partitions 12 --processes 3",
      "riven cluster plan paxos --for systemd --hosts a.example,b.example,c.example",
    )
    .operates(plan);
}

async function plan(folder: string, options: PlanCommandOptions, context: Context): Promise<Outcome> {
  const path = resolve(context.io.cwd, options.cluster);
  if (existsSync(path) && (options.force ?? options.reset) === undefined)
    throw new UsageError(
      `${options.cluster} exists already.`,
      "Edit it, update it with --force, or replace it with --reset.",
    );
  if ((options.for === "systemd") !== (options.hosts !== undefined))
    throw new UsageError("--for systemd and --hosts must be given together.");
  const program = await loadProgram(folder, context.io, options.base);
  const before = existsSync(path) ? readClusterFile(path) : undefined;
  const kept = options.reset ? undefined : before;
  const file = planCluster(program, {
    ...options,
    target: options.for,
    clients: options.client,
    before: kept,
    prediction: readPrediction(resolve(context.io.cwd, folder)),
    id: before?.id,
    name: options.name ?? before?.name,
  });
  const nodes = restartGroups(program, file);
  writeWhole(path, `${JSON.stringify(file, null, 2)}\n`);
  const rows = file.processes.map(({ name, address }) => [name, address, describeRestart(name, nodes)]);
  const summary = `Wrote ${options.cluster}: ${count(nodes.length, "node")} in ${String(rows.length)} ${rows.length === 1 ? "process" : "processes"}.`;
  const note =
    kept === undefined
      ? ""
      : "\nKept the file's nodes, clients, configuration, partition count and addresses, where they still apply and no option replaces them. " +
        "--reset takes them from run.ts and the options instead.";
  return {
    text: `${renderTable([["process", "address", "after a crash"], ...rows], "", 3)}\n\n${summary}${note}`,
    result: { written: options.cluster, cluster: file, nodes },
  };
}

function describeRestart(process: string, nodes: readonly RestartGroup[]): string {
  const { node, processes, volatile, stopsTogether } = nodes.find((one) =>
    one.processes.includes(process),
  ) as RestartGroup;
  if (processes.length > 1 && volatile.includes(process)) return `all of ${node} restarts`;
  return processes.length > 1 && stopsTogether
    ? `restarts alone; ${node} pauses if that takes over 3 s`
    : "restarts alone";
}

interface CertsCommandOptions extends ClusterOption {
  readonly out: string;
  readonly client?: readonly string[];
  readonly days: number;
  readonly renew?: true;
}

export function declareCerts(cluster: RivenCommand): void {
  withClusterOption(cluster.command("certs"))
    .summary("create a certificate authority, and issue certificates")
    .description(
      "Issues the missing certificates of every node and of the operator, each in a directory of its own. The first " +
        "run creates the authority. Its key, ca.key, can impersonate any node, so keep it off the servers.",
    )
    .option("--out <dir>", "directory of the authority and the certificates", "certs")
    .option("--client <Role/id...>", "also issue certificates for these clients")
    .option("--days <n>", "validity of new certificates", wholeNumber(1, 3650), CERTIFICATE_DAYS)
    .option("--renew", "also replace the existing certificates of the nodes, the operator and the given clients")
    .examples("riven cluster certs --client Client/web", "riven cluster certs --renew --client Client/web")
    .operates(certs);
}

async function certs(options: CertsCommandOptions, { io }: Context): Promise<Outcome> {
  const directory = resolve(io.cwd, options.out);
  const issued = await issueCertificates(readCluster(options, io), {
    ...options,
    directory,
    clients: options.client,
  });
  const lines = issued.map((identity) => `${options.out}/${identity}`);
  return { text: [...lines, `Issued ${count(issued.length, "certificate")}.`].join("\n"), result: { issued } };
}

type DiffCommandOptions = ClusterOption & { readonly oldCluster?: string };

export function declareDiff(cluster: RivenCommand): void {
  withClusterOption(cluster.command("diff"))
    .summary("tell whether an upgrade can proceed node by node")
    .description(
      'Compares two bundles, and reports "node by node", "clients first" or "stop everything", with the reasons and ' +
        "the order of the roles. It executes both bundles. The exit code is 1 for the last two.",
    )
    .argument("<old>", "the bundle that is running")
    .argument("<new>", "the bundle that will replace it")
    .option("--old-cluster <file>", "the cluster file that is in use, if it differs from --cluster")
    .examples("riven cluster diff v1/bundle.mjs v2/bundle.mjs")
    .operates(diff);
}

function diff(before: string, after: string, options: DiffCommandOptions, { io }: Context): Outcome {
  const upgrade = compareVersions(
    describeBundle(before, options.oldCluster ?? options.cluster, io),
    describeBundle(after, options.cluster, io),
  );
  const text = [upgrade.verdict, ...upgrade.reasons.map((reason) => `  ${reason}`)].join("\n");
  return { text, result: upgrade, failed: ["clients first", "stop everything"].includes(upgrade.verdict) };
}

function describeBundle(bundle: string, file: string, { cwd }: Io): Version & { readonly file: ClusterFile } {
  const [program, path] = [resolve(cwd, bundle), resolve(cwd, file)];
  if (!existsSync(program)) throw new Error(`There is no bundle ${bundle}. riven bundle writes one.`);
  const args = [program, "describe", "--cluster", path];
  const { status, stdout, stderr } = spawnSync(process.execPath, args, {
    encoding: "utf8",
    maxBuffer: Infinity,
  });
  const described = /^\{"contract".*"stored":.*$/m.exec(stdout)?.[0];
  if (status !== 0 || described === undefined)
    throw new Error(
      `${bundle} cannot describe itself with ${file}: ${stderr.replace(/^error: /, "").trim() || "it is not a bundle of this version of Riven."}`,
    );
  return { ...(JSON.parse(described) as Version), file: readClusterFile(path) };
}
