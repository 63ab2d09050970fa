/** Both ends of a link between siblings, without a connection. */
import { LENGTH_BYTES } from "../../../runtime/batches/batchFormat.ts";
import { numberingOf, type Numbering } from "../../../runtime/batches/numbering.ts";
import { PeerAddresses, type Peer } from "../../../runtime/batches/peerAddresses.ts";
import { ReceivedBatch, type BatchSource } from "../../../runtime/batches/receivedBatch.ts";
import { deploy } from "../../../runtime/system/deploy.ts";
import { unlistedInstance, type DeployedInstance } from "../../../runtime/wire/address.ts";
import { ByteBlock } from "../../../runtime/wire/codec/block.ts";
import { createMessage, type Message, type MessageParts } from "../../../runtime/wire/message.ts";
import { banking, rewrittenBanking } from "../host/banking.ts";

export const deployment = deploy(banking, { rewritten: rewrittenBanking, open: ["Customer"] });
export const [main, clerk] = deployment.instances as readonly [DeployedInstance, DeployedInstance];
/** The receiver hosts every instance and every client. */
export const numbering = numberingOf(deployment, [...deployment.instances, customer("any")]);

export function customer(id: string): DeployedInstance {
  return unlistedInstance("Customer", id);
}

export function messageWith(parts: Partial<MessageParts>): Message {
  return createMessage({ destination: clerk, handler: "confirm", from: main.node, payload: Buffer.alloc(0), ...parts });
}

/** Throws for a malformed batch. */
export class BatchReader {
  readonly messages: Message[] = [];
  readonly #source: BatchSource;

  readonly #takesBursts: boolean;

  constructor(causes?: Numbering["causes"], takesBursts = false) {
    this.#takesBursts = takesBursts;
    const peer: Peer = { name: "main", instances: [main], kind: "sibling" };
    const onMalformed = (error: Error): never => {
      throw error;
    };
    this.#source = { peer, addresses: new PeerAddresses(numbering, peer), causes, hasEnded: false, onMalformed };
  }

  /** Returns the number of messages that the frame announces. */
  read(frame: Uint8Array): number {
    const batch = new ReceivedBatch(this.#source, new ByteBlock(frame), LENGTH_BYTES, frame.length, () => undefined);
    const { size } = batch;
    for (let message = batch.next(); message !== undefined; message = batch.next()) {
      this.messages.push(message.extend());
      while (this.#takesBursts && batch.peek(message)) {
        this.messages.push(message.extend());
        batch.skip();
      }
    }
    batch.finish();
    return size;
  }
}
