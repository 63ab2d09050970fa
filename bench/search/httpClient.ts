/** Calls the sample's routes. Node's HTTP client would take a large share of the cores on which the server runs. */
import { once } from "node:events";
import { createConnection, type Socket } from "node:net";
import type { Searcher } from "../../samples/search/routes.ts";
import { WORKSPACES } from "./application/workload.ts";

/** Opens one connection for each workspace. A response must arrive in one piece, as short ones do over loopback. */
export function overHttp(port: number): Searcher {
  const dial = (): Socket => createConnection({ host: "127.0.0.1", port, noDelay: true }).setEncoding("utf8").unref();
  const sockets = new Map(WORKSPACES.map((workspace) => [workspace, dial()]));
  return {
    add: async (workspace, document) => {
      await request(sockets.get(workspace) ?? dial(), `POST /workspaces/${workspace}/documents`, document);
    },
    search: (workspace, query, fuzzy) => {
      const path = `/workspaces/${workspace}/search?q=${encodeURIComponent(query)}&fuzzy=${String(fuzzy)}`;
      return request(sockets.get(workspace) ?? dial(), `GET ${path}`);
    },
    stats: () => request(dial(), "GET /stats"),
  };
}

async function request<Result>(socket: Socket, line: string, payload?: object): Promise<Result> {
  const body = payload === undefined ? "" : JSON.stringify(payload);
  const headers = `host: localhost\r\ncontent-type: application/json\r\ncontent-length: ${String(body.length)}`;
  socket.write(`${line} HTTP/1.1\r\n${headers}\r\n\r\n${body}`);
  const [response] = (await once(socket, "data")) as [string];
  if (!response.startsWith("HTTP/1.1 2")) throw new Error(`${line} has failed.\n${response}`);
  return JSON.parse(response.slice(response.indexOf("\r\n\r\n"))) as Result;
}
