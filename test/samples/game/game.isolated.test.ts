/** The decorators leave the class as it is, so its unit tests are synchronous, and use fake timers. */
import type { Db } from "../../../samples/game/db.ts";
import { GameError } from "../../../samples/game/errors.ts";
import { Game } from "../../../samples/game/game.ts";
import { log } from "../../../samples/game/log.ts";
import type { RoomEvent } from "../../../samples/game/schema.ts";
import { scores } from "../../../samples/game/scores.ts";

const db = {
  findProfile: (id: string) => Promise.resolve(id === "ghost" ? undefined : { id, name: id, speed: 3 }),
} as Db;

let game: Game;
let events: RoomEvent[];
beforeEach(() => {
  log.level = "silent";
  jest.useFakeTimers();
  game = new Game(db);
  events = [];
  game.on("update", (_room, event) => events.push(event));
});
afterEach(() => jest.useRealTimers());

it("lets a player walk to the coin and score", async () => {
  const room = game.createRoom("a", 1);
  await game.join(room, "u1");
  expect(game.command(room, "u1", { type: "move", seq: 1, x: 1, y: 0 })).toMatchObject({ steps: 1 });
  jest.advanceTimersByTime(100);
  expect(scores.leaderboard()).toEqual([{ user: "u1", score: 1 }]);
  expect(events.map(({ type }) => type)).toEqual(["joined", "route", "tick"]);
});

it("refuses unknown users and rooms", async () => {
  await expect(game.join(game.createRoom("a", 1), "ghost")).rejects.toThrow(GameError);
  expect(() => game.command("nope", "u1", { type: "move", seq: 1, x: 1, y: 0 })).toThrow("no room");
});

it("closes idle rooms", () => {
  game.createRoom("a", 1);
  expect(game.lobby()).toHaveLength(1);
  jest.advanceTimersByTime(61_000);
  expect(game.lobby()).toEqual([]);
  expect(events).toEqual([{ type: "closed" }]);
});
