import type { Files } from "../../engine/api.ts";

export const PROTOCOL = "protocol.ts";
export const PLAN = "riven.plan.ts";

export interface Example {
  /** The name in a link: `#example=voting`. */
  readonly id: string;
  readonly title: string;
  /** The heading in the menu. Only links lead to an example that has none. */
  readonly group?: string;
  readonly about: string;
  /** The example to look at next, and the text of the link to it. */
  readonly next?: { readonly id: string; readonly text: string };
  readonly files: Files;
}
