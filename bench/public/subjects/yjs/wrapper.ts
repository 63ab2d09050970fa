import { Ask, Service } from "riven";
import { Doc } from "yjs";
import { createYjsServer, type YjsServer } from "yjs-server";
import { Connection, type Socket } from "./connection.ts";

@Service({ isolated: ["rooms"] })
export class Rooms {
  private readonly rooms = new Map<string, { server: YjsServer; connections: Map<number, Connection> }>();

  /** Resolves once the server has greeted the client. */
  @Ask() async join(room: string, client: number, socket: Socket): Promise<void> {
    if (!this.rooms.has(room))
      this.rooms.set(room, { server: createYjsServer({ createDoc: () => new Doc() }), connections: new Map() });
    const { server, connections } = this.rooms.get(room)!;
    await new Promise<void>((resolve) => {
      const connection = new Connection(socket, resolve);
      connections.set(client, connection);
      server.handleConnection(connection, { url: `/${room}` });
    });
  }

  @Ask() receive(room: string, client: number, bytes: Uint8Array): void {
    this.rooms.get(room)?.connections.get(client)?.emit("message", { data: bytes.slice().buffer });
  }

  @Ask() leave(room: string, client: number): void {
    this.rooms.get(room)?.connections.get(client)?.emit("close", { code: 1000 });
    this.rooms.get(room)?.connections.delete(client);
  }
}
