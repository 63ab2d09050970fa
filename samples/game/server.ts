/** The routes and the sockets. They await each call, so they serve the plain class as well as the service. */
import Fastify, { type FastifyInstance } from "fastify";
import type { RunningService } from "riven/runtime";
import { WebSocketServer, type WebSocket } from "ws";
import { ZodError } from "zod";
import { GameError } from "./errors.ts";
import type { Game } from "./game.ts";
import { log } from "./log.ts";
import { Command, CreateRoom, JoinQuery, type RoomEvent } from "./schema.ts";
import { scores } from "./scores.ts";

const REFUSED = 4000;

export function buildServer(game: Game | RunningService<Game>): FastifyInstance {
  const app = Fastify();
  const sockets = new Map<string, Set<WebSocket>>();

  app.post("/rooms", async (request, reply) => {
    const { data, error } = CreateRoom.safeParse(request.body);
    if (error) return reply.code(400).send({ issues: error.issues });
    return { id: await game.createRoom(data.name, data.seed) };
  });
  app.get("/rooms", async () => game.lobby());
  app.get("/leaderboard", () => scores.leaderboard());

  game.on("update", (room: string, event: RoomEvent) => {
    const text = JSON.stringify(event);
    for (const socket of sockets.get(room) ?? []) {
      socket.send(text);
      if (event.type === "closed") socket.close();
    }
  });

  async function admit(socket: WebSocket, url: string): Promise<void> {
    const { room, user } = JoinQuery.parse(Object.fromEntries(new URL(url, "http://localhost").searchParams));
    await game.join(room, user);
    if (socket.readyState !== socket.OPEN) return game.leave(room, user);
    const members = sockets.get(room) ?? new Set();
    sockets.set(room, members.add(socket));
    socket.on("close", () => {
      members.delete(socket);
      if (members.size === 0) sockets.delete(room);
      Promise.resolve(game.leave(room, user)).catch(codeOf);
    });
    socket.on("message", (data: Buffer) => void play(socket, room, user, data.toString()));
    socket.send(JSON.stringify({ type: "welcome" }));
  }

  async function play(socket: WebSocket, room: string, user: string, text: string): Promise<void> {
    let seq: number | undefined;
    try {
      const command = Command.parse(JSON.parse(text));
      seq = command.seq;
      await game.command(room, user, command);
      socket.send(JSON.stringify({ type: "ack", seq }));
    } catch (error) {
      socket.send(JSON.stringify({ type: "ack", seq, error: codeOf(error) }));
    }
  }

  const upgrades = new WebSocketServer({ server: app.server });
  upgrades.on("connection", (socket, { url = "" }) => {
    socket.on("error", (error) => log.warn({ err: error }, "socket failed"));
    admit(socket, url).catch((error: unknown) => socket.close(REFUSED, codeOf(error)));
  });
  app.addHook("preClose", () => {
    for (const socket of upgrades.clients) socket.terminate();
    return new Promise((resolve) => upgrades.close(resolve));
  });
  return app;
}

/** Returns what a client may know of an error, and logs an unexpected one. */
function codeOf(error: unknown): string {
  if (error instanceof GameError) return error.code;
  if (error instanceof ZodError || error instanceof SyntaxError) return "BAD_INPUT";
  log.error({ err: error }, "unexpected");
  return "INTERNAL";
}
