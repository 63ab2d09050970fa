/**
 * Finds the routing keys by which a component can be partitioned and, for every other key, the expression that rules it
 * out.
 *
 * Routing `add` by `m.id` is legal, because both accesses use it:
 *
 *     @On() add(m: { id: string }) { this.totals.set(m.id, (this.totals.get(m.id) ?? 0) + 1); }
 *
 * No key is legal for `copy`, because `m.id` and `m.to` may belong to different partitions:
 *
 *     @On() copy(m: { id: string; to: string }) { this.totals.set(m.to, this.totals.get(m.id) ?? 0); }
 *
 * A *policy* assigns each handler a routing key (a column, the sender, or a function of these), and each field a key
 * position and an ownership (dependencies/ownership.ts). It is legal if, in every access, the ownership maps the key at
 * that position to the handler's routing key. The condition applies to each segment of a tuple separately, so the
 * search considers only single segments.
 */
import { distinct } from "../../model/lists.ts";
import { lookUp } from "../../model/lookUp.ts";
import type { Handler, Protocol, Role } from "../../model/protocol.ts";
import type { OpaqueConstruct } from "../../model/effect.ts";
import { byField, stateFields, type StateAccess } from "../footprints/inferFootprints.ts";
import { findRoutingProblem, printKey, routableKeys, type KeyTerm } from "./keyTerms.ts";
import { allAccesses, keyProblem, type KeyProblem } from "./keyProblem.ts";
import { explainMismatch, keylessBlocker, severalKeysBlocker, type KeyBlocker } from "./keyBlockers.ts";
import {
  functionKeys,
  isSameScheme,
  matches,
  schemesFor,
  routesFor,
  type PartitionScheme,
} from "./partitionSchemes.ts";
import type { KeyScope } from "../dependencies/keyScope.ts";
import { isIdentity, ownershipId, type Ownership } from "../dependencies/ownership.ts";

/** One way to partition a group of handlers that share state. */
export interface KeyPolicy {
  readonly keys: { readonly [handler: string]: KeyTerm };
  /** The position of the key that determines the partition: 0 for `field[key]`, 1 for `field[x][key]`. */
  readonly positions: { readonly [field: string]: number };
  /** The function that maps that key to the routing key. Fields that are not listed use the identity. */
  readonly through: { readonly [field: string]: Ownership };
}

export interface RefusedKey {
  readonly handler: string;
  readonly key: KeyTerm;
  readonly blocker: KeyBlocker;
}

/** Handlers that share mutable state, directly or transitively. */
export interface KeyGroup {
  readonly handlers: readonly string[];
  readonly fields: readonly string[];
  readonly policies: readonly KeyPolicy[];
  readonly refused: readonly RefusedKey[];
}

export interface KeyAnalysis {
  readonly groups: readonly KeyGroup[];
  /** Message handlers that access no mutable state. They may have any routing key, or none. */
  readonly stateless: readonly string[];
  /** Timer and start handlers that share no state with message handlers. They run on the first partition. */
  readonly pinned: readonly string[];
  /** Recovery handlers, which each partition runs on its own entries. See `findRecoveryBlocker`. */
  readonly recovering: readonly string[];
  /** If nonempty, the component cannot be partitioned. */
  readonly opaque: readonly (OpaqueConstruct & { readonly handler: string })[];
}

/** All legal policies, or the first blocker if there are none. */
export type KeySolution =
  | { readonly policies: readonly [KeyPolicy, ...KeyPolicy[]] }
  | { readonly policies: readonly []; readonly blocker: KeyBlocker };

/**
 * Analyses the routing keys of the component that consists of `handlers`.
 *
 * @param scope Allows functions as routing keys. Without it, only columns and the sender are considered.
 */
export function inferKeys(role: Role, handlers: readonly string[], scope?: KeyScope): KeyAnalysis {
  const problem = keyProblem(role, handlers, scope);
  const isRecovering = (handler: Handler): boolean => handler.trigger.kind === "recover";
  const all = [...problem.handlers.values()].filter((handler) => !isRecovering(handler));
  const groups = sharingGroups(problem, all);
  const isKeyed = (group: readonly string[]): boolean => group.some((name) => isMessage(problem.handlers.get(name)));
  const withoutState = all.filter(({ name }) => fieldsOf(problem, name).length === 0);
  return {
    groups: groups.filter(isKeyed).map((group) => analyseGroup(problem, group)),
    stateless: withoutState.filter(isMessage).map(({ name }) => name),
    pinned: [
      ...withoutState.filter((handler) => !isMessage(handler)).map(({ name }) => name),
      ...groups.filter((group) => !isKeyed(group)).flat(),
    ],
    recovering: [...problem.handlers.values()].filter(isRecovering).map(({ name }) => name),
    opaque: [...problem.footprints.values()].flatMap(({ handler, opaque: everything }) =>
      everything.map((why) => ({ ...why, handler })),
    ),
  };
}

