/** Serves the search over HTTP, with the class on all of this machine's cores. */
import { fileURLToPath } from "node:url";
import { service, stop, stopped } from "riven/runtime";
import { createApp } from "./routes.ts";
import { Search } from "./search.ts";

const { PORT: port = "8080" } = process.env;

const search = await service(Search);

export const app = createApp(search);
app.addHook("onClose", () => stop(search));
// Riven has logged the cause.
stopped(search).catch(() => {
  process.exitCode = 1;
  return app.close();
});

// A test imports this module, and calls `app.inject`.
if (process.argv[1] === fileURLToPath(import.meta.url)) {
  for (const signal of ["SIGINT", "SIGTERM"]) process.once(signal, () => void app.close());
  console.log(`Listening at ${await app.listen({ port: Number(port), host: "127.0.0.1" })}`);
}
