/** A client's view of its cluster, which follows the cluster file and the servers. */
import type { Deployment } from "../../system/deployment.ts";
import type { Program } from "../../system/membership.ts";
import type { LogicalAddress } from "../../wire/address.ts";
import {
  checkClusterFile,
  nodeOfProcess,
  placeProcesses,
  requireProcess,
  type ClusterFile,
  type Placement,
} from "../cluster/clusterFile.ts";
import { findLayoutDifference } from "../cluster/compatibility.ts";
import { contractOf, type Contract } from "../cluster/contract.ts";
import { placementOfNode } from "../cluster/siblings.ts";
import { deployClients, withTopology } from "../cluster/topology.ts";
import type { Hello } from "../transport/handshake.ts";

export interface ClientView {
  readonly program: Program;
  readonly addresses: readonly LogicalAddress[];
  readonly file: ClusterFile;
  /** The same object in consecutive views that differ only in their placement. */
  readonly deployment: Deployment;
  readonly contract: Contract;
  readonly placements: readonly Placement[];
}

/** @throws Error when the file does not fit the program. */
export function createView(
  { program, addresses }: Pick<ClientView, "program" | "addresses">,
  file: ClusterFile,
  numbered?: readonly string[],
): ClientView {
  const deployment = deployClients(program, file, addresses, numbered);
  const placements = placeProcesses(deployment, file);
  return { program, addresses, file, deployment, placements, contract: contractOf(deployment, "") };
}

/** @throws Error when the file does not fit the program. */
export function viewOfFile(view: ClientView, file: ClusterFile): ClientView {
  if (file.id !== view.file.id) throw new Error("The cluster file describes another cluster now.");
  if (membersOf(file) !== membersOf(view.file)) return createView(view, file);
  return { ...view, file, placements: placeProcesses(view.deployment, file) };
}

function membersOf({ rewritten, roles, clients, processes }: ClusterFile): string {
  const nodes = Object.values(roles).map((role) => role.nodes);
  return JSON.stringify([rewritten, nodes, clients, processes.flatMap(({ instances }) => instances).sort()]);
}

/** Returns the view that fits a server's answer, unless the present one does or none can. */
export function viewOfServer(view: ClientView, dialled: string, { topology, contract }: Hello): ClientView | undefined {
  if (topology === undefined) return undefined;
  const fits = (candidate: ClientView): boolean =>
    candidate.file.rewritten === topology.rewritten && findLayoutDifference(candidate.contract, contract) === undefined;
  try {
    if (!fits(view))
      return [createView(view, withTopology(view.file, topology, dialled), topology.instances)].find(fits);
    // A server may not have seen the latest placement of other nodes.
    const node = nodeOfProcess(requireProcess(view.file, dialled));
    if (placementOfNode(topology, node) === placementOfNode(view.file, node)) return undefined;
    const moved = withTopology(view.file, topology, dialled).processes.filter(
      (process) => nodeOfProcess(process) === node,
    );
    const others = view.file.processes.filter((process) => nodeOfProcess(process) !== node);
    return viewOfFile(view, checkClusterFile({ ...view.file, processes: [...others, ...moved] }, `of ${dialled}`));
  } catch {
    return undefined; // the handshake goes on to name the difference
  }
}
