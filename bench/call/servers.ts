/** Serves a plain class without Riven. Arguments: `socket` or `fastify`, and the name of the class. The parent receives the port. */
import { once } from "node:events";
import { createServer, type AddressInfo, type Server } from "node:net";
import { fastify } from "fastify";
import { JsonLines } from "./jsonLines.ts";
import { ExpiringLimiter, LayeredLimiter, Limiter } from "./limiter/protocol.ts";

type Request = Parameters<Limiter["take"]>[0];

const [, , kind, name] = process.argv;
const CLASSES = { Limiter, LayeredLimiter, ExpiringLimiter };
const limiter = new CLASSES[name as keyof typeof CLASSES]();

async function serveSocket(): Promise<Server> {
  const server = createServer({ noDelay: true }, (socket) => {
    const lines = new JsonLines<{ id: number; request: Request }>(socket, ({ id, request }) => {
      void limiter.take(request).then((value) => lines.write({ id, value }));
    });
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  return server;
}

/** Like Riven, Fastify validates the request. The response schema lets it use a generated serializer. */
async function serveFastify(): Promise<Server> {
  const objectOf = (properties: object): object => ({ type: "object", properties, required: Object.keys(properties) });
  const schema = {
    body: objectOf({ key: { type: "string" }, cost: { type: "number" } }),
    response: { 200: objectOf({ allowed: { type: "boolean" }, remaining: { type: "number" } }) },
  };
  const application = fastify().post<{ Body: Request }>("/take", { schema }, ({ body }) => limiter.take(body));
  await application.listen({ host: "127.0.0.1", port: 0 });
  return application.server;
}

const server = await (kind === "socket" ? serveSocket() : serveFastify());
process.on("disconnect", () => process.exit());
process.send?.((server.address() as AddressInfo).port);
