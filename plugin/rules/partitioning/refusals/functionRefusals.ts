/**
 * Refusals for keys that are functions of columns and do not determine the routing key.
 *
 * `{ main: { by: "tenant", into: 2 } }` is refused (RVN321) here, because "a" with "bc" gives the key of "ab" with "c":
 *
 *     @Ask() use(m: { tenant: string; user: string }) { this.seen.add(`${m.tenant}${m.user}`); }
 *
 * It is accepted once the tenant can be recovered from the key:
 *
 *     @Ask() use(m: { tenant: string; user: string }) { this.seen.add(JSON.stringify([m.tenant, m.user])); }
 */
import type { UnreliableEquation } from "../../../analysis/dependencies/keyScope.ts";
import { isZeroSafe } from "../../../analysis/dependencies/ownership.ts";
import type { StateAccess } from "../../../analysis/footprints/inferFootprints.ts";
import { expressionOf } from "../../../analysis/footprints/origins.ts";
import type { KeyBlocker } from "../../../analysis/keys/keyBlockers.ts";
import { list } from "../../../analysis/quote.ts";
import type { Related } from "../../../diagnostics/diagnostic.ts";
import { findHandler, findStateField, type Role } from "../../../model/protocol.ts";
import { contains } from "../../../model/span.ts";
import type { PartitioningStep } from "../../rule.ts";
import { describeSender } from "./columnRefusals.ts";
import { isQuotable, quoteKey, type PartitioningRefusal } from "./refusal.ts";
import { AMBIGUITIES, relatedAt } from "../../wording.ts";

type Blocker<Kind> = Extract<KeyBlocker, { readonly kind: Kind }>;

export function explainComposite(
  { role }: PartitioningStep,
  { access, key, route, reason }: Blocker<"composite">,
): PartitioningRefusal {
  const { field } = access.cell;
  const { collision, help } = AMBIGUITIES[reason];
  const nested = `use nested maps with ${quoteKey(route)} as the outer key`;
  const body = findHandler(role, access.handler)?.body;
  const built = body && expressionOf(body, key);
  return {
    code: "RVN321",
    summary: `keys of \`${field}\` are ambiguous`,
    route,
    span: built ?? access.span,
    ...(built &&
      !contains(access.span, built) && {
        path: [
          { what: "this builds the key", span: built },
          { what: `\`${access.handler}\` uses the key here`, span: access.span },
        ],
      }),
    label: `${quoteKey(route)} cannot be recovered from ${isQuotable(key) ? `the key ${quoteKey(key)}` : "this key"}`,
    scenario: [
      `${collision}.`,
      `two such messages would go to different partitions, and one entry of \`${field}\` would exist twice.`,
    ],
    // The tools that move stored entries can parse only templates.
    help:
      reason === "two-strings" && findStateField(role, field)?.durable === true
        ? `${nested}.`
        : `${help}, or ${nested}.`,
  };
}

export function explainOtherFunction({ access, key, route, other }: Blocker<"other-function">): PartitioningRefusal {
  const { field } = access.cell;
  // This access has the requested key, so the other one is at fault.
  if (other !== undefined && quoteKey(key) === quoteKey(route)) {
    return {
      code: "RVN304",
      summary: `\`${field}\` is keyed by a different function`,
      span: other.span,
      label: `this access does not use the key ${quoteKey(route)}`,
      related: [{ message: `\`${access.handler}\` uses that key here`, span: access.span }],
      scenario: [
        `\`${other.handler}\` and \`${access.handler}\` compute their keys differently, so they could use one entry of \`${field}\` on different partitions.`,
      ],
      help: `compute the key alike in both handlers, or give \`by\` one key for each handler, as in \`{ ${other.handler}: …, ${access.handler}: … }\`.`,
    };
  }
  return {
    code: "RVN304",
    summary: `\`${field}\` is keyed by a different function`,
    span: access.span,
    label: `this access uses the key ${quoteKey(key)}, not ${quoteKey(route)}`,
    related: otherUse(other),
    scenario: [
      `Riven cannot rule out that two messages agree on ${quoteKey(key)} and differ in ${quoteKey(route)}. They would update the same entry of \`${field}\` on different partitions and miss each other's writes.`,
    ],
    help: `key all state that \`${access.handler}\` uses by one function of the same columns, and partition by that function.`,
  };
}

/**
 * Explains a routing key that is a function of the entry's key alone, and still does not give each entry one partition.
 */
