/** The clients of one server. Each player sends a move to a random cell, and the next when that is acknowledged. */
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { WebSocket } from "ws";
import { mulberry32 } from "../../samples/game/path.ts";
import type { Listing } from "../../samples/game/schema.ts";

const ROOMS = 32;
const PLAYERS_PER_ROOM = 2;
/** The players share the server's cores, so they parse no message. */
const ACK = Buffer.from('{"type":"ack"');
const LONGEST_PLAIN_ACK = '{"type":"ack","seq":1}'.length;

export interface Turn {
  readonly seed: number;
  /** The moves stay within a square of this size. */
  readonly reach: number;
  readonly milliseconds: number;
}

export class Players {
  readonly #address: string;
  readonly #sockets: WebSocket[] = [];
  #draw = (): number => 0;
  #isPlaying = false;
  #sent = 0;
  #acknowledged = 0;
  #pushed = 0;
  #drained = Promise.withResolvers<undefined>();

  constructor(port: number) {
    this.#address = `127.0.0.1:${String(port)}`;
  }

  async join(): Promise<void> {
    for (let seed = 0; seed < ROOMS; seed++) {
      const body = JSON.stringify({ name: `room ${String(seed)}`, seed });
      const { id } = await this.#rooms<{ id: string }>({
        method: "POST",
        headers: { "content-type": "application/json" },
        body,
      });
      for (let seat = 0; seat < PLAYERS_PER_ROOM; seat++) {
        const socket = new WebSocket(`ws://${this.#address}/?room=${id}&user=u${String(this.#sockets.length)}`);
        await once(socket, "message");
        socket.on("message", (data: Buffer) => this.#receive(socket, data));
        this.#sockets.push(socket);
      }
    }
  }

  /** Plays, asks for the lobby once meanwhile, and returns the commands per second. */
  async takeTurn({ seed, reach, milliseconds }: Turn): Promise<number> {
    const random = mulberry32(seed);
    this.#draw = () => Math.floor(random() * reach);
    this.#sent = this.#acknowledged = this.#pushed = 0;
    this.#drained = Promise.withResolvers();
    this.#isPlaying = true;
    const begun = performance.now();
    for (const socket of this.#sockets) this.#move(socket);
    const [lobby] = await Promise.all([this.#rooms<Listing[]>(), sleep(milliseconds)]);
    this.#isPlaying = false;
    await this.#drained.promise;
    const seconds = (performance.now() - begun) / 1000;
    if (lobby.filter(({ players }) => players === PLAYERS_PER_ROOM).length !== ROOMS)
      throw new Error("The lobby lacks a room or a player.");
    // Most moves have a route, which all players of the room are told.
    if (this.#pushed < this.#acknowledged) throw new Error("The server has pushed too few events.");
    return this.#acknowledged / seconds;
  }

  leave(): void {
    for (const socket of this.#sockets) socket.terminate();
  }

  #move(socket: WebSocket): void {
    this.#sent++;
    socket.send(JSON.stringify({ type: "move", seq: 1, x: this.#draw(), y: this.#draw() }));
  }

  #receive(socket: WebSocket, data: Buffer): void {
    if (ACK.compare(data, 0, ACK.length) !== 0) this.#pushed++;
    else this.#noteAck(socket, data);
  }

  #noteAck(socket: WebSocket, data: Buffer): void {
    if (data.length > LONGEST_PLAIN_ACK && !data.includes("UNREACHABLE"))
      throw new Error(`A move has failed: ${data.toString()}`);
    this.#acknowledged++;
    if (this.#isPlaying) this.#move(socket);
    else if (this.#acknowledged === this.#sent) this.#drained.resolve(undefined);
  }

  async #rooms<Body>(request?: RequestInit): Promise<Body> {
    return (await (await fetch(`http://${this.#address}/rooms`, request)).json()) as Body;
  }
}
