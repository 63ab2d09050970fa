/** Reads and checks `riven.cluster.json`, which lists a cluster's nodes and places their instances in processes. */
import { readFileSync } from "node:fs";
import type { Schema } from "../../../decorators/schema.ts";
import { createValidator } from "../../schema/findMismatch.ts";
import { printMismatch } from "../../schema/printMismatch.ts";
import type { Deployment } from "../../system/deployment.ts";
import { roleOf } from "../../wire/routing/roleHandlers.ts";
import { findPartitionsProblem } from "../../wire/routing/withPartitions.ts";
import { deployMembership, type Membership, type Program } from "../../system/membership.ts";
import { serverInstances } from "../../system/targets.ts";
import { configurationOf } from "../../system/systemNodes.ts";
import { printInstance, type DeployedInstance, type LogicalAddress } from "../../wire/address.ts";

export const CLUSTER_FILE = "riven.cluster.json";

/** Separates a client's certified id from a suffix. No certified id holds it, or `ann` could act as `ann~lee`. */
export const SUFFIX_MARK = "~";

/** The content of `riven.cluster.json`. docs/reference/cluster.md describes each property. */
export interface ClusterFile extends Membership {
  readonly riven: 1;
  /** A DNS label, which is also the trust domain of the certificates. */
  readonly name: string;
  /** Distinguishes the data and the processes of two clusters with one name. */
  readonly id: string;
  readonly processes: readonly ClusterProcess[];
  /** Present if `riven deploy` writes the files for Kubernetes. No process reads it. */
  readonly kubernetes?: KubernetesSettings;
}

export interface KubernetesSettings {
  /** The image that the Containerfile is built as. Without a tag, it gets the digest of the bundle. */
  readonly image: string;
  /** The cores that each process requests, such as `250m`. */
  readonly cpu: string;
  /** The size of each volume, such as `1Gi`. */
  readonly storage: string;
  /** Requires the nodes of a role to run on different machines, instead of preferring that. */
  readonly requireSpread: boolean;
  /** The pods that may reach the monitor ports: those of a namespace, or only those with all of the labels. */
  readonly scraper?: { readonly namespace: string; readonly labels?: { readonly [name: string]: string } };
}

export interface ClusterProcess {
  readonly name: string;
  /** `host:port`, as other processes and clients reach it. */
  readonly address: string;
  /** The port of `/livez`, `/readyz` and `/metrics`. */
  readonly monitor?: number;
  /** The budget for queued input and output. @defaultValue 64 */
  readonly budgetMiB?: number;
  /** Names of the form `Role/id#component.partition`, all of one node. */
  readonly instances: readonly string[];
}

export const STRING: Schema = { kind: "string" };
export const NUMBER: Schema = { kind: "number" };
export const BOOLEAN: Schema = { kind: "boolean" };
export const listOf = (element: Schema): Schema => ({ kind: "array", element });
export const recordOf = (value: Schema): Schema => ({ kind: "object", properties: [], index: { key: STRING, value } });

/** Describes an object. A name that ends in `?` is optional. */
export function objectOf(properties: { readonly [name: string]: Schema }): Schema {
  return {
    kind: "object",
    properties: Object.entries(properties).map(([name, schema]) =>
      name.endsWith("?") ? { name: name.slice(0, -1), schema, optional: true } : { name, schema },
    ),
  };
}

const ARGUMENTS = listOf({ kind: "unknown" });

const SHAPE = objectOf({
  riven: { kind: "literal", value: 1 },
  name: STRING,
  id: STRING,
  rewritten: BOOLEAN,
  "partitions?": NUMBER,
  roles: recordOf(
    objectOf({
      nodes: listOf(STRING),
      "configuration?": ARGUMENTS,
      "configurations?": recordOf(ARGUMENTS),
      "stopsTogether?": BOOLEAN,
    }),
  ),
  clients: recordOf({ kind: "union", members: [{ kind: "literal", value: "any" }, listOf(STRING)] }),
  processes: listOf(
    objectOf({ name: STRING, address: STRING, "monitor?": NUMBER, "budgetMiB?": NUMBER, instances: listOf(STRING) }),
  ),
  "kubernetes?": objectOf({
    image: STRING,
    cpu: STRING,
    storage: STRING,
    requireSpread: BOOLEAN,
    "scraper?": objectOf({ namespace: STRING, "labels?": recordOf(STRING) }),
  }),
});

const DNS_LABEL = /^[a-z]([a-z0-9-]{0,61}[a-z0-9])?$/;
const ADDRESS = /^(?:\[([\da-f:.]+)\]|([\w.-]+)):(\d{1,5})$/i;

/** @throws Error that names the file and its first problem. */
export function readClusterFile(path: string): ClusterFile {
  let json: unknown;
  let text: string | undefined;
  try {
    // The decoder skips a byte order mark. Without `fatal`, it would replace the letters of another encoding.
    text = new TextDecoder("utf-8", { fatal: true }).decode(readFileSync(path));
    json = JSON.parse(text);
  } catch (error) {
    throw new Error(`The cluster file ${path} ${describeUnreadable(error as Error, text)}.`, { cause: error });
  }
  return checkClusterFile(json, path);
}

function describeUnreadable({ code, syscall, message }: NodeJS.ErrnoException, text: string | undefined): string {
  if (code === "ENOENT")
    return "does not exist; riven deploy writes one, and riven up keeps one in .riven-local while it runs";
  if (syscall !== undefined) return `cannot be read: ${message}`;
  if (text === undefined || text.includes("\0")) return "must be saved as UTF-8 and not as UTF-16 or in a code page";
  return `must be JSON, which has no comments and no trailing commas: ${message}`;
}

