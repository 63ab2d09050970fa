/** One client's connection to a relay. */
import type { Socket } from "node:net";
import type { Deployment } from "../../system/deployment.ts";
import type { LogicalAddress } from "../../wire/address.ts";
import { MAX_FRAME_BYTES } from "../../wire/message.ts";
import { LineReader } from "./lineReader.ts";
import { InvalidLineError, readHello, readMessage, RELAY_VERSION, type ClientMessage } from "./protocol.ts";

export interface RelayConnectionOptions {
  /** Messages to a client are dropped while its unread output exceeds this size. */
  readonly maxQueueBytes: number;
  readonly deployment: Deployment;
  /** Called when the client has identified itself. */
  readonly onHello: (client: LogicalAddress) => void;
  /** @throws InvalidLineError when the message cannot be sent. */
  readonly onMessage: (client: LogicalAddress, message: ClientMessage) => void;
}

export class RelayConnection {
  /** The messages that were dropped because the client read too slowly, and that it has not been told of. */
  #dropped = 0;
  readonly #socket: Socket;
  readonly #options: RelayConnectionOptions;
  #client: LogicalAddress | undefined;
  #lines = 0;

  constructor(socket: Socket, options: RelayConnectionOptions) {
    this.#socket = socket;
    this.#options = options;
    const reader = new LineReader(MAX_FRAME_BYTES, (line) => {
      if (socket.writableEnded) return;
      this.#lines++;
      try {
        if (typeof line === "string") this.#read(line);
        else this.#sendError(line.problem);
      } catch (error) {
        if (!(error instanceof InvalidLineError)) throw error;
        this.#sendError(error.message);
      }
    });
    socket.on("data", (bytes: Buffer) => {
      if (!socket.writableEnded) reader.push(bytes);
    });
    socket.on("drain", () => {
      if (this.#dropped === 0) return;
      this.#write({ error: `${String(this.#dropped)} messages were dropped because the client read too slowly` });
      this.#dropped = 0;
    });
  }

  /** Writes a JSON line, or drops it if the queue is full. */
  send(line: object): void {
    if (this.#socket.writableLength > this.#options.maxQueueBytes) this.#dropped++;
    else this.#write(line);
  }

  /** Sends an error line and closes the connection. */
  end(reason: string): void {
    this.#socket.end(`${JSON.stringify({ error: reason })}\n`);
  }

  #read(line: string): void {
    const { deployment, onHello, onMessage } = this.#options;
    if (this.#client !== undefined) {
      onMessage(this.#client, readMessage(deployment, line));
      return;
    }
    const client = readHello(deployment, line);
    this.#client = client;
    onHello(client);
    this.#write({ welcome: client, riven: RELAY_VERSION, system: deployment.system.name, version: deployment.version });
  }

  #sendError(problem: string): void {
    // Any web page can POST to a loopback port. Skipping the headers as invalid lines would run the lines of its body.
    if (this.#client === undefined) this.end(problem);
    else this.send({ error: problem, line: this.#lines });
  }

  #write(line: object): void {
    this.#socket.write(`${JSON.stringify(line)}\n`);
  }
}
