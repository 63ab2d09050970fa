/** The first draft of a game server, as its author wrote it for one thread. */

export const GAME_SERVER = {
  "game.ts": `
import { randomUUID } from "node:crypto";
import { EventEmitter } from "node:events";
import { Ask, Service } from "riven";
import { config } from "./config.ts";
import type { Db } from "./db.ts";
import { GameError } from "./errors.ts";
import { log } from "./log.ts";
import { Room } from "./room.ts";
import type { Command, RoomEvent } from "./schema.ts";

@Service()
export class Game extends EventEmitter<{ update: [roomId: string, event: RoomEvent] }> {
  private readonly rooms = new Map<string, Room>();
  private scores = new Map<string, number>();

  constructor(private readonly db: Db) {
    super();
  }

  @Ask() async load(): Promise<void> {
    this.scores = new Map(await this.db.loadScores());
  }

  @Ask() async save(): Promise<void> {
    await this.db.saveScores([...this.scores]);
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
    if (!profile) throw new GameError("NO_USER", \`unknown user \${user}\`);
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

  @Ask() lobby() {
    return [...this.rooms.values()].map((room) => ({ id: room.id, name: room.name, players: room.players.size }));
  }

  @Ask() leaderboard(limit = 10) {
    return [...this.scores]
      .sort((a, b) => b[1] - a[1])
      .slice(0, limit)
      .map(([user, score]) => ({ user, score }));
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
    for (const user of scorers) this.scores.set(user, (this.scores.get(user) ?? 0) + 1);
    if (event) this.emit("update", room.id, event);
  }

  private room(id: string): Room {
    const room = this.rooms.get(id);
    if (!room) throw new GameError("NO_ROOM", \`no room \${id}\`);
    return room;
  }
}
`,
  "room.ts": `
import { config } from "./config.ts";
import type { Profile } from "./db.ts";
import { GameError } from "./errors.ts";
import { findPath, makeTerrain } from "./path.ts";
import type { Command, RoomEvent } from "./schema.ts";

interface Player {
  profile: Profile;
  at: number;
  route: number[];
}

export class Room {
  readonly players = new Map<string, Player>();
  lastActive = Date.now();
  timer?: NodeJS.Timeout;
  private readonly size = config.MAP_SIZE;
  private readonly cells: Uint8Array;
  private ticks = 0;
  private coin = 1;

  constructor(readonly id: string, readonly name: string, seed: number) {
    this.cells = makeTerrain(this.size, seed);
  }

  join(profile: Profile): RoomEvent {
    if (this.players.size >= config.MAX_PLAYERS) throw new GameError("FULL", \`\${this.name} is full\`);
    this.players.set(profile.id, { profile, at: 0, route: [] });
    this.lastActive = Date.now();
    return { type: "joined", user: profile.id, name: profile.name, at: 0 };
  }

  apply(user: string, command: Command): RoomEvent {
    const player = this.players.get(user);
    if (!player) throw new GameError("NOT_JOINED", \`\${user} is not in \${this.name}\`);
    this.lastActive = Date.now();
    const target = (command.y % this.size) * this.size + (command.x % this.size);
    if (command.type === "wall") {
      this.cells[target] = 0;
      return { type: "wall", at: target };
    }
    const route = findPath(this.cells, this.size, player.at, target);
    if (!route) throw new GameError("UNREACHABLE", \`no way to \${command.x},\${command.y}\`);
    player.route = route;
    return { type: "route", user, steps: route.length };
  }

  /** Moves everyone; returns who picked up a coin. */
  step(): { event?: RoomEvent; scorers: string[] } {
    this.ticks++;
    const scorers: string[] = [];
    const positions: Record<string, number> = {};
    for (const [user, player] of this.players) {
      for (const cell of player.route.splice(0, player.profile.speed)) {
        positions[user] = player.at = cell;
        if (cell === this.coin) {
          scorers.push(user);
          this.coin = Math.floor(Math.random() * this.cells.length);
        }
      }
    }
    if (Object.keys(positions).length === 0) return { scorers };
    return { event: { type: "tick", tick: this.ticks, positions, coin: this.coin }, scorers };
  }
}
`,
  "path.ts": `
export function mulberry32(seed: number): () => number {
  return () => {
    seed = (seed + 0x6d2b79f5) | 0;
    let t = Math.imul(seed ^ (seed >>> 15), 1 | seed);
    t = (t + Math.imul(t ^ (t >>> 7), 61 | t)) ^ t;
    return ((t ^ (t >>> 14)) >>> 0) / 4294967296;
  };
}

/** Each cell holds the cost of entering it; 0 is a wall. */
export function makeTerrain(size: number, seed: number): Uint8Array {
  const random = mulberry32(seed);
  const cells = new Uint8Array(size * size);
  for (let i = 0; i < cells.length; i++) cells[i] = random() < 0.1 ? 0 : 1 + Math.floor(random() * 9);
  cells[0] = cells[1] = cells[size] = 1;
  return cells;
}

class MinHeap {
  private items: { cell: number; cost: number }[] = [];
  get size() {
    return this.items.length;
  }
  push(cell: number, cost: number) {
    const a = this.items;
    let i = a.push({ cell, cost }) - 1;
    while (i > 0 && a[(i - 1) >> 1].cost > a[i].cost) {
      const parent = (i - 1) >> 1;
      [a[i], a[parent]] = [a[parent], a[i]];
      i = parent;
    }
  }
  pop(): number {
    const a = this.items;
    const top = a[0];
    const last = a.pop()!;
    if (a.length > 0) {
      a[0] = last;
      for (let i = 0, least = 0; ; i = least) {
        for (const child of [2 * i + 1, 2 * i + 2]) if (child < a.length && a[child].cost < a[least].cost) least = child;
        if (least === i) break;
        [a[i], a[least]] = [a[least], a[i]];
      }
    }
    return top.cell;
  }
}

/** A*. Returns the cells after \`from\`, or null. */
export function findPath(cells: Uint8Array, size: number, from: number, to: number): number[] | null {
  const best = new Float64Array(cells.length).fill(Infinity);
  const previous = new Int32Array(cells.length).fill(-1);
  const open = new MinHeap();
  const estimate = (c: number) => Math.abs((c % size) - (to % size)) + Math.abs(Math.floor(c / size) - Math.floor(to / size));
  best[from] = 0;
  open.push(from, estimate(from));
  while (open.size > 0) {
    const cell = open.pop();
    if (cell === to) {
      const path: number[] = [];
      for (let c = to; c !== from; c = previous[c]) path.push(c);
      return path.reverse();
    }
    const x = cell % size;
    for (const next of [x > 0 ? cell - 1 : -1, x < size - 1 ? cell + 1 : -1, cell - size, cell + size]) {
      if (next < 0 || next >= cells.length || cells[next] === 0) continue;
      const cost = best[cell] + cells[next];
      if (cost < best[next]) {
        best[next] = cost;
        previous[next] = cell;
        open.push(next, cost + estimate(next));
      }
    }
  }
  return null;
}
`,
  "config.ts": `
import { z } from "zod";

export const config = z
  .object({
    PORT: z.coerce.number().default(3000),
    LOG_LEVEL: z.string().default("info"),
    TICK_MS: z.coerce.number().default(100),
    IDLE_MS: z.coerce.number().default(60_000),
    MAP_SIZE: z.coerce.number().default(96),
    MAX_PLAYERS: z.coerce.number().default(8),
    DATA_FILE: z.string().default("scores.json"),
  })
  .parse(process.env);
`,
  "db.ts": `
import { readFile, rename, writeFile } from "node:fs/promises";
import { setTimeout as sleep } from "node:timers/promises";

export interface Profile {
  id: string;
  name: string;
  speed: number;
}

/** Stands in for Postgres. */
export class Db {
  constructor(private readonly file: string) {}

  async findProfile(id: string): Promise<Profile | undefined> {
    await sleep(2);
    return id.startsWith("u") ? { id, name: \`Player \${id.slice(1)}\`, speed: 3 } : undefined;
  }

  async loadScores(): Promise<[string, number][]> {
    return JSON.parse(await readFile(this.file, "utf8").catch(() => "[]"));
  }

  async saveScores(scores: [string, number][]): Promise<void> {
    await writeFile(\`\${this.file}.tmp\`, JSON.stringify(scores));
    await rename(\`\${this.file}.tmp\`, this.file);
  }
}
`,
  "errors.ts": `
export class GameError extends Error {
  constructor(
    readonly code: "NO_ROOM" | "NO_USER" | "FULL" | "NOT_JOINED" | "UNREACHABLE",
    message: string,
  ) {
    super(message);
    this.name = "GameError";
  }
}
`,
  "log.ts": `
import { pino } from "pino";
import { config } from "./config.ts";

export const log = pino({ level: config.LOG_LEVEL });
`,
  "schema.ts": `
import { z } from "zod";

export const Command = z.discriminatedUnion("type", [
  z.object({ type: z.literal("move"), seq: z.number(), x: z.number().int().min(0), y: z.number().int().min(0) }),
  z.object({ type: z.literal("wall"), seq: z.number(), x: z.number().int().min(0), y: z.number().int().min(0) }),
]);
export type Command = z.infer<typeof Command>;

export const CreateRoom = z.object({ name: z.string().min(1).max(40), seed: z.number().int().optional() });
export const JoinQuery = z.object({ room: z.string(), user: z.string() });

export type RoomEvent =
  | { type: "joined"; user: string; name: string; at: number }
  | { type: "left"; user: string }
  | { type: "route"; user: string; steps: number }
  | { type: "wall"; at: number }
  | { type: "tick"; tick: number; positions: Record<string, number>; coin: number }
  | { type: "closed" };
`,
};
