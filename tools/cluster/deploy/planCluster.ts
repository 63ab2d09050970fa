/** Writes or updates a cluster file, and derives the names that Kubernetes uses. */
import { randomUUID } from "node:crypto";
import { findPredictedPlan, type Prediction } from "../../../plugin/internal.ts";
import {
  checkClusterFile,
  type ClusterFile,
  type ClusterProcess,
  declaredMembership,
  type DeployedInstance,
  type Deployment,
  digest,
  deployAwayFromServers,
  type Membership,
  nodeOfProcess,
  nodeShapeOf,
  parseAddress,
  placeProcesses,
  printInstance,
  printLogical,
  type Program,
  serverInstances,
  ALL_PARTS,
} from "../../../runtime/index.ts";
import { balance } from "./balance.ts";

export interface PlanOptions {
  /**
   * The file in use. Its name and id are kept, and so are its nodes, configuration, partition count, placement,
   * addresses and settings for Kubernetes, where they still apply.
   */
  readonly before?: ClusterFile | undefined;
  /** @defaultValue that of `before`, or of the system */
  readonly name?: string | undefined;
  /** Plans for Kubernetes, with this image. */
  readonly image?: string | undefined;
  /** @defaultValue that of `before`, or a random id */
  readonly id?: string | undefined;
  readonly partitions?: number | undefined;
  /** The most processes for one node. @defaultValue one for each instance */
  readonly processes?: number | undefined;
  /** Clients as `Role/id`. Their roles admit no other ids. */
  readonly clients?: readonly string[] | undefined;
  /** The result of `riven plan`. If it describes this rewrite, instances are placed by their predicted loads. */
  readonly prediction?: Prediction | undefined;
}

const PORT = 7400;
const KUBERNETES_DEFAULTS = { cpu: "1", storage: "1Gi", requireSpread: false };

const LONGEST_LABEL = 63;

/** Converts a name to a DNS label. A letter outside ASCII becomes its code, so that `仓库` differs from `商店`. */
export function labelOf(...words: readonly string[]): string {
  const label = words
    .join("-")
    .replace(/(?![a-z])\p{L}/giu, (letter) => `u${(letter.codePointAt(0) ?? 0).toString(16)}`)
    .replace(/(?<=[a-z0-9])(?=[A-Z])/g, "-")
    .toLowerCase()
    .replace(/[^a-z0-9]+/g, "-");
  const whole = label.replace(/^-|-$/g, "").replace(/^(?![a-z])/, "n");
  return whole.length <= LONGEST_LABEL ? whole : withDigest(whole, whole);
}

function withDigest(label: string, of: string): string {
  return `${label.slice(0, 32)}-${digest(of).slice(0, 6)}`;
}

/** Names a node, with its role unless the id begins with that already. */
export function nodeLabel(role: string, id: string): string {
  return `${labelOf(id)}-`.startsWith(`${labelOf(role)}-`) ? labelOf(id) : labelOf(role, id);
}

/** Returns the host name that Kubernetes gives to a process. */
function hostOf(cluster: string, process: string): string {
  return `${cluster}-${process}-0.${cluster}`;
}

/** Tests whether the address of a process resolves in Kubernetes. The user may have added the namespace. */
function hasKubernetesHost(cluster: string, { name, address }: ClusterProcess): boolean {
  return `${parseAddress(address).host}.`.startsWith(`${hostOf(cluster, name)}.`);
}

/**
 * Returns the membership of a program, in which the entries of an existing cluster file replace those of `run.ts`. It
 * copies no argument, because any may be a secret from the planner's environment.
 */
function keepMembership(program: Program, before?: ClusterFile, partitions = before?.partitions): Membership {
  const declared = declaredMembership(program);
  const roles = Object.entries(declared.roles).map(([role, nodes]) => [role, before?.roles[role] ?? nodes] as const);
  const clients = Object.entries(declared.clients).map(([role, ids]) => [role, before?.clients[role] ?? ids] as const);
  return {
    rewritten: declared.rewritten,
    ...(partitions !== undefined && { partitions }),
    roles: Object.fromEntries(roles),
    clients: Object.fromEntries(clients),
  };
}

