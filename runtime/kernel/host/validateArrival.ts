/**
 * Decides whether a message from a client's process may reach its handler. For `@On() put(m: { key: string })`,
 * partitioned by `m.key`, it refuses `{ key: 7 }`, and also `{ key: "a" }` at a partition that does not own "a".
 */
import { encodedOf } from "../wire/codec/block.ts";
import type { Deployment } from "../system/deployment.ts";
import { findSizeProblem } from "../system/senderRules.ts";
import type { DeployedInstance } from "../wire/address.ts";
import { partitionOfMessage } from "../routing/partitionOf.ts";
import { roleSchemaOf } from "../schema/inputRules.ts";
import type { Incoming } from "../wire/message.ts";
import { offerDecoded } from "../wire/codec/payloadDecoder.ts";
import { FENCE, resumptionOf } from "../wire/reservedHandlers.ts";
import { followPath } from "../routing/fieldPaths.ts";

/**
 * Repeats the sender's checks on a message from an external role in another process. The routing is checked too: a key
 * that reaches two partitions breaks a rewrite as surely as a value of the wrong type.
 *
 * @returns undefined when the instance accepts the message.
 */
export function findArrivalProblem(
  { roles, schema }: Deployment,
  instance: DeployedInstance,
  { handler: name, from, payload }: Incoming,
): string | undefined {
  const role = roles.get(instance.role);
  const handler = role?.handlers.get(name);
  if (resumptionOf(name)?.kind === "reply") return undefined; // the request that waits for it validates it
  if (name === FENCE) return undefined;
  // A timer may have the name of another role's message.
  if (handler === undefined) return roleSchemaOf(schema, instance.role) && "the role has no such message handler";
  // The transport admits forwards, which carry the original sender, only from the node's own components.
  const excess = findSizeProblem(payload, handler.internal ? "forward" : "external");
  if (excess !== undefined) return excess;
  const read = handler.input?.read(from.role, encodedOf(payload));
  if (read === undefined || read.problem !== undefined) return read?.problem;
  offerDecoded(payload, read.payload);
  const { variant } = handler;
  if (variant !== undefined && followPath(read.payload, variant.path) !== variant.value)
    return "it is of another variant";
  const partitions = role?.instances.get(instance.id)?.[handler.component] ?? [];
  if (handler.rotates === true && partitions.includes(instance)) return undefined;
  const { key } = handler;
  const isKeyed = partitions.length > 1 && key !== undefined;
  const partition = isKeyed ? partitionOfMessage(key, read.payload, from, partitions.length) : 0;
  return partitions[partition] === instance ? undefined : "the routing table sends it to another instance";
}