/** @throws Error that names `source` and the first problem. */
export function checkClusterFile(json: unknown, source: string): ClusterFile {
  const mismatch = createValidator(SHAPE, {}, "message")(json);
  const problem = mismatch === undefined ? findProblem(json as ClusterFile) : printMismatch("cluster", mismatch);
  if (problem !== undefined) throw new Error(`The cluster file ${source} is invalid: ${problem}.`);
  return json as ClusterFile;
}

function findProblem({ name, processes, roles, clients, partitions = 1 }: ClusterFile): string | undefined {
  const ofPartitions = findPartitionsProblem(partitions);
  if (ofPartitions !== undefined) return ofPartitions;
  const unfit = [name, ...processes.map((process) => process.name)].find((label) => !DNS_LABEL.test(label));
  if (unfit !== undefined) return `the name "${unfit}" must be a DNS label: lower-case letters, digits and hyphens`;
  for (const { name: process, address, monitor, budgetMiB, instances } of processes) {
    if (!ADDRESS.test(address) || !isPort(parseAddress(address).port))
      return `the address of ${process} is "${address}", but must be host:port`;
    if (monitor !== undefined && !isPort(monitor)) return `the monitor of ${process} must be a port`;
    if (budgetMiB !== undefined && budgetMiB < 8) return `the budgetMiB of ${process} must be at least 8`;
    if (new Set(instances.map(nodeOfInstance)).size !== 1)
      return `${process} must host at least one instance, and all of its instances must belong to one node`;
  }
  const members = [
    ...Object.entries(roles).map(([role, { nodes }]) => [role, nodes] as const),
    ...Object.entries(clients).flatMap(([role, ids]) => (ids === "any" ? [] : [[role, ids] as const])),
  ];
  const marked = Object.values(clients)
    .flat()
    .find((id) => id.includes(SUFFIX_MARK));
  if (marked !== undefined) return `the client ${marked} must not have "${SUFFIX_MARK}" in its id`;
  const empty = members.find(([, ids]) => ids.length === 0);
  if (empty !== undefined) return `${empty[0]} has no nodes`;
  for (const [role, { nodes, configurations = {} }] of Object.entries(roles)) {
    const unknown = Object.keys(configurations).find((id) => !nodes.includes(id));
    if (unknown !== undefined) return `the configurations of ${role} name ${unknown}, which is not among its nodes`;
  }
  const lists = {
    node: members.flatMap(([role, ids]) => ids.map((id) => `${role}/${id}`)),
    process: processes.map((process) => process.name),
    address: processes.map(({ address }) => address),
    instance: processes.flatMap(({ instances }) => instances),
  };
  for (const [kind, list] of Object.entries(lists)) {
    const repeated = list.find((entry, index) => list.indexOf(entry) !== index);
    if (repeated !== undefined) return `the ${kind} ${repeated} is listed twice`;
  }
  return undefined;
}

function isPort(port: number): boolean {
  return Number.isInteger(port) && port > 0 && port < 65_536;
}

export function parseAddress(address: string): { readonly host: string; readonly port: number } {
  const [, inBrackets, host = "", port] = ADDRESS.exec(address) ?? [];
  return { host: inBrackets ?? host, port: Number(port) };
}

export function isLoopback(host: string): boolean {
  return host === "localhost" || host === "::1" || /^127(\.\d+){3}$/.test(host);
}

/** Returns the `Role/id` of an instance's name. */
export function nodeOfInstance(instance: string): string {
  return instance.slice(0, instance.lastIndexOf("#"));
}

/** Returns the `Role/id` that a process belongs to. */
export function nodeOfProcess({ instances: [first = ""] }: ClusterProcess): string {
  return nodeOfInstance(first);
}

export function addressOfNode(process: ClusterProcess): LogicalAddress {
  const [role = "", ...id] = nodeOfProcess(process).split("/");
  return { role, id: id.join("/") };
}

/** @throws Error when the cluster has no such process. */
export function requireProcess({ name: cluster, processes }: ClusterFile, name: string): ClusterProcess {
  const found = processes.find((process) => process.name === name);
  if (found !== undefined) return found;
  throw new Error(
    `The cluster ${cluster} has no process ${name}. It has: ${processes.map((process) => process.name).join(", ")}.`,
  );
}

/** Lays out a cluster for a tool that lacks the servers' environment, and so cannot validate arguments of `run.ts`. */
export function deployAwayFromServers(program: Program, membership: Membership): Deployment {
  return deployMembership(program, membership, [], ({ role, id }) => {
    const declared = program.system.roles.find((entry) => roleOf(entry.role).name === role);
    const [listed = [], own = []] = [membership.roles[role], declared].map(
      (source) => source && configurationOf(source, id),
    );
    return listed.length >= own.length;
  });
}

/** A process, as the other processes see it. */
export interface Placement {
  readonly name: string;
  readonly instances: readonly DeployedInstance[];
  /** Undefined while the address is unknown. */
  readonly address: { readonly host: string; readonly port: number } | undefined;
}

/** @throws Error unless the processes host exactly the instances of the deployment. */
export function placeProcesses(deployment: Deployment, { processes }: ClusterFile): readonly Placement[] {
  const unplaced = new Map(serverInstances(deployment).map((instance) => [printInstance(instance), instance]));
  const fix = "Correct the file, or update it with riven deploy.";
  const placements = processes.map(({ name, address, instances }) => ({
    name,
    address: parseAddress(address),
    instances: instances.map((text) => {
      const instance = unplaced.get(text);
      if (instance === undefined)
        throw new Error(`The cluster file places ${text} in ${name}, but the system has no such instance. ${fix}`);
      unplaced.delete(text);
      return instance;
    }),
  }));
  const [missing] = unplaced.keys();
  if (missing !== undefined) throw new Error(`The cluster file places ${missing} in no process. ${fix}`);
  return placements;
}
