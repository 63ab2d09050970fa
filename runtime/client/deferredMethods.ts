/** The compiler reads its own version of this module, in order to follow the calls; see plugin/frontend/awaited. */
import type { Remote } from "./clientTypes.ts";

/** The methods of the class `R`, each of which returns a promise. */
export type DeferredMethods<R> = Remote<R>;
