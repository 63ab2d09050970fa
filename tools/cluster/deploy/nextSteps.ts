/** Words what the operator has to do after `riven deploy`. */
import type { ClusterFile } from "../../../runtime/index.ts";
import type { MigrateCommand, Upgrade } from "./diff.ts";
import { DUE, type ReplacedFile } from "./history.ts";

export interface Situation {
  readonly file: ClusterFile;
  /** The output directory and that of the certificates, as the operator would type them. */
  readonly out: string;
  readonly certificates: string;
  /** The path of the cluster file, unless it is the default. */
  readonly cluster?: string | undefined;
  readonly image?: string | undefined;
  /** Undefined if there is no version to compare with. */
  readonly verdict?: Upgrade["verdict"] | undefined;
  readonly migrate?: MigrateCommand | undefined;
  /** True while the output directory records that an upgrade is due. */
  readonly isDue?: boolean | undefined;
  readonly replaced: readonly ReplacedFile[];
}

export function renderNextSteps(situation: Situation): string {
  const { image, verdict } = situation;
  const steps = image === undefined ? listManualSteps(situation) : listKubernetesSteps(situation, image);
  const clients = verdict === "clients first" ? ["Upgrade the clients before the servers."] : [];
  return [...clients, ...steps].join("\n");
}

function listKubernetesSteps({ file, out, verdict, migrate }: Situation, image: string): readonly string[] {
  // Unlike apply, migrate replaces all pods at once, even if the data fits.
  const command = migrate ?? (verdict === "stop everything" ? "migrate" : "apply");
  const unscraped = "No pod may read the metrics until kubernetes.scraper in the cluster file names it.";
  return [
    ...(file.kubernetes?.scraper === undefined ? [unscraped] : []),
    "Next:",
    `  docker build --push --file ${out}/Containerfile --tag ${image} ${out}`,
    `  sh ${out}/cluster.sh ${command}`,
  ];
}

function listManualSteps({
  file,
  out,
  certificates,
  cluster,
  verdict,
  migrate,
  isDue,
  replaced,
}: Situation): readonly string[] {
  const access = `--tls ${certificates}/operator${cluster === undefined ? "" : ` --cluster ${cluster}`}`;
  const command = `  node ${out}/bundle.mjs ${migrate ?? "migrate"} ${access}`;
  const remaining = new Set(file.processes.map(({ name }) => name));
  const omittedFrom = (old: ClusterFile): readonly string[] =>
    old.processes.map(({ name }) => name).filter((name) => !remaining.has(name));
  const shrinking = replaced.flatMap(({ name, file: old }) => {
    const omitted = omittedFrom(old);
    if (omitted.length === 0) return [];
    return [
      `${out}/${name} is an earlier cluster file. If the cluster still uses it, keep ${omitted.join(", ")} running until this has succeeded:`,
      `${command} --old-cluster ${out}/${name}`,
    ];
  });
  const latest = replaced.at(-1);
  const isCovered = latest !== undefined && omittedFrom(latest.file).length > 0;
  const migrating =
    migrate === undefined || isCovered ? [] : ["Distribute the files, start any added processes, and run:", command];
  const guide =
    verdict === undefined && replaced.length === 0
      ? "docs/guides/deploy.md shows how to start the processes."
      : "docs/guides/operate.md shows how to upgrade the processes.";
  const finishing = isDue === true ? [`When all processes run this version, delete ${out}/${DUE}.`] : [];
  return [...migrating, ...shrinking, guide, ...finishing];
}
