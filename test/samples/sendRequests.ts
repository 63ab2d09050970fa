/** Sends requests to the application of a sample, and prints the responses. Its arguments are the sample's name, and JSON. */
import type { FastifyInstance, InjectOptions } from "fastify";

const [, , sample = "", requests = ""] = process.argv;
const { app } = (await import(`../../samples/${sample}/app.ts`)) as { app: FastifyInstance };

const responses = [];
for (const request of JSON.parse(requests) as readonly InjectOptions[]) {
  const response = await app.inject(request);
  responses.push([response.statusCode, response.json<unknown>()]);
}
await app.close();
console.log(JSON.stringify(responses));
