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

  constructor(
    readonly id: string,
    readonly name: string,
    seed: number,
  ) {
    this.cells = makeTerrain(this.size, seed);
  }

  join(profile: Profile): RoomEvent {
    if (this.players.size >= config.MAX_PLAYERS) throw new GameError("FULL", `${this.name} is full`);
    this.players.set(profile.id, { profile, at: 0, route: [] });
    this.lastActive = Date.now();
    return { type: "joined", user: profile.id, name: profile.name, at: 0 };
  }

  apply(user: string, command: Command): RoomEvent {
    const player = this.players.get(user);
    if (!player) throw new GameError("NOT_JOINED", `${user} is not in ${this.name}`);
    this.lastActive = Date.now();
    const target = (command.y % this.size) * this.size + (command.x % this.size);
    if (command.type === "wall") {
      this.cells[target] = 0;
      return { type: "wall", at: target };
    }
    const route = findPath(this.cells, this.size, player.at, target);
    if (!route) throw new GameError("UNREACHABLE", `no way to ${command.x},${command.y}`);
    player.route = route;
    return { type: "route", user, steps: route.length };
  }

  /** Moves every player, and returns those who have picked up the coin. */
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
