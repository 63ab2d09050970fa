/** One client's connection to a relay. */
import type { Socket } from "node:net";
import type { Deployment } from "../../kernel/system/deployment.ts";
import type { LogicalAddress } from "../../kernel/wire/address.ts";
import { LineReader } from "./lineReader.ts";
import { InvalidLineError, readHello, readMessage, RELAY_VERSION } from "./protocol.ts";
import type { ClientMessage } from "../../kernel/client/proxyDriver.ts";

export interface RelayConnectionOptions {
  readonly deployment: Deployment;
  readonly maxLineBytes: number;
  /** Messages to the client are dropped while its unread output exceeds this size. */
  readonly maxQueueBytes: number;
  /** Called when the client has identified itself. */
  readonly onHello: (client: LogicalAddress) => void;
  /** @throws InvalidLineError when the message cannot be sent. */
  readonly onMessage: (client: LogicalAddress, message: ClientMessage) => void;
}

export class RelayConnection {
  /** The number of messages dropped because the client read too slowly. */
  dropped = 0;
  readonly #socket: Socket;
  readonly #options: RelayConnectionOptions;
  #client: LogicalAddress | undefined;
  #lines = 0;

  constructor(socket: Socket, options: RelayConnectionOptions) {
    this.#socket = socket;
    this.#options = options;
    const reader = new LineReader(options.maxLineBytes, {
      onLine: (line) => {
        this.#lines++;
        this.#reportingErrors(() => {
          this.#read(line);
        });
      },
      onInvalidLine: (problem) => {
        this.#lines++;
        this.#sendError(problem);
      },
    });
    socket.on("data", (bytes: Buffer) => {
      if (!socket.writableEnded) reader.push(bytes);
    });
    socket.on("drain", () => {
      if (this.dropped > this.#reported) this.#reportDropped();
    });
  }

  /** Writes a JSON line, or drops it if the queue is full. */
  send(line: object): void {
    if (this.#socket.writableLength > this.#options.maxQueueBytes) this.dropped++;
    else this.#write(line);
  }

  /** Sends an error line and closes the connection. */
  end(reason: string): void {
    this.#socket.end(`${JSON.stringify({ error: reason })}\n`);
  }

  #reported = 0;

  #reportDropped(): void {
    const lost = this.dropped - this.#reported;
    this.#reported = this.dropped;
    this.#write({ error: `${String(lost)} messages were dropped because the client read too slowly` });
  }

  #read(line: string): void {
    const { deployment, onHello, onMessage } = this.#options;
    if (this.#client !== undefined) {
      onMessage(
        this.#client,
        readMessage(deployment, line, (outcome) => this.send(outcome)),
      );
      return;
    }
    const client = readHello(deployment, line);
    this.#client = client;
    onHello(client);
    this.#write({ welcome: client, riven: RELAY_VERSION, system: deployment.system.name, version: deployment.version });
  }

  #reportingErrors(work: () => void): void {
    try {
      work();
    } catch (error) {
      if (!(error instanceof InvalidLineError)) throw error;
      this.#sendError(error.message);
    }
  }

  #sendError(problem: string): void {
    this.send({ error: problem, line: this.#lines });
  }

  #write(line: object): void {
    this.#socket.write(`${JSON.stringify(line)}\n`);
  }
}
