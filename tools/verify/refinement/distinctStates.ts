/**
 * Counts the distinct global states of the original over all replays. A global state consists of the fields of all
 * nodes, including the iteration order of Maps and Sets, but not the messages in flight.
 *
 * Its digest is the sum of the nodes' digests modulo 2^48, so each step rehashes only the node that it changed. Among a
 * million states, the probability of a collision is about 1 in 500.
 */
import { createHash } from "node:crypto";
import { OPAQUE } from "../../../decorators/ambient.ts";
import { isBound } from "../../../decorators/binding.ts";
import type { DeployedInstance, Deployment } from "../../../runtime/index.ts";
import { canonicalText } from "../../simulator/modelcheck/canonicalText.ts";
import type { NodeWatch } from "./replayOriginal.ts";

const BYTES = 6;
const MODULUS = 2 ** (8 * BYTES);
/** Half the maximum size of a Set. */
const MAX_STATES = 2 ** 23;

export class DistinctStates {
  readonly #seen = new Set<number>();

  /** Saturates at about eight million. */
  get count(): number {
    return this.#seen.size;
  }

  /** Returns a watch that adds the states of one replay. */
  watch({ instances, roles }: Deployment): NodeWatch {
    const nodes = instances.filter(({ role }) => roles.get(role)?.external !== true);
    const digests = new Map<DeployedInstance, number>();
    let inspect: (instance: DeployedInstance) => object = () => ({});
    let state = 0;
    const update = (changed: DeployedInstance): void => {
      const digest = digestOf(changed, inspect(changed));
      state = (state - (digests.get(changed) ?? 0) + digest + MODULUS) % MODULUS;
      digests.set(changed, digest);
    };
    return {
      begin: (inspectState) => {
        inspect = inspectState;
        nodes.forEach(update);
        this.#add(state);
      },
      after: (_, changed) => {
        if (changed === undefined) return;
        update(changed);
        this.#add(state);
      },
    };
  }

  #add(state: number): void {
    if (this.#seen.size < MAX_STATES) this.#seen.add(state);
  }
}

function digestOf({ number }: DeployedInstance, node: object): number {
  const hash = createHash("sha1").update(String(number));
  for (const [name, value] of Object.entries(node) as [string, unknown][]) hash.update(`\n${name} ${textOf(value)}`);
  return hash.digest().readUIntBE(0, BYTES);
}

/** Ignores functions and topology references, which are constant and may not be serializable. */
function textOf(value: unknown, seen = new Set<object>()): string {
  if (typeof value === "function" || (typeof value === "object" && value !== null && isBound(value))) return "";
  try {
    return canonicalText(value);
  } catch {
    // The value holds instances, promises or timers. Only the data in it counts, so the count is a lower bound.
    if (typeof value !== "object" || value === null || OPAQUE in value || seen.has(value)) return "";
    seen.add(value);
    const parts: readonly unknown[] = value instanceof Map || value instanceof Set ? [...value] : Object.values(value);
    return parts.map((part) => textOf(part, seen)).join();
  }
}
