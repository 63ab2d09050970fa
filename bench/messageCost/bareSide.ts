/**
 * The hand-written baseline: the same payload codec, length-prefixed messages, and one write per event-loop iteration.
 * It has no roles, routing, activations or limits.
 */
import { connect, createServer, type AddressInfo, type Socket } from "node:net";
import { decodePayload, DecodingSite } from "../../runtime/wire/codec/payloadDecoder.ts";
import { encodePayload, EncodingSite } from "../../runtime/wire/codec/payloadEncoder.ts";
import { createPing, type Ping } from "./echoSystem.ts";
import type { Side } from "./side.ts";

const LENGTH_BYTES = 4;
const BUFFER_BYTES = 256 * 1024;

export class BareSide implements Side {
  returned = 0;
  #socket: Socket | undefined;
  #dropping = true;
  #rest: Buffer | undefined;
  #out: Buffer = Buffer.allocUnsafeSlow(BUFFER_BYTES);
  #spare: Buffer | undefined;
  #length = 0;
  #scheduled = false;
  readonly #reading = new DecodingSite();
  readonly #writing = new EncodingSite();

  listen(): Promise<number> {
    const server = createServer({ noDelay: true }, (socket) => {
      this.#use(socket);
    });
    return new Promise((resolve) => {
      server.listen(0, "127.0.0.1", () => {
        resolve((server.address() as AddressInfo).port);
      });
    });
  }

  connect(port: number): Promise<void> {
    return new Promise((resolve) => {
      const socket = connect({ host: "127.0.0.1", port, noDelay: true }, () => {
        this.#use(socket);
        resolve();
      });
    });
  }

  serve(count: number): void {
    this.#dropping = false;
    for (let n = 0; n < count; n++) this.#send(createPing(n));
  }

  drop(): void {
    this.#dropping = true;
  }

  /** Makes this side echo every message, as the receiver does. */
  echoForever(): void {
    this.#dropping = false;
  }

  #use(socket: Socket): void {
    this.#socket = socket;
    socket.on("data", (bytes: Buffer) => {
      this.#read(bytes);
    });
    socket.on("error", () => process.exit(1));
  }

  #read(arrived: Buffer): void {
    const bytes = this.#rest === undefined ? arrived : Buffer.concat([this.#rest, arrived]);
    let position = 0;
    while (bytes.length - position >= LENGTH_BYTES) {
      const length = bytes.readUInt32BE(position);
      const end = position + LENGTH_BYTES + length;
      if (end > bytes.length) break;
      const ping = decodePayload(
        new Uint8Array(bytes.buffer, bytes.byteOffset + position + LENGTH_BYTES, length),
        this.#reading,
      );
      if (!this.#dropping) {
        this.returned++;
        this.#send(ping as Ping);
      }
      position = end;
    }
    this.#rest = position < bytes.length ? bytes.subarray(position) : undefined;
  }

  #send(ping: Ping): void {
    const payload = encodePayload(ping, this.#writing);
    this.#out.writeUInt32BE(payload.length, this.#length);
    this.#length += LENGTH_BYTES;
    for (let i = 0; i < payload.length; i++) this.#out[this.#length + i] = payload[i] ?? 0;
    this.#length += payload.length;
    if (this.#scheduled) return;
    this.#scheduled = true;
    setImmediate(this.#flush);
  }

  readonly #flush = (): void => {
    this.#scheduled = false;
    const out = this.#out;
    this.#out = this.#spare ?? Buffer.allocUnsafeSlow(BUFFER_BYTES);
    this.#spare = undefined;
    this.#socket?.write(out.subarray(0, this.#length), () => {
      this.#spare = out;
    });
    this.#length = 0;
  };
}
