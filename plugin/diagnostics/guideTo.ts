/** The edits by which a leader scales. Each has a section of the guide. */
export type ScalingEdit = "broadcaster" | "collector" | "executor" | "partitions" | "proxy-leader";

/** Locates the section that shows an edit. The path starts at the author's project, so it is the same on every machine. */
export function guideTo(edit: ScalingEdit): string {
  return `node_modules/riven/docs/guides/scale-a-leader.md#${edit}`;
}
