/** Hosts one process of a cluster. */
import { awaitedSiblings, nodeIncarnation } from "../cluster/agreement.ts";
import { nodeOfProcess, parseAddress, requireProcess, placeProcesses, type Placement } from "../cluster/clusterFile.ts";
import { contractOf } from "../cluster/contract.ts";
import { settingsOf, siblingDigest } from "../cluster/siblings.ts";
import { startingValuesOf } from "../cluster/startingValues.ts";
import { topologyOf } from "../cluster/topology.ts";
import { configurationOf } from "../../system/systemNodes.ts";
import type { Parts } from "../../host/interfaces/parts.ts";
import { findEmptyContext } from "../../wire/asyncContext.ts";
import { standardLog } from "../../embedded/logStream.ts";
import { deployMembership, type Program } from "../../system/membership.ts";
import { memberOf } from "../../wire/routing/fieldPaths.ts";
import { digest } from "../../wire/routing/tableVersion.ts";
import type { Deployment } from "../../system/deployment.ts";
import { openAccess, watchAccess, type AccessOptions } from "../transport/clusterAccess.ts";
import type { Connection } from "../transport/connection.ts";
import { refuse, RefusedError } from "../transport/handshake.ts";
import { identityOf, OPERATOR } from "../transport/security.ts";
import type { Log } from "../../wire/log.ts";
import { printInstance, printLogical, type DeployedInstance } from "../../wire/address.ts";
import { monitorAddressOf, startMonitor, type Monitor, type MonitorOptions } from "./monitor.ts";
import { NodeProcess, probeHost } from "./nodeProcess.ts";
import type { OperatorCommand, ProcessReport } from "./operator.ts";
import { SiblingGate } from "./siblingGate.ts";
import { PeerWitness } from "./peerWitness.ts";
import { ProcessDirectory } from "./processDirectory.ts";
import { offerHold, type OnHold } from "./standBy.ts";
import { usageOf } from "./usage.ts";

/** The options of {@link startNode}. */
export interface StartNodeOptions extends Program, AccessOptions, MonitorOptions {
  /** The name of the process in the cluster file. */
  readonly process: string;
  /** The directory of this process. No other process may use it. */
  readonly data: string;
  /**
   * Identifies the version of the code, such as a commit hash. Processes of one node connect only if theirs are equal.
   *
   * @defaultValue A digest of the source text of the component classes, which misses the functions that they import.
   */
  readonly build?: string | undefined;
  /** Receives one line per event or problem. @defaultValue Writes JSON lines to standard error. */
  readonly log?: Log | undefined;
}

/** A process of a cluster that runs inside this one. */
export interface RunningNode {
  /** True while the process runs in a node incarnation, as `/readyz` reports. */
  readonly isReady: boolean;
  /**
   * Resolves after {@link stop}. Rejects if the storage fails or proves to be an old copy, after which the process
   * serves nothing.
   */
  readonly stopped: Promise<void>;
  /** Finishes the accepted work, disconnects, and syncs and seals the logs. */
  stop(): Promise<void>;
}

/** Returns a log that writes JSON lines to standard error. */
export function jsonLog(fields: object): (line: string, level?: "info" | "error") => void {
  return standardLog((message, level) =>
    JSON.stringify({ time: new Date().toISOString(), level: level ?? "warn", ...fields, message }),
  );
}

function digestOfClasses({ roles }: Deployment, role: string): string {
  return digest(roles.get(role)?.components.map(({ componentClass }) => componentClass.toString()));
}

