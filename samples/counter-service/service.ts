/** Counts the requests for each path. With `TLS` set it calls a cluster, and otherwise it embeds the system. */
import { createServer } from "node:http";
import { connect, NotSent, start } from "riven/runtime";
import { Client, Counters } from "./counter/protocol.ts";
import rewritten from "./counter/rewritten/index.ts";
import system from "./counter/run.ts";

const { TLS: tls, CLUSTER: cluster = "riven.cluster.json", PORT: port = "8080" } = process.env;
const program = { system, rewritten };
const client = tls ? await connect(Client, { ...program, cluster, tls }) : (await start(program)).connect(Client);

createServer(({ url: name = "/" }, response) => {
  client.ask(Counters, "counters", "increment", { name }).then(
    (count) => response.end(`${String(count)}\n`),
    (error: unknown) => response.writeHead(error instanceof NotSent ? 503 : 504).end(),
  );
}).listen(Number(port), "127.0.0.1", () => console.log(`Listening on port ${port}.`));
