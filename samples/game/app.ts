/** Serves the game, with its rooms on all of this machine's cores. */
import { fileURLToPath } from "node:url";
import { service, stop, stopped } from "riven/runtime";
import { config } from "./config.ts";
import { Db } from "./db.ts";
import { Game } from "./game.ts";
import { log } from "./log.ts";
import { scores } from "./scores.ts";
import { buildServer } from "./server.ts";

const SAVE_MS = 1000;

const db = new Db(config.DATA_FILE);
await scores.load(db);
const game = await service(Game, { args: [db] });

// Two saves must not write the file at once.
let saved = Promise.resolve();
const save = (): Promise<void> =>
  (saved = saved.then(() => scores.save(db)).catch((error: unknown) => log.error({ err: error }, "scores not saved")));
const saving = setInterval(() => void save(), SAVE_MS);

export const app = buildServer(game);
app.addHook("onClose", async () => {
  clearInterval(saving);
  await stop(game);
  await save();
});
// Riven has logged the cause.
stopped(game).catch(() => {
  process.exitCode = 1;
  return app.close();
});

// A test imports this module, and chooses a port itself.
if (process.argv[1] === fileURLToPath(import.meta.url)) {
  for (const signal of ["SIGINT", "SIGTERM"]) process.once(signal, () => void app.close());
  console.log(`Listening at ${await app.listen({ port: config.PORT, host: "127.0.0.1" })}`);
}