/** @throws Error when the system cannot be deployed with these options. */
export function planCluster(program: Program, options: PlanOptions): ClusterFile {
  const { before, image } = options;
  const name = options.name ?? before?.name ?? labelOf(program.system.name);
  if (before !== undefined && name !== before.name)
    throw new Error(`The cluster keeps its name ${before.name}, which its certificates contain.`);
  const kubernetes =
    image === undefined ? before?.kubernetes : { ...KUBERNETES_DEFAULTS, ...before?.kubernetes, image };
  const kept = keepMembership(program, before, options.partitions);
  const membership = { ...kept, clients: { ...kept.clients, ...idsByRole(options.clients ?? []) } };
  const deployment = deployAwayFromServers(program, membership);
  const servers = serverInstances(deployment);
  const loadOf = predictedLoads(deployment, options.prediction);
  // The nodes `FooBar/1` and `Foo_Bar/1` have one label. A process keeps its name, after which its volume is named.
  const owners = new Map(before?.processes.map((process) => [process.name, nodeOfProcess(process)]));
  const claim = (label: string, node: string): string => {
    const claimed = (owners.get(label) ?? node) === node ? label : withDigest(label, `${label} ${node}`);
    owners.set(claimed, node);
    return claimed;
  };
  const groups = [...Map.groupBy(servers, ({ node }) => node)].flatMap(([node, instances]) => {
    const old = before?.processes.filter((one) => nodeOfProcess(one) === printLogical(node)) ?? [];
    const placed = old.flatMap((one) => one.instances);
    const most = options.processes ?? (old.length < placed.length ? old.length : Infinity);
    const count = Math.min(instances.length, most);
    // The data directories follow the placement, so it changes only if it must.
    if (count === old.length && placed.toSorted().join() === instances.map(printInstance).sort().join()) {
      return old.map((one) => {
        const hosted = instances.filter((instance) => one.instances.includes(printInstance(instance)));
        return { process: one.name, hosted };
      });
    }
    const packed =
      count === instances.length ? instances.map((one) => [one]) : balance(instances, count, loadOf ?? (() => 1));
    return packed.map((hosted, index) => {
      const { component, partition } = hosted[0] as DeployedInstance;
      const suffix = count === 1 ? [] : count < instances.length ? [String(index)] : [component, String(partition)];
      return { process: claim(labelOf(nodeLabel(node.role, node.id), ...suffix), printLogical(node)), hosted };
    });
  });
  const processes = groups.map(({ process, hosted }, index) => {
    const host = kubernetes === undefined ? "127.0.0.1" : hostOf(name, process);
    const first = kubernetes === undefined ? PORT + 2 * index : PORT;
    return {
      name: process,
      address: `${host}:${String(first)}`,
      monitor: first + 1,
      instances: hosted.map(printInstance),
    };
  });
  return checkClusterFile(
    {
      riven: 1,
      name,
      id: options.id ?? before?.id ?? randomUUID(),
      ...membership,
      processes: before === undefined ? processes : keepAddresses(processes, before, kubernetes !== undefined),
      ...(kubernetes !== undefined && { kubernetes }),
    },
    "that was planned",
  );
}

function idsByRole(clients: readonly string[]): Membership["clients"] {
  const ids = new Map<string, readonly string[]>();
  for (const client of new Set(clients)) {
    const [, role, id] = /^([^/]+)\/(.+)$/.exec(client) ?? [];
    if (role === undefined || id === undefined) throw new Error(`The client ${client} must have the form Role/id.`);
    ids.set(role, [...(ids.get(role) ?? []), id]);
  }
  return Object.fromEntries(ids);
}

/**
 * Gives each process its earlier address, unless Kubernetes could not resolve it. Elsewhere, a new process joins the
 * machine of its node, on the next free ports.
 */
function keepAddresses(
  planned: readonly ClusterProcess[],
  before: ClusterFile,
  isForKubernetes: boolean,
): readonly ClusterProcess[] {
  const hostIn = ({ address }: ClusterProcess): string => address.slice(0, address.lastIndexOf(":"));
  const kept = before.processes.filter((process) => !isForKubernetes || hasKubernetesHost(before.name, process));
  const taken = [...kept];
  return planned.map((process) => {
    const same = kept.find(({ name }) => name === process.name);
    if (same !== undefined) return { ...same, instances: process.instances };
    const sibling = kept.find((one) => nodeOfProcess(one) === nodeOfProcess(process));
    const host = hostIn(isForKubernetes ? process : (sibling ?? kept[0] ?? process));
    const ports = taken.flatMap((one) =>
      hostIn(one) === host ? [parseAddress(one.address).port, one.monitor ?? 0] : [],
    );
    const port = Math.max(ports.length === 0 ? parseAddress(process.address).port : 0, ...ports.map((one) => one + 1));
    const added = { ...process, address: `${host}:${String(port)}`, monitor: port + 1 };
    taken.push(added);
    return added;
  });
}

/** Returns the predicted CPU time per command of each instance, or undefined if the prediction is for another plan. */
function predictedLoads(
  deployment: Deployment,
  prediction: Prediction | undefined,
): ((instance: DeployedInstance) => number) | undefined {
  const components = [...deployment.roles.values()].flatMap(({ name: role, external, components: own }) =>
    external ? [] : own.map(({ name, partitions }) => ({ role, name, partitions })),
  );
  const plan = prediction && findPredictedPlan(prediction, components);
  return (
    plan &&
    (({ role, component }) =>
      plan.components.find((one) => one.role === role && one.name === component)?.microseconds ?? 0)
  );
}

/** How the processes of one node react to the failure of one of them. */
export interface RestartGroup extends ReturnType<typeof nodeShapeOf> {
  readonly node: string;
}

export function restartGroups(program: Program, file: ClusterFile): readonly RestartGroup[] {
  const deployment = deployAwayFromServers(program, file);
  const placements = placeProcesses(deployment, file);
  return [...new Set(serverInstances(deployment).map(({ node }) => node))].map((node) => ({
    node: printLogical(node),
    // Planning runs no handler, so it freezes nothing.
    ...nodeShapeOf(
      { deployment: { ...deployment, constants: [] }, parts: ALL_PARTS, placements },
      node,
      file.roles[node.role]?.stopsTogether,
    ),
  }));
}
