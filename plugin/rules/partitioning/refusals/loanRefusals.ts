/**
 * Checks the conditions that borrowing.ts puts on loans, and words their refusals.
 *
 * Accepts `{ main: { by: "id", into: 2, borrows: ["copy"] } }` for:
 *
 *     @Ask() put(m: { id: string }) { this.rows.set(m.id, 1); }
 *     @Ask() copy(m: { id: string; to: string }) { this.rows.set(m.to, this.rows.get(m.id) ?? 0); }
 *
 * Refuses it (RVN360) if `copy` sets a timer, because a loan ends with its activation:
 *
 *     @Ask() copy(m: { id: string; to: string }) {
 *       this.rows.set(m.to, this.rows.get(m.id) ?? 0);
 *       setTimeout(() => this.rows.delete(m.id), 100);
 *     }
 */
import { isOwn } from "../../../analysis/borrowing/assignRoutes.ts";
import {
  inferFootprint,
  stateFields,
  usedFields,
  type StateAccess,
} from "../../../analysis/footprints/inferFootprints.ts";
import { shapeAt } from "../../../analysis/monotonicity/terms/locations.ts";
import { checkReplicated } from "../../../analysis/replication/replicatedHandler.ts";
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import type { Partitioning } from "../../../model/component.ts";
import { findHandler, findStateField, isFifo, shapeOf, type Handler } from "../../../model/protocol.ts";
import { mayPause } from "../../../model/requestedPlan.ts";
import { orderedSends } from "../../decoupling/refusals/separatedFifo.ts";
import type { PartitioningStep } from "../../rule.ts";
import type { Arrangement } from "../arrangeLoans.ts";
import { explainAlias, isDueToAlias } from "./keyRefusals.ts";
import { refuse, type PartitioningRefusal } from "./refusal.ts";
import { describeSortBlocker } from "./replicationRefusals.ts";
import { withVolatileWrite } from "./sharedValues.ts";

type Blocker = Pick<PartitioningRefusal, "span" | "label" | "help" | "path"> & {
  readonly because: string;
  /** The field whose declaration is marked. */
  readonly volatile?: string;
};

/** Returns the first blocker of each borrower. */
export function refuseLoans(step: PartitioningStep, arranged: Arrangement, keyed: Partitioning): readonly Diagnostic[] {
  return arranged.borrowers.flatMap(({ handler }) => {
    const inAccess = (access: StateAccess): Blocker | undefined =>
      findUncopyable(step, arranged, keyed, access) ?? findHeldCollection(step, arranged, access);
    const blocker =
      findEntryUse(step, handler) ??
      findNeedOfPartition(step, handler) ??
      inferFootprint(step.role, handler).accesses.map(inAccess).find(Boolean) ??
      findAlias(step, arranged, handler) ??
      findMixedDurability(step, arranged);
    return blocker === undefined ? [] : refuseLoan(step, handler, blocker);
  });
}

/** Is separate from the other blockers, because its fix is easier than any that another rule could offer. */
export function refuseHiddenClasses(step: PartitioningStep, { borrowers }: Arrangement): readonly Diagnostic[] {
  for (const { handler } of borrowers) {
    for (const { cell, span } of inferFootprint(step.role, handler).accesses) {
      const hidden = findStateField(step.role, cell.field)?.copying?.classes.find(({ file }) => file === undefined);
      if (hidden === undefined) continue;
      const label = `\`${cell.field}\` may hold an instance of \`${hidden.name}\``;
      const because = "the routing table must import that class to give the copies their methods.";
      return [
        refuseLoan(step, handler, { span, label, because, help: `export the class \`${hidden.name}\` by name.` }),
      ];
    }
  }
  return [];
}

function refuseLoan(step: PartitioningStep, { name }: Handler, blocker: Blocker): Diagnostic {
  const summary = `\`${name}\` cannot borrow the state that it needs`;
  const refusal: PartitioningRefusal = { ...blocker, code: "RVN360", summary, scenario: [blocker.because] };
  return refuse(step, blocker.volatile === undefined ? refusal : withVolatileWrite(step, blocker.volatile, refusal));
}

