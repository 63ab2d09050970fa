/**
 * Refuses the comparisons by identity whose result changes because a message carries a copy (RVN179).
 *
 *     @Ask() isTop(tier: Tier) { return tier.name === GOLD.name; } // accepted
 *     @Ask() isTop(tier: Tier) { return tier === GOLD; }           // refused: an argument is a copy
 *     @Ask() isTop(tier: Tier) { return eq(tier, GOLD); }          // refused: a package may do the same
 *     @Ask() isSame(a: Tier, b: Tier) { return a === b; }          // refused: one object arrives as two
 *
 * A service must behave as its plain class, which gets the caller's own objects. So it may not test a received object
 * for identity at all, unless the test is known to be harmless. The original of a protocol gets copies too, so there
 * only the tests that cannot do what they say are refused.
 */
import { ts } from "ts-morph";
import type { ComparedCopy, IdentityTest } from "../../../core/interpreter/instances.ts";
import { isSameSpan, type Span } from "../../../model/span.ts";
import { rivenCall } from "../../syntax/riven/rivenName.ts";
import { spanOf } from "../../syntax/source/spanOf.ts";
import {
  comparesArguments,
  comparesArgumentWithConstant,
  comparesWithDefault,
} from "../../types/comparedWithArgument.ts";
import { isEqualityShortcut } from "../../types/equalityShortcut.ts";
import { mayBeCarried, testedTypes } from "../../types/identityTest.ts";
import { declarationOf, isConstant, isData, objectTypesOf } from "../../types/operandSources.ts";
import { pairsComparedByPackage } from "../../types/packageComparison.ts";
import { searchIn, type Check, type LanguageCheck } from "../check.ts";
import type { RoleCode } from "../../read/roleCode.ts";

type Test = (node: ts.Node, checker: ts.TypeChecker) => boolean;

export const validateReceivedCopies: LanguageCheck = (check) => {
  for (const code of check.roles) {
    const { comparedCopies, identityTests = [] } = check.analysis.role(code.role.node) ?? {};
    if (comparedCopies === undefined) continue;
    checkConstants(code, comparedCopies, check);
    checkCopies(code, identityTests, check);
    checkPackages(code, check);
  }
};

/**
 * Accepts a comparison of a received object with a constant only if no sender can have the constant, and the role
 * supplies it as a default.
 */
function checkConstants({ units, messages }: RoleCode, copies: readonly ComparedCopy[], check: Check): void {
  const refused = copies.filter(({ span, constants, mayMatch }) => {
    if (isShortcut(span, units, check)) return false;
    if (constants.some((constant) => isPassable(constant, check))) return true;
    return !mayMatch && !isAmong(span, spansIn(units, "compares with a default", comparesWithDefault, check));
  });
  // The analysis loses an argument that unanalysed code has received, and sees no comparison inside a package.
  const direct = spansIn(messages, "compares an argument with a constant", comparesArgumentWithConstant, check);
  const analysed = copies.map(({ span }) => span);
  for (const span of [...refused.map((copy) => copy.span), ...direct.filter((found) => !isAmong(found, analysed))])
    check.report("RVN179", "this compares a received object with a constant by identity", span, {
      label: "an argument or a reply arrives as a copy, which is not identical to the constant",
      scenario: ["the comparison would find no match, even if the sender has passed the constant itself."],
      help: "compare a property that identifies the constant, such as its name, or send that property instead.",
    });
}

/** Tests whether a sender can have a constant, because a module exports it or a role may send it. */
function isPassable(constant: Span, { analysis, roles }: Check): boolean {
  const analysed = roles.flatMap(({ role }) => analysis.role(role.node) ?? []);
  const isSent = analysed.some(
    ({ isSkipped, sentConstants = [] }) => isSkipped === true || isAmong(constant, sentConstants),
  );
  return isSent || isAmong(constant, analysis.exportedConstants());
}

function checkCopies(code: RoleCode, tests: readonly IdentityTest[], check: Check): void {
  const { role, units, messages } = code;
  const refused = role.isService
    ? [...tests.flatMap(({ span, hasCopy }) => (hasCopy ? span : [])), ...undecidedTests(code, tests, check)]
    : tests.flatMap(({ span, neverMatches }) => (neverMatches ? span : []));
  for (const span of [...refused, ...spansIn(messages, "compares two arguments", comparesArguments, check)]) {
    if (isReported(span, check) || isShortcut(span, units, check)) continue;
    check.report("RVN179", "this may compare a received object by identity", span, {
      label: "an object arrives as a new copy each time that it is sent",
      scenario: ["the comparison would find no match, even if the sender has passed the same object."],
      help: "compare an id, or the content with `isDeepStrictEqual`. If the values are primitives, declare them so.",
    });
  }
}

