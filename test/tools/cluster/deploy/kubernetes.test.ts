import { spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { ClusterFile } from "riven/runtime";
import type { KubernetesSettings } from "../../../../runtime/index.ts";
import rewritten from "../../../fixtures/counter/rewritten/index.ts";
import system from "../../../fixtures/counter/run.ts";
import { planCluster } from "../../../../tools/cluster/deploy/planCluster.ts";
import { CONTAINERFILE, generateFiles } from "../../../../tools/cluster/deploy/kubernetes.ts";
import { writeFiles } from "../../../support/writeFiles.ts";

const planned = planCluster({ system, rewritten }, { image: "counter", partitions: 2 });
const fileOf = (path: string, file = planned): string => generateFiles(file, "1", "certs")[path] ?? "";
const templatesOf = (file: ClusterFile): readonly string[] =>
  fileOf("nodes/counters.yaml", file).match(/template:.*?volumeClaimTemplates/gs) ?? [];

it("changes the pod template of every sibling when the configuration changes", () => {
  const configured = { ...planned, roles: { Counters: { nodes: ["counters"], configuration: [1] } } };
  expect(new Set([planned, planned, configured].flatMap(templatesOf)).size).toBe(4);
});

it("requests CPU, refers to a Secret, and spreads siblings", () => {
  const [template] = templatesOf(planned);
  expect(template).toContain('cpu: "1"');
  expect(template).toContain('image: "counter:1"');
  expect(template).toMatch(/secretRef:\s+name: counter-env/);
  expect(template).toMatch(/podAntiAffinity:.*matchLabels:\s+riven\/cluster: counter\s+riven\/node: counters/s);
});

it("mounts the volume of no process in a Job", () => {
  const jobs = ["backup", "restore", "migrate"].map((name) => fileOf(`jobs/${name}.yaml`));
  expect(new Set(jobs.join().match(/claimName: .*/g))).toEqual(new Set(["claimName: counter-backups"]));
});

it("does not apply files whose placement differs from that of the cluster", () => {
  const env = { ...process.env, KUBECTL: "echo" };
  const result = spawnSync("sh", ["-c", fileOf("cluster.sh"), "cluster.sh", "apply"], { env, encoding: "utf8" });
  expect([result.status, result.stdout]).toEqual([2, ""]);
  expect(result.stderr).toContain("Run: sh cluster.sh migrate");
});

it("changes the pod templates when the budget changes", () => {
  const changed = { ...planned, processes: planned.processes.map((one) => ({ ...one, budgetMiB: 8 })) };
  expect(new Set([planned, changed].flatMap(templatesOf)).size).toBe(4);
});

it.each([
  ["restore", ["logs", "nodes/counters.yaml", "rollout", "rollout", "cluster.yaml"]],
  ["backup", ["logs", "rollout", "rollout"]],
])("follows the Job of %s with the steps %j", (command, steps) => {
  const stubs = 'sleep() { :; }; fake() { case "$*" in "get job"*) echo Complete ;; *) echo "$*" >&2 ;; esac; }';
  const script = `${stubs}; KUBECTL=fake\n${fileOf("cluster.sh")}`;
  const { status, stderr } = spawnSync("sh", ["-c", script, "cluster.sh", command, "monday"], { encoding: "utf8" });
  expect([status, stderr.match(/logs|nodes\/\S+|rollout|cluster\.yaml/g)]).toEqual([0, steps]);
});

it.each([
  ["own", 0, "create secret generic counter-counters-tls"],
  ["foreign", 2, "from another authority"],
])("applies certificates to a cluster that trusts the %s authority", (trusted, status, message) => {
  const cwd = mkdtempSync(join(tmpdir(), "riven-script-"));
  writeFiles(cwd, { "certs/operator/ca.crt": "-----BEGIN CERTIFICATE-----\nown\nshared\n" });
  const fake = `fake() { case "$*" in
    "get secret"*) printf '%s\\n' BEGIN ${trusted} shared ;; "get job"*) echo Complete ;; get*) ;; *) echo "$*" >&2 ;; esac; }`;
  const script = `sleep() { :; }; ${fake}; KUBECTL=fake\n${fileOf("cluster.sh")}`;
  const result = spawnSync("sh", ["-c", script, "cluster.sh", "apply"], { cwd, encoding: "utf8" });
  rmSync(cwd, { recursive: true });
  expect(result).toMatchObject({ status, stderr: expect.stringContaining(message) as unknown });
});

const withSettings = (changes: Partial<KubernetesSettings>): ClusterFile => ({
  ...planned,
  kubernetes: { ...(planned.kubernetes as KubernetesSettings), ...changes },
});

it("opens the monitor port only to the named scraper, and the other port to all", () => {
  const ingressOf = (file: ClusterFile): string | undefined =>
    /kind: NetworkPolicy.*ingress:(.*?)---/s.exec(fileOf("service.yaml", file))?.[1]?.replace(/\s+/g, " ").trim();
  expect(ingressOf(planned)).toBe("- ports: - port: riven");
  const scraped = withSettings({ scraper: { namespace: "monitoring", labels: { app: "prometheus" } } });
  expect(ingressOf(scraped)).toBe(
    "- ports: - port: riven - from: - namespaceSelector: matchLabels: kubernetes.io/metadata.name: monitoring " +
      "podSelector: matchLabels: app: prometheus ports: - port: monitor",
  );
  expect(fileOf("cluster.yaml", scraped)).not.toContain("scraper");
  expect(templatesOf(planned)[0]).toContain("--expose-monitor");
});

it("gives the image the source map, and a pool in which log syncs do not wait", () => {
  expect(CONTAINERFILE).toMatch(/^COPY .*bundle\.mjs\.map.*\nENV UV_THREADPOOL_SIZE=64$/m);
});

describe("apply, on a cluster with volumes of 1Gi", () => {
  /** @param cases Answers of kubectl, as branches of `case`. */
  function apply(storage: string, cases: string): { status: number | null; stderr: string; isDue: boolean } {
    const cwd = mkdtempSync(join(tmpdir(), "riven-script-"));
    writeFiles(cwd, { "due.json": "{}" });
    const fake = `fake() { case "$*" in ${cases}
      "get configmap"*) echo "$planned" ;; "get secret"*) echo stored ;; *volumeClaimTemplates\\[*) echo 1Gi ;;
      get*) ;; *) echo "$*" >&2 ;; esac; }`;
    const script = `${fake}; KUBECTL=fake\n${fileOf("cluster.sh", withSettings({ storage }))}`;
    const { status, stderr } = spawnSync("sh", ["-c", script, "cluster.sh", "apply"], { cwd, encoding: "utf8" });
    const isDue = existsSync(join(cwd, "due.json"));
    rmSync(cwd, { recursive: true });
    return { status, stderr, isDue };
  }
  const STEPS = /pvc\/\S+ --dry-run=none|replace --force --cascade=orphan|nodes\/\S+|delete pod \S+|rollout/g;

  it("grows each claim, and replaces its StatefulSet without the pod, before it applies the node", () => {
    const { status, stderr, isDue } = apply("10Gi", "");
    const resizing = [0, 1].flatMap((n) => [
      `pvc/data-counter-counters-main-${String(n)}-0 --dry-run=none`,
      "replace --force --cascade=orphan",
    ]);
    expect([status, isDue]).toEqual([0, false]);
    expect(stderr.match(STEPS)).toEqual([...resizing, "nodes/counters.yaml", "rollout", "rollout"]);
  });

  it("changes no volume and no pod if one claim cannot grow", () => {
    const { status, stderr, isDue } = apply("10Gi", '"patch pvc/"*main-1*) return 1 ;;');
    expect([status, isDue, stderr.match(STEPS)]).toEqual([2, true, null]);
    expect(stderr).toContain("Set kubernetes.storage back to 1Gi");
  });

  it("deletes an outdated pod that Kubernetes has kept, before it waits for any sibling", () => {
    const { stderr } = apply("1Gi", '"get pods"*main-1-0,controller-revision-hash!=*) echo stuck ;;');
    expect(stderr.match(STEPS)).toEqual(["nodes/counters.yaml", "delete pod stuck", "rollout", "rollout"]);
  });
});