/** Finds a use of an isolated entry, or of the field that holds it, which a loan would copy. */
function findEntryUse({ role }: PartitioningStep, handler: Handler): Blocker | undefined {
  const { accesses } = inferFootprint(role, handler);
  const ofField = accesses.find(({ cell }) => role.isolated?.fields.includes(cell.field) === true);
  const span = handler.body?.entryUses?.first ?? ofField?.span;
  return (
    span && {
      span,
      label: "this uses isolated entries, which cannot be copied",
      because: "the handler would run in another process, on copies.",
      help: `let \`${handler.name}\` use the entry of one key only. For a total, keep a \`Map\` of numbers beside the entries, as in \`sizes.set(key, entry.size | 0)\`.`,
    }
  );
}

function findNeedOfPartition(step: PartitioningStep, handler: Handler): Blocker | undefined {
  const { name, nameSpan, trigger, body } = handler;
  const help = `let \`${name}\` use only the state under one key, and give the rest a message of its own.`;
  if ((trigger.kind !== "message" && trigger.kind !== "every") || step.forwarding?.includes(name) === true) {
    const because = "the coordinator runs only whole handlers of messages and of periodic timers.";
    return { span: nameSpan, label: "this handler must run on a partition", because, help };
  }
  const ordered = isFifo(handler) ? nameSpan : orderedSends(step.protocol, step.role, name)[0]?.span;
  if (ordered !== undefined) {
    const because = "a message of a partition could overtake one that passes through the coordinator.";
    return { span: ordered, label: "this relies on `@Fifo` order", because, help };
  }
  const lasting = body?.continues ?? body?.effects.find(({ kind }) => kind === "timer" || kind === "append")?.span;
  const because = "a loan ends with its activation, and the coordinator keeps no timer, request or journal.";
  return lasting && { span: lasting, label: "this outlasts the activation", because, help };
}

function findUncopyable(
  { role }: PartitioningStep,
  { partitioned }: Arrangement,
  { unknownOwners = [] }: Partitioning,
  { cell: { field }, span, isDrawn }: StateAccess,
): Blocker | undefined {
  const copying = findStateField(role, field)?.copying;
  const uncopyable = copying === undefined ? "timers" : copying.blocker;
  const held = isDrawn ? "a value that the constructor has drawn" : uncopyable;
  if (held !== undefined)
    return {
      span,
      label: `\`${field}\` may hold ${held}`,
      because: "the handler would run in another process, on copies.",
      help: "keep such values in a field that this handler does not use.",
    };
  if (!unknownOwners.includes(field) && !(partitioned.has(field) && shapeOf(role, field)?.kind === "array"))
    return undefined;
  return {
    span,
    label: `the coordinator cannot assemble and divide \`${field}\``,
    because: "it must compute the partition of each entry from the entry's key alone.",
    help: `make \`${field}\` a \`Map\` whose keys contain the routing key.`,
  };
}

/** Finds a store that may give a mutable object to two keys, or an alias in a field that all keys share. */
function findAlias({ role }: PartitioningStep, arranged: Arrangement, handler: Handler): Blocker | undefined {
  const isAliased = (field: string): boolean => findStateField(role, field)?.copying?.hasAliases === true;
  const accesses = inferFootprint(role, handler).accesses.filter(({ cell }) => isAliased(cell.field));
  const hasOneKey = accesses.every((access) => isOwn(arranged, access) || access.cell.aspect === "size");
  const isStore = (write: StateAccess["write"]): boolean =>
    write !== undefined && write !== "delete" && write !== "clear";
  const storesObject = ({ cell, write }: StateAccess): boolean =>
    isStore(write) && shapeAt(role, cell)?.kind !== "scalar";
  const found = [...arranged.undivided].some(isAliased)
    ? accesses.find(({ write }) => write !== undefined)
    : accesses.find((access) => !hasOneKey && storesObject(access));
  if (found === undefined) return undefined;
  const because = "two partitions would each get a copy of the object, and a later change would reach only one.";
  const uses = [handler, ...arranged.handlers].flatMap((user) => inferFootprint(role, user).accesses);
  const use = uses.find((access) => access.cell.field === found.cell.field && isDueToAlias(role, access));
  if (use !== undefined) {
    const { span, label, help, path = [] } = explainAlias(role, use);
    return { span, label, help, path, because };
  }
  const label = `a mutable object in \`${found.cell.field}\` may be reachable in two ways`;
  return { span: found.span, label, because, help: "store a copy of the object, or its key." };
}

