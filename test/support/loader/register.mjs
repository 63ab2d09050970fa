/** With `--import`, lets a process load TypeScript at a third of the start-up cost of tsx. */
import { register } from "node:module";

register("./hooks.mjs", import.meta.url);
