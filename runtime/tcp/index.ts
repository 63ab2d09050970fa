/** The entry file for a bundle's server, which would evaluate the code of all other commands through `runtime/index.ts`. */
export { isFarBehind } from "../embedded/logStream.ts";
export type { Parts } from "../host/interfaces/parts.ts";
export { PREPARED_FILE } from "../parts/durable/storage/processFile.ts";
export { takeThread } from "../state/owner.ts";
export type { Program } from "../system/membership.ts";
export { CLUSTER_FILE, requireProcess, type ClusterFile } from "./cluster/clusterFile.ts";
export { siblingDigest } from "./cluster/siblings.ts";
export { standBy } from "./process/standBy.ts";
export { jsonLog, startNode, type StartNodeOptions } from "./process/startNode.ts";
export { openAccess } from "./transport/clusterAccess.ts";
export type { Connection } from "./transport/connection.ts";
