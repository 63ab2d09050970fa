/** The input of one step of an instance; see step.ts. */
import type { Method } from "../../system/componentObject.ts";
import type { NodeReference } from "../../system/references.ts";
import type { Request } from "../../system/replies.ts";
import type { Cause } from "../../wire/cause.ts";
import type { Message } from "../../wire/message.ts";
import type { Encoded } from "../../wire/codec/block.ts";
import type { EntryPoint, SendPolicy } from "./step.ts";

/**
 * Something that starts an activation: a message, a timer, the start of the node, or a step of a round. Its creator sets
 * the parts that apply, and coordination may replace the method.
 */
export class InstanceEvent {
  from: NodeReference | undefined = undefined;
  /** The encoded payload, if there is a sender. */
  payload: Encoded | undefined = undefined;
  /** The method's argument if there is no payload, or the payload is decoded already. */
  argument: unknown = undefined;
  /** Present if the sender waits for a reply. */
  request: Request | undefined = undefined;
  /** Present if every partition runs the event. Otherwise this instance sends each of its messages whole. */
  sendPolicy: SendPolicy | undefined = undefined;
  cause: Cause | undefined = undefined;

  constructor(
    readonly entry: EntryPoint,
    public method: Method,
  ) {}

  /** Takes the payload of a message. A decoded one moves here, because the handler may change it, and run again. */
  setPayload(message: Message): void {
    const { decoded } = message;
    this.payload = decoded === undefined ? message : undefined;
    this.argument = decoded;
    message.decoded = undefined;
  }
}
