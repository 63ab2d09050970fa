/** Receives what a service pushes for a key. */
export type Listener = (key: string, ...pushed: readonly unknown[]) => void;

/** The handle that stands for a client's connection. */
export class Socket {
  readonly #key: string;
  readonly #client: number;
  readonly #listener: Listener;

  constructor(key: string, client: number, listener: Listener) {
    this.#key = key;
    this.#client = client;
    this.#listener = listener;
  }

  send(bytes: Uint8Array): void {
    this.#listener(this.#key, this.#client, bytes);
  }

  close(): void {
    this.#listener(this.#key, this.#client, "close");
  }
}
