/** The process of one contender, whose kind is its argument. It reports the port of its server. */
import cluster from "node:cluster";
import type { AddressInfo } from "node:net";
import type { FastifyInstance } from "fastify";
import { config } from "../../../samples/game/config.ts";
import { Db } from "../../../samples/game/db.ts";
import { Game } from "../../../samples/game/game.ts";
import { buildServer } from "../../../samples/game/server.ts";
import { serveAsWorker, startPrimary } from "./stickyCluster.ts";

export type Kind = "plain" | "cluster" | "riven";

const WORKERS = 2;

const db = new Db(config.DATA_FILE);

async function open(kind: Kind): Promise<FastifyInstance> {
  switch (kind) {
    case "plain":
      return buildServer(new Game(db));
    case "cluster":
      return startPrimary(WORKERS);
    case "riven": {
      const { service } = await import("riven/runtime");
      return buildServer(await service(Game, { args: [db], threads: WORKERS, log: () => undefined }));
    }
  }
}

process.on("disconnect", () => process.exit());
if (cluster.isWorker) {
  const game = new Game(db);
  serveAsWorker(game, buildServer(game).server);
} else {
  const app = await open(process.argv[2] as Kind);
  await app.listen({ port: 0, host: "127.0.0.1" });
  process.send?.((app.server.address() as AddressInfo).port);
}
