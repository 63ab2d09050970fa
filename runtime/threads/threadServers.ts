/** The main thread's end of a system on threads. It carries the messages of all clients, and answers the ports. */
import { clearInterval, clearTimeout, setInterval, setTimeout } from "node:timers";
import { DRAIN_MILLISECONDS } from "../system/lifetime.ts";
import type { PortCalls } from "../host/interfaces/asyncPart.ts";
import type { ApplicationPort } from "../system/applicationPort.ts";
import { roleSchemaOf } from "../schema/roleSchema.ts";
import { serverInstances } from "../system/targets.ts";
import type { ChangeWatch } from "../state/constants/changeWatch.ts";
import type { Message } from "../wire/message.ts";
import { requireStack } from "../wire/requireStack.ts";
import { isResumption } from "../wire/reservedHandlers.ts";
import type { ClientTransport } from "../client/clientRuntime.ts";
import type { Servers, ServersOptions } from "../embedded/embeddedSystem.ts";
import { LIMIT_BYTES, MESSAGE_BYTES, RECHECK_MILLISECONDS, type Backlogs } from "./backlogs.ts";
import type { CauseTable } from "./causeTable.ts";
import { ThreadLinks } from "./threadLinks.ts";
import type { Workers } from "./workers.ts";
import { takeMessages } from "../wire/arrival.ts";
import { afterMicrotasks, nextTurn } from "../wire/asyncContext.ts";

type OnAdmitted = (message: Message) => void;

/** A producer that fills a batch of this size posts it at once, so that the backlogs show it, and workers can begin. */
const BATCH_BYTES = LIMIT_BYTES / 64;

/** The longest wait for the workers to close their logs. Kubernetes allows thirty seconds, of which a drain takes twenty. */
const STOP_MILLISECONDS = 5000;
const EXIT_RECHECK_MILLISECONDS = 20;

export class ThreadServers implements Servers {
  readonly #options: ServersOptions;
  readonly #workers: Workers;
  readonly #backlogs: Backlogs;
  readonly #causes: CauseTable | undefined;
  readonly #watch: ChangeWatch;
  readonly #links: ThreadLinks;
  readonly #ports: PortCalls | undefined;
  /** By the number of an instance. */
  readonly #isPort: readonly boolean[];
  /** The messages that wait for room, in their order. */
  readonly #withheld = new Map<Message, OnAdmitted>();
  /** Defined while messages have to wait. */
  #recheck: NodeJS.Timeout | undefined;
  #isFlushDue = false;
  /** `watched` means that the workers may have had work since they last prepared for the end of the process. */
  #exit: "prepared" | "watched" | "stopped" = "prepared";

