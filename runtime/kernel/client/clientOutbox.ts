/**
 * Decides whether an application's message may leave, and to which instance. It needs no activation, because it has
 * nothing to undo. For the handler `@Ask() increment(m: { name: string })`, partitioned by `name`:
 *
 *     await client.ask(Counters, "counters", "increment", { name: "a" });    // goes to the partition that owns "a"
 *     await client.ask(Counters, "counters", "increment", JSON.parse("{}")); // not sent, because `name` is missing
 */
import type { Encoded } from "../wire/codec/block.ts";
import { printRejection } from "../schema/inputRules.ts";
import { type DeployedHandler, type Deployment, receives } from "../system/deployment.ts";
import { References, sendToOutbox, type Sender, type ReferencedNode } from "../system/references.ts";
import { findVariantProblem, Router } from "../system/router.ts";
import { printLogical, type DeployedInstance, type LogicalAddress } from "../wire/address.ts";
import { PayloadTooLarge } from "../wire/codec/payloadError.ts";

/** A message that is ready to leave. */
export interface Routed {
  readonly destination: DeployedInstance;
  /** For a message with variants, the handler of the payload's variant. */
  readonly handler: DeployedHandler;
  /** Valid until the next message is encoded. */
  readonly encoded: Encoded;
}

export class ClientOutbox implements Sender {
  readonly #deployment: Deployment;
  readonly #self: DeployedInstance;
  readonly #references: References;
  readonly #router: Router;

  constructor(deployment: Deployment, self: DeployedInstance) {
    this.#deployment = deployment;
    this.#self = self;
    this.#references = new References(deployment, self.node, this);
    this.#router = new Router(self);
  }

  /** Returns the message, or the reason why it cannot be sent. */
  route(to: LogicalAddress, message: string, payload: unknown): Routed | string {
    const role = this.#deployment.roles.get(to.role);
    if (role?.external !== false) return `the system has no role ${to.role} that clients can send to`;
    const reference = this.#references.find(to);
    if (reference === undefined) return `there is no such node; there are ${role.nodes.map(({ id }) => id).join(", ")}`;
    if (!receives(role, message)) return `${to.role} has no such message handler`;
    try {
      // The reference chooses the variant, and returns the result of `send`.
      return sendToOutbox(reference, message, payload) as Routed | string;
    } catch (error) {
      if (error instanceof PayloadTooLarge) return `its payload is too large: ${error.message}`;
      return `the message cannot be sent: ${error instanceof Error ? error.message : String(error)}`;
    }
  }

  send(target: ReferencedNode, handler: DeployedHandler, written: unknown): Routed | string {
    const { input, codec } = handler;
    const { external } = this.#deployment.rules;
    const result = input?.write(this.#self.role, written, external) ?? {
      encoded: codec.write(written, external),
      payload: written,
    };
    if (result.problem !== undefined) return this.#reject(target, handler, result.problem);
    // A getter may give another result each time, and the route must fit the result that was encoded.
    const { encoded, payload: sent } = result;
    const problem = findVariantProblem(handler, sent);
    if (problem !== undefined) return this.#reject(target, handler, problem);
    const destination = this.#router.destinationOf(target, handler, sent, this.#self.node);
    return destination === undefined ? `there is no ${printLogical(target)}` : { destination, handler, encoded };
  }

  #reject({ role }: ReferencedNode, { message }: DeployedHandler, problem: string): string {
    return printRejection(printLogical(this.#self), role, message, problem);
  }
}
