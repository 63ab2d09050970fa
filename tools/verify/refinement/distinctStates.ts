/**
 * In how many states the nodes of the original have been, in all runs of it that were found. A state is what all nodes hold, with the
 * order of maps and sets, as code can see it; what is under way between them is no part of it. Each step changes one node, so each costs
 * a digest of that one: the digest of all is the sum of theirs, modulo 2^48. Among a million states, two are taken for one with a
 * probability of about 1 in 500.
 */
import { createHash } from "node:crypto";
import { isBound } from "../../../decorators/binding.ts";
import type { DeployedInstance, Deployment } from "../../../runtime/index.ts";
import { canonicalText } from "../../simulator/modelcheck/canonicalText.ts";
import type { NodeWatch } from "./replayOriginal.ts";

const BYTES = 6;
const MODULUS = 2 ** (8 * BYTES);
/** A set can hold about twice as many. */
const MOST = 2 ** 23;

export class DistinctStates {
  readonly #seen = new Set<number>();

  /** No more than about eight million are counted. */
  get count(): number {
    return this.#seen.size;
  }

  /** Sees the states of one more run. */
  watch({ instances, roles }: Deployment): NodeWatch {
    const nodes = instances.filter(({ role }) => roles.get(role)?.external !== true);
    const digests = new Map<DeployedInstance, number>();
    let look: (instance: DeployedInstance) => object = () => ({});
    let state = 0;
    const note = (changed: DeployedInstance): void => {
      const digest = digestOf(changed, look(changed));
      state = (state - (digests.get(changed) ?? 0) + digest + MODULUS) % MODULUS;
      digests.set(changed, digest);
    };
    return {
      begin: (inspectState) => {
        look = inspectState;
        nodes.forEach(note);
        this.#add(state);
      },
      after: (_, changed) => {
        if (changed === undefined) return;
        note(changed);
        this.#add(state);
      },
    };
  }

  #add(state: number): void {
    if (this.#seen.size < MOST) this.#seen.add(state);
  }
}

function digestOf({ number }: DeployedInstance, node: object): number {
  const hash = createHash("sha1").update(String(number));
  for (const [name, value] of Object.entries(node) as [string, unknown][]) hash.update(`\n${name} ${textOf(value)}`);
  return hash.digest().readUIntBE(0, BYTES);
}

/** Configuration may be anything, and does not change. */
function textOf(value: unknown): string {
  if (typeof value === "function" || (typeof value === "object" && value !== null && isBound(value))) return "";
  return canonicalText(value);
}
