/** Counts the rounds that a plan would run under a profile, and the state that its loans would copy. */
import type { Component, Span } from "../../../plugin/model/index.ts";
import { sum } from "../../collections.ts";
import type { HandlerProfile, RoleProfile } from "../measure/measurements.ts";
import { MOST_KEYS } from "../measure/stateUse.ts";
import { handlerProfile } from "./profile.ts";

type Partitioning = NonNullable<Component["partitioning"]>;
type Replication = NonNullable<Partitioning["replication"]>;
type Borrowing = NonNullable<Replication["borrowing"]>;
type Loan = Borrowing["handlers"][string]["loan"];
type Path = HandlerProfile["paths"][number];

/** A handler that may pause all partitions. The counts are per command. */
export interface Pause {
  readonly handler: string;
  readonly kind: "replicated" | "borrows" | "escalates";
  /** The access for which the handler borrows. */
  readonly cause?: Span;
  readonly rounds: number;
  /** The votes of each partition. A loan that fetches entries on demand takes several. */
  readonly votes: number;
  /** The entries that the loans copy, and all values in them. */
  readonly entries: number;
  readonly values: number;
}

export function pausesOf(partitioning: Partitioning | undefined, profile: RoleProfile): readonly Pause[] {
  const replication = partitioning?.replication;
  if (partitioning === undefined || replication === undefined) return [];
  const replicated = Object.keys(replication.handlers).map((handler): Pause => {
    const rounds = handlerProfile(profile, handler)?.activations ?? 0;
    return { handler, kind: "replicated", rounds, votes: rounds, entries: 0, values: 0 };
  });
  const loans = Object.entries(replication.borrowing?.handlers ?? {}).map(
    ([handler, { loan, escalates, cause }]): Pause => {
      const paths = (handlerProfile(profile, handler)?.paths ?? []).filter(
        (path) => escalates === undefined || leavesPartition(path, partitioning, replication),
      );
      const total = (count: keyof Copied): number =>
        sum(
          paths.flatMap((path) =>
            copiedBy(path, loan, partitioning, profile).map((one) => one[count] * path.activations),
          ),
        );
      const rounds = sum(paths.map(({ activations }) => activations));
      const kind = escalates === undefined ? "borrows" : "escalates";
      return {
        handler,
        kind,
        cause,
        rounds,
        votes: rounds + total("votes"),
        entries: total("entries"),
        values: total("values"),
      };
    },
  );
  return [...replicated, ...loans].map((pause) => atFullLoad(pause, profile));
}

/** A second of the profile's clock has far fewer commands than a second of a saturated node, but as many ticks. */
function atFullLoad(pause: Pause, profile: RoleProfile): Pause {
  const { activations = 0, periodic } = handlerProfile(profile, pause.handler) ?? {};
  if (periodic === undefined) return pause;
  const seconds = sum(Object.values(profile.handlers).map(({ microseconds }) => microseconds)) / 1e6;
  const factor = (activations - periodic.activations + periodic.perSecond * seconds) / activations;
  const { rounds, votes, entries, values } = pause;
  return {
    ...pause,
    rounds: rounds * factor,
    votes: votes * factor,
    entries: entries * factor,
    values: values * factor,
  };
}

/** Tests whether the ownership check would stop an activation. Two keys are taken to be on two partitions. */
function leavesPartition(
  path: Path,
  { positions, owners = {} }: Partitioning,
  { fields, borrowing }: Replication,
): boolean {
  const has = (effect: string, some: readonly string[] = []): boolean =>
    some.some((field) => path.effects.includes(`${effect} ${field}`));
  const partitioned = Object.keys(positions);
  const indexes = partitioned.filter((field) => positions[field]?.includes(1));
  // A function may map several keys to one routing key.
  const direct = partitioned.filter((field) => !indexes.includes(field) && !Object.hasOwn(owners, field));
  return (
    has("change", fields) ||
    has("use", borrowing?.lent) ||
    has("scan", partitioned) ||
    has("count", partitioned) ||
    has("scan inside", indexes) ||
    new Set(direct.flatMap((field) => keysOf(path, field))).size > 1
  );
}

function keysOf({ effects }: Path, field: string): readonly string[] {
  const prefix = `key ${field} `;
  return effects.filter((effect) => effect.startsWith(prefix)).map((effect) => effect.slice(prefix.length));
}

/** After about this many requests for more, a coordinator has asked for the whole field. */
const MOST_TRIPS = 4;

type Copied = Pick<Pause, "votes" | "entries" | "values">;

/** Estimates what one loan copies of each field, and how many further votes it needs for that. */
function copiedBy(path: Path, loan: Loan, { positions }: Partitioning, { sizes }: RoleProfile): readonly Copied[] {
  return Object.entries(loan).map(([field, extent]): Copied => {
    const size = sizes[field] ?? { entries: 0, values: 0 };
    if (extent === "whole" || !Object.hasOwn(positions, field)) return { votes: 0, ...size };
    const keys = keysOf(path, field).length;
    const scans = path.effects.includes(`scan ${field}`);
    const votes = Math.min(MOST_TRIPS, Number(scans) + (extent === "on demand" ? keys : 0));
    if (scans && keys === MOST_KEYS) return { votes, ...size };
    // A scan that opens no entry borrows only the keys.
    const listed = scans ? size.entries : 0;
    return {
      votes,
      entries: Math.max(keys, listed),
      values: listed + (keys * size.values) / Math.max(1, size.entries),
    };
  });
}
