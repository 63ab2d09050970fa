/**
 * Collects the invariants that the simulator checks, from the roles of a system and from its definition.
 *
 *     @Invariant() static oneLeader(nodes: Snapshot): boolean { … }                // of all nodes, at every moment
 *     system({ …, invariants: [{ name: "decidedOnce", holds: (history) => … }] }); // of what the clients have seen
 */
import type { RoleClass } from "../../decorators/binding.ts";
import { describeInvariants } from "../../decorators/invariant.ts";
import type { Invariant, SystemDefinition, SnapshotInvariant } from "./system.ts";

export type { NodeSnapshot, Snapshot } from "../../decorators/snapshot.ts";

/**
 * Lists the `@Invariant()` methods of a class, in the form that a system's `invariants` takes.
 *
 * @example
 * system({ name: "paxos", roles, clients, invariants: [...invariantsOf(Safety)] });
 */
export function invariantsOf(owner: RoleClass): readonly SnapshotInvariant[] {
  return describeInvariants(owner).map(({ name, holds }) => ({ name, always: holds }));
}

/** Lists the invariants that a system names, and those that its roles declare. */
export function allInvariants(system: SystemDefinition): readonly (Invariant | SnapshotInvariant)[] {
  return [...historyInvariants(system), ...snapshotInvariants(system)];
}

/** Lists the invariants that must hold at every moment, whether a role declares them or the system names them. */
export function snapshotInvariants({ roles, invariants = [] }: SystemDefinition): readonly SnapshotInvariant[] {
  // A system may also name an invariant that a role declares.
  const ofRoles = roles.flatMap(({ role }) => invariantsOf(role));
  const declared = new Map(ofRoles.map((invariant) => [invariant.name, invariant]));
  const named = invariants.filter((invariant) => "always" in invariant);
  return [...declared.values(), ...named.filter(({ name }) => !declared.has(name))];
}

/** Lists the invariants over the history that external nodes observe. */
export function historyInvariants({ invariants = [] }: SystemDefinition): readonly Invariant[] {
  return invariants.filter((invariant) => "holds" in invariant);
}
