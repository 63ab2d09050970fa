/**
 * The process of one contender, whose kind is its argument. It reports the port of its HTTP server. It then answers a
 * turn by making its calls directly, and `"stats"` by timing that method.
 */
import type { AddressInfo } from "node:net";
import { createApp, type Searcher } from "../../../samples/search/routes.ts";
import { Search, type Stats } from "../../../samples/search/search.ts";
import { WORKERS, type Kind } from "../../threads/application/messages.ts";
import { openShards } from "../../threads/application/shards.ts";
import type { Task } from "./piscinaWorker.ts";
import { takeTurn, type Turn } from "./workload.ts";

export interface TimedStats {
  readonly stats: Stats;
  readonly milliseconds: number;
}

async function open(kind: Kind): Promise<Searcher> {
  switch (kind) {
    case "plain":
      return new Search();
    case "piscina":
      return shardByHand();
    case "riven": {
      const { service } = await import("riven/runtime");
      return service(Search, { threads: WORKERS, log: () => undefined });
    }
  }
}

async function shardByHand(): Promise<Searcher> {
  const shards = await openShards<Task>(new URL("piscinaWorker.js", import.meta.url));
  return {
    add: (workspace, document) => shards.run(workspace, { method: "add", workspace, document }),
    search: (workspace, query, fuzzy) => shards.run(workspace, { method: "search", workspace, query, fuzzy }),
    stats: async () => {
      const parts = await shards.runOnAll<Stats>({ method: "stats" });
      const sum = (name: keyof Stats): number => parts.reduce((total, part) => total + part[name], 0);
      return { workspaces: sum("workspaces"), documents: sum("documents") };
    },
  };
}

async function timeStats(): Promise<TimedStats> {
  const begun = performance.now();
  const stats = await searcher.stats();
  return { stats, milliseconds: performance.now() - begun };
}

const searcher = await open(process.argv[2] as Kind);
const app = createApp(searcher);
await app.listen({ port: 0, host: "127.0.0.1" });
process.on("disconnect", () => process.exit());
process.on("message", (request: Turn | "stats") => {
  const work = request === "stats" ? timeStats() : takeTurn(searcher, request);
  void work.then((answer) => process.send?.(answer));
});
process.send?.((app.server.address() as AddressInfo).port);
