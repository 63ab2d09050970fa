/**
 * Decides whether the instances of a node start from the same state. Each component and partition runs the constructor
 * by itself, and a rewrite relies on equal results.
 *
 *     private readonly salt = "pepper";                 // accepted
 *     private readonly salt = pure(() => hostname())(); // refused, if two instances get different names
 *
 * The compiler finds the sources of such differences that it can see. This check finds the others.
 */
import { OPAQUE } from "../../decorators/ambient.ts";
import { isBound } from "../../decorators/binding.ts";
import { digestsOf, findDifference, type StartingValue } from "../state/constants/digests.ts";
import { hasIdentity } from "../state/constants/moduleConstant.ts";
import { printLogical, type DeployedNode } from "../wire/address.ts";
import { isMap } from "../wire/codec/plainData.ts";
import { stateKeys } from "../state/hiddenProperties.ts";

/** For each node, the digests of each field in the first instance of this process that had the field. */
const firstStates = new WeakMap<DeployedNode, Map<string, readonly StartingValue[]>>();

/**
 * Compares a newly constructed component with the earlier ones of its node, before it is trimmed or recovered.
 *
 * @param mayDiffer The fields on whose equality no proof relies.
 * @param isolated The fields of which only the keys are compared. One partition keeps each entry, with its random ids.
 * @throws Error when another field differs.
 */
export function requireSameInitialState(
  node: DeployedNode,
  component: object,
  mayDiffer: readonly string[],
  isolated: readonly string[] = [],
): void {
  const first = firstStates.get(node) ?? new Map<string, readonly StartingValue[]>();
  firstStates.set(node, first);
  // A helper may refer back to its component, and each host has references, timers and promises of its own.
  const isExempt = (value: unknown): boolean => {
    if (!hasIdentity(value)) return false;
    return value === component || isBound(value) || OPAQUE in value;
  };
  for (const field of stateKeys(component).filter((name) => !mayDiffer.includes(name))) {
    const nameOf = (path: readonly string[]): string =>
      `the initial value of ${[field, ...path].join(".")} in ${printLogical(node)}`;
    const value: unknown = Object.getOwnPropertyDescriptor(component, field)?.value;
    const digests = digestsOf(isolated.includes(field) && isMap(value) ? [...value.keys()] : value, nameOf, isExempt);
    if (!first.has(field)) first.set(field, digests);
    const different = findDifference(digests, first.get(field) ?? []);
    if (different === undefined) continue;
    throw new Error(
      `Two instances of one node differ in ${different}. Each runs the constructor by itself, so the value must not ` +
        "depend on chance, the clock or the machine.",
    );
  }
}

/** Lists the digests that the siblings in other processes must share. */
export function initialStateOf(node: DeployedNode): readonly StartingValue[] {
  return [...(firstStates.get(node)?.values() ?? [])].flat();
}
