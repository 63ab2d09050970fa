/**
 * The conditions on a plan that declares isolated entries.
 *
 * Accepts `{ main: { by: "id", into: 2, isolated: ["books"] } }` here, because each book has its own counter:
 *
 *     @Ask() place(m: { id: string }) {
 *       if (!this.books.has(m.id)) this.books.set(m.id, new Book({ last: 0 }));
 *       return this.books.get(m.id)?.add();
 *     }
 *
 * Refuses it (RVN370) if the handler calls `new Book(this.ids)`, which gives all entries one mutable object.
 *
 * The analysis takes an entry, with all that it has received or returned, for one cell, which every use writes
 * (core/interpreter/isolatedEntries.ts). The partitioning rules then need no case of their own, provided that:
 * - each isolated field is a volatile `Map` that starts empty, so that handlers have created all entries;
 * - the role's code gives an entry nothing that another key or the log can reach;
 * - no entry is copied. No loan uses one (refusals/loanRefusals.ts), and the role has no component besides a front;
 * - the role has no `@Fifo` handler, whose order a listener's messages would have to keep;
 * - a listener uses only partitioned state. It runs in any activation that uses its entry, whose footprint does not
 *   list its accesses. They have the key of the handler that has registered it, which is that of the entry, so they
 *   belong to the same partition, and take effect at the instant of the activation that calls the listener.
 */
import { createDiagnostic } from "../../diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { suggestName } from "../../diagnostics/nearestName.ts";
import { distinctBy } from "../../model/lists.ts";
import { lookUp } from "../../model/lookUp.ts";
import { hasInitialEntries, isFifo, startsEmpty, type Role } from "../../model/protocol.ts";
import { reasonParts } from "../../model/reason.ts";
import type { RequestedMove, RequestedPlan } from "../../model/requestedPlan.ts";
import { keyOf } from "../../model/span.ts";
import type { Composition, CompositionRule } from "../rule.ts";

export const isolatedListeners: CompositionRule = {
  name: "listeners of isolated entries",
  needsValidPlan: true,
  check: refuseListeners,
};

/** Checks the conditions that need no partitioning. Its refusals would only be their consequences. */
export function refuseIsolation(role: Role, plan: RequestedPlan): readonly Diagnostic[] {
  if (role.isolated === undefined) return [];
  const invalid = plan.components.flatMap(({ isolated = [] }) => isolated).flatMap((name) => refuseField(role, name));
  if (invalid.length > 0) return invalid;
  return [...refuseComponents(role, plan), ...refuseFifo(role), ...refuseSharing(role)];
}

function refuseField(role: Role, { text: name, span }: RequestedMove): readonly Diagnostic[] {
  const refuse = (label: string, help: string): readonly Diagnostic[] => [
    createDiagnostic("RVN371", `\`${name}\` cannot have isolated entries`, span, { label, help }),
  ];
  const names = role.fields.map((field) => field.name).filter((other) => !other.includes("."));
  const field = names.includes(name) ? role.fields.find((candidate) => candidate.name === name) : undefined;
  if (field === undefined)
    return refuse(`\`${role.name}\` has no such field`, suggestName(name, names) ?? "name a field of the role itself.");
  if (field.durable)
    return refuse(
      "this field is durable, and the log cannot see into an entry",
      "keep the data in a durable field of its own, and rebuild the entries from it in an `@OnRecover()` method.",
    );
  const isMap = field.is.kind !== "state" || field.copying?.isMapOrSet === true;
  // An opaque constructor leaves no description of the fields, and has a diagnostic of its own.
  const isUnknown = role.opaque.length > 0 && !hasInitialEntries(role, name);
  if ((isMap && startsEmpty(role, name)) || isUnknown) return [];
  return refuse(
    "this field does not start as an empty `Map`",
    "initialise it with `new Map()`, and create each entry in the first handler that needs it.",
  );
}

function refuseComponents(role: Role, { components }: RequestedPlan): readonly Diagnostic[] {
  return components
    .filter(({ moves }) => moves !== undefined)
    .map(({ name, nameSpan }) =>
      createDiagnostic("RVN371", `\`${role.name}\` has isolated entries, so \`${name}\` cannot leave it`, nameSpan, {
        label: "only a front can be split off",
        scenario: ["Riven does not know which objects an entry holds, or which listeners it calls."],
        help: `remove \`${name}\` from the plan, or give its handlers a role of their own.`,
      }),
    );
}

function refuseFifo(role: Role): readonly Diagnostic[] {
  return distinctBy(role.handlers.filter(isFifo), ({ nameSpan }) => keyOf(nameSpan)).map(({ name, nameSpan }) =>
    createDiagnostic("RVN371", `\`${role.name}\` has isolated entries, so \`${name}\` cannot be \`@Fifo\``, nameSpan, {
      label: "this handler is `@Fifo`",
      help: "remove `@Fifo`, or give this handler a role of its own.",
    }),
  );
}

function refuseSharing(role: Role): readonly Diagnostic[] {
  const misuses = role.handlers.flatMap(({ body }) => body?.entryUses?.misuses ?? []);
  const message = `\`${role.name}\` does not keep its entries isolated`;
  if (misuses.length > 0) {
    return distinctBy(misuses, ({ span }) => keyOf(span)).map(({ why, span }) => {
      const { what, fix = "" } = reasonParts(why);
      return createDiagnostic("RVN370", message, span, { label: what, help: `${fix}.` });
    });
  }
  return role.fields
    .filter(({ name }) => role.isolated?.sharedWith.includes(name) === true)
    .map(({ nameSpan }) =>
      createDiagnostic("RVN370", message, nameSpan, {
        label: "this durable field may share an object with an entry, whose changes the log would miss",
        help: "store a copy in one of the two, made with `String`, `Number` or `structuredClone`.",
      }),
    );
}

function refuseListeners({ role, components }: Composition): readonly Diagnostic[] {
  const positions = components.find(({ partitioning }) => partitioning !== undefined)?.partitioning?.positions;
  if (positions === undefined) return [];
  const unkeyed = role.handlers
    .flatMap(({ body }) => body?.entryUses?.listened ?? [])
    .filter(({ field }) => lookUp(positions, field) === undefined);
  return distinctBy(unkeyed, ({ field }) => field).map(({ field, span }) =>
    createDiagnostic("RVN370", `\`${role.name}\` does not keep its entries isolated`, span, {
      label: `an entry may call this function later, and all keys share \`${field}\``,
      help: `use \`${field}\` in the handler. If this only loops over a result, use \`for...of\`, or spread it first, as in \`[...hits].map(…)\`.`,
    }),
  );
}
