/** Generates the files with which Kubernetes runs the processes of a cluster. */
import {
  CLUSTER_FILE,
  type ClusterFile,
  type ClusterProcess,
  digest,
  identityOf,
  type KubernetesSettings,
  type LogicalAddress,
  OPERATOR,
  parseAddress,
  siblingDigest,
  addressOfNode,
} from "../../../runtime/index.ts";
import { clusterScript } from "./clusterScript.ts";
import { printPlacement } from "../data/dataCommands.ts";
import { GENERATED } from "./generatedFiles.ts";
import { labelOf, nodeLabel } from "./planCluster.ts";

/** File contents by relative path. */
export type Files = { readonly [path: string]: string };

/** The id of the unprivileged user and group in containers. */
const USER = 65_532;
const HEADER = `# ${GENERATED}\n`;

/** Tags an image with the build, so that new code changes the pods. A tag that the user has chosen stays. */
export function imageOf({ image }: KubernetesSettings, build: string): string {
  return /:[^/]*$/.test(image) ? image : `${image}:${build}`;
}

/**
 * Returns the manifests and `cluster.sh`, or no files if the cluster does not run on Kubernetes.
 *
 * @param certificates The path from these files to the directory of the certificates.
 * @throws Error when the names or settings in the cluster file do not suit Kubernetes.
 */
export function generateFiles(file: ClusterFile, build: string, certificates: string): Files {
  const settings = file.kubernetes;
  if (settings === undefined) return {};
  if (!/^\d+(\.\d+|m)?$/.test(settings.cpu))
    throw new Error(`kubernetes.cpu in the cluster file takes cores, such as 1, 0.5 or 250m, and not ${settings.cpu}.`);
  return kubernetes(file, { ...settings, image: imageOf(settings, build) }, certificates);
}

export const CONTAINERFILE = `# riven deploy keeps your changes to this file.
ARG BASE=node:24-slim
FROM \${BASE}
COPY bundle.mjs /app/bundle.mjs
RUN mkdir -m 777 /data /backups
USER ${String(USER)}:${String(USER)}
ENTRYPOINT ["node", "/app/bundle.mjs"]
`;

const MOUNTED_FILE = `/etc/riven/cluster/${CLUSTER_FILE}`;
const ACCESS = ["--cluster", MOUNTED_FILE, "--tls", "/etc/riven/tls"];

export function printCluster(file: ClusterFile): string {
  return `${JSON.stringify(file, null, 2)}\n`;
}

function kubernetes(file: ClusterFile, options: KubernetesSettings, certificates: string): Files {
  const { name: cluster, processes } = file;
  // A StatefulSet appends a hash of 11 characters to its name, and the result must be a label of at most 63.
  const long = processes.find(({ name }) => `${cluster}-${name}`.length > 52);
  if (long !== undefined)
    throw new Error(
      `The name ${cluster}-${long.name} exceeds the 52 characters of a StatefulSet. Shorten it in the cluster file.`,
    );
  const nodes = new Map<string, LogicalAddress>();
  for (const node of processes.map(addressOfNode)) {
    const label = nodeLabel(node.role, node.id);
    if (label === OPERATOR || identityOf(nodes.get(label) ?? node) !== identityOf(node))
      throw new Error(
        `The node ${identityOf(node)} cannot have the Kubernetes name ${label}, which is taken. Rename the node.`,
      );
    nodes.set(label, node);
  }
  const service = {
    ...resource("v1", "Service", cluster, file),
    // A process becomes ready only after it has reached its siblings, so their names must resolve before that.
    spec: { clusterIP: "None", publishNotReadyAddresses: true, selector: { "riven/cluster": cluster } },
  };
  const groups = [...nodes].map(([label, node]) => ({
    label,
    identity: identityOf(node),
    own: processes.filter((process) => identityOf(addressOfNode(process)) === identityOf(node)),
  }));
  const nodeFiles = groups.map(({ label, own }) => {
    // The name is part of the pod template, so a change restarts all siblings. A pod that restarts before its node's
    // turn still finds the file that its siblings have.
    const name = `${cluster}-${label}-${digest([placementOf(file), own.map((one) => siblingDigest(file, one))])}`;
    const sets = own.map((process) => statefulSet(file, process, name, options));
    return [`nodes/${label}.yaml`, printYaml(configMap(file, name), ...sets)] as const;
  });
  const names = processes.map(({ name }) => name).join();
  return {
    "service.yaml": printYaml(service, configMap(file, `${cluster}-${digest(file)}`)),
    "cluster.yaml": printYaml(configMap(file, cluster, { placement: placementOf(file), processes: names })),
    "backups.yaml": printYaml({
      ...resource("v1", "PersistentVolumeClaim", `${cluster}-backups`, file),
      spec: claim(options),
    }),
    ...Object.fromEntries(nodeFiles),
    ...Object.fromEntries(JOBS.map((command) => [`jobs/${command}.yaml`, printYaml(job(file, command, options))])),
    "cluster.sh": clusterScript(file, placementOf(file), groups, certificates),
  };
}

