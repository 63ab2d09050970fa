/** What `riven` stands for on a worker. */
export * from "../../../decorators/index.ts";
