/**
 * The edited texts of this browser tab. The address alone would lose edits: it lags behind the typing, its size is
 * bounded, and a navigation discards the entries that Forward leads to.
 */
import type { Files } from "../../engine/api.ts";

export interface Draft {
  readonly title: string;
  readonly files: Files;
}

const KEY = "riven playground drafts";
const stored = readDrafts();

/** The drafts by the time of their first edit. */
export const drafts: ReadonlyMap<number, Draft> = stored;

export function saveDraft(id: number, draft: Draft): void {
  stored.set(id, draft);
  try {
    sessionStorage.setItem(KEY, JSON.stringify([...stored]));
  } catch {
    // The storage is full or denied. A reload must then use the address, and not an older draft.
    if (readDrafts().size > 0) sessionStorage.removeItem(KEY);
  }
}

function readDrafts(): Map<number, Draft> {
  try {
    return new Map(JSON.parse(sessionStorage.getItem(KEY) ?? "[]") as readonly [number, Draft][]);
  } catch {
    return new Map();
  }
}