/** Lists the tests of data whose operands the analysis has lost, and those that only unanalysed code may run. */
function undecidedTests(service: RoleCode, tests: readonly IdentityTest[], check: Check): readonly Span[] {
  const { role, units } = service;
  if (check.analysis.role(role.node)?.losesCopies !== true || !receivesObjects(service, check)) return [];
  const testsData: Test = (node, checker) =>
    testedTypes(node, checker).some(isData) && ts.findAncestor(node, ts.isFunctionLike) !== undefined;
  return spansIn(units, "tests data for identity in a function", testsData, check).filter(
    (span) => tests.find((test) => isSameSpan(test.span, span))?.hasUnknown !== false,
  );
}

/** A service has no peers, so only its arguments and its ports supply copies. */
function receivesObjects({ units, messages }: RoleCode, check: Check): boolean {
  const parameters = messages.flatMap(({ compilerNode }) => compilerNode.parameters);
  const ports = searchIn(units, check)("declares a port", (node) => rivenCall(node) === "port");
  return ports.length > 0 || parameters.some((parameter) => objectTypesOf(parameter, check.checker).length > 0);
}

/** The analysis loses what a package receives, so any operand but a constant or a literal counts as a copy. */
function checkPackages({ role, units }: RoleCode, check: Check): void {
  const { checker, open, report } = check;
  const find = searchIn(units, check);
  const isGivenConstant = (operand: ts.Expression): boolean => {
    const parameter = declarationOf(operand, checker);
    if (parameter === undefined || !ts.isParameter(parameter)) return false;
    return find("is a call", ({ compilerNode }) => ts.isCallExpression(compilerNode))
      .map(({ compilerNode }) => compilerNode)
      .filter(ts.isCallExpression)
      .filter((call) => checker.getResolvedSignature(call)?.declaration === parameter.parent)
      .flatMap((call) => call.arguments[parameter.parent.parameters.indexOf(parameter)] ?? [])
      .some((argument) => isConstant(argument, checker));
  };
  const mayBeCopy = (operand: ts.Expression): boolean =>
    !isConstant(operand, checker) && !ts.isObjectLiteralExpression(operand);
  const mayBeReceived = (operand: ts.Expression): boolean =>
    mayBeCopy(operand) && objectTypesOf(operand, checker).some((type) => mayBeCarried(type, checker));
  const calls = find("lets a package compare", (node) => pairsComparedByPackage(node.compilerNode, checker).length > 0);
  for (const call of calls) {
    const isRefused = pairsComparedByPackage(call.compilerNode, checker).some(([a, b]) => {
      if (role.isService && mayBeReceived(a) && mayBeReceived(b)) return true;
      return mayBeCopy(b) && (isConstant(a, checker) || isGivenConstant(a));
    });
    if (!isRefused || isReported(spanOf(call, open.root), check)) continue;
    report("RVN179", "this lets a package compare objects, which it may do by identity", call, {
      label: "one of them may be a received or a restored copy",
      scenario: ["a comparison by identity would not match an object with its copy."],
      help: "compare a property. If the function compares content, pass it a copy, as in `{ ...object }`.",
    });
  }
}

function isShortcut(span: Span, units: RoleCode["units"], check: Check): boolean {
  return isAmong(span, spansIn(units, "only shortens a test of equality", isEqualityShortcut, check));
}

function spansIn(units: RoleCode["units"], question: string, test: Test, check: Check): readonly Span[] {
  const found = searchIn(units, check)(question, ({ compilerNode }) => test(compilerNode, check.checker));
  return found.map((node) => spanOf(node, check.open.root));
}

function isReported(comparison: Span, { diagnostics }: Check): boolean {
  return diagnostics.some(({ code, span }) => code === "RVN179" && isSameSpan(span, comparison));
}

function isAmong(span: Span, spans: readonly Span[]): boolean {
  return spans.some((other) => isSameSpan(span, other));
}
