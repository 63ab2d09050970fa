/**
 * Passes the calls of a hosted service's top-level sinks to the application. A thread has one copy of each sink, but may
 * have several partitions and a coordinator, so each call goes through the host whose code is running.
 */
import { redirectSink, unlistedSink } from "../../../decorators/sink.ts";
import type { ServiceHost } from "../../host/interfaces/servicePart.ts";
import { findConstant } from "../../state/constants/moduleConstant.ts";
import { EMITTER } from "../../system/applicationPort.ts";
import type { Callbacks } from "./callbacks.ts";

interface Sender {
  readonly host: ServiceHost;
  readonly standIns: readonly object[];
}

/** Only a worker has sinks to redirect, and it runs one service. */
const senders: Sender[] = [];
let constructing: Sender | undefined;

/** Returns a function that runs a constructor of the host, whose outbox is not open yet. */
export function shareSinks(host: ServiceHost, callbacks: Callbacks): (construct: () => object) => object {
  const { sinks } = host.deployment;
  if (sinks.length === 0) return (construct) => construct();
  // The wrapper copies the views of the state, and runs none of the author's code.
  const sender = { host, standIns: sinks.map((_, index) => unlistedSink(callbacks.sinkAt(EMITTER + 1 + index))) };
  if (senders.push(sender) === 1) {
    const running = (): Sender => constructing ?? senders.find((candidate) => candidate.host.outbox.isOpen) ?? sender;
    for (const [index, sink] of sinks.entries())
      for (const variable of [sink, ...(sink.copies ?? [])])
        redirectSink((variable.value ?? findConstant(variable).value) as object, () => running().standIns[index]);
  }
  return (construct) => {
    constructing = sender;
    try {
      return construct();
    } finally {
      constructing = undefined;
    }
  };
}
