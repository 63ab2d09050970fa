/** Prepares the verdicts on a plan for its author. A search for rewrites needs none of this. */
import { findMerges } from "../analysis/borrowing/mergedNumbers.ts";
import { inferFootprint } from "../analysis/footprints/inferFootprints.ts";
import { list, names } from "../analysis/quote.ts";
import { catalog, type Code } from "../diagnostics/catalog.ts";
import { helpOf, isError, type Diagnostic, type Related } from "../diagnostics/diagnostic.ts";
import type { Region } from "../model/effect.ts";
import { distinctBy } from "../model/lists.ts";
import { findRole, type Handler, type Protocol, type Role } from "../model/protocol.ts";
import type { RequestedPlan } from "../model/requestedPlan.ts";
import { contains, isSameSpan, keyOf, type Span } from "../model/span.ts";
import { isQuotable, quoteByOption } from "../rules/partitioning/refusals/refusal.ts";
import { warnOfUselessSteps } from "../rules/warnOfUselessSteps.ts";
import { advisePlanEdits, notEnough } from "./advisePlanEdits.ts";
import { applyPlans } from "./applyPlans.ts";
import { describePrice, printBorrows, tryLoans } from "./findLoans.ts";
import { findLegalKeys, refusedPartitioning } from "./legalKeys.ts";
import { reviewCollectors } from "./reviewCollectors.ts";

/**
 * Reports each cause once, adds call sites, legal keys and loans to refusals, and warns of accepted steps that gain nothing.
 */
export function reviewPlans(
  protocol: Protocol,
  plans: readonly RequestedPlan[],
  { rewrite, diagnostics }: ReturnType<typeof applyPlans>,
): readonly Diagnostic[] {
  const causes = distinctBy(reviewCollectors(protocol, plans, diagnostics), (diagnostic) =>
    causeOf(protocol, diagnostic),
  );
  const reviewed = causes
    .map((cause) =>
      withLegalKeys(protocol, plans, { ...cause, related: [...callSiteOf(protocol, cause), ...cause.related] }),
    )
    .map((cause) => advisePlanEdits(protocol, plans, causes, cause));
  const isRefused = diagnostics.some(isError);
  return isRefused
    ? withFurtherBlockers(protocol, plans, withLoans(protocol, plans, reviewed))
    : [
        ...reviewed,
        ...plans
          .flatMap((plan) => warnOfUselessSteps(protocol, plan, rewrite))
          .map((warning) => advisePlanEdits(protocol, plans, causes, warning)),
      ];
}

/**
 * Identifies the cause of a diagnostic. A refusal marks the code to change, so all refusals of that code have one cause,
 * whichever handler has reached it and whichever rule has objected. One place in a plan can have several faults.
 */
function causeOf({ modules }: Protocol, diagnostic: Diagnostic): string {
  const { code, span, label, message } = diagnostic;
  const marksCode =
    isError(diagnostic) && catalog[code].group !== "plan" && modules.some(({ file }) => file === span.file);
  return marksCode ? keyOf(span) : `${keyOf(span)} ${code} ${label ?? message}`;
}

function withLegalKeys(protocol: Protocol, plans: readonly RequestedPlan[], diagnostic: Diagnostic): Diagnostic {
  const refused = refusedPartitioning(diagnostic, plans);
  if (refused === undefined) return diagnostic;
  const { keys, withoutKey } = findLegalKeys(protocol, refused.plan, refused.component);
  if (!withoutKey) return diagnostic;
  const options = keys.filter(isQuotable).map(quoteByOption);
  const legal =
    options.length === 0
      ? "remove `by`, and the compiler chooses a legal key for each message"
      : `partition with ${list(options, "or")}, ${options.length === 1 ? "which is" : "which are"} legal`;
  return { ...diagnostic, help: `${legal}. Otherwise, ${helpOf(diagnostic)}` };
}

const PRICE_OF_A_LOAN = "a loan takes many times as long as a keyed message, and longer the more it copies.";

/**
 * A refusal keeps its own cause, since removing that is faster than any loan. The last refusal of a component adds the
 * loans that would make it legal, with their price.
 */
function withLoans(
  protocol: Protocol,
  plans: readonly RequestedPlan[],
  all: readonly Diagnostic[],
): readonly Diagnostic[] {
  return all.map((diagnostic) => {
    const refused = refusedPartitioning(diagnostic, plans);
    const role = refused && findRole(protocol, refused.plan.role);
    if (refused === undefined || role === undefined) return diagnostic;
    const { plan, component } = refused;
    const refusals = all.filter((other) => refusedPartitioning(other, plans)?.component === component);
    if (refusals.at(-1) !== diagnostic) return diagnostic;
    const { loans, refusal } = tryLoans(protocol, plan, component);
    if (loans.length > 0) {
      const subject = `${names(loans.map(({ handler }) => handler))} ${loans.length === 1 ? "is" : "are"}`;
      return {
        ...diagnostic,
        scenario: [...diagnostic.scenario, ...loans.map((loan) => describePrice(role, loan)), PRICE_OF_A_LOAN],
        help: `${helpOf(diagnostic)} Or, if ${subject} rare, write \`borrows: ${printBorrows(component, loans)}\`.`,
      };
    }
    const isOfLoan = refusal?.code === "RVN360" || refusal?.code === "RVN335";
    if (!isOfLoan || refusals.some(({ code }) => code === refusal.code)) return diagnostic;
    return { ...diagnostic, scenario: [...diagnostic.scenario, notEnough("borrows", refusal)] };
  });
}