/** Digests the parts of the file that cannot change unless data moves. */
function placementOf({ id, rewritten, processes }: ClusterFile): string {
  return digest([id, rewritten, printPlacement(processes)]);
}

function configMap(file: ClusterFile, name: string, more: object = {}): object {
  return { ...resource("v1", "ConfigMap", name, file), data: { [CLUSTER_FILE]: printCluster(file), ...more } };
}

function claim({ storage }: KubernetesSettings): object {
  return { accessModes: ["ReadWriteOnce"], resources: { requests: { storage } } };
}

const JOBS = ["admit", "status", "backup", "restore", "migrate"] as const;

/** A Job reaches the data through the processes, and mounts none of their volumes. */
function job(file: ClusterFile, command: (typeof JOBS)[number], options: KubernetesSettings): object {
  const { name: cluster } = file;
  const args = [command, "--wait", "300"];
  const mounts: Mount[] = [{ name: "scratch", mountPath: "/tmp", source: { emptyDir: {} } }];
  if (command === "backup" || command === "restore")
    mounts.push({
      name: "backups",
      mountPath: "/backups",
      source: { persistentVolumeClaim: { claimName: `${cluster}-backups` } },
    });
  // The script has checked that this file has the placement in use.
  if (command === "restore") args.push("--old-cluster", MOUNTED_FILE);
  if (command === "migrate") {
    mounts.push({ name: "old", mountPath: "/etc/riven/old", source: { configMap: { name: cluster } } });
    args.push("--old-cluster", `/etc/riven/old/${CLUSTER_FILE}`);
  }
  const pod = {
    node: OPERATOR,
    configMap: `${cluster}-${digest(file)}`,
    args,
    container: { workingDir: "/backups" },
    mounts,
  };
  const spec = { restartPolicy: "Never", terminationGracePeriodSeconds: 1, ...podSpec(cluster, options, pod) };
  return {
    ...resource("batch/v1", "Job", `${cluster}-${command}`, file),
    spec: { backoffLimit: 0, template: { spec } },
  };
}

function resource(apiVersion: string, kind: string, name: string, file: ClusterFile, more: object = {}): object {
  const labels = { "riven/cluster": file.name, "riven/revision": digest(file), ...more };
  return { apiVersion, kind, metadata: { name, labels } };
}

interface Mount {
  readonly name: string;
  readonly mountPath: string;
  /** Absent for the claim of a StatefulSet. */
  readonly source?: object;
}

interface Pod {
  /** The label of the node whose certificate the pod gets. */
  readonly node: string;
  readonly configMap: string;
  readonly args: readonly string[];
  readonly container: object;
  readonly mounts: readonly Mount[];
}

function podSpec(cluster: string, { image }: KubernetesSettings, pod: Pod): object {
  const { node, args, container, mounts } = pod;
  return {
    automountServiceAccountToken: false,
    securityContext: {
      runAsNonRoot: true,
      runAsUser: USER,
      runAsGroup: USER,
      fsGroup: USER,
      seccompProfile: { type: "RuntimeDefault" },
    },
    containers: [
      {
        name: "riven",
        image,
        args: [...args, ...ACCESS],
        envFrom: [{ secretRef: { name: `${cluster}-env`, optional: true } }],
        ...container,
        securityContext: {
          allowPrivilegeEscalation: false,
          readOnlyRootFilesystem: true,
          capabilities: { drop: ["ALL"] },
        },
        volumeMounts: [
          { name: "cluster", mountPath: "/etc/riven/cluster", readOnly: true },
          { name: "tls", mountPath: "/etc/riven/tls", readOnly: true },
          ...mounts.map(({ name, mountPath }) => ({ name, mountPath })),
        ],
      },
    ],
    volumes: [
      { name: "cluster", configMap: { name: pod.configMap } },
      { name: "tls", secret: { secretName: `${cluster}-${node}-tls`, defaultMode: 0o440 } },
      ...mounts.flatMap(({ name, source }) => (source === undefined ? [] : { name, ...source })),
    ],
  };
}

