/**
 * Refuses the callers that were written for the plain class, and still compile for the running service (RVN461 and
 * RVN462). After `new Wallets()` has become `await service(Wallets)`,
 *
 *     if (!wallets.exists(user)) return deny();
 *
 * would let everybody in. Tests are exempt, because they fail by themselves.
 */
import { ts } from "ts-morph";
import { createDiagnostic } from "../../diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { compilerOptionsIn } from "../project/openProject.ts";
import type { OpenProject } from "../project/project.ts";
import { applicationOf, importersOf, openModules, textOf } from "../settings/applicationModules.ts";
import { packagesImported } from "../settings/checkPackageSettings.ts";
import { unwrapped } from "../syntax/references.ts";
import { RIVEN } from "../syntax/riven/rivenName.ts";
import { roleDeclarations } from "../syntax/riven/roleDeclarations.ts";
import { spanOf } from "../syntax/source/spanOf.ts";
import { findUnawaited, type Unawaited, type UnawaitedSearch } from "./findUnawaited.ts";
import { hasMarks, isBesideService, isMarked, markedText } from "./markedPromises.ts";
import { offerAwait } from "./offerAwait.ts";
import { isDiscarded, isInTry, isTested } from "./positions.ts";

export function checkAwaitedCalls(open: OpenProject): readonly Diagnostic[] {
  const { callers, isGlobal } = possibleCallers(open);
  if (callers.length === 0) return [];
  const roots = [...callers, ...ambientOf(open)];
  const search = (program: ts.Program): UnawaitedSearch => {
    const files = hasMarks(program) ? callers.flatMap((path) => program.getSourceFile(path) ?? []) : [];
    return findUnawaited(program, files, isMarked);
  };
  // The types of a server's packages take a second to read, and matter only where a call is not plainly awaited.
  if (!isGlobal) {
    const loaded = new Set([RIVEN, ...packagesImported(open).map(([name]) => name)]);
    const reading = { types: open.program.getCompilerOptions().types, replace: markedText, skips: isBesideService };
    const { found, isIncomplete } = search(openModules(open, roots, (name) => loaded.has(name), reading));
    if (found.length === 0 && !isIncomplete) return [];
  }
  const program = openModules(open, roots, () => true, {
    types: compilerOptionsIn(open.folder).types,
    replace: markedText,
  });
  return search(program).found.map((unawaited) => diagnose(open, program.getTypeChecker(), unawaited));
}

/** A module can have the type of a service only if it imports the class, also through others, or if a global has it. */
function possibleCallers(open: OpenProject): { readonly callers: readonly string[]; readonly isGlobal: boolean } {
  const services = roleDeclarations(open.sources).filter(({ isService }) => isService);
  if (services.length === 0) return { callers: [], isGlobal: false };
  const own: readonly string[] = services.map(({ node }) => node.getSourceFile().getFilePath());
  const importers = importersOf(open, own).filter((path) => !own.includes(path));
  const augments = (path: string): boolean => /\bdeclare\s+(?:global|module)\b/.test(textOf(open, path));
  const isGlobal = importers.some(augments) || ambientOf(open).some((path) => textOf(open, path).includes("riven/"));
  return { callers: isGlobal ? applicationOf(open) : importers, isGlobal };
}

function ambientOf({ program }: OpenProject): readonly string[] {
  return program.getRootFileNames().filter((path) => program.getSourceFile(path)?.isDeclarationFile === true);
}

function diagnose(open: OpenProject, checker: ts.TypeChecker, unawaited: Unawaited): Diagnostic {
  const { node, kind, place } = unawaited;
  const [name, span] = [nameOf(node), spanOf(node, open.root)];
  if (kind === "callable")
    return createDiagnostic("RVN462", `a declared type hides the promises of ${name}`, span, {
      scenario: ["code that is written for that type would take each promise for the result, and miss each exception."],
    });
  const scenario = ["a running service answers later, so each of its methods returns a promise."];
  if (kind === "container")
    return createDiagnostic("RVN461", `the calls in ${name} are not awaited`, span, {
      label: "this holds promises, not their results",
      scenario,
      help: "await each of them, as in `await Promise.all(…)`.",
    });
  const fixes = offerAwait(open, checker, node);
  const isAutomatic = fixes.some(({ addsAssumption }) => addsAssumption !== true);
  const needsAsync = ts.findAncestor(node, ts.isFunctionLike) !== undefined && !isAutomatic;
  return createDiagnostic("RVN461", `${name} is not awaited`, span, {
    label: describeLoss(place),
    scenario,
    ...(needsAsync && { help: HELP_IN_FUNCTION }),
    fixes,
  });
}

const HELP_IN_FUNCTION =
  "make the function `async`, and await both this call and the function's own. `filter`, `some`, `find`, `sort` and " +
  "`forEach` do not wait, so write a `for … of` loop in their place. If nothing depends on the call, write `void` before it.";

function describeLoss(place: ts.Node): string {
  if (isTested(place)) return "this tests the promise, not the result";
  if (isInTry(place) && (isDiscarded(place) || ts.isReturnStatement(place.parent)))
    return "the `try` ends before the call does";
  if (isDiscarded(place)) return "the code after this does not wait, and sees no exception";
  return ts.isFunctionLike(place)
    ? "the caller of this function expects no promise"
    : "this is a promise, not the result";
}

function nameOf(node: ts.Expression): string {
  if (ts.isCallOrNewExpression(node) || ts.isAwaitExpression(node)) return nameOf(unwrapped(node.expression));
  const name = ts.isPropertyAccessExpression(node) ? node.name : node;
  return ts.isMemberName(name) ? `\`${name.text}\`` : "this value";
}
