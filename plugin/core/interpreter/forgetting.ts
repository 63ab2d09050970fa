/**
 * `@Forget`: after a handler returns, the runtime deletes each entry that the handler has written and that meets a
 * condition.
 */
import type { Span } from "../../model/span.ts";
import type { Cell, Term } from "../../model/term.ts";
import { ALWAYS, type Guard } from "../domain/guard.ts";
import { isWritten, reachable } from "../domain/heap.ts";
import { NOTHING, present, union } from "../domain/types.ts";
import type { Data } from "../domain/values.ts";
import type { Code } from "../ir/ir.ts";
import type { Activation } from "../memory/activation.ts";
import { isReachable } from "../memory/branches.ts";
import { cellAt, noteFailing, query } from "../memory/state.ts";
import { truth } from "../operations/operators.ts";
import { load } from "../operations/properties.ts";
import { markAbsent } from "../operations/assignments.ts";
import { runCode } from "./execute.ts";

export interface Forget {
  readonly field: string;
  /** Returns the condition, a function of the entry. */
  readonly code: Code;
  readonly span: Span;
  /** The body of the condition. */
  readonly body: Span;
}

const OUTSIDE_ENTRY = {
  what: "a condition of `@Forget` that reads a helper or another field, whose changes do not evaluate it",
  fix: "keep what it tests in the entry",
};

export function forgetWritten(run: Activation, self: Data, { field, code, span, body }: Forget): void {
  const { terms } = run;
  const entries = new Map<Term, Guard[]>();
  terms.span = span;
  for (const event of run.log.events.slice()) {
    if (event.kind !== "effect" || event.action.kind !== "write" || event.action.cell.field !== field) continue;
    const { cell, operation } = event.action;
    const [key] = cell.keys;
    if (key === undefined && operation !== "clear")
      run.giveUp(`an assignment to \`${field}\` that may drop any of its entries`);
    if (key === undefined || (cell.keys.length === 1 && operation === "delete")) continue;
    const guards = entries.get(key) ?? [];
    const isKnown = guards.some(({ conjuncts }) => conjuncts.every((one, i) => one === event.guard.conjuncts[i]));
    if (!isKnown) entries.set(key, event.guard.conjuncts.length === 0 ? [event.guard] : [...guards, event.guard]);
  }
  for (const [key, guards] of entries) {
    for (const guard of guards) {
      run.control.guard = ALWAYS;
      run.control.reachable = true;
      terms.span = span;
      const container = load(run, self, run.constant(field));
      if (container.kind !== "data") continue;
      run.control.guard = guard;
      const type = present(
        container.objects.map((object) => run.heap.lookup(object, undefined)).reduce(union, NOTHING),
      );
      const entry = query(run, container, { key, aspect: "value", type, pure: (term) => term });
      const mark = run.mark();
      const condition = runCode(run, code);
      const test = truth(
        run,
        run.world.call(run, condition, run.undefined, [
          entry,
          run.data(key, container.objects.map(({ keys }) => keys).reduce(union, NOTHING)),
        ]),
      );
      // The condition moves with its field, and has no statement from which an input could be hoisted.
      for (const event of run.log.since(mark))
        if (event.kind === "input") run.giveUp(`\`${event.input.name}()\` in the condition of \`@Forget\``, event.span);
      if (run.log.since(mark).some((one) => one.kind === "read" && leavesEntry(run, self, field, one.access.cell)))
        run.giveUp(OUTSIDE_ENTRY, body);
      if (run.log.since(mark).some(({ kind }) => kind === "throw"))
        noteFailing(run, field, "the condition of `@Forget` may throw for the entry");
      if (!isReachable(run) || run.decide(test) === false) continue;
      if (run.decide(test) === undefined) run.assume(test, false, body);
      terms.span = span;
      for (const object of container.objects) markAbsent(run, object, undefined);
      run.perform({
        kind: "write",
        operation: "delete",
        cell: cellAt([terms.literal(field), key], "value"),
        value: undefined,
        forgets: true,
      });
    }
  }
}

/**
 * Tests whether a cell lies outside the entries of a field, as runtime/kernel/state/forgetting/entryIndex.ts delimits
 * them.
 */
function leavesEntry({ heap }: Activation, self: Data, field: string, { field: read, keys }: Cell): boolean {
  let holders = self.objects.flatMap((one) => heap.lookup(one, field).objects);
  const entries = holders.flatMap((one) => heap.lookup(one, undefined).objects);
  const helpers = new Set(self.objects);
  for (const { properties } of helpers)
    for (const one of [...properties.values()].flatMap(({ objects }) => objects))
      if (one.origin === "constructor" && typeof one.prototype === "object" && !entries.includes(one)) helpers.add(one);
  const passesHelper = keys.slice(0, -1).some((key, depth) => {
    holders = holders.flatMap(
      (one) =>
        heap.lookup(one, key.kind === "literal" && typeof key.value === "string" ? key.value : undefined).objects,
    );
    return (
      depth > 0 && holders.some((one) => helpers.has(one) && [...reachable([one])].some((part) => isWritten(part)))
    );
  });
  return read !== field || passesHelper;
}
