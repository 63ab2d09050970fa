/**
 * Chooses how each handler with a non-local access runs. borrowing.ts has the precondition and the argument.
 *
 * Under `{ main: { by: "id", into: 2, borrows: ["copy"] } }`, `clear` needs no loan, because each partition can run it
 * on its own entries. `copy` uses two keys, so it borrows:
 *
 *     @Ask() put(m: { id: string }) { this.rows.set(m.id, 1); }
 *     @Ask() clear() { this.rows.clear(); }
 *     @Ask() copy(m: { id: string; to: string }) { this.rows.set(m.to, this.rows.get(m.id) ?? 0); }
 *
 * `copy` also has a routing key, so it first runs on the partition of `id`, and escalates only if `to` lives on
 * another. This file refuses nothing; refusals/loanRefusals.ts checks the result.
 */
import { firstKeys, isOwn } from "../../analysis/borrowing/assignRoutes.ts";
import type { Classification } from "../../analysis/borrowing/classifyState.ts";
import { deriveLoan, loanKeyOf } from "../../analysis/borrowing/deriveLoan.ts";
import { alwaysEscalates, escalatesBeforeWriting } from "../../analysis/borrowing/escalation.ts";
import { isScan, observesOrder } from "../../analysis/borrowing/observedOrder.ts";
import { predictEscalation } from "../../analysis/borrowing/predictEscalation.ts";
import {
  inferFootprint,
  stateFields,
  usedFields,
  type StateAccess,
} from "../../analysis/footprints/inferFootprints.ts";
import type { StatePlacement } from "../../analysis/replication/placeState.ts";
import type { PartitionedState } from "../../analysis/replication/partitionedState.ts";
import { checkReplicated } from "../../analysis/replication/replicatedHandler.ts";
import { findSealAround } from "../../analysis/replication/seals.ts";
import type { Borrowing, BorrowingHandler, RoutingKey } from "../../model/component.ts";
import { findStateField, type Handler } from "../../model/protocol.ts";
import type { PartitioningStep } from "../rule.ts";
import { checkSealing } from "./sealing.ts";

interface Borrower {
  readonly handler: Handler;
  readonly nonLocal: readonly StateAccess[];
  readonly escalates: boolean;
  /** The first element of the list that holds the handler's keys, if the handler is routed by that. */
  readonly route: RoutingKey | undefined;
}

export interface Arrangement extends Classification, Pick<Borrowing, "lent"> {
  readonly borrowers: readonly Borrower[];
  /** The component without its borrowers. */
  readonly placement: StatePlacement;
  /** The reads of loans that may observe an order which the partitions do not keep. */
  readonly scans: readonly StateAccess[];
}

export function arrangeLoans(step: PartitioningStep, classified: Classification): Arrangement {
  const { role } = step;
  const { problem, partitioned, undivided, indexes, merges, nonLocal } = classified;
  const state: PartitionedState = { role, fields: partitioned, shares: merges, isAnyOrder: step.order !== undefined };
  const replicated = [...nonLocal.keys()].filter((handler) => runsInPlace(step, classified, state, handler));
  const borrowers = [...nonLocal]
    .filter(([handler]) => !replicated.includes(handler))
    .map(([handler, accesses]) => borrowerOf(step, classified, handler, accesses));
  const all = [...problem.handlers.values()];
  const onPartitions = all.filter(
    (handler) => !borrowers.some((borrower) => borrower.handler === handler && !borrower.escalates),
  );
  const used = usedFields(role, onPartitions);
  const scans = borrowers.flatMap(({ handler }) =>
    [...partitioned, ...indexes].flatMap((field) => {
      const scanned = { field, depth: indexes.has(field) ? 1 : 0, state };
      const found = inferFootprint(role, handler).accesses.filter(({ cell, write }) => !write && isScan(cell, scanned));
      return found.length > 0 && observesOrder(handler, scanned) ? found : [];
    }),
  );
  const replicas = new Set([...undivided].filter((field) => used.includes(field)));
  return {
    ...classified,
    borrowers,
    placement: { replicas, state, replicated, others: all.filter((handler) => !nonLocal.has(handler)) },
    lent: [...undivided].filter((field) => !replicas.has(field)),
    scans,
  };
}

/** Tests whether every partition can run a handler on its own entries, which copies nothing. */
function runsInPlace(
  { protocol, role }: PartitioningStep,
  { merges, indexes }: Classification,
  state: PartitionedState,
  handler: Handler,
): boolean {
  const used = stateFields(inferFootprint(role, handler));
  const isMessage = handler.trigger.kind === "message";
  if (used.some((field) => indexes.has(field) || (merges.has(field) && !isMessage))) return false;
  // Only a coordinator with a log keeps the partitions frozen until they have recovered.
  const hasLog = [...state.fields].some((field) => findStateField(role, field)?.durable === true);
  if (handler.trigger.kind === "recover" && !hasLog) return false;
  const { blockers, sealed } = checkReplicated(handler, state);
  return blockers.length === 0 && sealed.every((send) => checkSealing(protocol, send).length === 0);
}

