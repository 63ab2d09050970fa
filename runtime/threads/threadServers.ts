/** The main thread's end of a system on threads. It carries the messages of all clients, and answers the ports. */
import type { PortCalls } from "../host/interfaces/asyncPart.ts";
import type { ApplicationPort } from "../system/applicationPort.ts";
import { serverInstances } from "../system/targets.ts";
import type { Message } from "../wire/message.ts";
import { isResumption } from "../wire/reservedHandlers.ts";
import type { ClientTransport } from "../client/clientRuntime.ts";
import type { Servers, ServersOptions } from "../embedded/embeddedSystem.ts";
import type { Backlogs } from "./backlogs.ts";
import type { CauseTable } from "./causeTable.ts";
import { deliveryOf } from "./delivery.ts";
import { Shutdown } from "./shutdown.ts";
import { ThreadLinks } from "./threadLinks.ts";
import { Throttle } from "./throttle.ts";
import { WholeTurns } from "./wholeTurns.ts";
import type { Workers } from "./workers.ts";
import { takeMessages } from "../wire/arrival.ts";
import { nextTurn } from "../wire/asyncContext.ts";

export class ThreadServers implements Servers {
  readonly workers: Workers;
  readonly shutdown: Shutdown;
  readonly #causes: CauseTable | undefined;
  readonly #links: ThreadLinks;
  readonly #ports: PortCalls | undefined;
  readonly #throttle: Throttle<Message>;
  #isFlushDue = false;

  constructor(
    options: ServersOptions,
    workers: Workers,
    backlogs: Backlogs,
    causes: CauseTable | undefined,
    application: ApplicationPort | undefined,
  ) {
    const { deployment, openPorts, log } = options;
    const thread = workers.ports.length - 1;
    this.workers = workers;
    this.#causes = causes;
    const instances = serverInstances(deployment);
    this.#ports = openPorts?.({ deployment, instances, log, application, send: (reply) => this.#append(reply) });
    const deliver = deliveryOf(options, this.#ports);
    const turns = new WholeTurns<Message>(backlogs, (messages, sender) => {
      workers.receiveReports(sender);
      if (workers.checkCode()) deliver(messages);
    });
    this.#links = new ThreadLinks({
      deployment,
      thread,
      ports: workers.ports,
      backlogs,
      causes,
      onBatch: (batch, bytes, sender, endsTurn) =>
        turns.push(sender, takeMessages(batch), bytes, endsTurn || this.#ports === undefined),
    });
    this.#throttle = new Throttle(this.#links.frames, backlogs, workers.checkCode);
    this.shutdown = new Shutdown(workers, this.#throttle, log);
  }

  createTransport(onAdmitted: (message: Message) => void): ClientTransport {
    const throttle = this.#throttle;
    const append = (message: Message): void => {
      this.#links.append(message);
      onAdmitted(message);
    };
    return {
      carriesAttachments: true,
      send: (messages) => {
        for (const message of messages) throttle.send(message, append, !isResumption(message.handler));
      },
      withdraw: (message) => throttle.withdraw(message),
      flush: () => throttle.flush(),
      close: () => (throttle.flush(), Promise.resolve()),
    };
  }

  onBusy(isBusy: boolean): void {
    this.shutdown.onBusy(isBusy);
  }

  finish(): Promise<void> {
    return this.shutdown.finish();
  }

  async stop(): Promise<void> {
    this.#throttle.stop();
    await this.shutdown.stop();
    await this.#ports?.close();
    this.#causes?.close();
  }

  /** Sends the reply of a port, which has no client whose turn would end with a flush. */
  #append(reply: Message): void {
    this.#links.append(reply);
    if (this.#isFlushDue) return;
    this.#isFlushDue = true;
    nextTurn(() => {
      this.#isFlushDue = false;
      this.#throttle.flush();
    });
  }
}
