/**
 * Checks the predictors of services as those of `Ahead` are checked:
 *
 *     @Service({ ahead: { put: function (id, proof) { isSigned(this.keys.get(id), proof); } } })   // accepted
 *     @Service({ ahead: { put: function (id, proof) { isSigned(this.next++, proof); } } })         // refused
 *
 * A service may also have a sound pure function that the pool cannot compute, such as one that returns an object of
 * its module. The service's own thread then computes it, and a warning says so.
 */
import type { ts } from "ts-morph";
import { catalog } from "../../diagnostics/catalog.ts";
import { createDiagnostic, type DiagnosticDetails } from "../../diagnostics/createDiagnostic.ts";
import { isError, type Diagnostic } from "../../diagnostics/diagnostic.ts";
import { suggestName } from "../../diagnostics/nearestName.ts";
import type { Span } from "../../model/span.ts";
import { nameOf } from "../ahead/callGraph.ts";
import { describePure } from "../ahead/capturedValues.ts";
import { listPredictors } from "../ahead/listPredictors.ts";
import { readCallGraph } from "../ahead/readCallGraph.ts";
import type { OpenProject } from "../project/project.ts";
import { handlerMethods } from "../read/readHandlers.ts";
import { aheadOptionOf } from "../read/readServicePredictors.ts";
import { requestedChange } from "../read/requestedChange.ts";
import { Reporter } from "../reporter.ts";
import { analysedRoles, type DecoratedClass } from "../syntax/riven/roleDeclarations.ts";
import { spanOf } from "../syntax/source/spanOf.ts";
import { readApplication, type AheadProject } from "./application.ts";
import { checkOperands, returnsPromise } from "./checkOperands.ts";
import { checkPredictor, type CheckedPredictor } from "./checkPredictor.ts";
import { checkPure } from "./checkPure.ts";
import type { InPlacePredictor } from "./readHandlers.ts";

export interface CheckedService {
  readonly name: string;
  /** The value of the option `ahead`. */
  readonly option: ts.Expression;
  /** Those that may run. */
  readonly predictors: readonly (InPlacePredictor & CheckedPredictor & { readonly method: string })[];
  readonly diagnostics: readonly Diagnostic[];
}

/** Checks each service whose only option is `ahead`. */
export function checkServices(open: OpenProject): readonly CheckedService[] {
  return analysedRoles(open).flatMap((role) =>
    requestedChange(open, role) === "ahead" ? (checkService(open, role) ?? []) : [],
  );
}

/** Lists the pure functions that the pool computes for some services. */
export function functionsOf(services: readonly CheckedService[]): readonly ts.VariableDeclaration[] {
  const reached = services.flatMap(({ predictors }) => predictors.flatMap(({ functions }) => [...functions.keys()]));
  return [...new Set(reached as ts.VariableDeclaration[])];
}

function checkService(open: OpenProject, role: DecoratedClass): CheckedService | undefined {
  const option = aheadOptionOf(role)?.getInitializerOrThrow();
  if (option === undefined) return undefined;
  const application = readApplication(open);
  const { report, diagnostics } = new Reporter(open.root);
  const methods = handlerMethods(role, open.root)
    .filter(({ trigger }) => trigger.kind === "message")
    .map(({ method }) => method.getName());
  const predictors = listPredictors(option, report).flatMap(({ message: method, nameNode, code }) => {
    if (!methods.includes(method)) {
      const details = { label: "this has no `@Ask`", help: suggestName(method, methods) ?? "remove this predictor." };
      report("RVN450", `\`${role.name}\` has no message handler \`${method}\``, nameNode, details);
      return [];
    }
    const written = { name: `${role.name}.${method}`, predictor: code.compilerNode, hasOwnArguments: true };
    const checked = checkPredictor(application, written, []);
    const verdicts = checkFunctions(application, checked, method, spanOf(nameNode, open.root));
    diagnostics.push(...checked.diagnostics, ...verdicts);
    return verdicts.some(({ code: found }) => found === "RVN455") ? [] : [{ ...written, ...checked, method }];
  });
  return { name: role.name, option: option.compilerNode, predictors, diagnostics };
}

/** @param span The name of the predictor. */
function checkFunctions(
  application: AheadProject,
  { functions, compiled }: CheckedPredictor,
  method: string,
  span: Span,
): readonly Diagnostic[] {
  const { graph, open } = application;
  const warn = (name: string, details: DiagnosticDetails): Diagnostic =>
    createDiagnostic("RVN455", `the predictor of \`${method}\` has no effect`, span, {
      label: `other threads cannot compute \`${name}\``,
      ...details,
    });
  // The promises of a method belong to its host, and the pool would answer with one of the engine.
  const warnOfPromise = (name: string): Diagnostic =>
    warn(name, {
      scenario: [`\`${name}\` returns a promise, and a service takes only finished results.`],
      help: "make the pure function synchronous.",
    });
  const own = [...functions].flatMap(([node, uses]) => {
    const pure = node as ts.VariableDeclaration;
    if (returnsPromise(graph.checker, pure)) return [warnOfPromise(nameOf(pure))];
    const found = [...checkPure(application, pure), ...checkOperands(application, pure, uses)];
    const cause = found.find(isError);
    if (cause === undefined) return found;
    // Its results could differ between threads, so it breaks the claim of `pure`.
    const isUnsound =
      cause.code === "RVN274" && describePure(readCallGraph(open) ?? graph, pure, open.root)?.unstableAt !== undefined;
    if (isUnsound) return found;
    const related = [{ message: cause.message, span: cause.span }];
    return [warn(nameOf(pure), { related, help: cause.help ?? catalog[cause.code].help })];
  });
  return [...own, ...compiled.filter(({ isAsync }) => isAsync).map(({ name }) => warnOfPromise(name))];
}
