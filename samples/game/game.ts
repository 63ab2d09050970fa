/** The rooms of a game. Each has its own timer, and pushes what happens in it as events. */
import { randomUUID } from "node:crypto";
import { EventEmitter } from "node:events";
import { Ask, Service } from "riven";
import { config } from "./config.ts";
import type { Db } from "./db.ts";
import { GameError } from "./errors.ts";
import { log } from "./log.ts";
import { Room } from "./room.ts";
import type { Command, Listing, RoomEvent } from "./schema.ts";
import { scoring } from "./scores.ts";

@Service()
export class Game extends EventEmitter<{ update: [roomId: string, event: RoomEvent] }> {
  private readonly rooms = new Map<string, Room>();

  constructor(private readonly db: Db) {
    super();
  }

  @Ask() createRoom(name: string, seed = Date.now()): string {
    const room = new Room(randomUUID(), name, seed);
    room.timer = setInterval(() => this.tick(room), config.TICK_MS);
    this.rooms.set(room.id, room);
    log.info({ room: room.id, name }, "room created");
    return room.id;
  }

  @Ask() async join(roomId: string, user: string): Promise<void> {
    const profile = await this.db.findProfile(user);
    if (!profile) throw new GameError("NO_USER", `unknown user ${user}`);
    this.emit("update", roomId, this.room(roomId).join(profile));
    log.info({ room: roomId, user }, "joined");
  }

  @Ask() leave(roomId: string, user: string): void {
    if (this.rooms.get(roomId)?.players.delete(user)) this.emit("update", roomId, { type: "left", user });
  }

  @Ask() command(roomId: string, user: string, command: Command): RoomEvent {
    const event = this.room(roomId).apply(user, command);
    this.emit("update", roomId, event);
    return event;
  }

  @Ask() lobby(): Listing[] {
    return [...this.rooms.values()].map((room) => ({ id: room.id, name: room.name, players: room.players.size }));
  }

  private tick(room: Room): void {
    if (Date.now() - room.lastActive > config.IDLE_MS) {
      clearInterval(room.timer);
      this.rooms.delete(room.id);
      this.emit("update", room.id, { type: "closed" });
      log.info({ room: room.id }, "room expired");
      return;
    }
    const { event, scorers } = room.step();
    for (const user of scorers) scoring.add(user);
    if (event) this.emit("update", room.id, event);
  }

  private room(id: string): Room {
    const room = this.rooms.get(id);
    if (!room) throw new GameError("NO_ROOM", `no room ${id}`);
    return room;
  }
}
