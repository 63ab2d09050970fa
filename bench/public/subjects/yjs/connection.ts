import { EventEmitter } from "node:events";

export interface Socket {
  send(bytes: Uint8Array): void;
  close(): void;
}

/** The WebSocket that yjs-server expects. A handle cannot be one, because that has properties and listeners. */
export class Connection extends EventEmitter {
  binaryType = "arraybuffer";
  readonly readyState = 1;
  readonly addEventListener = this.on;
  readonly removeEventListener = this.off;

  constructor(
    private readonly socket: Socket,
    private onFirstSend: (() => void) | undefined,
  ) {
    super();
  }

  send(bytes: Uint8Array): void {
    this.socket.send(bytes);
    this.onFirstSend?.();
    this.onFirstSend = undefined;
  }

  /** The application watches its own sockets. */
  ping(): void {
    this.emit("pong");
  }

  close(): void {
    this.socket.close();
  }

  terminate(): void {
    this.socket.close();
  }
}
