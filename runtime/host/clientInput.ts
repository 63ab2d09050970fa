/**
 * Decides whether a message from a client's process may reach its handler. For `@On() put(m: { key: string })`,
 * partitioned by `m.key`, it refuses `{ key: 7 }`, and also `{ key: "a" }` at a partition that does not own "a".
 */
import { followPath } from "../wire/routing/fieldPaths.ts";
import { partitionOfMessage } from "../wire/routing/partitionOf.ts";
import { roleSchemaOf } from "../schema/roleSchema.ts";
import type { DeployedHandler, DeployedRole, Deployment } from "../system/deployment.ts";
import { findSizeProblem } from "../system/senderRules.ts";
import type { DeployedInstance } from "../wire/address.ts";
import type { Message } from "../wire/message.ts";
import { FENCE, resumptionOf } from "../wire/reservedHandlers.ts";

/**
 * Repeats the sender's checks on a message from an external role in another process. The routing is checked too: a key
 * that reaches two partitions breaks a rewrite as surely as a value of the wrong type.
 */
export class ClientInput {
  readonly #instance: DeployedInstance;
  readonly #handlers: DeployedRole["handlers"];
  /** The instances of the node, by component and partition. */
  readonly #components: readonly (readonly DeployedInstance[])[];
  readonly #hasSchema: boolean;
  /** The handler of the latest message, which most messages repeat. */
  #latest: DeployedHandler | undefined;
  readonly #freezesPayloads: boolean;

  constructor({ schema }: Deployment, role: DeployedRole, instance: DeployedInstance, freezesPayloads: boolean) {
    this.#freezesPayloads = freezesPayloads;
    this.#instance = instance;
    this.#handlers = role.handlers;
    this.#components = role.instances.get(instance.id) ?? [];
    this.#hasSchema = roleSchemaOf(schema, role.name) !== undefined;
  }

  /** Returns undefined if the instance accepts the message, which then holds its decoded payload. */
  findProblem(message: Message): string | undefined {
    if (this.#latest?.name !== message.handler) this.#latest = this.#handlers.get(message.handler);
    const handler = this.#latest;
    if (handler === undefined) return this.#findNameProblem(message.handler);
    // The link admits forwards, which carry the original sender, only from the node's own components.
    const excess = findSizeProblem(message.size, handler.internal ? "forward" : "external");
    if (excess !== undefined) return excess;
    const read = handler.input?.read(message.from.role, message, this.#freezesPayloads);
    if (read === undefined || read.problem !== undefined) return read?.problem;
    message.decoded = read.payload;
    return this.#findRouteProblem(handler, message);
  }

  #findNameProblem(name: string): string | undefined {
    // The request that waits for a reply validates it.
    if (name === FENCE || resumptionOf(name)?.kind === "reply") return undefined;
    // A timer may have the name of another role's message.
    return this.#hasSchema ? "the role has no such message handler" : undefined;
  }

  #findRouteProblem({ variant, component, key, rotates }: DeployedHandler, message: Message): string | undefined {
    const { decoded, from } = message;
    if (variant !== undefined && followPath(decoded, variant.path) !== variant.value) return "it is of another variant";
    const partitions = this.#components[component] ?? [];
    if (rotates === true && partitions.includes(this.#instance)) return undefined;
    const isKeyed = partitions.length > 1 && key !== undefined;
    const partition = isKeyed ? partitionOfMessage(key, decoded, from, partitions.length) : 0;
    return partitions[partition] === this.#instance ? undefined : "the routing table sends it to another instance";
  }
}
