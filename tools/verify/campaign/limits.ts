/** Upper bounds on a simulated system, so that a mistyped option cannot exhaust memory. */
export const MAX_CLIENTS = 64;
export const MAX_OPERATIONS = 1000;
/** Per component. */
export const MAX_PARTITIONS = 256;
