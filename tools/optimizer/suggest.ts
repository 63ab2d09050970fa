/**
 * Suggests the next change to the protocol. It prices each refused rewrite of the bottleneck's role as if it were
 * legal, and then finds what blocks those that would gain the most. None of these plans is ever written.
 */
import { type Diagnostic, helpOf } from "../../plugin/diagnostics/index.ts";
import {
  type Blocker,
  type ComponentRequest,
  findBlockers,
  named,
  type Suggestion,
  type Trial,
  tryPlan,
} from "../../plugin/internal.ts";
import { contains, type Protocol } from "../../plugin/model/index.ts";
import { allocate, type Allocation, type Conditions, type Process, type RoleOption } from "./allocate.ts";
import { busiestPartition, type ComponentLoad, total } from "./price.ts";
import { handlerProfile, heatOf, HOT, skewOf } from "./profile.ts";
import { entriesOf, optionOf, searchRole, type SearchedRole } from "./search.ts";

const SHOWN = 3;
/** The number of refused rewrites whose blockers are determined. */
const EXAMINED = 8;
/** The number of keys for which a quick fix is sought. */
const FIXES_TRIED = 3;
/** The most blockers that are listed for one rewrite. */
const MOST_BLOCKERS = 6;
/** A smaller gain is within the error of the prices. */
const LEAST_GAIN = 1.1;

/** Applies a quick fix in memory that makes a role's refused plan legal, and returns the changed protocol. */
export type Fixer = (
  role: string,
  requests: readonly ComponentRequest[],
) => { readonly title: string; readonly refusal: Diagnostic; readonly protocol: Protocol } | undefined;

export interface Situation {
  readonly roles: readonly SearchedRole[];
  /** The best legal allocation. */
  readonly best: Allocation;
  /** The speedup that is reported for `best`. Gains are relative to it. */
  readonly speedup: number;
  readonly budget: number;
  readonly conditions: Conditions;
  readonly fix?: Fixer | undefined;
}

/** A refused plan of one role. */
interface Hypothesis {
  readonly enables: string;
  readonly requests: readonly ComponentRequest[];
  readonly option: RoleOption;
  /** The component that the plan partitions. */
  readonly partitions?: string;
  /** The requests for which a quick fix may exist. A fix for a partitioning needs to know the key. */
  readonly fixable: readonly (readonly ComponentRequest[])[];
}

export function suggest(situation: Situation): readonly Suggestion[] {
  const { roles, best, speedup, budget, conditions, fix } = situation;
  const bottleneck = busiestOf(best).load.role;
  const index = roles.findIndex(({ role }) => role.name === bottleneck);
  const [searched, chosen] = [roles[index], best.choices[index]];
  if (searched === undefined || chosen === undefined) return [];
  const allocateWith = (own: readonly RoleOption[]): Allocation =>
    allocate(roles.map(({ options }) => options).with(index, own), budget, conditions, false)[0] ?? best;
  // While more machines relieve the bottleneck, only a small change to the protocol is worth suggesting.
  const mostBlockers = scales(busiestOf(best).load) ? 1 : MOST_BLOCKERS;
  const gainOf = ({ peak }: Allocation): number => best.peak / peak;
  const blocked = hypothesesOf(searched, chosen.option)
    .map((hypothesis) => ({ ...hypothesis, allocation: allocateWith([...searched.options, hypothesis.option]) }))
    .filter(({ allocation }) => gainOf(allocation) >= LEAST_GAIN)
    .sort((a, b) => a.allocation.peak - b.allocation.peak)
    .slice(0, EXAMINED)
    .map((one) => {
      const { blockers, hasMore, unblocked } = findBlockers(
        searched.protocol,
        searched.role,
        one.requests,
        mostBlockers,
        heatOf(searched.profile).handler,
      );
      // Only the legal plan shows the state that the partitions would still replicate, and its coordinator.
      const option =
        one.partitions === undefined ? undefined : unblocked && optionOf(searched, unblocked, one.partitions);
      return {
        ...one,
        blockers: blockers.toSorted((a, b) => usesOf(searched, b) - usesOf(searched, a)),
        hasMore,
        allocation: option ? allocateWith([...searched.options, option]) : one.allocation,
      };
    })
    .filter(({ hasMore }) => !hasMore || mostBlockers > 1)
    .filter(({ blockers, allocation }) => blockers.length > 0 && gainOf(allocation) >= LEAST_GAIN)
    // A trial's requests are located at the role's name, so a refusal there leaves the author no code to change.
    .filter(({ blockers }) =>
      blockers.every(({ refusal }) => concernsProtocol(refusal) && !contains(searched.role.nameSpan, refusal.span)),
    );
  const sizeOf = ({ blockers, hasMore }: (typeof blocked)[number]): number => blockers.length + Number(hasMore);
  const fewest = Math.min(...blocked.map(sizeOf));
  const ids = blocked.map(({ blockers }) => blockers.map(identify).sort().join());
  return blocked
    .filter((one, i) => sizeOf(one) === fewest && ids.indexOf(ids[i] ?? "") === i)
    .slice(0, fewest === 1 ? SHOWN : 1)
    .map(({ enables, fixable, partitions, blockers, hasMore, allocation }): Suggestion => {
      const fixed =
        blockers.length > 1
          ? undefined
          : fixable.reduce<ReturnType<Fixer>>((found, requests) => found ?? fix?.(bottleneck, requests), undefined);
      const role = fixed?.protocol.roles.find(({ name }) => name === bottleneck);
      const replanned =
        fixed && role && allocateWith(searchRole({ ...searched, protocol: fixed.protocol, role }).options);
      const exact = replanned !== undefined && gainOf(replanned) >= LEAST_GAIN ? replanned : undefined;
      const next = busiestOf(exact ?? allocation);
      return {
        role: bottleneck,
        enables,
        blockers:
          fixed && exact
            ? [describeBlocker({ kind: "expression", refusal: fixed.refusal })]
            : blockers.map((blocker) => describeBlocker(blocker, partitions === undefined)),
        hasMore,
        speedup: speedup * gainOf(exact ?? allocation),
        fix: exact === undefined ? null : (fixed?.title ?? null),
        nextBottleneck: `${next.load.role}.${next.name}`,
      };
    })
    .sort((a, b) => b.speedup - a.speedup);
}