function statefulSet(
  file: ClusterFile,
  process: ClusterProcess,
  configMap: string,
  options: KubernetesSettings,
): object {
  const { name: cluster } = file;
  const { name, address, monitor } = process;
  const { role, id } = addressOfNode(process);
  const node = nodeLabel(role, id);
  const selector = { "riven/cluster": cluster, "riven/process": name };
  const otherNodes = {
    topologyKey: "kubernetes.io/hostname",
    labelSelector: {
      matchLabels: { "riven/cluster": cluster, "riven/role": labelOf(role) },
      matchExpressions: [{ key: "riven/node", operator: "NotIn", values: [node] }],
    },
  };
  const siblings = { ...otherNodes, labelSelector: { matchLabels: { "riven/cluster": cluster, "riven/node": node } } };
  const args = ["start", name, "--data", "/data", "--retry"];
  const probe = (path: string, periodSeconds: number, failureThreshold: number): object => ({
    httpGet: { path, port: "monitor" },
    periodSeconds,
    timeoutSeconds: 5,
    failureThreshold,
  });
  const container = {
    ports: [
      { name: "riven", containerPort: parseAddress(address).port },
      ...(monitor === undefined ? [] : [{ name: "monitor", containerPort: monitor }]),
    ],
    resources: { requests: { cpu: options.cpu, memory: "128Mi" } },
    // Recovering a long log blocks the process, so the first probe is patient.
    ...(monitor !== undefined && {
      startupProbe: probe("/livez", 2, 300),
      livenessProbe: probe("/livez", 10, 6),
      readinessProbe: probe("/readyz", 2, 2),
    }),
  };
  return {
    ...resource("apps/v1", "StatefulSet", `${cluster}-${name}`, file, selector),
    spec: {
      replicas: 1,
      serviceName: cluster,
      // The default policy does not update a pod that is not ready, such as one that waits for an upgraded sibling.
      podManagementPolicy: "Parallel",
      selector: { matchLabels: selector },
      template: {
        metadata: {
          labels: { ...selector, "riven/role": labelOf(role), "riven/node": node },
          ...(monitor !== undefined && {
            annotations: { "prometheus.io/scrape": "true", "prometheus.io/port": String(monitor) },
          }),
        },
        spec: {
          affinity: {
            podAntiAffinity: {
              ...(options.requireSpread && { requiredDuringSchedulingIgnoredDuringExecution: [otherNodes] }),
              // Surviving the loss of a machine matters more than speed.
              preferredDuringSchedulingIgnoredDuringExecution: [
                { weight: 100, podAffinityTerm: otherNodes },
                { weight: 10, podAffinityTerm: siblings },
              ],
            },
          },
          ...podSpec(cluster, options, {
            node,
            configMap,
            args,
            container,
            mounts: [{ name: "data", mountPath: "/data" }],
          }),
        },
      },
      volumeClaimTemplates: [{ metadata: { name: "data" }, spec: claim(options) }],
    },
  };
}

/** Prints JSON data as YAML documents. Strings are quoted unless no YAML version could read them as another type. */
function printYaml(...documents: readonly object[]): string {
  return `${HEADER}${documents.map((document) => `${yamlLines(document).join("\n")}\n`).join("---\n")}`;
}

function yamlLines(value: object): readonly string[] {
  const indent = (line: string): string => `  ${line}`;
  const scalar = (one: unknown): string =>
    typeof one === "string" && /^[a-z/][\w./-]*$/i.test(one) && !/^(y|n|yes|no|on|off|true|false|null)$/i.test(one)
      ? one
      : JSON.stringify(one);
  return Object.entries(value as { readonly [key: string]: unknown }).flatMap(([key, inner]) => {
    const head = Array.isArray(value) ? "-" : `${scalar(key)}:`;
    if (typeof inner === "string" && inner.endsWith("\n"))
      return [`${head} |`, ...inner.trimEnd().split("\n").map(indent)];
    if (typeof inner !== "object" || inner === null || Object.keys(inner).length === 0)
      return [`${head} ${scalar(inner)}`];
    const [first = "", ...rest] = yamlLines(inner);
    return Array.isArray(value) ? [`- ${first}`, ...rest.map(indent)] : [head, ...[first, ...rest].map(indent)];
  });
}
