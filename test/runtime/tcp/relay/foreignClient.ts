import { once } from "node:events";
import { connect, type Socket } from "node:net";
import { createInterface } from "node:readline";

/** A relay client that uses only a socket and JSON lines. */
export class ForeignClient {
  readonly #socket: Socket;
  readonly #lines: AsyncIterator<string>;

  private constructor(socket: Socket) {
    this.#socket = socket;
    this.#lines = createInterface({ input: socket })[Symbol.asyncIterator]();
  }

  static async connect(port: number): Promise<ForeignClient> {
    const socket = connect({ host: "127.0.0.1", port });
    await once(socket, "connect");
    return new ForeignClient(socket);
  }

  write(...lines: readonly (object | string)[]): void {
    this.#socket.write(lines.map((line) => `${typeof line === "string" ? line : JSON.stringify(line)}\n`).join(""));
  }

  async read(): Promise<unknown> {
    const next = await this.#lines.next();
    if (next.done === true) throw new Error("The relay closed the connection.");
    return JSON.parse(next.value);
  }

  async hello(id: string, role = "Client"): Promise<unknown> {
    this.write({ hello: { role, id }, riven: 1 });
    return this.read();
  }

  async end(): Promise<void> {
    const closed = once(this.#socket, "close");
    this.#socket.end();
    await closed;
  }
}
