/** Serves the wiki over HTTP. It runs the class on this machine's cores or, with `CLUSTER` set, calls a cluster. */
import { fileURLToPath } from "node:url";
import Fastify from "fastify";
import { NotSent, OutcomeUnknown, service, stop, stopped } from "riven/runtime";
import { EditConflict, NotFound, TooLong, Wiki } from "./wiki.ts";

const { CLUSTER: cluster, TLS: tls = "certs/Client/web", DATA: data = "data", PORT: port = "8080" } = process.env;

const wiki = await service(Wiki, cluster === undefined ? { data } : { cluster, tls });

export const app = Fastify();
app.addHook("onClose", () => stop(wiki));
// Riven has logged the cause. The pages are on disk, so a supervisor can start this program again.
stopped(wiki).catch(() => {
  process.exitCode = 1;
  return app.close();
});

const NUMBER = { type: "integer", minimum: 0 };

function objectWith(properties: object): object {
  return { type: "object", properties, required: Object.keys(properties) };
}

app.put<{ Params: { title: string }; Body: { text: string; base: number } }>(
  "/pages/:title",
  { schema: { body: objectWith({ text: { type: "string" }, base: NUMBER }) } },
  async ({ params, body }) => ({ revision: await wiki.save(params.title, body.text, body.base) }),
);

app.get<{ Params: { title: string } }>("/pages/:title", ({ params }) => wiki.read(params.title));

app.get<{ Params: { title: string }; Querystring: { from: number; to: number } }>(
  "/pages/:title/changes",
  { schema: { querystring: objectWith({ from: NUMBER, to: NUMBER }) } },
  ({ params, query }) => wiki.compare(params.title, query.from, query.to),
);

// An error arrives from its thread or process with its class and its properties.
app.setErrorHandler((error, _request, reply) => {
  if (error instanceof EditConflict) return reply.code(409).send({ message: error.message, latest: error.latest });
  if (error instanceof NotFound) return reply.code(404).send({ message: error.message });
  if (error instanceof TooLong) return reply.code(413).send({ message: error.message });
  if (error instanceof NotSent) return reply.code(503).send({ message: "Nothing was done. Try again." });
  if (error instanceof OutcomeUnknown) return reply.code(504).send({ message: "The request may have taken effect." });
  throw error;
});

// A test imports this module, and calls `app.inject`.
if (process.argv[1] === fileURLToPath(import.meta.url)) {
  for (const signal of ["SIGINT", "SIGTERM"]) process.once(signal, () => void app.close());
  console.log(`Listening at ${await app.listen({ port: Number(port), host: "127.0.0.1" })}`);
}
