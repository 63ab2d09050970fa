/** What `riven/runtime` stands for on a worker. */
export * from "../../../runtime/entry/eager.ts";
