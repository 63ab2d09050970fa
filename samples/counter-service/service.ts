/** Counts the requests for each path. With `TLS` set it calls a cluster, and otherwise it embeds the system. */
import { createServer, type ServerResponse } from "node:http";
import { connect, NotSent, start, type Client as Connection } from "riven/runtime";
import { Client, Counters } from "./counter/protocol.ts";
import rewritten from "./counter/rewritten/index.ts";
import system from "./counter/run.ts";

const { TLS: tls, CLUSTER: cluster = "riven.cluster.json", PORT: port = "8080" } = process.env;

async function connectToCounters(): Promise<Connection<Client>> {
  if (tls) return connect(Client, { system, rewritten, cluster, tls });
  const embedded = await start({ system, rewritten });
  return embedded.connect(Client);
}

const client = await connectToCounters();

async function countRequest(name: string, response: ServerResponse): Promise<void> {
  try {
    const count = await client.ask(Counters, "counters", "increment", { name });
    response.end(`${String(count)}\n`);
  } catch (error) {
    // After any other error, the counter may have been incremented.
    const isSafeToRetry = error instanceof NotSent;
    response.writeHead(isSafeToRetry ? 503 : 504).end();
  }
}

const server = createServer((request, response) => void countRequest(request.url ?? "/", response));
server.listen(Number(port), "127.0.0.1", () => console.log(`Listening on port ${port}.`));
