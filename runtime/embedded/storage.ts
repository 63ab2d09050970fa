/** What an application's thread does with a data directory. Only the hosts write the logs. */
export { holdDataDirectory, takeDataDirectory } from "../parts/durable/durability/dataDirectory.ts";
export { readJournal } from "../parts/durable/durability/readJournal.ts";
export { readNextLayout } from "../parts/durable/storage/exchange.ts";
