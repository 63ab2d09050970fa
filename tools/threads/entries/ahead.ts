/** What `riven/ahead` stands for on a worker. */
export * from "../../../runtime/entry/ahead.ts";
