/** Decides whether a method returns an object that stays in the state. The caller's write to its copy would be lost. */
import { ts } from "ts-morph";
import type { FunctionCode } from "../serviceClass.ts";
import type { PossibleValues, SymbolicValue, TermSearch } from "./terms.ts";
import { isDropped, type Scope, type StateUse } from "./uses.ts";

export function returnsState(code: FunctionCode, scope: Scope, uses: readonly StateUse[], terms: TermSearch): boolean {
  const { facts } = terms.search;
  const { checker } = facts.service.open;
  const results = terms.resultsOf(code, scope).filter(({ kind }) => kind !== "nullish" && kind !== "same");
  const isResult = (term: SymbolicValue): boolean =>
    term.kind === "made"
      ? results.some((result) => result.kind === "made" && result.node === term.node && result.scope === term.scope)
      : term.kind === "entry" || term.kind === "part";

  /** Tests for code in a branch that returns something else, as the removal of an expired entry is. */
  const isDiverted = (use: StateUse): boolean => {
    const block = ts.findAncestor(use.node, ts.isBlock);
    const last = block && ts.isIfStatement(block.parent) ? block.statements.at(-1) : undefined;
    if (last === undefined || !ts.isReturnStatement(last)) return last !== undefined && ts.isThrowStatement(last);
    return last.expression === undefined || !terms.termsOf(last.expression, use.scope).some(isResult);
  };
  const byKey = uses
    .filter((use) => use.kind === "key")
    .filter((use) => !isInClosure(use.node, use.scope) && !isDiverted(use));
  const storedBy = (use: (typeof byKey)[number]): PossibleValues =>
    use.stored === undefined ? [] : terms.termsOf(use.stored, use.scope);

  /** Tests whether the method ends by deleting the entry, or by replacing it with an object that it does not return. */
  const isTakenFrom = (field: string): boolean => {
    const own = byKey.filter((use) => use.field === field);
    const last = own.findLast(({ writes }) => writes);
    if (last?.stored === undefined) return last !== undefined;
    return (
      isDropped(ts.isCallExpression(last.node) ? last.node : last.node.parent, checker) &&
      last === own.at(-1) &&
      storedBy(last).every((term) => term.kind === "made" && !isResult(term))
    );
  };

  const staysInState = (result: SymbolicValue): boolean => {
    if (result.kind === "entry" || result.kind === "part") return !isTakenFrom(result.field);
    if (result.kind !== "made") return false;
    // The same property of an entry that the method has just created.
    if (results.some(({ kind }) => kind === "part")) return [...facts.state].some(({ node }) => node === result.node);
    const isSame = (term: SymbolicValue): boolean =>
      term.kind === "made" && term.node === result.node && term.scope === result.scope;
    return byKey.some((use) => storedBy(use).some(isSame) && !isTakenFrom(use.field));
  };
  return results.length > 0 && results.every(staysInState);
}

/** Tests for code that a callback runs, such as that of a timer, perhaps through helpers. */
function isInClosure(node: ts.Node, scope: Scope): boolean {
  if (ts.findAncestor(node, ts.isFunctionLike) !== scope.code) return true;
  const { caller } = scope;
  const [site] = [...(caller?.entered ?? [])].find(([, entered]) => entered === scope) ?? [];
  if (caller === undefined || site === undefined) return false;
  return !ts.isCallExpression(site) || isInClosure(site, caller);
}