function busiestOf({ processes }: Allocation): Process {
  return processes.reduce((a, b) => (b.microseconds > a.microseconds ? b : a));
}

/** Tests whether partitions relieve a component. They do not if a hot handler must run on all of them. */
function scales({ isDivisible, coordinator }: ComponentLoad): boolean {
  return isDivisible && (coordinator?.rounds ?? 0) <= HOT;
}

/** Lists the partitionings of the whole role and of the chosen plan's busiest component, and the refused candidates. */
function hypothesesOf(searched: SearchedRole, chosen: RoleOption): readonly Hypothesis[] {
  const { protocol, role, profile, calibration, options, candidates } = searched;
  const entries = entriesOf(searched);
  const entryComponents = ({ components }: Trial): readonly string[] =>
    components.filter(({ handlers }) => handlers.some((name) => entries.includes(name))).map(({ name }) => name);
  const partitionings = [...new Set([...options.slice(0, 1), chosen])].flatMap(
    ({ trial, loads }): readonly Hypothesis[] => {
      const workOf = (load: (typeof loads)[number]): number => busiestPartition(load, 1, calibration).microseconds;
      const [busiest] = loads
        .filter((load) => !scales(load) && !entryComponents(trial).includes(load.name))
        .sort((a, b) => workOf(b) - workOf(a));
      if (busiest === undefined) return [];
      const { name, tasks, isDivisible } = busiest;
      const whole = trial.requests.map((one) =>
        one.name === name ? { name, ...(one.moves && { moves: one.moves }) } : one,
      );
      const partitioned = (key: Pick<ComponentRequest, "by">): readonly ComponentRequest[] =>
        whole.map((request) => (request.name === name ? { ...request, ...key, into: 2 } : request));
      const columns = tasks
        .flatMap(({ handler }) =>
          Object.keys(handlerProfile(profile, handler)?.columns ?? {}).map((by) => ({
            by,
            skew: skewOf(profile, handler, by),
          })),
        )
        .sort((a, b) => a.skew - b.skew)
        .map(({ by }) => by);
      return [
        {
          enables: `partitioning \`${trial.requests.length === 1 ? role.name : `${role.name}.${name}`}\`${isDivisible ? " without a coordinator" : ""}`,
          requests: partitioned({}),
          fixable: [...new Set(columns)].map((by) => partitioned({ by })).slice(0, FIXES_TRIED),
          option: optionOf(searched, isDivisible ? tryPlan(protocol, role, whole) : trial, name),
          partitions: name,
        },
      ];
    },
  );
  const decouplings = candidates.refused
    .filter(({ refusals }) => refusals.every(concernsProtocol))
    .flatMap((candidate): readonly Hypothesis[] => {
      const forced = tryPlan(protocol, role, named(protocol, role, [candidate]), true);
      if (forced.components.length < 2 || entryComponents(forced).some((name) => name !== "main")) return [];
      const moves = candidate.step.moves.map((move) => `\`${move}\``).join(", ");
      return [
        {
          enables: `decoupling ${moves} from \`${role.name}\``,
          requests: forced.requests,
          fixable: [forced.requests],
          option: optionOf(searched, forced),
        },
      ];
    });
  return [...partitionings, ...decouplings];
}

/** Tests whether a refusal concerns the protocol, and not the way in which a plan is written. */
function concernsProtocol({ code }: Diagnostic): boolean {
  return code !== "RVN226" && code !== "RVN338" && !code.startsWith("RVN4");
}

/**
 * Returns the operations per command on a blocking field. Other blockers come first, because they hide further ones.
 */
function usesOf({ profile }: SearchedRole, blocker: Blocker): number {
  if (blocker.kind !== "field") return Number.MAX_VALUE;
  return total(Object.values(profile.handlers), ({ operations }) => operations[blocker.field] ?? 0);
}

function identify(blocker: Blocker): string {
  const { file, start } = blocker.refusal.span;
  return blocker.kind === "field" ? blocker.field : `${file}:${String(start)}`;
}

/** @param isMove The help of a refused move tells the author to edit a plan, which a suggestion does not have. */
function describeBlocker(blocker: Blocker, isMove = false): Suggestion["blockers"][number] {
  const { code, message, span } = blocker.refusal;
  const field = blocker.kind === "field" ? blocker.field : null;
  const help =
    isMove && field !== null
      ? `stop sharing \`${field}\` between the code that moves and the code that stays.`
      : helpOf(blocker.refusal);
  return { field, code, message, help, span };
}
