/** Upper bounds on a simulated system, so that a mistyped option cannot exhaust memory. */
import type * as plan from "../../../decorators/plan.ts";

export const MAX_CLIENTS = 64;
export const MAX_OPERATIONS = 1000;
/** The limit of a plan, repeated so that the command line prints its help without loading the decorators. */
export const MAX_PARTITIONS: typeof plan.MAX_PARTITIONS = 256;
