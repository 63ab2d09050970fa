/** The messages between the plugin and its analysis process. Files are absolute paths in the platform's notation. */
import type { Edit } from "../../diagnostics/diagnostic.ts";
import type { DiskChange } from "../../frontend/project/diskChanges.ts";
import type { Checked } from "../engine/assistant.ts";

export type ToProcess =
  | { readonly kind: "text"; readonly file: string; readonly text: string | undefined }
  | { readonly kind: "disk"; readonly changes: readonly DiskChange[] }
  | { readonly kind: "settle" };

export interface CheckResult extends Checked {
  /** The edits of `riven check --fix`, once they are known. */
  readonly fixAll?: readonly Edit[];
}

export type FromProcess =
  | { readonly kind: "result"; readonly result: CheckResult }
  | { readonly kind: "closed"; readonly folder: string }
  | { readonly kind: "failed"; readonly reason: string }
  | { readonly kind: "settled" };
