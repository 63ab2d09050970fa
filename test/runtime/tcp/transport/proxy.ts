/** A TCP proxy that can break its connections. */
import { connect, createServer, type AddressInfo, type Server, type Socket } from "node:net";

export class TcpProxy {
  readonly #server: Server;
  readonly #pairs: { readonly near: Socket; readonly far: Socket }[] = [];
  #planned: { bytes: number; readonly silently: boolean } | undefined;
  connections = 0;

  private constructor(port: number) {
    this.#server = createServer((near) => {
      this.connections++;
      const far = connect({ host: "127.0.0.1", port });
      for (const socket of [near, far]) socket.on("error", () => undefined);
      near.on("data", (bytes: Buffer) => this.#pass(bytes, far));
      far.on("data", (bytes: Buffer) => this.#pass(bytes, near));
      this.#pairs.push({ near, far });
    });
  }

  static async to(port: number): Promise<TcpProxy> {
    const proxy = new TcpProxy(port);
    await new Promise<void>((resolve) => proxy.#server.listen(0, "127.0.0.1", resolve));
    return proxy;
  }

  get port(): number {
    return (this.#server.address() as AddressInfo).port;
  }

  /**
   * Breaks the connections after some more bytes, usually in the middle of a frame.
   *
   * @param silently Hides the break from the listening end.
   */
  cutAfter(bytes: number, silently: boolean): void {
    this.#planned = { bytes, silently };
  }

  /** Stops passing bytes on the current connections, as if a process had been stopped. */
  freeze(): void {
    for (const { near, far } of this.#pairs) for (const socket of [near, far]) socket.pause();
  }

  #pass(bytes: Buffer, to: Socket): void {
    const planned = this.#planned;
    to.write(bytes.subarray(0, planned?.bytes));
    if (planned === undefined || (planned.bytes -= bytes.length) > 0) return;
    this.#planned = undefined;
    for (const { near, far } of this.#pairs) {
      near.destroy();
      if (!planned.silently) far.destroy();
    }
  }

  async close(): Promise<void> {
    for (const { near, far } of this.#pairs.splice(0)) {
      near.destroy();
      far.destroy();
    }
    await new Promise((resolve) => this.#server.close(resolve));
  }
}
