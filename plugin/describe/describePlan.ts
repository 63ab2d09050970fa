/** Describes the components that a plan produces, and their proofs, as plain JSON. */
import { predictedFunctions } from "../model/predictor.ts";
import { list } from "../analysis/quote.ts";
import {
  rotates,
  runEverywhere,
  type Component,
  type Forward,
  type Rewrite,
  type RoutingKey,
} from "../model/component.ts";
import { printKeySegment } from "../model/printKeySegment.ts";
import { printLoan } from "../model/printLoan.ts";

export type RolePlanSummary = {
  readonly role: string;
  readonly components: readonly PlannedComponent[];
  /** A sentence that says which instances restart together. */
  readonly restarts: string;
};

export type PlannedComponent = {
  readonly name: string;
  readonly handlers: readonly string[];
  /** The fragments that run here, of handlers whose messages enter at another component. */
  readonly forwards: readonly string[];
  readonly partitions: number;
  /** One entry per message, such as `vote by id`. */
  readonly keys: readonly string[];
  readonly partitionedFields: readonly string[];
  readonly replicatedFields: readonly string[];
  /** The handlers and forwards that every partition runs, in one order. */
  readonly replicatedHandlers: readonly string[];
  /** The loan of each borrowing handler, such as `transfer (rows[m.from, m.to])`. */
  readonly loans?: readonly string[];
  readonly proofs: readonly { readonly rule: string; readonly statement: string; readonly facts: readonly string[] }[];
};

/** Describes the roles that a plan changes. */
export function describePlan(rewrite: Rewrite): readonly RolePlanSummary[] {
  return rewrite.roles
    .filter(({ components }) => components.some(isPlanned))
    .map(({ role, components }) => ({
      role,
      components: components.map(describeComponent),
      restarts: describeRestarts(role, components),
    }));
}

function describeRestarts(role: string, components: readonly Component[]): string {
  if (components.some(({ restartsAlone }) => restartsAlone))
    return `Each partition of ${role} restarts alone: a crash loses the volatile state of its keys only.`;
  const parts = components.flatMap(({ name, partitioning }) => [
    partitioning === undefined ? name : `all partitions of ${name}`,
    ...(partitioning?.replication === undefined ? [] : [partitioning.replication.coordinator]),
  ]);
  const option = parts.length === 1 ? ' If they share nothing, `restart: "alone"` separates them.' : "";
  return `When a crash loses volatile state of ${role}, ${list(parts)} restart together.${option}`;
}

function isPlanned({ name, partitioning }: Component): boolean {
  return name !== "main" || partitioning !== undefined;
}

function describeComponent(component: Component): PlannedComponent {
  const { name, handlers, forwards, partitioning, proofs } = component;
  const loans = Object.entries(partitioning?.replication?.borrowing?.handlers ?? {}).map(
    ([handler, { loan, escalates }]) =>
      `${handler}${escalates ? " if it escalates" : ""} (${printLoan(loan).join(", ").replaceAll("`", "")})`,
  );
  return {
    name,
    handlers,
    forwards: [
      ...forwards.map(describeForward),
      ...predictedFunctions(component.ahead?.predictors ?? []).map((predicted) => `${predicted} (ahead)`),
    ],
    partitions: partitioning?.partitions ?? 1,
    keys: Object.entries(partitioning?.keys ?? {}).map(
      ([message, key]) => `${message} by ${printKey(key, rotates(component, message))}`,
    ),
    partitionedFields: Object.keys(partitioning?.positions ?? {}),
    replicatedFields: partitioning?.replication?.fields ?? [],
    ...(loans.length > 0 && { loans }),
    replicatedHandlers: Object.keys(runEverywhere(partitioning)),
    proofs,
  };
}

function describeForward({ name, handler, from, handOff, callers }: Forward): string {
  if (callers !== undefined) return `${name} (the stage ${handler}, called from ${from})`;
  return `${name} (a ${handOff === undefined ? "fragment" : "tail"} of ${handler}, forwarded from ${from})`;
}

/** Prints a routing key: `id`, `(tenant, user)`, `from.id`. */
export function printKey(key: RoutingKey, isRotating = false): string {
  const segments = key.map((segment) => printKeySegment(segment));
  if (segments.length === 0) return isRotating ? "no key (partitions in turn)" : "no key (first partition)";
  return segments.length === 1 ? segments.join() : `(${segments.join(", ")})`;
}
