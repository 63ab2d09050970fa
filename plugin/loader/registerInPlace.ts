/** Activates `Ahead` in the commands that `riven verify` and `riven plan` run, and leaves their other modules alone. */
import { installOutsideWorkers } from "./installHooks.ts";
import { loadInPlace } from "./loadInPlace.ts";

installOutsideWorkers(loadInPlace);
