/** The samples, by the names of their folders. */
import { join } from "node:path";
import type { RewrittenSystem, SystemDefinition } from "../../runtime/system/system.ts";

export const SAMPLES = [
  "voting",
  "notary",
  "twopc",
  "twopc-postgres",
  "kvs",
  "rset/mutually-independent",
  "rset/monotonic",
  "rset/functional",
  "rset/co-hashing",
  "rset/dependencies",
  "rset/partial",
  "lock-server",
  "crdt-cart",
  "paxos",
  "paxos-textbook",
  "saga",
  "raft",
  "raft-library",
  "viewstamped",
] as const;

/** These samples keep no durable state, so a crash breaks their invariants in the original too. */
export const VOLATILE: ReadonlySet<string> = new Set(["notary"]);

/** Returns a sample's folder, relative to the repository. The paper's microbenchmarks are tested like samples. */
export function folderOfSample(name: string): string {
  return name.startsWith("rset/") ? `bench/${name}` : `samples/${name}`;
}

export async function loadSample(
  name: string,
): Promise<{ readonly system: SystemDefinition; readonly rewritten: RewrittenSystem }> {
  const [run, index] = (await Promise.all(
    ["run.ts", "rewritten/index.ts"].map((file) => import(join(process.cwd(), folderOfSample(name), file))),
  )) as { readonly default: unknown }[];
  const rewritten = index?.default as RewrittenSystem;
  // The original needs the schema too, for its ports and to validate its input.
  return { system: { ...(run?.default as SystemDefinition), schema: rewritten.schema }, rewritten };
}
