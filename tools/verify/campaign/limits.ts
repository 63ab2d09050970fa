/** Upper bounds on a simulated system, so that a mistyped option cannot exhaust memory. */
export { MAX_PARTITIONS } from "../../../decorators/conventions.ts";

export const MAX_CLIENTS = 64;
export const MAX_OPERATIONS = 1000;