/** Implements `startNode` of `riven/runtime`, which documents it. */
export async function startNode(options: StartNodeOptions, parts: Parts, onHold?: OnHold): Promise<RunningNode> {
  const access = openAccess(options);
  const { file, security } = access;
  const described = requireProcess(file, options.process);
  const { name } = described;
  // The original takes its schema from the rewrite too.
  const ownNode = nodeOfProcess(described);
  const deployment = deployMembership(options, file, [], (address) => printLogical(address) === ownNode);
  const placements = placeProcesses(deployment, file);
  const { instances } = placements.find((placement) => placement.name === name) as Placement;
  const { node } = instances[0] as DeployedInstance;
  if (security !== "insecure-loopback") security.require(identityOf(node));
  const { log = jsonLog({ cluster: file.name, process: name }) } = options;
  const listed = configurationOf(file.roles[node.role] ?? {}, node.id)?.length ?? 0;
  if (listed > 0) log(`The cluster file replaces the first ${String(listed)} of the arguments in run.ts.`, "info");
  const contract = contractOf(deployment, options.build ?? digestOfClasses(deployment, node.role));
  await findEmptyContext();
  const address = parseAddress(described.address);
  const directory = new ProcessDirectory(options.data, deployment, file, described, instances);
  let monitor: Monitor | undefined;
  let unwatch = (): void => undefined;
  let settle: (failure: Error | undefined) => void;
  const stopped = new Promise<void>(
    (resolve, reject) => (settle = (failure) => (failure ? reject(failure) : resolve())),
  );
  stopped.catch(() => undefined); // the caller need not be waiting yet
  let stopping: Promise<void> | undefined;
  const stop = (failure?: Error): Promise<void> =>
    (stopping ??= (async () => {
      unwatch();
      witness.close();
      gate.close();
      if (failure !== undefined) process.current?.transport.abort();
      // A log that has failed never completes its sync, so nothing is drained.
      await process.stop(failure === undefined);
      await commands;
      monitor?.close();
      directory.release();
      settle(failure ?? storageFailure);
    })());
  let storageFailure: Error | undefined;
  const fail = (error: Error): void => void stop((storageFailure ??= error));
  const witness: PeerWitness = new PeerWitness({ access, name, directory, log, onFailure: fail });
  const gate = new SiblingGate({ access, self: described, log });
  const settings = settingsOf(file, node.role, ownNode);

  const report = (): ProcessReport => {
    const { record } = directory;
    const { current, isRunning, suspension } = process;
    const neighbours = current?.transport.neighbours ?? [];
    const inView = process.shape.volatile.map((other, index) => [other, current?.agreement.view[index] ?? 0] as const);
    const seen = new Map(neighbours.map(({ placement, link }) => [placement.name, link.incarnation]));
    const recorded = Object.entries(record?.seen ?? {}).map(
      ([other, { incarnation }]) => [other, incarnation] as const,
    );
    for (const [other, incarnation] of [...inView, ...recorded])
      seen.set(other, Math.max(incarnation, seen.get(other) ?? 0));
    const phase = (): ProcessReport["state"] => {
      if (record === undefined) return "empty";
      if (!record.admitted) return "formatted";
      if (isRunning) return "running";
      return suspension === undefined ? "waiting" : "suspended";
    };
    const awaited = (): readonly string[] => {
      if (current === undefined) return [record?.refusedBy ?? []].flat();
      return current.agreement.isRunning ? [] : awaitedSiblings(current.agreement);
    };
    return {
      name,
      state: phase(),
      suspension,
      usage: usageOf(current?.runtime),
      incarnation: record?.incarnation ?? 0,
      nodeIncarnation: isRunning && current ? nodeIncarnation(current.agreement) : undefined,
      generation: record?.generation,
      build: contract.build,
      awaits: awaited(),
      disconnected: neighbours.filter(({ link }) => !link.isConnected).map(({ placement }) => placement.name),
      refusals: neighbours.flatMap(({ placement, problem }) =>
        problem instanceof RefusedError ? `${name} cannot connect to ${placement.name}: ${problem.message}.` : [],
      ),
      seen: Object.fromEntries(seen),
      isDurable: instances.some((instance) => probeHost({ deployment, parts }, instance).isDurable),
      sharesStateWith: sharersOf(deployment, placements, instances).filter((other) => other !== name),
    };
  };
  const execute = async (command: OperatorCommand): Promise<void> => {
    if (directory.record?.admitted === true || stopping !== undefined) return;
    if (command.kind === "format") await directory.format(command.incarnation, command.generation);
    if (command.kind !== "admit" || directory.record === undefined) return;
    directory.update({ admitted: true });
    await process.run().catch(fail);
  };
  /** Commands run one at a time, and only after the directory has been opened. */
  let commands = Promise.resolve();
  const onCommand = async (connection: Connection, json: unknown): Promise<void> => {
    const command = Object(json) as OperatorCommand & { readonly process?: unknown };
    if ("compares" in command) return gate.answer(connection);
    // Two starting processes ask each other, so this cannot wait for the other commands.
    if (command.process === name && "testimony" in command) {
      witness.answer(connection, command);
      return;
    }
    if (connection.identities?.includes(OPERATOR) === false) refuse(connection, "only an operator may send commands");
    if (command.process !== name) refuse(connection, `the process at that address is ${name}`);
    if (command.kind === "hold") {
      offerHold(connection, onHold);
      return;
    }
    if (
      command.kind === "format" &&
      (!Number.isSafeInteger(command.incarnation) || typeof (command.generation ?? "") !== "string")
    )
      refuse(connection, "the command is malformed");
    const done = commands.then(() => execute(command));
    commands = done.catch(() => undefined);
    await done.catch((error: unknown) => refuse(connection, (error as Error).message));
    connection.writeJson(report());
    connection.end("answered");
  };
  const process: NodeProcess = new NodeProcess({
    parts,
    ...{ directory, deployment, contract, security, name, instances, log, address, placements, onCommand, witness },
    cluster: file.id,
    topology: () => topologyOf(deployment, witness.file),
    startingValues: settings,
    gate: gate.opened,
    stopsTogether: file.roles[node.role]?.stopsTogether,
    maxQueueBytes: described.budgetMiB && described.budgetMiB * 2 ** 20,
    onFailure: fail,
    onSync: (milliseconds) => monitor?.onSync(milliseconds),
  });

  const open = async (): Promise<void> => {
    await process.listen();
    gate.compare([...settings, ...startingValuesOf(deployment, node)], process.shape);
    const monitorAddress = monitorAddressOf(described, options);
    if (monitorAddress !== undefined) monitor = await startMonitor(monitorAddress, security, () => process);
    await directory.open();
    if (directory.record?.admitted === true) await witness.confirm(() => process.run());
    else {
      log(
        `The data directory ${directory.path} is ${directory.record ? "not admitted yet" : "empty"}, so this process does not serve. ` +
          `Run riven admit for a new cluster, or riven admit ${name} after the loss of a disk.`,
      );
    }
  };
  const opened = open();
  commands = opened.catch((error: unknown) => void stop(error as Error));
  await opened.catch(async (error: unknown) => {
    await stop(error as Error);
    throw error;
  });
  unwatch = watchAccess(options, access, log, (changed) => {
    if (siblingDigest(changed, described) !== siblingDigest(file, described))
      throw new Error(`The cluster file has a change that needs a restart of all processes of ${ownNode}.`);
    process.place(placeProcesses(deployment, changed));
    witness.file = changed;
  });
  return {
    get isReady() {
      return process.isRunning;
    },
    stopped,
    stop: () => stop(),
  };
}

/** Lists the processes whose logs must agree with those of `own`, because they share durable replicas or rounds. */
function sharersOf(
  { roles, table }: Deployment,
  placements: readonly Placement[],
  own: readonly DeployedInstance[],
): readonly string[] {
  const groupOf = ({ role, id, component }: DeployedInstance): string | undefined => {
    const components = roles.get(role)?.components ?? [];
    const deployed = components.find(({ name }) => name === component);
    const partitioned = deployed?.coordinates === undefined ? deployed : components[deployed.coordinates];
    if (partitioned === undefined) return undefined;
    const { coordinator, durable, name } = partitioned;
    const replicates = table.roles[role]?.components[name]?.replicates ?? [];
    const isShared = durable.some((field) => coordinator !== undefined || replicates.map(memberOf).includes(field));
    return isShared ? printInstance({ role, id, component: name, partition: 0 }) : undefined;
  };
  const groups = new Set(own.flatMap((instance) => groupOf(instance) ?? []));
  return placements
    .filter(({ instances }) => instances.some((instance) => groups.has(groupOf(instance) ?? "")))
    .map(({ name }) => name);
}
