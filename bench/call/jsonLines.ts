import type { Socket } from "node:net";

/** The cheapest way to call over a socket that people write by hand: one line of JSON for each message, and one write for each turn. */
export class JsonLines<Received> {
  readonly #socket: Socket;
  #unwritten = "";

  constructor(socket: Socket, receive: (message: Received) => void) {
    this.#socket = socket;
    let rest = "";
    socket.on("error", () => undefined);
    socket.setEncoding("utf8").on("data", (text: string) => {
      const lines = (rest + text).split("\n");
      rest = lines.pop() ?? "";
      for (const line of lines) receive(JSON.parse(line) as Received);
    });
  }

  write(message: object): void {
    if (this.#unwritten === "") setImmediate(this.#flush);
    this.#unwritten += `${JSON.stringify(message)}\n`;
  }

  readonly #flush = (): void => {
    this.#socket.write(this.#unwritten);
    this.#unwritten = "";
  };
}
