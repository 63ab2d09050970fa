/** The HTTP interface. It awaits each call, so it serves the plain class as well as the service. */
import Fastify, { type FastifyInstance } from "fastify";
import { DuplicateDocument, type Document, type Hit, type Stats } from "./search.ts";

export interface Searcher {
  add(workspace: string, document: Document): void | Promise<void>;
  search(workspace: string, query: string, fuzzy: boolean): Hit[] | Promise<Hit[]>;
  stats(): Stats | Promise<Stats>;
}

const TEXT = { type: "string" };
const DOCUMENT = {
  type: "object",
  properties: { id: TEXT, title: TEXT, text: TEXT },
  required: ["id", "title", "text"],
  additionalProperties: false,
};
const QUERY = { type: "object", properties: { q: TEXT, fuzzy: { type: "boolean", default: false } }, required: ["q"] };

export function createApp(searcher: Searcher): FastifyInstance {
  const app = Fastify();

  app.post<{ Params: { workspace: string }; Body: Document }>(
    "/workspaces/:workspace/documents",
    { schema: { body: DOCUMENT } },
    async ({ params, body }, reply) => {
      await searcher.add(params.workspace, body);
      return reply.code(201).send({ id: body.id });
    },
  );

  app.get<{ Params: { workspace: string }; Querystring: { q: string; fuzzy: boolean } }>(
    "/workspaces/:workspace/search",
    { schema: { querystring: QUERY } },
    async ({ params, query }) => searcher.search(params.workspace, query.q, query.fuzzy),
  );

  app.get("/stats", async () => searcher.stats());

  app.setErrorHandler((error, _request, reply) => {
    if (error instanceof DuplicateDocument) return reply.code(409).send({ message: error.message });
    throw error;
  });

  return app;
}
