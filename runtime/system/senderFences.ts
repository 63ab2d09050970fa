/** The interface through which hosts and clients send to a node with a coordinator. */
import type { DeployedInstance } from "../wire/address.ts";
import type { Message } from "../wire/message.ts";
import type { Transport } from "../wire/transport.ts";
import type { Log } from "../wire/log.ts";
import type { Deployment } from "./deployment.ts";

/** Keeps the order of the messages that the instances of one process send to a node with a coordinator. */
export interface SenderFences {
  /** The weight, in bytes, of the messages that wait for a receiver which makes progress. */
  readonly held: number;
  /** Sends the messages that may leave now. {@link flush} sends the others. */
  send(sender: DeployedInstance, messages: readonly Message[]): void;
  /** Removes a message that still waits. Returns false if it does not. */
  withdraw(message: Message): boolean;
  /** Must see every arrival. Returns true for a returning fence, which no host handles. */
  receive(message: Message): boolean;
  /** Must be called when the link to these instances is reset, before anything is sent on the next one. */
  forget(instances: readonly DeployedInstance[]): void;
  /** Must be called at the end of every turn, before the transport flushes. */
  flush(): void;
  stop(): void;
}

export interface FencesOptions {
  readonly deployment: Deployment;
  readonly transport: Pick<Transport, "send" | "isDisconnected" | "wouldHold">;
  /** Schedules a turn. */
  readonly wake: () => void;
  readonly log: Log;
  readonly onDrop: (sender: DeployedInstance, message: Message, reason: string) => void;
}
