import { EventEmitter, once } from "node:events";
import { Ask, Service, sink } from "riven";
import { Doc } from "yjs";
import { createYjsServer, type IWebSocket, type YjsServer } from "yjs-server";

@Service({ isolated: ["rooms"] })
export class Rooms {
  private readonly rooms = new Map<string, { server: YjsServer; peers: Map<number, EventEmitter> }>();

  @Ask() async join(room: string, client: number, socket: { send(bytes: Uint8Array): void; close(): void }) {
    const create = () => ({ server: createYjsServer({ createDoc: () => new Doc() }), peers: new Map() });
    const { server, peers } = this.rooms.getOrInsertComputed(room, create);
    const [peer, close] = [new EventEmitter(), () => sink(socket).close()];
    const send = (bytes: Uint8Array) => (sink(socket).send(bytes), peer.emit("sent"));
    const events = { addEventListener: peer.on, removeEventListener: peer.off, ping: () => peer.emit("pong") };
    peers.set(client, Object.assign(peer, events, { readyState: 1, send, close, terminate: close }));
    server.handleConnection(peer as unknown as IWebSocket, { url: `/${room}` });
    await once(peer, "sent");
  }

  @Ask() receive(room: string, client: number, bytes: Uint8Array): void {
    this.rooms.get(room)?.peers.get(client)?.emit("message", { data: bytes.slice().buffer });
  }

  @Ask() leave(room: string, client: number): void {
    this.rooms.get(room)?.peers.get(client)?.emit("close", { code: 1000 });
    this.rooms.get(room)?.peers.delete(client);
  }
}
