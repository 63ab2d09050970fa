import {
  type Acknowledgement,
  decodePayload,
  type DeployedInstance,
  type Incoming,
  printInstance,
  printPayload,
  describeMessage,
} from "../../../runtime/index.ts";
import { nameOf, type PendingTimer } from "../host/simulatedClock.ts";

/** An event at one instance. */
export type Input =
  | { readonly kind: "arrival"; readonly message: Incoming }
  | { readonly kind: "acknowledgement"; readonly acknowledgement: Acknowledgement }
  /** A client issues its next operation. */
  | { readonly kind: "request" }
  /** A repeated timer fires. */
  | { readonly kind: "fire"; readonly handler: string }
  | { readonly kind: "expire"; readonly timer: PendingTimer }
  /** A sync completes, and makes `records` more records stable. */
  | { readonly kind: "sync"; readonly records: number }
  /** The process crashes and restarts immediately. `survivors` unsynced records survive. */
  | { readonly kind: "crash"; readonly survivors: number };

/** `Leader/leader-1#main.0 handles propose({ id: "b1" }) from Client/client-1` */
export function printInput(input: Input, at: DeployedInstance): string {
  const name = printInstance(at);
  switch (input.kind) {
    case "arrival": {
      const { handler, payload, from } = input.message;
      return `${name} handles ${handler}(${printPayload(decodePayload(payload))}) from ${from.role}/${from.id}`;
    }
    case "acknowledgement":
      if (input.acknowledgement.watermark !== undefined)
        return `${name} receives a watermark (${String(input.acknowledgement.watermark)})`;
      return `${name} receives an acknowledgement of its forwards up to ${String(input.acknowledgement.sequence)}`;
    case "request":
      return `${name} issues its next operation`;
    case "fire":
      return `${name} fires ${input.handler}`;
    case "expire":
      return `${name} expires ${nameOf(input.timer)}`;
    case "sync":
      return `${name} has ${String(input.records)} more records on stable storage`;
    case "crash":
      return `${name} crashes and restarts; ${String(input.survivors)} unsynced records survive`;
  }
}

/** Returns a text that is equal exactly for equal inputs. */
export function describeInput(input: Input): string {
  return input.kind === "arrival" ? describeMessage(input.message) : JSON.stringify(input);
}
