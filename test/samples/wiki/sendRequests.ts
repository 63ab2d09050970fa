/** Sends the requests of its argument to the sample's application, and prints the responses. Both are JSON. */
import type { InjectOptions } from "fastify";
import { app } from "../../../samples/wiki/app.ts";

const responses = [];
for (const request of JSON.parse(process.argv[2] ?? "") as readonly InjectOptions[]) {
  const response = await app.inject(request);
  responses.push([response.statusCode, response.json<unknown>()]);
}
await app.close();
console.log(JSON.stringify(responses));