/** Analyses the routing keys of every internal role, before any plan is applied. */
export function inferKeysOfRoles(protocol: Protocol): ReadonlyMap<string, KeyAnalysis> {
  const inside = protocol.roles.filter((role) => !role.external);
  const analyse = (role: Role): KeyAnalysis => {
    const handlers = role.handlers.map(({ name }) => name);
    return inferKeys(role, handlers);
  };
  return new Map(inside.map((role) => [role.name, analyse(role)]));
}

/**
 * Finds the policies of a group that use the requested keys. The keys of other handlers follow from the state that they
 * share.
 */
export function solveKeys(
  problem: KeyProblem,
  group: readonly string[],
  requested: ReadonlyMap<string, KeyTerm>,
): KeySolution {
  for (const [name, key] of requested) {
    const handler = problem.handlers.get(name);
    const reason = handler === undefined ? undefined : findRoutingProblem(handler, key);
    if (reason !== undefined) {
      const accesses = problem.footprints.get(name)?.accesses ?? [];
      const elsewhere = allAccesses(problem);
      // Adding the column would not help a handler that accesses a whole collection, or several of its entries.
      const blocker =
        reason.kind === "missing" ? (keylessBlocker(accesses, elsewhere) ?? severalKeysBlocker(accesses)) : undefined;
      if (blocker !== undefined) return { policies: [], blocker };
      const access = accesses[0];
      return { policies: [], blocker: { kind: "column", handler: name, key, reason, access } };
    }
  }
  return extend(problem, group, new Map(requested), new Map(), 0);
}

/**
 * Extends a partial policy by one choice, recursively, until it is complete or contradicts an access.
 *
 * @param checked The number of leading `keys` whose handlers have a scheme for each field, and match it. No later
 * choice changes that.
 */
function extend(
  problem: KeyProblem,
  group: readonly string[],
  keys: ReadonlyMap<string, KeyTerm>,
  schemes: ReadonlyMap<string, PartitionScheme>,
  checked: number,
): KeySolution {
  for (const [i, [handler, key]] of [...keys].slice(checked).entries()) {
    for (const field of fieldsOf(problem, handler)) {
      const accesses = accessesTo(problem, handler, field);
      const chosen = schemes.get(field);
      const candidates = chosen === undefined ? candidatesFor(problem, keys, handler, field) : [chosen];
      const legal = candidates.filter((scheme) => accesses.every((access) => matches(problem, access, scheme, key)));
      if (legal.length === 0) {
        const elsewhere = group.flatMap((name) => accessesTo(problem, name, field));
        return {
          policies: [],
          blocker: explainMismatch(problem, { handler, key, accesses, elsewhere, scheme: chosen }),
        };
      }
      if (chosen === undefined) {
        return firstLegal(
          legal.map((scheme) => extend(problem, group, keys, new Map([...schemes, [field, scheme]]), checked + i)),
        );
      }
    }
  }
  for (const handler of group) {
    if (keys.has(handler)) continue;
    for (const [field, scheme] of schemes) {
      const [access] = accessesTo(problem, handler, field);
      if (access === undefined) continue;
      return assignKey(problem, group, keys, schemes, access, scheme);
    }
  }
  return { policies: [policyOf(keys, schemes)] };
}

/**
 * Returns the schemes that a handler's accesses suggest for a field. Other handlers contribute too, because this one
 * may see a compound key only as a whole.
 */
function candidatesFor(
  problem: KeyProblem,
  keys: ReadonlyMap<string, KeyTerm>,
  handler: string,
  field: string,
): readonly PartitionScheme[] {
  const others = problem.scope === undefined ? [] : [...keys.keys()].filter((name) => name !== handler);
  const schemes = [handler, ...others].flatMap((name) => {
    const accesses = accessesTo(problem, name, field);
    const key = keys.get(name);
    return accesses.length === 0 || key === undefined ? [] : schemesFor(problem, accesses, key);
  });
  return distinct(schemes, isSameScheme);
}

function policyOf(keys: ReadonlyMap<string, KeyTerm>, schemes: ReadonlyMap<string, PartitionScheme>): KeyPolicy {
  const all = [...schemes];
  return {
    keys: Object.fromEntries(keys),
    positions: Object.fromEntries(all.map(([field, { position }]) => [field, position])),
    through: Object.fromEntries(
      all.flatMap(([field, { ownership }]) => (isIdentity(ownership) ? [] : [[field, ownership] as const])),
    ),
  };
}

