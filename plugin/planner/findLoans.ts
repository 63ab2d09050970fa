/** Finds the loans that would make a refused partitioning legal, and states their price. */
import { list, names } from "../analysis/quote.ts";
import { isError, type Diagnostic } from "../diagnostics/diagnostic.ts";
import type { BorrowingHandler } from "../model/component.ts";
import { cached } from "../model/lookUp.ts";
import { printLoan } from "../model/printLoan.ts";
import {
  effectsIn,
  findHandler,
  findRole,
  shapeOf,
  type Handler,
  type Protocol,
  type Role,
} from "../model/protocol.ts";
import { mayPause, type RequestedComponent, type RequestedPlan } from "../model/requestedPlan.ts";
import type { Span } from "../model/span.ts";
import { memoise } from "../model/term.ts";
import { applyPlans } from "./applyPlans.ts";
import { findLegalKeys, refusedPartitioning } from "./legalKeys.ts";

export interface UnnamedLoan extends BorrowingHandler {
  readonly handler: string;
}

/** The verdict on a refused partitioning if every handler may borrow. */
export interface LoanTrial {
  /** The handlers that `borrows` lacks. Empty unless naming them removes all refusals of the step. */
  readonly loans: readonly UnnamedLoan[];
  /** The first refusal that remains. */
  readonly refusal?: Diagnostic;
}

export function tryLoans(protocol: Protocol, plan: RequestedPlan, component: RequestedComponent): LoanTrial {
  return cached(cacheOf(protocol), component, () => search(protocol, plan, component));
}

const cacheOf = memoise((_: Protocol) => new WeakMap<RequestedComponent, LoanTrial>());

function search(protocol: Protocol, plan: RequestedPlan, component: RequestedComponent): LoanTrial {
  const role = findRole(protocol, plan.role);
  // Where another key is legal, a loan would only hide the wrong key.
  if (role === undefined || findLegalKeys(protocol, plan, component).withoutKey) return { loans: [] };
  const borrows = role.handlers.map(({ name }) => ({ text: name, span: component.nameSpan }));
  const components = plan.components.map((other) => (other === component ? { ...component, borrows } : other));
  const trial = { ...plan, components };
  const { rewrite, diagnostics } = applyPlans(protocol, [trial]);
  const refusal = diagnostics
    .filter(isError)
    .find((error) => refusedPartitioning(error, [trial])?.component.name === component.name);
  if (refusal !== undefined) return { loans: [], refusal };
  const built = rewrite.roles
    .find((rewritten) => rewritten.role === role.name)
    ?.components.find(({ name }) => name === component.name);
  const needed = new Map(Object.entries(built?.partitioning?.replication?.borrowing?.handlers ?? {}));
  const loans = role.handlers.flatMap((handler) => {
    const loan = needed.get(handler.name);
    return loan === undefined || mayPause(component, handler) ? [] : { ...loan, handler: handler.name };
  });
  return { loans };
}

/** Prints the value of `borrows` with the missing names. */
export function printBorrows({ borrows = [] }: RequestedComponent, loans: readonly UnnamedLoan[]): string {
  const all = [...borrows.map(({ text }) => text), ...loans.map(({ handler }) => handler)];
  return `[${all.map((name) => JSON.stringify(name)).join(", ")}]`;
}

/** Says when a handler would borrow, and what it would copy. */
export function describePrice(role: Role, { handler, loan, escalates, resemblesKeyed }: UnnamedLoan): string {
  const isConditional = escalates !== undefined && resemblesKeyed !== true;
  const subject = isConditional ? `each \`${handler}\` that cannot stay on its partition` : `every \`${handler}\``;
  const sentences = [`with a loan, ${subject} would pause all partitions and borrow ${list(printLoan(loan))}.`];
  const collections = Object.keys(loan).filter((field) => canGrow(role, field));
  const whole = collections.filter((field) => loan[field] === "whole");
  const onDemand = collections.filter((field) => loan[field] === "on demand");
  if (whole.length > 0) sentences.push(`That copies all of ${names(whole)}.`);
  if (onDemand.length > 0) sentences.push(`That may copy all of ${names(onDemand)}.`);
  const loop = adviseLoopOverEntries(findHandler(role, handler));
  return [...sentences, ...(loop === undefined ? [] : [loop.help])].join(" ");
}

/**
 * Finds a deletion in a loop that counts through the keys, as in `for (; this.low < m.below; this.low++)`. Those keys
 * lie on all partitions, whereas each partition can run a loop over the entries by itself.
 */
export function adviseLoopOverEntries(
  handler: Handler | undefined,
): { readonly span: Span; readonly help: string } | undefined {
  const writes = effectsIn(handler).filter((effect) => effect.kind === "write");
  const deletion = writes.find(
    ({ operation, cell, iterations = [], loops = [] }) =>
      operation === "delete" && cell.keys.length === 1 && iterations.length > loops.length,
  );
  if (deletion === undefined) return undefined;
  const { field } = deletion.cell;
  return {
    span: deletion.span,
    help: `Its loop counts through the keys of \`${field}\`. Loop over the entries instead, and test each key: every partition can then delete its own entries, without a loan.`,
  };
}

function canGrow(role: Role, field: string): boolean {
  const kind = shapeOf(role, field)?.kind;
  return kind === "map" || kind === "set" || kind === "array";
}
