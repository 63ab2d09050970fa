/**
 * Refusals for a key of the state that is no column of the message.
 *
 * `{ main: { by: "id", into: 2 } }` is refused (RVN304) here, because "A" and "a" could reach one entry on two
 * partitions:
 *
 *     @Ask() put(m: { id: string }) { this.seen.add(m.id.toLowerCase()); }
 *
 * `{ main: { by: (m) => m.id.toLowerCase(), into: 2 } }` is accepted. A key that is read from state gets RVN305, and
 * one that changes with each element of a list gets RVN303.
 */
import { unexportedIn } from "../../../analysis/dependencies/printableKey.ts";
import { findRoutingProblem, isKeyTerm } from "../../../analysis/keys/keyTerms.ts";
import { list, names } from "../../../analysis/quote.ts";
import { beginsWith } from "../../../model/lists.ts";
import { findColumn, findHandler, writesTo, type Handler } from "../../../model/protocol.ts";
import { cellsRead, subterms, termsWithin, writtenKey, type Term } from "../../../model/term.ts";
import type { PartitioningStep } from "../../rule.ts";
import { columnsBehind, relatedAt, verbOf } from "../../wording.ts";
import type { RoutingBlocker } from "../chooseKeys.ts";
import { isQuotable, quoteKey, requestsTuple, type PartitioningRefusal } from "./refusal.ts";
import { withSharing } from "./sharedValues.ts";

type ComputedKey = Extract<RoutingBlocker, { kind: "derived" | "from-state" | "per-element" | "constant" | "unknown" }>;

const READ_KEY_FIRST =
  "an isolated entry may change what it has received, so read the key into a constant at the start of the handler.";

export function explainComputed(
  step: PartitioningStep,
  { kind, access, key, route: tried }: ComputedKey,
): PartitioningRefusal {
  const { role, by } = step;
  // The search tries the sender if no column can be a key, which would only puzzle an author who has not named it.
  const route = by === undefined && tried?.kind === "sender" ? undefined : tried;
  const { field } = access.cell;
  const name = access.handler;
  const handler = findHandler(role, name);
  const routedBy = route === undefined ? "a column of this message" : quoteKey(route);
  const routed = `\`${name}\` would be routed ${requestsTuple(step) ? "in part " : ""}by ${routedBy}`;
  const related = relatedAt(handler?.nameSpan, routed);
  const common = { route, span: access.span, related };
  switch (kind) {
    case "derived": {
      const columns = columnsBehind(key).map(quoteKey);
      const isPassedToEntry = handler?.isPayloadChanged === true && handler.body?.entryUses !== undefined;
      return {
        ...common,
        code: "RVN304",
        summary: `\`${field}\` has a computed key`,
        label: columns.length === 0 ? "this key is computed" : `this key is computed from ${list(columns)}`,
        // An injective function has no collisions, so there is no failure to describe.
        scenario:
          key.kind === "pure" && key.injective
            ? []
            : [
                `Riven cannot rule out that two messages that differ in ${route === undefined ? "their routing key" : routedBy} compute the same key. They would go to different partitions, and one entry of \`${field}\` would exist twice.`,
              ],
        help: isPassedToEntry && key.kind === "opaque" ? READ_KEY_FIRST : helpForDerivedKey(field, key, handler),
      };
    }
    case "from-state":
      if (!certainlyReadsState(key)) {
        return {
          ...common,
          code: "RVN305",
          summary: `a key of \`${field}\` may depend on state`,
          label: "Riven cannot show that this key depends only on the message",
          scenario: [
            `the sender chooses the partition before \`${name}\` computes this key, so the entry of \`${field}\` may live on another partition.`,
          ],
          help: "use a column of the message directly as the key, without a loop or a list in between.",
        };
      }
      return {
        ...common,
        code: "RVN305",
        summary: `\`${name}\` reads a key of \`${field}\` from state`,
        label: "this key comes from state, not from the message",
        scenario: [
          `the sender chooses the partition before \`${name}\` looks up this key, so the entry of \`${field}\` may live on another partition.`,
        ],
        help: helpForStoredKey(field, key, route, handler),
      };
    case "per-element":
      return {
        ...common,
        code: "RVN303",
        summary: `\`${name}\` uses many entries of \`${field}\``,
        label: "this key changes with each element of a collection",
        scenario: [
          `one message can involve entries on two partitions. \`${name}\` runs on only one of them, so it would miss the other entry or create a duplicate.`,
        ],
        help: "use one message or call per element if the updates need not be atomic. If the collection is an index, drop it, and search the entries in a loop.",
      };
    case "constant":
      if (key.kind === "literal" && key.value === "hasOwnProperty") {
        return {
          ...common,
          code: "RVN301",
          summary: `an entry of \`${field}\` may hide \`hasOwnProperty\``,
          label: "this looks the method up among the entries",
          scenario: [
            'a message that stores the key "hasOwnProperty" would make this call throw for all keys in the original, but only on one partition.',
          ],
          help: "write `Object.hasOwn(record, key)`, which no entry can hide.",
        };
      }
      return withSharing(step, access, (blamed, reader) => ({
        route,
        span: blamed.span,
        code: "RVN301",
        summary: `all messages share one entry of \`${field}\``,
        label: `\`${blamed.handler}\` ${verbOf(blamed)} an entry whose key does not depend on the message`,
        scenario: [
          `each partition would have its own version of this entry. After a message changes it on partition 0, \`${reader}\` on partition 1 would still see the old value.`,
        ],
        help: "key the entry by a column of the message.",
      }));
    case "unknown":
      return {
        ...common,
        code: "RVN315",
        summary: `Riven cannot analyse a key of \`${field}\``,
        label: "Riven cannot determine where this key comes from",
        scenario: [`the key may name any entry of \`${field}\`, including one on another partition.`],
        help: "use a column of the message directly as the key.",
      };
  }
}