function borrowerOf(
  step: PartitioningStep,
  classified: Classification,
  handler: Handler,
  nonLocal: readonly StateAccess[],
): Borrower {
  const { accesses } = inferFootprint(step.role, handler);
  // A handler that continues cannot borrow either. It keeps its key, so that the refusal can say so.
  const mayBeUndone = handler.body?.defers !== true || handler.body.continues !== undefined;
  const usesDrawnValue = accesses.some((access) => classified.problem.drawn.includes(access));
  const disturbsLoop =
    accesses.some((access) => removesUnderLoop(step, access)) &&
    !escalatesBeforeWriting(handler, nonLocal, classified.partitioned);
  const canStartAgain = mayBeUndone && !usesDrawnValue && !disturbsLoop;
  const hasKey = accesses.some((access) => isOwn(classified, access));
  const route = canStartAgain && !hasKey ? routeByList(step, classified, handler, nonLocal) : undefined;
  return { handler, nonLocal, escalates: canStartAgain && (hasKey || route !== undefined), route };
}

/**
 * Tests for a removal from an inner collection over which a loop may be suspended. A continuation may hold that
 * collection without a view, so an undo would insert entries again, and the loop would visit them twice.
 */
function removesUnderLoop({ role }: PartitioningStep, { cell, write }: StateAccess): boolean {
  const isInner = cell.keys.length > (write === "delete" ? 1 : 0);
  if (!isInner || (write !== "delete" && write !== "clear")) return false;
  const waiting = role.handlers.filter(({ body }) => body?.defers === true);
  return waiting.some((handler) => inferFootprint(role, handler).accesses.some(mayLoopOverInner));
}

/**
 * A loop that begins before its collection is stored reads no cell, so a store counts too. The field does not matter,
 * because another handler may move the collection.
 */
function mayLoopOverInner({ cell: { keys, aspect }, write }: StateAccess): boolean {
  if (write === undefined) return aspect === "order" && keys.length > 0;
  return ["set", "putIfAbsent", "append"].includes(write);
}

/** A batch often has one element. Any route is safe, because the ownership check stops a batch that has others. */
function routeByList(
  { protocol }: PartitioningStep,
  { partitioned }: Classification,
  handler: Handler,
  nonLocal: readonly StateAccess[],
): RoutingKey | undefined {
  const keys = nonLocal.map(({ cell }) =>
    partitioned.has(cell.field) && cell.keys[0] !== undefined ? loanKeyOf(handler, cell.keys[0]) : undefined,
  );
  const [first] = keys;
  if (first?.list === undefined || keys.some((key) => JSON.stringify(key) !== JSON.stringify(first))) return undefined;
  const path = [...first.list, "0", ...first.path];
  return findSealAround(protocol, handler, path) === undefined ? [{ kind: "column", path }] : undefined;
}

export function describeBorrowers(arranged: Arrangement): Borrowing["handlers"] {
  const { borrowers, partitioned, placement } = arranged;
  return Object.fromEntries(
    borrowers.map((borrower) => {
      const { handler, nonLocal, escalates } = borrower;
      const isEarly = escalatesBeforeWriting(handler, nonLocal, partitioned);
      const described: BorrowingHandler = {
        loan: deriveLoan(arranged, handler),
        cause: nonLocal[0]?.span ?? handler.nameSpan,
        ...(resemblesKeyed(arranged, borrower) && { resemblesKeyed: true }),
      };
      if (!escalates) return [handler.name, described];
      const prediction = predictEscalation(placement.state.role, handler, nonLocal, placement.replicas);
      return [handler.name, { ...described, escalates: isEarly ? "before writing" : "anywhere", prediction }];
    }),
  );
}

/** Tests whether a handler looks like a request for one key, but would pause all partitions each time. */
function resemblesKeyed(
  { problem, partitioned, routes }: Arrangement,
  { handler, nonLocal, escalates, route }: Borrower,
): boolean {
  if (escalates) return route === undefined && handler.body !== undefined && alwaysEscalates(handler.body, nonLocal);
  if (problem.drawn.some((access) => access.handler === handler.name)) return true;
  const { length } = firstKeys(problem, handler, partitioned);
  if (length === 0) return nonLocal.some(({ cell }) => partitioned.has(cell.field) && cell.keys[0]?.kind === "payload");
  return length === 1 || routes.has(handler.name);
}