export function explainFunctionOfKey(
  role: Role,
  { access, key, route, other }: Blocker<"other-key">,
): PartitioningRefusal {
  const { field } = access.cell;
  const [actual, routed] = [quoteKey(key), quoteKey(route)];
  const mayTellZeros = !isZeroSafe(findHandler(role, access.handler), key, route, key);
  return {
    code: "RVN304",
    summary: `\`${field}\` is keyed by ${actual}`,
    route,
    span: access.span,
    label: `this access uses the key ${actual}, and \`${access.handler}\` is routed by ${routed}`,
    related: mayTellZeros ? [] : otherUse(other),
    scenario: [
      mayTellZeros
        ? `0 and -0 are one key of \`${field}\`, and Riven cannot show that ${routed} is the same for both. That entry could exist on two partitions.`
        : `Riven cannot show that every access to \`${field}\` is routed by the same function of its key. One entry could exist on two partitions.`,
    ],
    help: mayTellZeros
      ? `key \`${field}\` by ${routed}.`
      : `route all handlers that use \`${field}\` by the same function of its key.`,
  };
}

export function explainTwoForms({ access, route, other }: Blocker<"two-forms">): PartitioningRefusal {
  const { field } = access.cell;
  return {
    code: "RVN304",
    summary: `\`${field}\` is keyed in two ways`,
    route,
    span: access.span,
    label: `this access uses ${quoteKey(route)} directly`,
    related: [{ message: `\`${other.handler}\` converts or computes its key here`, span: other.span }],
    scenario: [
      `two different values, such as 1 and "1", or "a" with and without a prefix, could name one entry of \`${field}\`. Their messages would then update it on different partitions.`,
    ],
    help: `compute the key of \`${field}\` alike in every access, and give the column the same type in every message.`,
  };
}

export function explainUnreliable(step: PartitioningStep, blocker: Blocker<"unreliable">): PartitioningRefusal {
  const { access, key, route, equation } = blocker;
  if (equation.why.kind === "circular") return explainCircular(step, blocker, equation.why);
  const { by } = equation.why;
  const [column, value] = [quoteKey(equation.of), quoteKey(equation.is)];
  const restrict =
    by.kind === "external"
      ? ` If ${describeSender(by)} never sends this message, exclude it from the type of \`from\`.`
      : "";
  return {
    code: "RVN323",
    summary: `senders of \`${access.handler}\` may disagree on the key`,
    route,
    span: access.span,
    label: `the key ${quoteKey(key)} matches the routing key only if ${column} equals ${value}`,
    related: [{ message: `${describeSender(by)} does not guarantee that`, span: by.span }],
    scenario: [
      `if ${describeSender(by)} sends another value as ${column}, the message reaches a partition that does not hold its entry of \`${access.cell.field}\`.`,
    ],
    help: `make every sender set ${column} to ${value}, or compute ${value} in \`${access.handler}\` and partition by it.${restrict}`,
  };
}

function explainCircular(
  { component, role }: PartitioningStep,
  { access, key, route }: Blocker<"unreliable">,
  { from, to, path }: Extract<UnreliableEquation["why"], { kind: "circular" }>,
): PartitioningRefusal {
  const [first] = path;
  const handlers = list(
    path.map(({ to: target }) => `\`${target.role}.${target.handler}\``),
    "then",
  );
  return {
    code: "RVN323",
    summary: "partitioning could break `@Determines`",
    route,
    span: access.span,
    label: `this access uses the key ${quoteKey(key)}, so it relies on \`${from}\` determining \`${to}\``,
    related: [
      ...relatedAt(first?.from.span, `this send depends on the state of \`${component}\``),
      {
        message: "this handler declares the assumption",
        span: findHandler(role, access.handler)?.nameSpan ?? access.span,
      },
    ],
    scenario: [
      `the assumption may hold only because \`${component}\` gives all senders the same answer, which flows to ${handlers}.`,
      `two partitions could answer differently, and messages with the same \`${from}\` would then carry different values of \`${to}\`.`,
    ],
    help: `key the state by a column that does not depend on the answers of \`${component}\`.`,
  };
}

export function explainUnknownOwner({ access, route }: Blocker<"owner-unknown">): PartitioningRefusal {
  const { field } = access.cell;
  const key = quoteKey(route);
  return {
    code: "RVN321",
    summary: `stored keys of \`${field}\` hide their partition`,
    route,
    span: access.span,
    label: `Riven cannot extract ${key} from this key`,
    scenario: [
      `\`${field}\` is durable. When the number of partitions changes, each stored entry must move to the partition of its ${key}, which cannot be computed from the stored key.`,
    ],
    help: `use nested maps with ${key} as the outer key of \`${field}\`, or make \`${field}\` volatile.`,
  };
}

export function otherUse(other: StateAccess | undefined): readonly Related[] {
  return other === undefined
    ? []
    : [{ message: `\`${other.handler}\` also uses \`${other.cell.field}\``, span: other.span }];
}
