/**
 * The variables with which a server process starts. Log syncs share libuv's pool with hashing, compression and name
 * lookups, and a sync that waits there for three seconds counts as a stalled disk. A bundle cannot size the pool itself,
 * because Node has started it to load that file.
 */
export const SERVER_ENVIRONMENT = { UV_THREADPOOL_SIZE: "64" } as const;
