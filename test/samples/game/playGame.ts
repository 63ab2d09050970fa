/** Plays one move against the application of samples/game, over loopback, and prints what the clients have seen. */
import { on, once } from "node:events";
import { WebSocket } from "ws";
import { app } from "../../../samples/game/app.ts";
import type { Listing } from "../../../samples/game/schema.ts";

const address = await app.listen({ port: 0, host: "127.0.0.1" });
const connect = (room: string, user: string): WebSocket => new WebSocket(`${address}/?room=${room}&user=${user}`);

async function createRoom(name: string): Promise<string> {
  return (await app.inject({ method: "POST", url: "/rooms", payload: { name, seed: 1 } })).json<{ id: string }>().id;
}

async function refusalOf(room: string, user: string): Promise<string> {
  const [, reason] = (await once(connect(room, user), "close")) as [number, Buffer];
  return reason.toString();
}

const room = await createRoom("a");
for (const name of ["b", "c"]) await createRoom(name);

const socket = connect(room, "u1");
const messages = [];
for await (const [data] of on(socket, "message")) {
  const message = JSON.parse(String(data)) as { type: string; error?: string };
  messages.push(message);
  if (message.type === "welcome") socket.send("no JSON");
  // The first coin lies beside the start.
  if (message.error === "BAD_INPUT") socket.send(JSON.stringify({ type: "move", seq: 1, x: 1, y: 0 }));
  if (message.type === "tick") break;
}

const refusals = [await refusalOf(room, "ghost"), await refusalOf("nowhere", "u2")];
const lobby = (await app.inject("/rooms")).json<Listing[]>().map(({ name, players }) => [name, players]);
const leaderboard = (await app.inject("/leaderboard")).json<unknown>();
await app.close();
console.log(JSON.stringify({ messages, refusals, lobby, leaderboard }));
