/**
 * Runs the compiler's two passes of the optimizer, which find candidates and enumerate legal plans, with a profile as
 * their guide.
 */
import type { Diagnostic } from "../../../plugin/diagnostics/index.ts";
import {
  calledByClients,
  type Candidates,
  enumeratePlans,
  findCandidates,
  type Guide,
  type Trial,
} from "../../../plugin/internal.ts";
import type { Protocol, Role } from "../../../plugin/model/index.ts";
import { total } from "../../collections.ts";
import type { RoleOption } from "./allocate.ts";
import type { Calibration, RoleProfile } from "../measure/measurements.ts";
import { busiestPartition, loadsOf, savingOf } from "./price.ts";
import { handlerProfile, heatOf, skewOf } from "./profile.ts";

/** The number of partitions at which keys and plans are compared before machines are allocated. */
const MANY_PARTITIONS = 8;

/** A role with its profile. */
export interface ProfiledRole {
  readonly protocol: Protocol;
  readonly role: Role;
  readonly profile: RoleProfile;
  readonly calibration: Calibration;
  readonly oneAddress: boolean;
  /** The existing plan declares the network unordered. */
  readonly isUnordered: boolean;
}

export interface SearchedRole extends ProfiledRole {
  readonly candidates: Candidates;
  readonly options: readonly RoleOption[];
  readonly isTruncated: boolean;
  /** The first refusal that this declaration would have removed. */
  readonly reordering: Diagnostic | undefined;
}

export function searchRole(
  profiled: ProfiledRole,
  beforeTrial: () => void = () => undefined,
  { mayGiveUpOrder = false } = {},
): SearchedRole {
  const { protocol, role } = profiled;
  const guide = { ...guideOf(profiled), beforeTrial, mayGiveUpOrder };
  const candidates = findCandidates(protocol, role, guide.heat, beforeTrial);
  const { plans, isTruncated, reordering } = enumeratePlans(protocol, role, candidates.legal, guide);
  return { ...profiled, candidates, options: plans.map((trial) => optionOf(profiled, trial)), isTruncated, reordering };
}

export function guideOf(profiled: ProfiledRole): Guide {
  const { role, profile, calibration } = profiled;
  return {
    heat: heatOf(profile),
    entries: entriesOf(profiled),
    isCostly: (name) => isCostly(profiled, name),
    hasKnownRate: (handler) => hasKnownRate(profiled, handler),
    isUnordered: profiled.isUnordered,
    skew: (handler, column) => skewOf(profile, handler, column),
    cost: (components, only) =>
      Math.max(
        ...loadsOf(role, profile, calibration, components)
          .filter(({ name }) => only === undefined || name === only)
          .map(
            (load) =>
              busiestPartition(load, load.isDivisible || load.coordinator ? MANY_PARTITIONS : 1, calibration)
                .microseconds,
          ),
      ),
  };
}

/**
 * Tests whether the profile tells how often a handler runs. A load may lack a call that real clients make often. But if
 * no client can call a handler, and the load has never caused it, then it is rare, like an election.
 */
export function hasKnownRate({ protocol, role, profile }: ProfiledRole, handler: string): boolean {
  const hasRun = (handlerProfile(profile, handler)?.activations ?? 0) > 0;
  return hasRun || !calledByClients(protocol, role).includes(handler);
}

/** A cheaper function cannot pay for the machine and the hop of a front. */
const LEAST_SHARE = 0.05;

function isCostly({ profile, calibration }: ProfiledRole, name: string): boolean {
  const handlers = Object.values(profile.handlers);
  const saving = total(
    handlers.flatMap(({ pure }) => pure?.[name] ?? []),
    (calls) => savingOf(calls, calibration),
  );
  return saving > LEAST_SHARE * total(handlers, ({ microseconds }) => microseconds);
}

/**
 * Lists the handlers that `--one-address` keeps in one process. A handler that only roles called in the profile is
 * exempt, although its type may permit clients.
 */
export function entriesOf({ protocol, role, profile, oneAddress }: ProfiledRole): readonly string[] {
  const isInternal = (handler: string): boolean => {
    const senders = Object.keys(handlerProfile(profile, handler)?.senders ?? {});
    return (
      senders.length > 0 && senders.every((name) => protocol.roles.some((one) => one.name === name && !one.external))
    );
  };
  return oneAddress ? calledByClients(protocol, role).filter((handler) => !isInternal(handler)) : [];
}

export function optionOf({ role, profile, calibration }: ProfiledRole, trial: Trial): RoleOption {
  return {
    role: role.name,
    nodes: profile.nodes,
    trial,
    loads: loadsOf(role, profile, calibration, trial.components),
  };
}
