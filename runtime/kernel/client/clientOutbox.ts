/**
 * Decides whether an application's message may leave, and to which instance. It needs no activation, because it has
 * nothing to undo. For the handler `@Ask() increment(m: { name: string })`, partitioned by `name`:
 *
 *     await client.ask(Counters, "counters", "increment", { name: "a" });    // goes to the partition that owns "a"
 *     await client.ask(Counters, "counters", "increment", JSON.parse("{}")); // not sent, because `name` is missing
 */
import { encodedOf } from "../wire/codec/block.ts";
import { printRejection } from "../schema/inputRules.ts";
import { type DeployedHandler, type Deployment, receives } from "../system/deployment.ts";
import { References, sendToOutbox, type Outbox, type ReferencedNode } from "../system/references.ts";
import { findVariantProblem, Router } from "../system/router.ts";
import { printLogical, type DeployedInstance, type LogicalAddress } from "../wire/address.ts";
import { encodePayload } from "../wire/codec/payloadEncoder.ts";
import { PayloadTooLarge } from "../wire/codec/payloadError.ts";

/** A message that is ready to leave. */
export interface Routed {
  readonly destination: DeployedInstance;
  /** For a message with variants, the handler of the payload's variant. */
  readonly handler: DeployedHandler;
  readonly payload: Uint8Array;
}

export class ClientOutbox implements Outbox {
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
    const { input, shapes } = handler;
    const payload = encodePayload(written, shapes.writing, this.#deployment.rules.external);
    const read = input?.read(this.#self.role, encodedOf(payload));
    // A getter may give another result each time, and the route must fit the result that was encoded.
    const sent = read !== undefined && "payload" in read ? read.payload : written;
    const problem = read?.problem ?? findVariantProblem(handler, sent);
    if (problem !== undefined) return printRejection(printLogical(this.#self), target.role, handler.message, problem);
    const destination = this.#router.destinationOf(target, handler, sent, this.#self.node);
    return destination === undefined ? `there is no ${printLogical(target)}` : { destination, handler, payload };
  }
}
