/**
 * Calls one server in a closed loop. The parent sends the target, and then a duration for each window. The answer to a window is the
 * number of calls that completed.
 */
import { once } from "node:events";
import { createConnection, type Socket } from "node:net";
import { connect, type AccessOptions } from "../../runtime/index.ts";
import { JsonLines } from "./jsonLines.ts";
import { Caller, ExpiringLimiter, LayeredLimiter, Limiter, type Decision } from "./limiter/protocol.ts";
import rewritten from "./limiter/rewritten/index.ts";
import system from "./limiter/run.ts";

export type RoleName = "Limiter" | "LayeredLimiter" | "ExpiringLimiter";

export type Target =
  | { readonly kind: "socket" | "fastify"; readonly port: number }
  | { readonly kind: "riven"; readonly role: RoleName; readonly access: AccessOptions };

type Take = (request: Parameters<Limiter["take"]>[0]) => Promise<Decision>;

const IN_FLIGHT = 256;
const KEYS = Array.from({ length: 10_000 }, (_, i) => `user-${String(i)}`);

/** Returns one function for each call in flight. */
async function open(target: Target): Promise<readonly Take[]> {
  const each = <T>(create: () => T): T[] => Array.from({ length: IN_FLIGHT }, create);
  switch (target.kind) {
    case "socket": {
      const take = overJsonLines(await dial(target.port));
      return each(() => take);
    }
    case "fastify":
      return (await Promise.all(each(() => dial(target.port)))).map(overHttp);
    case "riven": {
      const client = await connect(Caller, { system, rewritten, ...target.access });
      const remotes = {
        Limiter: client.at(Limiter, "limiter"),
        LayeredLimiter: client.at(LayeredLimiter, "limiter"),
        ExpiringLimiter: client.at(ExpiringLimiter, "limiter"),
      };
      return each(() => remotes[target.role].take);
    }
  }
}

async function dial(port: number): Promise<Socket> {
  const socket = createConnection({ host: "127.0.0.1", port, noDelay: true });
  await once(socket, "connect");
  return socket;
}

function overJsonLines(socket: Socket): Take {
  const pending = new Map<number, (decision: Decision) => void>();
  const lines = new JsonLines<{ id: number; value: Decision }>(socket, ({ id, value }) => {
    pending.get(id)?.(value);
    pending.delete(id);
  });
  let next = 0;
  return (request) =>
    new Promise((resolve) => {
      pending.set(++next, resolve);
      lines.write({ id: next, request });
    });
}

/** A real HTTP client is too slow to saturate the server. This one relies on each response arriving in one piece. */
function overHttp(socket: Socket): Take {
  let pending: (decision: Decision) => void;
  socket
    .setEncoding("utf8")
    .on("data", (text: string) => pending(JSON.parse(text.slice(text.indexOf("{"))) as Decision));
  return (request) =>
    new Promise((resolve) => {
      pending = resolve;
      const body = JSON.stringify(request);
      const headers = `host: localhost\r\ncontent-type: application/json\r\ncontent-length: ${String(body.length)}`;
      socket.write(`POST /take HTTP/1.1\r\n${headers}\r\n\r\n${body}`);
    });
}

let called = 0;

async function runWindow(takes: readonly Take[], milliseconds: number): Promise<number> {
  const before = called;
  const window = { isOpen: true };
  setTimeout(() => (window.isOpen = false), milliseconds);
  const loop = async (take: Take): Promise<void> => {
    while (window.isOpen) {
      const { allowed } = await take({ key: KEYS[called++ % KEYS.length] ?? "", cost: 1 });
      if (!allowed) throw new Error("A call was refused, although each key is far below its limit.");
    }
  };
  await Promise.all(takes.map(loop));
  return called - before;
}

process.on("disconnect", () => process.exit());
const takes = await open(((await once(process, "message")) as [Target])[0]);
process.on(
  "message",
  (milliseconds: number) => void runWindow(takes, milliseconds).then((calls) => process.send?.(calls)),
);
process.send?.(0);
