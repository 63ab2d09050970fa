/**
 * The game on `node:cluster`. The primary hands each socket to the process that has its room, and then sees none of its
 * messages. It has only the routes that the benchmark uses.
 */
import cluster, { type Worker } from "node:cluster";
import { once } from "node:events";
import type { IncomingMessage, Server } from "node:http";
import type { Socket } from "node:net";
import Fastify, { type FastifyInstance } from "fastify";
import type { Game } from "../../../samples/game/game.ts";
import { CreateRoom, type Listing } from "../../../samples/game/schema.ts";

type Question =
  { readonly kind: "create"; readonly name: string; readonly seed: number | undefined } | { readonly kind: "lobby" };
type Upgrade = { readonly kind: "upgrade" } & Pick<IncomingMessage, "url" | "method" | "headers">;

export async function startPrimary(count: number): Promise<FastifyInstance> {
  const workers = Array.from({ length: count }, () => cluster.fork());
  await Promise.all(workers.map((worker) => once(worker, "message")));

  // A worker answers in the order of the questions.
  const waiting = new Map<Worker, ((answer: never) => void)[]>();
  cluster.on("message", (worker, answer) => waiting.get(worker)?.shift()?.(answer as never));
  const ask = <Answer>(worker: Worker, question: Question): Promise<Answer> =>
    new Promise((resolve) => {
      waiting.set(worker, [...(waiting.get(worker) ?? []), resolve]);
      worker.send(question);
    });

  const owners = new Map<string | null, Worker>();
  let turn = 0;
  const app = Fastify();
  app.post("/rooms", async ({ body }) => {
    const { name, seed } = CreateRoom.parse(body);
    const worker = workers[turn++ % count] as Worker;
    const id = await ask<string>(worker, { kind: "create", name, seed });
    owners.set(id, worker);
    return { id };
  });
  app.get("/rooms", async () =>
    (await Promise.all(workers.map((worker) => ask<Listing[]>(worker, { kind: "lobby" })))).flat(),
  );
  app.server.on("upgrade", ({ url = "", method, headers }, socket) => {
    const owner = owners.get(new URL(url, "http://localhost").searchParams.get("room"));
    if (owner === undefined) socket.destroy();
    else owner.send({ kind: "upgrade", url, method, headers } satisfies Upgrade, socket as Socket);
  });
  return app;
}

export function serveAsWorker(game: Game, server: Server): void {
  process.on("message", (message: Question | Upgrade, socket) => {
    if (message.kind === "upgrade") server.emit("upgrade", message, socket, Buffer.alloc(0));
    else process.send?.(message.kind === "lobby" ? game.lobby() : game.createRoom(message.name, message.seed));
  });
  process.send?.("ready");
}