/** Routes the handler of `access` by the key that owns the accessed entry, and continues the search. */
function assignKey(
  problem: KeyProblem,
  group: readonly string[],
  keys: ReadonlyMap<string, KeyTerm>,
  schemes: ReadonlyMap<string, PartitionScheme>,
  access: StateAccess,
  scheme: PartitionScheme,
): KeySolution {
  const field = access.cell.field;
  const elsewhere = (): readonly StateAccess[] => [...keys.keys()].flatMap((name) => accessesTo(problem, name, field));
  const handler = problem.handlers.get(access.handler);
  if (!hasKey(handler)) return { policies: [], blocker: { kind: "timer", access, other: elsewhere()[0] } };
  const routes = handler === undefined ? [] : routesFor(problem, access, scheme);
  const found = routes.find((route) => handler !== undefined && findRoutingProblem(handler, route) === undefined);
  if (found !== undefined)
    return extend(problem, group, new Map([...keys, [access.handler, found]]), schemes, keys.size);
  const [key] = routes;
  const reason = key === undefined || handler === undefined ? undefined : findRoutingProblem(handler, key);
  if (key !== undefined && reason !== undefined) {
    return { policies: [], blocker: { kind: "column", handler: access.handler, key, reason, access } };
  }
  const accesses = [access];
  return {
    policies: [],
    blocker: explainMismatch(problem, {
      handler: access.handler,
      key: undefined,
      accesses,
      elsewhere: elsewhere(),
      scheme,
    }),
  };
}

function firstLegal(solutions: readonly KeySolution[]): KeySolution {
  const [first, ...others] = solutions.flatMap(({ policies }) => policies);
  if (first !== undefined) return { policies: [first, ...others] };
  const [refused] = solutions;
  if (refused === undefined) throw new Error("The search branches over at least one position.");
  return refused;
}

/** Trying each key of each handler is quadratic, and a plan that names its keys needs none of that. */
function analyseGroup(problem: KeyProblem, handlers: readonly string[]): KeyGroup {
  let solved: ReturnType<typeof solveForEachKey> | undefined;
  return {
    handlers,
    fields: [...new Set(handlers.flatMap((name) => fieldsOf(problem, name)))],
    get policies() {
      return (solved ??= solveForEachKey(problem, handlers)).policies;
    },
    get refused() {
      return (solved ??= solveForEachKey(problem, handlers)).refused;
    },
  };
}

function solveForEachKey(problem: KeyProblem, handlers: readonly string[]): Pick<KeyGroup, "policies" | "refused"> {
  const seeds = handlers.flatMap((name) => {
    const handler = problem.handlers.get(name);
    if (handler === undefined) return [];
    return [...routableKeys(handler), ...functionKeys(problem, handler)].map((key) => ({ handler: name, key }));
  });
  const solved = seeds.map((seed) => ({
    seed,
    solution: solveKeys(problem, handlers, new Map([[seed.handler, seed.key]])),
  }));
  const policies = new Map(
    solved.flatMap(({ solution }) => solution.policies).map((policy) => [printPolicy(policy), policy] as const),
  );
  const refused = solved.flatMap(({ seed, solution }) =>
    "blocker" in solution ? [{ ...seed, blocker: solution.blocker }] : [],
  );
  return { policies: [...policies.values()], refused };
}

/** Groups the stateful handlers into connected components by the fields that they share. */
function sharingGroups(problem: KeyProblem, handlers: readonly Handler[]): readonly (readonly string[])[] {
  let groups: readonly (readonly string[])[] = [];
  for (const { name: handler } of handlers) {
    const fields = fieldsOf(problem, handler);
    if (fields.length === 0) continue;
    const shares = (group: readonly string[]): boolean =>
      group.some((other) => fieldsOf(problem, other).some((field) => fields.includes(field)));
    groups = [...groups.filter((group) => !shares(group)), [...groups.filter(shares).flat(), handler]];
  }
  return groups;
}

/** Prints a policy canonically, so that equal policies give equal strings. */
export function printPolicy({ keys, positions, through }: KeyPolicy): string {
  const routes = Object.entries(keys).map(([handler, key]) => `${handler} by ${printKey(key)}`);
  const schemes = Object.entries(positions).map(([field, position]) => {
    const ownership = lookUp(through, field);
    return `${field} at ${String(position)}${ownership === undefined ? "" : ` (${ownershipId(ownership)})`}`;
  });
  return [...routes.toSorted(), ...schemes.toSorted()].join(", ");
}

function fieldsOf(problem: KeyProblem, handler: string): readonly string[] {
  const footprint = problem.footprints.get(handler);
  return footprint === undefined ? [] : stateFields(footprint);
}

function accessesTo(problem: KeyProblem, handler: string, field: string): readonly StateAccess[] {
  const footprint = problem.footprints.get(handler);
  return (footprint && byField(footprint.accesses).get(field)) ?? [];
}

function isMessage(handler: Handler | undefined): boolean {
  return handler?.trigger.kind === "message";
}

/** Tests whether a handler's activations can have a key: messages and one-shot timers can. */
function hasKey(handler: Handler | undefined): boolean {
  return isMessage(handler) || handler?.trigger.kind === "after";
}