  constructor(
    options: ServersOptions,
    workers: Workers,
    backlogs: Backlogs,
    causes: CauseTable | undefined,
    watch: ChangeWatch,
    application: ApplicationPort | undefined,
  ) {
    const { deployment, openPorts, log } = options;
    const thread = workers.ports.length - 1;
    this.#options = options;
    this.#workers = workers;
    this.#backlogs = backlogs;
    this.#causes = causes;
    this.#watch = watch;
    const instances = serverInstances(deployment);
    this.#ports = openPorts?.({ deployment, instances, log, application, send: (reply) => this.#append(reply) });
    this.#isPort = deployment.instances.map(({ role }) => roleSchemaOf(deployment.schema, role)?.isPort === true);
    this.#links = new ThreadLinks({
      deployment,
      thread,
      ports: workers.ports,
      backlogs,
      causes,
      onBatch: (batch, bytes, sender) => {
        workers.receiveReports(sender);
        if (this.#failAfterChange()) return;
        this.#receive(takeMessages(batch));
        // The workers may send more once the application has reacted to these messages.
        nextTurn(() => backlogs.discharge(thread, bytes));
      },
    });
    // The workers decide whether the process stays alive.
    for (const port of workers.ports) port?.unref();
    this.#watchExit();
  }

  createTransport(onAdmitted: OnAdmitted): ClientTransport {
    return {
      carriesAttachments: true,
      send: (messages) => {
        for (const message of messages) this.#send(message, onAdmitted);
      },
      withdraw: (message) => this.#withheld.delete(message),
      flush: () => this.#flush(),
      close: () => {
        this.#flush();
        return Promise.resolve();
      },
    };
  }

  onBusy(isBusy: boolean): void {
    if (isBusy) this.#workers.hold();
    else this.#workers.release();
    this.#watchExit();
  }

  async finish(): Promise<void> {
    const end = performance.now() + DRAIN_MILLISECONDS;
    const drain = async (): Promise<void> => {
      do await this.#workers.command("finish");
      while (this.#hasMessages && performance.now() < end);
    };
    await within(DRAIN_MILLISECONDS, drain());
    await new Promise<void>(nextTurn); // the clients receive the last replies
  }

  async stop(): Promise<void> {
    const { deployment, log } = this.#options;
    clearInterval(this.#recheck);
    this.ignoreExit();
    const close = async (): Promise<void> => {
      await this.#workers.command("settle");
      const dropsWork = (await this.#workers.command("stop")).includes(true);
      if (dropsWork) log(`${deployment.system.name} has stopped, and has cancelled its pending timers and requests.`);
    };
    // Ending a thread at any point is like a crash, which loses no acknowledged write.
    if (!(await within(STOP_MILLISECONDS, close()))) {
      const ended = `A thread of ${deployment.system.name} did not stop in time, and was ended.`;
      log([ended, ...this.#workers.describeStuck()].join(" "));
    }
    await Promise.all([this.#workers.terminate(), this.#ports?.close()]);
    this.#causes?.close();
  }

  /** Must be called before the workers are ended. */
  ignoreExit(): void {
    this.#exit = "stopped";
    process.off("beforeExit", this.#prepareExit);
  }

  get #hasMessages(): boolean {
    return this.#withheld.size > 0 || this.#links.unflushedBytes > 0 || !this.#backlogs.isEmpty;
  }

  #watchExit(): void {
    if (this.#exit !== "prepared") return;
    this.#exit = "watched";
    process.once("beforeExit", this.#prepareExit);
  }

  /** As with the plain class, the process ends only after the timers that handlers have set. */
  readonly #prepareExit = (): void => {
    this.#exit = "prepared";
    const onAnswers = (areUnfinished: readonly boolean[]): void => {
      if (!areUnfinished.includes(true) && this.#backlogs.isEmpty) return;
      setTimeout(() => this.#watchExit(), EXIT_RECHECK_MILLISECONDS);
    };
    this.#workers.command("prepareExit").then(onAnswers, () => undefined);
  };

  /**
   * Delivers replies and the calls of ports in their order. A caller that subscribes after `await game.join(room)` must
   * get the next event, so its continuation runs first.
   */
  #receive(messages: readonly Message[], start = 0): void {
    const ports = this.#ports;
    if (ports === undefined) return this.#options.toClients(messages);
    const isForPort = (index: number): boolean =>
      index < messages.length && this.#isPort[(messages[index] as Message).destination.number] === true;
    let next = start;
    for (; isForPort(next); next++) this.#callPort(ports, messages[next] as Message);
    let end = next;
    while (end < messages.length && !isForPort(end)) end++;
    if (end > next) this.#options.toClients(messages.slice(next, end));
    if (end < messages.length) afterMicrotasks(() => this.#receive(messages, end));
  }

  #callPort(ports: PortCalls, message: Message): void {
    const { from, ask: { component = 0, partition = 0 } = {} } = message;
    const asker = this.#options.deployment.roles.get(from.role)?.instances.get(from.id)?.[component]?.[partition];
    if (asker !== undefined) ports.call(asker, message);
  }

  /** A reply never waits, because the overloaded worker may hold its messages until that very reply arrives. */
  #send(message: Message, onAdmitted: OnAdmitted): void {
    const mustWait = this.#recheck !== undefined && !isResumption(message.handler);
    if (mustWait) return void this.#withheld.set(message, onAdmitted);
    // This runs on the stack of the application.
    if (this.#links.unflushedBytes + message.size + MESSAGE_BYTES > BATCH_BYTES) requireStack();
    this.#links.append(message);
    onAdmitted(message);
    if (this.#links.unflushedBytes > BATCH_BYTES) this.#flush();
  }

  /** Sends the reply of a port, which has no client whose turn would end with a flush. */
  #append(reply: Message): void {
    this.#links.append(reply);
    if (this.#isFlushDue) return;
    this.#isFlushDue = true;
    nextTurn(() => {
      this.#isFlushDue = false;
      this.#flush();
    });
  }

  /** Ends the threads if the application has changed a class or a constant, and returns whether it has. */
  #failAfterChange(): boolean {
    const change = this.#watch.look();
    if (change !== undefined) this.#workers.fail(change.message);
    return change !== undefined;
  }

  #flush(): void {
    if (this.#links.unflushedBytes > 0 && this.#failAfterChange()) return;
    if (this.#links.flush() === 0 || !this.#backlogs.isOverloaded) return;
    this.#recheck ??= setInterval(() => this.#admitWithheld(), RECHECK_MILLISECONDS).unref();
  }

  #admitWithheld(): void {
    for (const [message, onAdmitted] of this.#withheld) {
      if (this.#links.unflushedBytes === 0 && this.#backlogs.isOverloaded) return;
      this.#withheld.delete(message);
      this.#links.append(message);
      onAdmitted(message);
      if (this.#links.unflushedBytes > BATCH_BYTES) this.#links.flush();
    }
    this.#links.flush();
    if (this.#backlogs.isOverloaded) return;
    clearInterval(this.#recheck);
    this.#recheck = undefined;
  }
}

/** Returns false if the time passes first. A failure of the threads ends the wait, and reaches the clients by itself. */
function within(milliseconds: number, work: Promise<void>): Promise<boolean> {
  return new Promise((resolve) => {
    const timer = setTimeout(() => resolve(false), milliseconds);
    const end = (): void => {
      clearTimeout(timer);
      resolve(true);
    };
    work.then(end, end);
  });
}