function certainlyReadsState(key: Term): boolean {
  // An opaque term lists all that it may depend on, such as the other variables of its loop.
  const parts = termsWithin(key, (term) => (term.kind === "opaque" ? [] : subterms(term)));
  return parts.some(({ kind }) => kind === "read");
}

function helpForStoredKey(field: string, key: Term, route: Term | undefined, handler: Handler | undefined): string {
  if (cellsRead(key).some((cell) => cell.field === field && cell.keys.length > 0))
    return `use a key from the message here. If this value is the key of its own entry, Riven cannot show that for every entry of \`${field}\`.`;
  const column = handler && columnLike(handler, key, route);
  return column === undefined
    ? "add the key to the message and use that column here; the caller must pass the value that the state holds."
    : `the message has ${quoteKey(column)}. If the stored key always equals it, use the message's ${quoteKey(column)} here in its place.`;
}

/** Finds the column that a key from state may repeat: the routing key if the handler stores it, or one of its name. */
function columnLike(handler: Handler, key: Term, route: Term | undefined): Term | undefined {
  if (key.kind !== "read") return undefined;
  const isRoute = (term: Term): boolean =>
    term.kind === "payload" && route?.kind === "payload" && beginsWith(route.path, term.path);
  const isStored = writesTo(handler, key.cell.field).some(
    ({ cell, value }) => cell.keys.length === key.cell.keys.length && value !== undefined && isRoute(value),
  );
  if (isStored) return route;
  const last = key.cell.keys.at(-1);
  const name = last === undefined ? key.cell.field : writtenKey(last);
  const columns = (handler.payload?.columns ?? []).map(({ path }) => ({ kind: "payload", path }) as const);
  return [route, ...columns].find((column) => column?.kind === "payload" && column.path.at(-1) === name);
}

/** The planner adds the computed key itself to the help, if it is legal. */
function helpForDerivedKey(field: string, key: Term, handler: Handler | undefined): string {
  const asColumn = `pass the key as a column of the message and key \`${field}\` by that column`;
  const problem = isKeyTerm(key) && handler !== undefined ? findRoutingProblem(handler, key)?.kind : undefined;
  const isUntyped = (term: Term): boolean =>
    term.kind === "payload" &&
    handler !== undefined &&
    ["any", "unknown"].includes(findColumn(handler, term.path)?.type ?? "");
  if (termsWithin(key).some(isUntyped))
    return "declare the type of the column that holds the key, in place of `any` or `unknown`.";
  if (problem === "throws") return `${asColumn}, or wrap its function in \`pure\` to declare that it always ends.`;
  if (problem === "not-computable" || problem === "optional")
    return `${asColumn}, or compute the key in an exported function that is wrapped in \`pure\`.`;
  if (!isKeyTerm(key) || !isQuotable(key))
    return `${asColumn}, or compute the key in an exported function whose arguments are columns of primitive types.`;
  const unexported = [...new Set(unexportedIn(key).map(({ name }) => name))];
  return unexported.length === 0
    ? `${asColumn}.`
    : `export ${names(unexported)}, so that senders can compute the key, or ${asColumn}.`;
}