/** A partition refills its collection when a loan replaces it, which a continuation that holds it would notice. */
function findHeldCollection(
  { role }: PartitioningStep,
  { partitioned, indexes, handlers }: Arrangement,
  { cell: { field, keys }, span, write }: StateAccess,
): Blocker | undefined {
  const replacesField = write === "set" && keys.length === 0;
  const isDivided = partitioned.has(field) || indexes.has(field);
  if (!replacesField || !isDivided) return undefined;
  const holder = handlers.find(
    (handler) => handler.body?.continues !== undefined && stateFields(inferFootprint(role, handler)).includes(field),
  );
  return (
    holder && {
      span,
      label: `\`${holder.name}\` may hold \`${field}\` while it waits`,
      because: `\`${holder.name}\` would continue with the new entries instead of the old ones.`,
      help: `change the entries of \`${field}\` instead of replacing it.`,
    }
  );
}

function findMixedDurability({ role }: PartitioningStep, { handlers }: Arrangement): Blocker | undefined {
  const used = usedFields(role, handlers);
  const fields = role.fields.filter(({ name }) => used.includes(name));
  const volatile = fields.find(({ durable }) => !durable);
  if (volatile === undefined || !fields.some(({ durable }) => durable)) return undefined;
  return {
    span: volatile.nameSpan,
    volatile: volatile.name,
    label: "this field is volatile, whereas others are durable",
    because: "a loan that is repeated after a crash could restore what the original has lost.",
    help: "make all of this state durable, or all of it volatile.",
  };
}

export function refuseOrder(
  step: PartitioningStep,
  { scans, partitioned, placement }: Arrangement,
): readonly Diagnostic[] {
  return scans.flatMap(({ handler, cell: { field }, span }) => {
    const canGiveUp = partitioned.has(field) && findStateField(step.role, field)?.copying?.isMapOrSet === true;
    if (canGiveUp && step.order !== undefined) return [];
    const code = findHandler(step.role, handler);
    const reason = code && checkReplicated(code, placement.state).blockers[0]?.reason;
    const sortBlocker = reason?.kind === "reply-order" ? reason.sortBlocker : undefined;
    return refuse(step, {
      code: "RVN335",
      summary: `\`${handler}\` may observe the order of \`${field}\``,
      span,
      label: "this visits the entries in the order of their insertion",
      scenario: [
        "two partitions each insert an entry, and neither knows which was first.",
        ...(sortBlocker ? [`${describeSortBlocker(sortBlocker, "the list").label}.`] : []),
      ],
      planEdits: [{ kind: "any-order", component: step.component }],
      help: canGiveUp
        ? "sort the entries by their keys."
        : 'sort the entries by their keys. `order: "any"` covers only a field that is itself a `Map` or a `Set`.',
    });
  });
}

export function refuseUnnamed(step: PartitioningStep, { borrowers }: Arrangement): readonly Diagnostic[] {
  return borrowers
    .filter(({ handler }) => !mayPause(step, handler))
    .map(({ handler: { name, nameSpan }, nonLocal }) =>
      refuse(step, {
        code: "RVN360",
        summary: `\`${name}\` needs a loan, and \`borrows\` does not name it`,
        span: nonLocal[0]?.span ?? nameSpan,
        label: "no partition can do this alone",
        scenario: [],
        help: `let \`${name}\` use only the state under one key.`,
      }),
    );
}
