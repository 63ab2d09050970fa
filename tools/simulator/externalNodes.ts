/** Runs the external nodes of a simulation, and records the history that they observe. */
import { type Choose, type DeployedInstance, type Message, OutcomeUnknown, resumptionOf } from "../../runtime/index.ts";
import { total } from "../collections.ts";
import { type ExternalStep, type LogicalMessage, type OperationCounts, type Step, eventOf } from "./trace/run.ts";
import type { SimulatedClient } from "./simulatedClient.ts";
import type { Command } from "./simulatedCluster.ts";

export interface ExternalNodesOptions {
  readonly clients: readonly SimulatedClient[];
  readonly perform: (instance: DeployedInstance, handler: string, command: Command) => Step;
  /** Transmits messages, and returns their logical counterparts. */
  readonly send: (sent: readonly Message[], origin: DeployedInstance) => readonly LogicalMessage[];
  readonly choose: Choose;
  /** Returns the number of the current step. */
  readonly now: () => number;
  readonly onProblem: (problem: string) => void;
}

export class ExternalNodes {
  /** In real-time order. */
  readonly history: ExternalStep[] = [];
  /** See `SimulatedRun.firedAtDrivers`. */
  readonly fired = new Set<string>();
  readonly #options: ExternalNodesOptions;

  constructor(options: ExternalNodesOptions) {
    this.#options = options;
  }

  get operations(): OperationCounts {
    const { clients } = this.#options;
    return { issued: total(clients, ({ issued }) => issued), completed: total(clients, ({ completed }) => completed) };
  }

  retire(): void {
    for (const client of this.#options.clients) client.retire();
  }

  clientAt(instance: DeployedInstance): SimulatedClient | undefined {
    return this.#options.clients.find((client) => client.instance === instance);
  }

  issue(client: SimulatedClient): void {
    const operation = client.begin();
    const step = this.#perform(client, "request", { kind: "request", operation, choose: this.#options.choose });
    if (typeof step.returned === "string") client.track(step.returned);
    this.#send(step.sent, client);
  }

  receive(client: SimulatedClient, incoming: Message, message: LogicalMessage): void {
    this.#note("received", message);
    const step = this.#perform(client, message.handler, { kind: "deliver", incoming });
    client.complete(step.returned);
    this.#send(step.sent, client);
  }

  /** Fires a timer, a deadline or a start handler of a driver. */
  fire(client: SimulatedClient, handler: string, command: Command): void {
    this.fired.add(`${client.instance.role}.${handler}`);
    const step = this.#perform(client, handler, command);
    client.complete(step.returned);
    this.#send(step.sent, client);
  }

  #perform({ instance }: SimulatedClient, handler: string, command: Command): Step {
    const { perform, onProblem } = this.#options;
    const step = perform(instance, handler, command);
    // A driver may reject a request, and need not handle the deadline of its own.
    const isAsked = command.kind === "deliver" && command.incoming.ask !== undefined && !resumptionOf(handler);
    const isExpected = isAsked || step.failure?.error instanceof OutcomeUnknown;
    if (step.failure !== undefined && !isExpected)
      onProblem(`${instance.id} threw in ${handler}: ${String(step.failure.error)}`);
    return step;
  }

  #send(sent: readonly Message[], client: SimulatedClient): void {
    for (const message of this.#options.send(sent, client.instance)) this.#note("sent", message);
  }

  #note(kind: "sent" | "received", message: LogicalMessage): void {
    this.history.push({ event: eventOf(kind, message), message, at: this.#options.now() });
  }
}