/**
 * The rules stop at the first kind of blocker of a partitioning. This function ignores the blamed handlers and asks
 * again, so that the author learns of all the handlers that must change before changing one.
 */
function withFurtherBlockers(
  protocol: Protocol,
  plans: readonly RequestedPlan[],
  all: readonly Diagnostic[],
): readonly Diagnostic[] {
  return all.map((diagnostic) => {
    const refused = refusedPartitioning(diagnostic, plans);
    const role = refused && findRole(protocol, refused.plan.role);
    if (refused === undefined || role === undefined || refused.plan.components.length > 1) return diagnostic;
    const concerns = (error: Diagnostic): boolean => refusedPartitioning(error, plans)?.component === refused.component;
    // Opaque code distorts the analysis of the other handlers.
    if (
      all.findLast(concerns) !== diagnostic ||
      role.handlers.some((handler) => inferFootprint(role, handler).opaque.length > 0)
    )
      return diagnostic;
    const blamedBy = (errors: readonly Diagnostic[]): readonly (readonly [string, Code])[] =>
      errors.filter(concerns).flatMap((error) => {
        const name = (role.handlers.find(({ span }) => contains(span, error.span)) ?? siteOf(role.handlers, error))
          ?.name;
        return name === undefined ? [] : [[name, error.code] as const];
      });
    const blamed = new Map(blamedBy(all));
    const reported = blamed.size;
    for (let known = 0, round = 0; known < blamed.size && round < MAX_ROUNDS; round++) {
      known = blamed.size;
      const ignored = [...blamed.keys()];
      const roles = protocol.roles.map((other) => (other === role ? withoutWritesOf(role, ignored) : other));
      const { diagnostics } = applyPlans({ ...protocol, roles }, [refused.plan], { ignored, explains: true });
      for (const [name, code] of blamedBy(diagnostics)) if (!blamed.has(name)) blamed.set(name, code);
    }
    const further = [...blamed].slice(reported).map(([name, code]) => `\`${name}\` (${code})`);
    if (further.length === 0) return diagnostic;
    // The trial keeps what the analysis has derived from the entries that the ignored handlers store.
    const first = names([...blamed.keys()].slice(0, reported));
    const note = `Riven would next refuse ${list(further)}, unless the change to ${first} also removes that cause.`;
    return { ...diagnostic, scenario: [...diagnostic.scenario, note] };
  });
}

/** Turns the fields that only some handlers write into configuration, and the counters that only they may observe. */
function withoutWritesOf(role: Role, ignored: readonly string[]): Role {
  const others = role.handlers.filter(({ name }) => !ignored.includes(name));
  const written = others
    .flatMap((handler) => inferFootprint(role, handler).accesses)
    .flatMap(({ cell, write }) => (write === undefined ? [] : cell.field))
    .filter((field) => findMerges(role, field, others) === undefined);
  const fields = role.fields.map((field) =>
    field.is.kind === "state" && !written.includes(field.name)
      ? { ...field, is: { kind: "configuration" } as const }
      : field,
  );
  return { ...role, fields };
}

/** Each round costs one application of the plan. */
const MAX_ROUNDS = 6;

/** Points at the handler's statement that leads to a span in a helper. */
function callSiteOf({ roles }: Protocol, diagnostic: Diagnostic): readonly Related[] {
  const handlers = roles.flatMap((role) => role.handlers);
  if (handlers.some((handler) => contains(handler.span, diagnostic.span))) return [];
  // The steps between the ends of a path show the calls that matter, for every handler that makes them.
  if (diagnostic.related.filter(({ step }) => step !== undefined).length > 1) return [];
  const found = siteOf(handlers, diagnostic);
  // A site of several lines, or one that is marked already, would only clutter the excerpt.
  if (
    found === undefined ||
    found.site.line !== found.site.endLine ||
    diagnostic.related.some((note) => contains(found.site, note.span))
  )
    return [];
  return [{ message: `\`${found.name}\` reaches that code from here`, span: found.site }];
}

/**
 * Finds a handler and its statement that lead to a diagnostic's span. A handler that the diagnostic names is preferred.
 */
function siteOf(
  handlers: readonly Handler[],
  { span, message, label = "", scenario, related }: Diagnostic,
): { readonly name: string; readonly site: Span } | undefined {
  const reaches = (region: Region): boolean =>
    contains(region.span, span) ||
    region.reads.some((read) => isSameSpan(read.span, span)) ||
    region.children.some(reaches);
  const sites = handlers.flatMap(({ name, span: whole, body }) => {
    const innermost = (region: Region): Region => {
      const inner = region.children.find((child) => contains(whole, child.span) && reaches(child));
      return inner === undefined ? region : innermost(inner);
    };
    const site = body === undefined ? undefined : innermost(body.root);
    return site === undefined || site === body?.root ? [] : [{ name, site: site.span }];
  });
  const text = [label, message, ...scenario].join();
  const namedIn = (words: string): (typeof sites)[number] | undefined =>
    sites.find(({ name }) => words.includes(`\`${name}\``));
  // A timer of the constructor has no statement of its own, and another handler that shares its code is not to blame.
  const isNamed = handlers.some(({ name }) => message.includes(`\`${name}\``));
  return (
    namedIn(label) ??
    namedIn(text) ??
    namedIn(related.map((note) => note.message).join()) ??
    (isNamed ? undefined : sites[0])
  );
}
