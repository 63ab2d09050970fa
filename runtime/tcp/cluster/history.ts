/**
 * Decides whether a data directory is an old copy. A directory cannot tell by itself, so every process durably
 * remembers the latest incarnation of each of its peers.
 */
import { objectOf, STRING, NUMBER, listOf } from "./clusterFile.ts";

/** The history that a data directory records about itself. */
export interface History {
  /** The latest process incarnation. */
  readonly incarnation: number;
  /**
   * A random mark for each of the latest incarnations. An old copy can catch up with the number by restarting, but it
   * never has the mark that a peer saw under that number.
   */
  readonly lineage?: readonly string[] | undefined;
  /** Names the `riven migrate` or `restore` that wrote the directory. A later one sorts higher. */
  readonly generation?: string | undefined;
}

/** One incarnation of a peer. */
export interface Sighting {
  readonly incarnation: number;
  readonly mark?: string | undefined;
}

/** The report of one process to a peer: its own history, and the latest incarnation of the peer that it has seen. */
export interface Testimony extends History {
  readonly recalls?: Sighting | undefined;
}

export const SIGHTING = objectOf({ incarnation: NUMBER, "mark?": STRING });
export const HISTORY = {
  incarnation: NUMBER,
  "lineage?": listOf(STRING),
  "generation?": STRING,
} as const;
export const TESTIMONY = objectOf({ ...HISTORY, "recalls?": SIGHTING });

/** Returns the reason why a directory is older than the one that `witness` knows, if it is. */
export function findAgeProblem(
  history: History,
  { generation, recalls }: Testimony,
  witness: string,
): string | undefined {
  const [own = "", other = ""] = [history.generation, generation];
  if (own < other) return `${witness} has a directory from a later riven migrate or restore`;
  if (own > other || recalls === undefined) return undefined;
  const { incarnation, lineage = [] } = history;
  const mark = lineage[lineage.length - 1 - (incarnation - recalls.incarnation)];
  const isForgotten = incarnation < recalls.incarnation || (mark !== undefined && mark !== recalls.mark);
  if (!isForgotten) return undefined;
  return `${witness} has seen an incarnation ${String(recalls.incarnation)} that the directory does not record`;
}

/** Names the generation that follows another. */
export function nextGeneration(generation: string | undefined, unique: string): string {
  return `${String(Number.parseInt(generation ?? "0") + 1).padStart(6, "0")}-${unique}`;
}
