import { existsSync, rmSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { count, renderTable } from "../../../plugin/diagnostics/index.ts";
import { isForeign, readPrediction, requireOwn, withChecksum } from "../../../plugin/internal.ts";
import { CLUSTER_FILE, type ClusterFile, readClusterFile } from "../../../runtime/index.ts";
import { CERTIFICATE_DAYS } from "../../cluster/deploy/certificates.ts";
import { describeVersion, isPlacedAlike, type Release, type Upgrade } from "../../cluster/deploy/diff.ts";
import { dropsDueMigration, findDueSteps } from "../../cluster/deploy/dueSteps.ts";
import {
  DUE,
  listReplaced,
  planReplaced,
  printDue,
  printRelease,
  readDue,
  readRelease,
  VERSION,
} from "../../cluster/deploy/history.ts";
import { issueCertificates, updateCertificates } from "../../cluster/deploy/issueCertificates.ts";
import {
  CONTAINERFILE,
  type Files,
  generateFiles,
  imageOf,
  isGeneratedContainerfile,
  printCluster,
} from "../../cluster/deploy/kubernetes.ts";
import { renderNextSteps } from "../../cluster/deploy/nextSteps.ts";
import { planCluster, type RestartGroup, restartGroups } from "../../cluster/deploy/planCluster.ts";
import { warnOfSeparatePorts } from "../../cluster/deploy/separatePorts.ts";
import { UsageError } from "../../usageError.ts";
import {
  bundleProgram,
  type ClusterOption,
  loadProgram,
  type ProgramCommandOptions,
  withClusterOption,
  withProgramOptions,
} from "../clusterOptions.ts";
import type { RivenCommand } from "../command.ts";
import type { Context } from "../context.ts";
import type { BundleSources } from "../../../plugin/link/linkServer.ts";
import { loadMigration } from "../conversionOptions.ts";
import { displayPath, explainWriteErrors, writeFiles } from "../folder.ts";
import { wholeNumber } from "../numbers.ts";
import type { Outcome } from "../outcome.ts";

interface DeployCommandOptions extends ClusterOption, ProgramCommandOptions {
  readonly out: string;
  readonly image?: string;
  readonly client?: readonly string[];
  readonly processes?: number;
  readonly migration?: string;
  readonly name?: string;
  readonly days: number;
  readonly renew?: true;
  readonly dryRun?: true;
}

const BUNDLE = "bundle.mjs";
const SOURCE_MAP = `${BUNDLE}.map`;
const SYNTAXES: { readonly [name: string]: "script" | "json" } = { [BUNDLE]: "script", [SOURCE_MAP]: "json" };
const KEPT =
  "The values in the cluster file override run.ts and the plan. Only an option replaces one that still applies.";

export function declare(command: RivenCommand): void {
  withClusterOption(withProgramOptions(command))
    .description(
      "Writes everything that a cluster needs, and runs nothing: the cluster file, the certificates, the bundle that " +
        "every process runs and, with --image, the files for Kubernetes. Run it again after any change. It keeps the " +
        "cluster's id, its certificates and your edits, and tells how to upgrade. See docs/guides/deploy.md.",
    )
    .option("--image <name>", "deploy to Kubernetes, from this image; its tag defaults to the bundle's digest")
    .option("--client <Role/id...>", "issue certificates for these clients")
    .option("--name <name>", "name of a new cluster (default: that of the system)")
    .option("--processes <n>", "most processes for one node (default: one for each instance)", wholeNumber(1, 10_000))
    .option("--migration <file>", "the module that the bundle's migrate --convert applies")
    .option("--days <n>", "validity of new certificates", wholeNumber(1, 3650), CERTIFICATE_DAYS)
    .option("--renew", "replace the certificates of the nodes, the operator and the given clients")
    .option("--out <dir>", "directory of the bundle and the files for Kubernetes", "deploy")
    .option("--dry-run", "only tell how to upgrade from the version in --out; fails unless that works node by node")
    .examples(
      "riven deploy counter --client Client/web",
      "riven deploy counter --client Client/web --image registry.example/counter",
      "riven deploy counter --partitions 12 --processes 3 --dry-run",
    )
    .operates(deploy);
}

async function deploy(folder: string, options: DeployCommandOptions, { io, progress }: Context): Promise<Outcome> {
  const clusterPath = resolve(io.cwd, options.cluster);
  const out = resolve(io.cwd, options.out);
  const before = existsSync(clusterPath) ? readClusterFile(clusterPath) : undefined;
  const previous = readRelease(out);
  const due = readDue(out);
  progress("Reading the protocol ...");
  const program = await loadProgram(folder, io, options.base);
  const file = planCluster(program, {
    before,
    name: options.name,
    image: options.image,
    partitions: options.partitions,
    processes: options.processes,
    clients: options.listedClient,
    prediction: readPrediction(resolve(io.cwd, folder)),
  });
  const nodes = restartGroups(program, file);

  progress("Bundling ...");
  const migration = options.migration === undefined ? undefined : await identifyMigration(options.migration, io);
  const { text, sourceMap, build, locating } = await bundleProgram(folder, io, program, {
    external: options.external,
    migration,
  });
  const release = { ...describeVersion(program, file, build), file, migration: migration?.digest };
  const last = previous ?? inferRelease(before, release);
  const earlier = last === undefined ? due : [...due, last];
  if (dropsDueMigration(earlier, release))
    throw new UsageError(
      "The migration of an earlier riven deploy is still due, and this bundle would lack it. Nothing was changed.",
      `Repeat --migration. If it has been applied or is abandoned, delete ${options.out}/${DUE}.`,
    );
  const { upgrade, migrate, from } = findDueSteps(earlier, release);
  const image = file.kubernetes && imageOf(file.kubernetes, build);
  const certificates = join(dirname(clusterPath), "certs");
  const generated: Files = {
    [BUNDLE]: text,
    [SOURCE_MAP]: sourceMap,
    ...generateFiles(file, build, displayPath(certificates, out)),
  };
  const result = { cluster: file, nodes, build, image: image ?? null, upgrade: upgrade ?? null };
  const report = [
    renderProcesses(file, nodes),
    ...renderUpgrade(upgrade, options.out, due.length > 0),
    ...warnOf(locating),
    ...warnOfSeparatePorts(release.schema, nodes),
  ];
  if (options.dryRun === true) {
    const failed = upgrade?.verdict === "clients first" || upgrade?.verdict === "stop everything";
    return { text: [...report, "Nothing was written: this was a dry run."].join("\n\n"), result, failed };
  }

  const paths = Object.keys(generated).map((name) => join(out, name));
  explainWriteErrors(io.cwd, () => requireOwn(paths));
  const superseded = planReplaced(out, before, file);
  const replaced = [...listReplaced(out, file), ...superseded];
  const checked = Object.entries(generated).map(
    ([name, content]) => [name, withChecksum(content, SYNTAXES[name] ?? "shell")] as const,
  );
  const keepsContainerfile = image !== undefined && isForeign(join(out, "Containerfile"), isGeneratedContainerfile);
  const files: Files = {
    ...Object.fromEntries(checked),
    ...(from.length > 0 && { [DUE]: printDue(from) }),
    [VERSION]: printRelease(release),
    ...(image !== undefined && !keepsContainerfile && { Containerfile: CONTAINERFILE }),
  };
  const certified = await certify(file, certificates, before === undefined, options);
  writeFiles([
    ...superseded.map((old) => ({ path: join(out, old.name), text: printCluster(old.file) })),
    { path: clusterPath, text: printCluster(file) },
    ...Object.entries(files).map(([name, content]) => ({ path: join(out, name), text: content })),
  ]);
  if (from.length === 0) rmSync(join(out, DUE), { force: true });
  const size = `${(Buffer.byteLength(text) / 1000).toFixed(0)} kB`;
  const written = `Wrote ${options.cluster}, and ${options.out}/${BUNDLE} with ${size}, build ${build}.`;
  const kept = [
    ...(before === undefined ? [] : [KEPT]),
    ...(keepsContainerfile ? [`Kept your ${options.out}/Containerfile.`] : []),
  ];
  const summary = [written, ...kept, certified].join("\n");
  const isMoved = before !== undefined && !isPlacedAlike(before, file);
  const nextSteps = renderNextSteps({
    file,
    out: options.out,
    certificates: displayPath(certificates, io.cwd),
    cluster: options.cluster === CLUSTER_FILE ? undefined : options.cluster,
    image,
    verdict: upgrade?.verdict,
    migrate: migrate ?? (isMoved ? "migrate" : undefined),
    isDue: from.length > 0,
    replaced,
  });
  return { text: [...report, summary, nextSteps].join("\n\n"), result };
}

/** A checkout may have only the cluster file, which still shows that the data has to move. */
function inferRelease(before: ClusterFile | undefined, release: Release): Release | undefined {
  return before === undefined || isPlacedAlike(before, release.file)
    ? undefined
    : { ...release, file: before, migration: undefined };
}

async function identifyMigration(file: string, io: Context["io"]): Promise<BundleSources["migration"]> {
  const path = resolve(io.cwd, file);
  const { name, digest } = await loadMigration(path, io);
  return { path, name, digest };
}

/** Issues the missing certificates, and returns a line that says so. */
async function certify(
  file: ClusterFile,
  directory: string,
  isNew: boolean,
  { client: clients, days, renew }: DeployCommandOptions,
): Promise<string> {
  const issue = isNew ? issueCertificates : updateCertificates;
  const issued = await issue(file, { directory, clients, days, renew });
  if (issued === undefined) {
    const help = "Put that directory back, or start a new authority with --renew.";
    return `Issued no certificates, because ${directory} lacks the cluster's authority. If the cluster needs some: ${help}`;
  }
  if (issued.length === 0) return "Kept all certificates.";
  return `Issued ${count(issued.length, "certificate")} in certs: ${issued.join(", ")}.`;
}

function renderProcesses({ processes }: ClusterFile, nodes: readonly RestartGroup[]): string {
  const rows = processes.map(({ name, address }) => [name, address, describeRestart(name, nodes)]);
  return renderTable([["process", "address", "after a crash"], ...rows], "", 3);
}

function describeRestart(process: string, nodes: readonly RestartGroup[]): string {
  const group = nodes.find(({ processes }) => processes.includes(process)) as RestartGroup;
  const hasSiblings = group.processes.length > 1;
  if (hasSiblings && group.volatile.includes(process)) return `all of ${group.node} restarts`;
  if (hasSiblings && group.stopsTogether) return `restarts alone; ${group.node} pauses if that takes over 3 s`;
  return "restarts alone";
}

function renderUpgrade(upgrade: Upgrade | undefined, out: string, wasDue: boolean): readonly string[] {
  if (upgrade === undefined) return [];
  const reasons = upgrade.reasons.map((reason) => `  ${reason}`);
  if (!wasDue) return [[`Upgrade from the version last written to ${out}: ${upgrade.verdict}`, ...reasons].join("\n")];
  const heading = `Upgrade from the versions written to ${out} since the last completed upgrade: ${upgrade.verdict}`;
  const help = `If the cluster already runs the last of them, delete ${out}/${DUE}.`;
  return [[heading, ...reasons, help].join("\n")];
}

function warnOf(packages: readonly string[]): readonly string[] {
  if (packages.length === 0) return [];
  return [
    `warning: ${packages.join(", ")} may load files that the bundle lacks, as pino does for a transport.\n` +
      `help: if the bundle cannot find a file, add --external ${packages.join()}, and install those packages beside it.`,
  ];
}
